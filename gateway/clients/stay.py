"""A viewer in Python that stays, and reconnects as its library sees fit.

    python stay.py polling|websocket URL ID...

It prints "connected", "disconnected REASON", and "EVENT ID TOTAL" for each count.
It runs until its standard input ends.
"""

import logging
import sys
import threading
from typing import Any

import socketio  # type: ignore[import-not-found]

NAMES = ["live_counts", "live_aggregations_1", "live_aggregations_5", "live_aggregations_10"]

transport, url, *ids = sys.argv[1:]
printing = threading.Lock()
logging.basicConfig(level=logging.WARNING)  # the library then says why it has lost a session
# On a busy machine, a POST may take longer than the default of five seconds.
client = socketio.Client(request_timeout=60, engineio_logger=logging.getLogger("engineio"))


def say(*words: object) -> None:
    """Print one line. Each event is handled in a thread of its own."""
    with printing:
        print(*words, flush=True)


def listen(name: str) -> None:
    """Print the counts that come with an event."""

    def received(count: dict[str, Any]) -> None:
        say(name, count.get("id", count.get("video_uid")), count["total"])

    client.on(name, received)


def connected() -> None:
    """Register the videos, since a new session has no rooms."""
    say("connected")
    client.emit("register_room", {"rooms": ids})


for event in NAMES:
    listen(event)
client.on("connect", connected)
client.on("disconnect", lambda *reason: say("disconnected", *reason))
client.connect(url, transports=[transport], wait_timeout=60)
sys.stdin.read()
