import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.WindowStore;

/** Final counts with Kafka Streams: exactly once, with windows in RocksDB and in changelog topics. */
public final class Streams {
  static void main() {
    StreamsBuilder builder = new StreamsBuilder();
    KGroupedStream<String, String> videos = byVideo(builder).peek((_, _) -> Run.count()).groupByKey();
    for (int minutes : Run.MINUTES) {
      publish(videos, minutes);
    }
    start(builder);
  }

  /** Returns the likes, each in the partition that owns its video. */
  static KStream<String, String> byVideo(StreamsBuilder builder) {
    return builder.<String, String>stream(Run.TOPIC)
        .selectKey((_, video) -> video)
        .repartition(Repartitioned.numberOfPartitions(Run.PARTITIONS));
  }

  /** Runs a topology exactly once, with a thread for each core. */
  static void start(StreamsBuilder builder) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", Run.BROKER);
    settings.put("application.id", Run.TOPIC);
    settings.put("state.dir", Run.FOLDER);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("num.stream.threads", Run.THREADS);
    settings.put("statestore.cache.max.bytes", 64 << 20);
    settings.put("producer.transaction.timeout.ms", Run.TRANSACTION_TIMEOUT_MS);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, _) -> {
      if (state == KafkaStreams.State.ERROR) {
        System.exit(1);
      }
    });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofMinutes(1))));
    streams.start();
  }

  private static void publish(KGroupedStream<String, String> videos, int minutes) {
    // Repartitioning a backlog mixes likes of any age, and Kafka Streams drops those that are older than the grace.
    Duration grace = Duration.ofMillis(Run.SPAN_MS);
    // With the default retention, the jump of time that ends a run would expire windows that are not yet published.
    Duration retention = grace.multipliedBy(2).plusHours(2);
    videos.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(minutes), grace))
        .emitStrategy(EmitStrategy.onWindowClose())
        .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("counts-" + minutes).withRetention(retention))
        .toStream()
        .map((key, count) -> KeyValue.pair((String) null, Run.row(minutes, key.key(), count, key.window().start())))
        .to(Run.output(minutes));
  }
}
