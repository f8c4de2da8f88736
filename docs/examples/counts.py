# This program prints the final counts of minutes, and resumes where it stopped. See docs/reference/topics.md.
import json

from confluent_kafka import Consumer  # type: ignore[import-not-found]

consumer = Consumer(
    {
        "bootstrap.servers": "localhost:9094",
        "group.id": "my-program",
        "auto.offset.reset": "earliest",
        "isolation.level": "read_committed",
    }
)
consumer.subscribe(["video_aggregations_1"])
while True:
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        print(message.error())
        continue
    if message.value() is None:  # the video was erased
        continue
    final = json.loads(message.value())
    gained = final["count"] - final.get("unlikes", 0)
    print(final["video_uid"], final["window_start"], gained)
