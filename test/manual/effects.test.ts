// The manual's stand-in for an effect does what its page says.
import assert from 'node:assert/strict';
import test from 'node:test';
import { reject } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import herald from '../../examples/herald.ts';

test('a player hears that the webhook is gone', async () => {
  const game = await simulate(herald, { effects: { 'herald.post': () => reject('no-webhook') } });
  const ann = await game.player('ann');
  const posted = new Promise((resolve) => ann.herald.posted.on(resolve));
  await ann.herald.boast({ text: 'I won' }).orThrow();
  assert.deepEqual(await posted, { outcome: 'rejected' });
});
