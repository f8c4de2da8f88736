import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;

/** Running totals with Kafka Streams, for test/bench/catalog. It has no windows. */
public final class Totals {
  public static void main(String[] args) {
    StreamsBuilder builder = new StreamsBuilder();
    Streams.byVideo(builder)
        .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
        .count()
        .toStream()
        .mapValues(total -> "{\"total\":" + total + "}")
        .to(Run.TOPIC + "-live");
    Streams.start(builder);
  }
}
