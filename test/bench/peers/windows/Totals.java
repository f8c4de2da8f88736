// Running totals with Kafka Streams, for test/bench/catalog. It has no windows.
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;

void main() {
  StreamsBuilder builder = new StreamsBuilder();
  Streams.byVideo(builder)
      .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
      .count()
      .toStream()
      .mapValues(total -> "{\"total\":" + total + "}")
      .to(Run.TOPIC + "-live");
  Streams.start(builder);
}
