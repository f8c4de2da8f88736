"""Opens WebSockets, each of which offers the server unusual compression parameters.

    python deflate.py URL

The library fails the connection if the server's answer does not match the offer. The exit
status is 1 if any connection fails.
"""

import sys

from websockets.extensions.permessage_deflate import ClientPerMessageDeflateFactory as Deflate
from websockets.sync.client import connect

url = sys.argv[1].replace("http", "ws", 1) + "/socket.io/?EIO=4&transport=websocket"
failed = 0
offers = [
    {"server_max_window_bits": 15},
    {"server_max_window_bits": 10},
    {"client_max_window_bits": 10},
    {"client_max_window_bits": True, "server_no_context_takeover": True, "client_no_context_takeover": True},
]
for offer in offers:
    try:
        with connect(url, extensions=[Deflate(**offer)], compression=None) as socket:
            packet = socket.recv(timeout=5)
            if not packet.startswith("0"):
                raise ValueError(f"the first packet is {packet!r}")
    except Exception as error:  # the library raises many types
        failed += 1
        print(f"{offer}: {error}")
print(f"{len(offers)} offers, {failed} failed")
sys.exit(failed > 0)
