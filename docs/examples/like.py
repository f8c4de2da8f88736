# This program sends one like with an idempotency key. See docs/reference/topics.md.
from confluent_kafka import KafkaException, Producer  # type: ignore[import-not-found]


def check(error: object, _message: object) -> None:
    if error:
        raise KafkaException(error)


producer = Producer(
    {
        "bootstrap.servers": "localhost:9094",
        "partitioner": "murmur2_random",
        "enable.idempotence": True,
    }
)
key = "like-41"
producer.produce("video_clicks_ingestion", "cat", key=key, headers={"idempotency-key": key}, on_delivery=check)
producer.flush()
