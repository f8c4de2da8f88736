// Running totals and final counts with Kafka Streams, for test/bench/live. It writes no running counts of windows.
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;

static final Duration GRACE = Duration.ofSeconds(5);

void main() {
  StreamsBuilder builder = new StreamsBuilder();
  KGroupedStream<String, String> videos =
      Streams.byVideo(builder).groupByKey(Grouped.with(Serdes.String(), Serdes.String()));
  videos.count().toStream().mapValues(total -> "{\"total\":" + total + "}").to(Run.TOPIC + "-live");
  for (int minutes : Run.MINUTES) {
    videos.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(minutes), GRACE))
        .count()
        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
        .toStream()
        .map((key, count) -> KeyValue.pair(key.key(), Run.row(minutes, key.key(), count, key.window().start())))
        .to(Run.output(minutes));
  }
  Streams.start(builder);
}
