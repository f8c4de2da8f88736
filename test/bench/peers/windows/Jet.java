import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.function.FunctionEx;
import com.hazelcast.jet.accumulator.LongAccumulator;
import com.hazelcast.jet.aggregate.AggregateOperation;
import com.hazelcast.jet.aggregate.AggregateOperation1;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.datamodel.KeyedWindowResult;
import com.hazelcast.jet.kafka.KafkaSinks;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.WindowDefinition;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Final counts with one member of Hazelcast Jet. Its windows and snapshots are in that member's memory, so it counts
 * exactly once only while its process lives. Each longer window adds up the counts of the next shorter one.
 */
public final class Jet {
  private static final long SECOND = 1000;

  static void main() {
    Pipeline pipeline = Pipeline.create();
    countWindows(likes(pipeline, SECOND));
    run(pipeline, SECOND);
  }

  static void countWindows(StreamStage<String> likes) {
    StreamStage<KeyedWindowResult<String, Long>> counts =
        likes.groupingKey(video -> video).window(window(1)).aggregate(counting());
    for (int minutes : Run.MINUTES) {
      if (minutes > 1) {
        counts = counts.groupingKey(KeyedWindowResult::key).window(window(minutes))
            .aggregate(AggregateOperations.summingLong(KeyedWindowResult<String, Long>::result));
      }
      publish(counts, minutes);
    }
  }

  static void run(Pipeline pipeline, long snapshotMs) {
    JobConfig job = new JobConfig()
        .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
        .setSnapshotIntervalMillis(snapshotMs);
    try {
      Hazelcast.newHazelcastInstance(member()).getJet().newJob(pipeline, job).join();
    } catch (RuntimeException e) {
      e.printStackTrace();
      System.exit(1); // the member's threads would keep the process alive
    }
  }

  /** Returns the settings of a member that stays alone, on loopback. */
  private static Config member() {
    Config config = new Config().setClusterName(Run.TOPIC)
        .setProperty("hazelcast.logging.type", "slf4j")
        .setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false");
    config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
    config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
    config.getJetConfig().setEnabled(true).setCooperativeThreadCount(Run.THREADS);
    return config;
  }

  static StreamStage<String> likes(Pipeline pipeline, long graceMs) {
    Properties consumer = new Properties();
    consumer.put("bootstrap.servers", Run.BROKER);
    consumer.put("group.id", Run.TOPIC);
    consumer.put("auto.offset.reset", "earliest");
    consumer.put("max.poll.records", "5000");
    consumer.put("key.deserializer", StringDeserializer.class.getName());
    consumer.put("value.deserializer", StringDeserializer.class.getName());
    return pipeline.readFrom(KafkaSources.<String, String, String>kafka(consumer, ConsumerRecord::value, Run.TOPIC))
        .withNativeTimestamps(graceMs)
        .setLocalParallelism(Run.PARTITIONS);
  }

  private static WindowDefinition window(int minutes) {
    return WindowDefinition.tumbling(minutes * 60 * SECOND);
  }

  private static AggregateOperation1<String, LongAccumulator, Long> counting() {
    return AggregateOperation.withCreate(LongAccumulator::new)
        .<String>andAccumulate((sum, _) -> {
          Run.count();
          sum.add(1);
        })
        .andCombine(LongAccumulator::add)
        .andExportFinish(LongAccumulator::get);
  }

  private static void publish(StreamStage<KeyedWindowResult<String, Long>> counts, int minutes) {
    String topic = Run.output(minutes);
    counts.map(count -> Run.row(minutes, count.key(), count.result(), count.start()))
        .writeTo(sink((String row) -> new ProducerRecord<>(topic, row)));
  }

  static <T> Sink<T> sink(FunctionEx<T, ProducerRecord<String, String>> toRecord) {
    Properties producer = new Properties();
    producer.put("bootstrap.servers", Run.BROKER);
    producer.put("transaction.timeout.ms", Run.TRANSACTION_TIMEOUT_MS);
    producer.put("key.serializer", StringSerializer.class.getName());
    producer.put("value.serializer", StringSerializer.class.getName());
    return KafkaSinks.<T>kafka(producer).toRecordFn(toRecord).exactlyOnce(true).build();
  }
}
