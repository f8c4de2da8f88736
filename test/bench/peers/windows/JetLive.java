// Running totals and final counts with Hazelcast Jet, for test/bench/live. It writes a total for every like.
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.StreamStage;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Each snapshot commits the output. Kafka Streams commits as often. */
static final long SNAPSHOT_MS = 100;
static final long GRACE_MS = 5000;

void main() {
  Pipeline pipeline = Pipeline.create();
  StreamStage<String> likes = Jet.likes(pipeline, GRACE_MS);
  String topic = Run.TOPIC + "-live";
  likes.groupingKey(video -> video)
      .rollingAggregate(AggregateOperations.counting())
      .writeTo(Jet.sink((Map.Entry<String, Long> total) ->
          new ProducerRecord<>(topic, total.getKey(), "{\"total\":" + total.getValue() + "}")))
      .setLocalParallelism(1); // keeps the totals of a video in order
  Jet.countWindows(likes);
  Jet.run(pipeline, SNAPSHOT_MS);
}
