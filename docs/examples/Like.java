// This program sends one like with an idempotency key. See docs/reference/topics.md.
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

void main() throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:9094");
    var strings = new StringSerializer();
    try (var producer = new KafkaProducer<>(settings, strings, strings)) {
        var key = "like-41";
        var like = new ProducerRecord<>("video_clicks_ingestion", key, "cat");
        like.headers().add("idempotency-key", key.getBytes(StandardCharsets.UTF_8));
        producer.send(like).get();
    }
}
