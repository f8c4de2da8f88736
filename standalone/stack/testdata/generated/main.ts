// Likes the video $VIDEO in three ways with the clients of docs/reference/http.md#generate-a-client, and prints its counts.
import { DefaultApi as Api } from "./api";
import { Configuration, DefaultApi as Gateway } from "./gateway";

declare const process: { env: { VIDEO: string } };

async function main(id: string) {
  const api = new Api();
  const gateway = new Gateway();

  const before = (await gateway.sum({ id })).likes;
  const idempotencyKey = `"${crypto.randomUUID()}"`;
  await api.like({ id, idempotencyKey });
  await api.like({ id, idempotencyKey }); // does not count again
  await api.likeMany({ likeManyRequest: { likes: [{ video: id, key: crypto.randomUUID() }] } });
  const secret = crypto.randomUUID().replaceAll("-", "");
  const guest = await api.guest({ guestRequest: { secret, like: id } });

  while ((await gateway.sum({ id })).likes < before + 3) {
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  console.log(`total ${(await gateway.likes({ id })).total}`);
  console.log(`totals ${(await gateway.totals({ ids: [id] })).totals[id]}`);
  console.log(`sum ${(await gateway.sum({ id })).likes}`);
  console.log(`unknown ${(await gateway.likes({ id: "unknown" })).total}`);

  const asGuest = new Gateway(new Configuration({ accessToken: guest.token }));
  const answer = await asGuest.viewerLikes({ viewer: "me", ids: [id], after: guest.receipt });
  if ("liked" in answer) {
    console.log(`liked ${answer.liked[0]}`);
  }
  const page = await asGuest.viewerLikes({ viewer: "me", after: guest.receipt });
  if ("likes" in page) {
    console.log(`listed ${page.likes[0].id}`);
  }
}

void main(process.env.VIDEO);
