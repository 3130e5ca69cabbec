// What an author of a game sees at a call to their own world: plain types, and the way to the server's file.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Editor } from '../../support/editor.ts';

const GAME = 'test/client/world-calls.types.ts';
const WORLD = 'examples/auction.ts';

test('an editor shows a call with plain types, and leads to where the server defines it', async (t) => {
  const editor = await Editor.open(t);
  editor.openFile(GAME);
  const bid = await editor.shows(GAME, 'auction.bid', 'authoredWorld');
  const [args, ended = ''] = bid.hover.replace(/\s+/g, ' ').split(' => ');
  assert.equal(args, '(property) bid: (args: { lot: number; gold: number; })');
  assert.match(
    ended,
    /^Pending<.*\{ lot: number; title: string; seller: number; gold: number; bidder: number \| null; endsAt: number; \}/,
  );
  for (const reason of ['no-such-lot', 'your-own', 'too-low', 'not-open', 'not-enough-gold'])
    assert.ok(ended.includes(`"${reason}"`));
  assert.deepEqual([bid.file, bid.line.split(':')[0]], [WORLD, 'bid']);

  const outbid = await editor.shows(GAME, 'auction.outbid', 'authoredWorld');
  assert.equal(outbid.hover.replace(/\s+/g, ' '), '(property) outbid: Pushed<{ lot: number; gold: number; }>');
  assert.deepEqual([outbid.file, outbid.line.split(':')[0]], [WORLD, 'outbid']);

  const give = await editor.shows(GAME, 'trade.give', 'authoredWorld');
  const gift = give.hover.replace(/\s+/g, ' ');
  assert.match(
    gift,
    /^\(property\) give: \(args: \{ readonly gold: number; readonly items: readonly number\[\]; readonly to: number; \}\)/,
  );
  assert.ok(gift.includes('"not-enough-gold"'));
});
