// This program prints the final counts of minutes, and resumes where it stopped. See docs/reference/topics.md.
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

void main() {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", "localhost:9094",
        "group.id", "my-program",
        "auto.offset.reset", "earliest",
        "isolation.level", "read_committed");
    var strings = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, strings, strings)) {
        consumer.subscribe(List.of("video_aggregations_1"));
        while (true) {
            for (var r : consumer.poll(Duration.ofSeconds(1))) {
                IO.println(r.key() + " " + r.value()); // null: the video was erased
            }
        }
    }
}
