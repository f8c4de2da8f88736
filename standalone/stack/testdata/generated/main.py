"""Likes the video $VIDEO in three ways with the clients of docs/reference/http.md, and prints its counts."""

# The clients exist only once they are generated.
# mypy: disable-error-code="import-not-found"

import os
import time
from uuid import uuid4

import likes_api
import likes_gateway
from likes_api.api.default import guest, like, like_many
from likes_api.models import GuestBody, LikeManyBody, LikeManyBodyLikesItem
from likes_gateway.api.default import likes, sum_, totals, viewer_likes

video = os.environ["VIDEO"]
api = likes_api.Client(os.environ["API"])
gateway = likes_gateway.Client(os.environ["GATEWAY"])

before = sum_.sync(video, client=gateway).likes
key = f'"{uuid4()}"'
like.sync(video, client=api, idempotency_key=key)
like.sync(video, client=api, idempotency_key=key)  # does not count again
like_many.sync(client=api, body=LikeManyBody([LikeManyBodyLikesItem(video, key=uuid4().hex)]))
visitor = guest.sync(client=api, body=GuestBody(secret=uuid4().hex, like=video))

while sum_.sync(video, client=gateway).likes < before + 3:
    time.sleep(0.1)
print("total", likes.sync(video, client=gateway).total)
print("totals", totals.sync(client=gateway, ids=[video]).totals[video])
print("sum", sum_.sync(video, client=gateway).likes)
print("unknown", likes.sync("unknown", client=gateway).total)

as_guest = likes_gateway.AuthenticatedClient(os.environ["GATEWAY"], token=visitor.token)
print("liked", viewer_likes.sync("me", client=as_guest, ids=[video], after=visitor.receipt).liked[0])
print("listed", viewer_likes.sync("me", client=as_guest, after=visitor.receipt).likes[0].id)
