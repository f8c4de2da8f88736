"""Plays a site's life with the functions of docs/reference/backend.md, which TestBackendPage puts into backend.py."""

import contextlib
import json
import pathlib
import re
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid

import backend


def visitor(method: str, url: str, token: str = "", body: bytes | None = None) -> int:
    """Returns the status of a request without the server key."""
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    request = urllib.request.Request(url, body, headers, method=method)
    try:
        with urllib.request.urlopen(request, timeout=40) as response:
            return response.status
    except urllib.error.HTTPError as error:
        return error.code


def like(user: int, video: str, ticket: str) -> int:
    path = f"/viewers/me/likes/{urllib.parse.quote(video, safe='')}?ticket={ticket}"
    return visitor("PUT", backend.API + path, backend.token(user))


def tap(video: str, ticket: str) -> int:
    hearts = {"likes": [{"video": video, "count": 7, "key": "first taps", "ticket": ticket}]}
    return visitor("POST", f"{backend.API}/likes", body=json.dumps(hearts).encode())


def becomes(want: object, read) -> None:
    """Waits until a function returns a value. It repeats a failed call, as the page says."""
    deadline = time.monotonic() + 120
    while True:
        try:
            got = read()
        except (OSError, backend.sqlite3.Error) as error:
            got = error
        if got == want:
            return
        assert time.monotonic() < deadline, f"got {got!r}, want {want!r}"
        time.sleep(0.2)


def sql(statement: str) -> list[tuple]:
    with contextlib.closing(backend.sqlite3.connect("likes.db", timeout=40, isolation_level=None)) as db:
        return db.execute(statement).fetchall()


def figures(videos: list) -> tuple:
    day = 24 * 3600
    start, end = (time.strftime("%Y-%m-%d", time.gmtime(time.time() + shift)) for shift in (-2 * day, 3 * day))
    got = backend.statistics(videos, start, end)
    return got["total"], got["likes"], sum(likes for _, likes in got["days"]), got["best"]


PIE = 'pie & "cake"/é'
for user, video in [(1, "42"), (2, "42"), (1, PIE)] + [(3, str(n)) for n in range(100, 160)]:
    ticket = re.search(r'ticket="([^"]+)"', backend.like_button(video))[1]
    becomes(202, lambda user=user, video=video, ticket=ticket: like(user, video, ticket))
becomes(403, lambda: like(2, PIE, backend.ticket(42)))
becomes(403, lambda: visitor("GET", f"{backend.GATEWAY}/videos/42/likes"))
becomes(200, lambda: visitor("GET", f"{backend.GATEWAY}/videos/42/likes?ticket={backend.ticket(42)}"))

for _ in range(2):  # the second request repeats the first
    becomes(200, lambda: tap("live", re.search(r'ticket="([^"]+)"', backend.hearts("live"))[1]))
becomes(403, lambda: tap("42", backend.ticket(42)))

becomes({"42": 2, PIE: 1, "live": 7}, lambda: backend.totals([42, PIE, "live"]))
becomes((3, 3, 3, [("42", 2), (PIE, 1)]), lambda: figures(["42", PIE]))
becomes((0, 0, 0, []), lambda: figures([]))
becomes((2, 2, 2, [("42", 2)]), lambda: figures([42, *(uuid.uuid4() for _ in range(19_999))]))
becomes(60, lambda: len({video for video, _ in backend.liked_videos(3)}))
becomes(["1", "2"], lambda: sorted(backend.likers(42)))

# Neither a second like of the same user nor an old one causes a message.
with contextlib.closing(backend.sqlite3.connect("likes.db", timeout=40)) as database:
    database.executescript(pathlib.Path("notify.sql").read_text())
sql("INSERT INTO viewer_likes (viewer, video, liked_at) VALUES ('5', 'old', '2020-01-01 00:00:00.000Z')")
for _ in range(2):
    becomes(202, lambda: like(4, "new", backend.ticket("new")))
    becomes(["4"], lambda: backend.likers("new"))
    becomes(202, lambda: visitor("DELETE", f"{backend.API}/viewers/me/likes/new", backend.token(4)))
    becomes([], lambda: backend.likers("new"))
assert sql("SELECT * FROM notifications") == [("new", "4", 0)]
assert sql("SELECT name FROM sqlite_master WHERE name = 'likes'") == []

becomes(None, lambda: backend.erase_viewer(2))
becomes(["1"], lambda: backend.likers(42))
becomes(None, lambda: backend.erase_videos([PIE]))
becomes({"42": 1, PIE: 0}, lambda: backend.totals([42, PIE]))
becomes(["42"], lambda: [video for video, _ in backend.liked_videos(1)])
becomes((1, 1, 1, [("42", 1)]), lambda: figures(["42", PIE]))
becomes([], lambda: backend.likers(PIE))
