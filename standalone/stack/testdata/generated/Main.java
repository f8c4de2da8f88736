// Likes the video $VIDEO in three ways with the clients of docs/reference/http.md#generate-a-client, and prints its counts.
import likes.api.model.GuestRequest;
import likes.api.model.LikeManyRequest;
import likes.api.model.LikeManyRequestLikesInner;

void main() throws Exception {
  var video = System.getenv("VIDEO");
  var ids = List.of(video);
  var api = new likes.api.api.DefaultApi();
  var gateway = new likes.gateway.api.DefaultApi();

  long before = gateway.sum(video, null, null, null).getLikes();
  var key = "\"" + UUID.randomUUID() + "\"";
  api.like(video, key);
  api.like(video, key); // does not count again
  var element = new LikeManyRequestLikesInner().video(video).key(UUID.randomUUID().toString());
  api.likeMany(new LikeManyRequest().addLikesItem(element));
  var secret = UUID.randomUUID().toString().replace("-", "");
  var guest = api.guest(new GuestRequest().secret(secret));
  api.getApiClient().setBearerToken(guest.getToken());
  var receipt = api.viewerLike("me", video).getReceipt();

  while (gateway.sum(video, null, null, null).getLikes() < before + 3) {
    Thread.sleep(100);
  }
  IO.println("total " + gateway.likes(video, null).getTotal());
  IO.println("totals " + gateway.totals(ids, null, null).getTotals().get(video));
  IO.println("sum " + gateway.sum(video, null, null, null).getLikes());
  IO.println("unknown " + gateway.likes("unknown", null).getTotal());

  gateway.getApiClient().setBearerToken(guest.getToken());
  var answer = gateway.viewerLikes("me", ids, null, receipt, null, null, null);
  IO.println("liked " + answer.getViewerLikes200ResponseOneOf().getLiked().get(0));
  var page = gateway.viewerLikes("me", null, null, receipt, null, null, null);
  IO.println("listed " + page.getViewerLikes200ResponseOneOf1().getLikes().get(0).getId());
}
