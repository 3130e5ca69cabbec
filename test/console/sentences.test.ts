// The console says calls, values and refusals in words, and keeps players' texts harmless in downloads and addresses.
import assert from 'node:assert/strict';
import test from 'node:test';
import { addressIn, addressOf, numberIn } from '../../src/console/kit/address.ts';
import { callSentence, changeSentences } from '../../src/console/kit/call-words.ts';
import { csvOf } from '../../src/console/kit/csv.ts';
import { deedOf } from '../../src/console/kit/staff-words.ts';
import { refusalText } from '../../src/console/kit/trouble.ts';
import { moneyText, timeText, valueText } from '../../src/console/kit/words.ts';

const nameOf = (player: number): string => (player === 2 ? 'Bao Lin' : `player ${player}`);
const NOW_MS = Date.UTC(2027, 0, 5, 10);

test('a time names its year only if that is another one, and no time breaks a page', () => {
  assert.equal(timeText(NOW_MS, 'Asia/Tokyo', NOW_MS), '5 January, 19:00');
  assert.equal(timeText(NOW_MS, 'UTC', 0), '5 January 2027, 10:00');
  assert.equal(timeText(Number.MAX_SAFE_INTEGER), 'the far future');
});

test('a sanction names its end', () => {
  const mute = (forMs: number | null) =>
    callSentence({ call: 'moderation.mute', args: { player: 2, forMs } }, nameOf, NOW_MS);
  assert.equal(mute(86_400_000), `Mute Bao Lin until ${timeText(NOW_MS + 86_400_000)}`);
  assert.equal(mute(null), 'Mute Bao Lin for good');
});

test('a second person reads that a tester pays nothing', () => {
  assert.equal(
    callSentence({ call: 'purchases.allowSandbox', args: { player: 2, forMs: 60_000 } }, nameOf, NOW_MS),
    `Deliver the test purchases of Bao Lin without payment until ${timeText(NOW_MS + 60_000)}`,
  );
});

test("a studio's call and its changes have no JSON and no milliseconds", () => {
  const args = {
    player: 2,
    by: 'mara',
    lastsMs: 5_400_000,
    prize: { isRare: true, stacks: [{ kind: 'gems', count: 1_500 }] },
  };
  assert.equal(
    callSentence({ call: 'fair.grantPass', args }, nameOf, NOW_MS),
    'Fair: grant pass for Bao Lin (lasts: 1 hour 30 minutes, prize: is rare: yes, stacks: 1,500 × gems)',
  );
  const moves = [{ from: 3, to: 2, isLocked: false, gold: 1_000 }];
  const rows = [{ of: 'fair.passes', key: 7, row: { player: 2, endsAtMs: NOW_MS } }];
  assert.deepEqual(changeSentences({ call: 'fair.grantPass' }, { moves, rows }, nameOf), [
    'player 3 gives 1,000 gold to Bao Lin.',
    `The row of Bao Lin in fair.passes becomes (ends at: ${timeText(NOW_MS)}).`,
  ]);
  const many = changeSentences({ call: 'fair.pay' }, { moves: Array(500).fill(moves[0]), rows: [] }, nameOf);
  assert.equal(many.at(-1), 'And 488 more changes.');
  assert.equal(valueText({ endsAt: NOW_MS, opensAt: 12 }), `ends at: ${timeText(NOW_MS)}, opens at: 12`);
  assert.equal(valueText([{ id: 1_234, tags: [] }, null]), '(id: 1234, tags: none), none');
});

test('arguments that the log has cut off give no false sentence', () => {
  const line = { call: 'moderation.ban', args: '{"player":2,"note":"...', player: 2, atMs: NOW_MS };
  assert.equal(deedOf(line, nameOf), 'Moderation: ban for Bao Lin (too long to show)');
});

test("a refusal is a sentence, also a studio's own", () => {
  assert.equal(refusalText({ reason: 'bag-full' }), "The player's bag is full.");
  const detail = 'it needs the role lead: `bluemarble access staff` shows who has it';
  assert.equal(refusalText({ reason: 'not-allowed', detail }), 'Not allowed: it needs the role lead.');
  assert.equal(refusalText({ reason: 'no-pass', detail: 'it has ended' }), 'No pass: it has ended.');
  assert.equal(refusalText({ reason: 'constructor' }), 'Constructor.');
});

test("a price has its currency's decimals", () => {
  const prices = [moneyText(499, 'EUR'), moneyText(500, 'JPY'), moneyText(199_000, 'HUF')];
  assert.deepEqual(
    prices.map((price) => price.replace(/\s/, ' ')),
    ['€4.99', '¥500', 'HUF 1,990.00'],
  );
});

test('no text in a download begins a formula, a row or a change of direction', () => {
  const cellOf = (value: string | number): string => csvOf([[value]]).slice(1, -2);
  for (const text of ['=1+1', '+1', '-1', '@SUM(A1)', ' =1', '\u200b=1', '＝1'])
    assert.equal(cellOf(text), `"'${text}"`);
  assert.equal(cellOf('\t=1'), `"' =1"`);
  assert.equal(cellOf('a;=1;"=2'), `"a;'=1;'""=2"`);
  assert.equal(cellOf('a",\r\n=1\u202e'), '"a"", =1\ufffd"');
  assert.equal(cellOf(-5), '-5');
});

test('an address carries any text, and any text is an address', () => {
  const [parts, query] = [['a/b?c', '50% + &#'], { by: 'mara & co=1+1' }];
  assert.deepEqual(addressIn(addressOf(parts, { ...query, none: undefined })), { parts, query });
  assert.equal(addressOf(['players', 12, 'history']), '#/players/12/history');
  assert.deepEqual(addressIn('#/%zz//').parts, ['%zz']);
  assert.deepEqual(['12', '0', '1e3', '-1', '9'.repeat(16), undefined].map(numberIn), [
    12,
    ...Array(5).fill(undefined),
  ]);
});
