// Posts players' boasts to a Discord channel.
import { effect, feature, push, reject, t, table, takes, world } from 'bluemarble';

const post = effect(
  {
    takes: { player: t.player, text: t.visibleText(200) },
    refuses: ['bad-message', 'no-webhook'],
    secrets: ['DISCORD_WEBHOOK'],
    atOnce: 1,
    tries: 5,
  },
  async ({ text }, { secrets, signal, retryAfter }) => {
    const response = await fetch(`${secrets.DISCORD_WEBHOOK}?wait=true`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      // A player's "@everyone" must notify nobody.
      body: JSON.stringify({ content: text, allowed_mentions: { parse: [] } }),
      signal,
    });
    const body = await response.text();
    if (response.status === 429) return retryAfter(JSON.parse(body).retry_after * 1_000);
    if (response.status >= 500) throw new Error('Discord failed', { cause: response });
    if (!response.ok) return reject(response.status === 400 ? 'bad-message' : 'no-webhook');
  },
);

export const herald = feature('regional', {
  post,
  waiting: table({ player: t.player.key }),
  posted: push({ outcome: t.word('done', 'rejected', 'uncertain') }),
})
  .commands({
    boast: takes({ text: t.visibleText(200) }, ({ post, waiting, player }, { text }) => {
      if (waiting.get(player)) return reject('one-at-a-time');
      waiting.insert({ player });
      post.start({ player, text });
    }),
  })
  .finished('post', ({ waiting, tell }, outcome, { player }) => {
    waiting.delete(player);
    tell(player, 'posted', { outcome: outcome.kind });
  });

export default world({ herald }, { stock: [], apiLevel: 3 });
