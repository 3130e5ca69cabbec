// Letters by the studio: what is in them is the player's from the start, and claimed once.
import assert from 'node:assert/strict';
import test from 'node:test';
import { GOLD_MAX, HELD_ITEMS_MAX, type HoldingsView } from '../../src/wire/calls/calls.ts';
import { holdings } from '../../src/system/holdings.ts';
import { holdingsStaff } from '../../src/system/holdings-staff.ts';
import { LETTER_MS, mail } from '../../src/stock/mail.ts';
import { mailStaff } from '../../src/stock/mail-staff.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

const groups: AskedGroup[] = [];

/** Any entry of that time will do. */
function month(group: AskedGroup): void {
  group.timeMs += LETTER_MS;
  group.apply(new Uint8Array(1));
}

function open() {
  const group = new AskedGroup([holdings, mail, holdingsStaff, mailStaff] as readonly Feature[]);
  groups.push(group);
  group.ask(1, 'holdings.open');
  const valueOf = (answer: Answer) => (answer.kind === 'done' ? answer.value : assert.fail(answer.reason));
  const post = (player = 1, gold = 0, ...items: string[]): Answer =>
    group.serve('mail.post', { player, text: 'Sorry for the storm.', gold, items });
  const held = (): HoldingsView => valueOf(group.query(1, 'holdings.mine')) as HoldingsView;
  return { group, valueOf, post, held };
}

test('a letter by the studio is in the letterbox once, and its goods are taken once', () => {
  const { group, valueOf, post, held } = open();
  const { letter } = valueOf(post(1, 30, 'sextant')) as { readonly letter: number };
  assert.deepEqual(
    group.notices.map(({ player, push }) => [player, push]),
    [[1, 'mail.received']],
  );
  assert.deepEqual([held().gold, held().goldLocked], [1_000, 30]);
  group.restart();
  const [mine, ...others] = valueOf(group.query(1, 'mail.mine')) as readonly Record<string, unknown>[];
  assert.deepEqual(others, []);
  assert.deepEqual(
    [mine?.['letter'], mine?.['from'], mine?.['gold'], mine?.['items']],
    [letter, 1, 30, [{ id: 4, kind: 'sextant' }]],
  );
  assert.equal(reasonOf(group.ask(1, 'mail.take', { letter })), 'done');
  assert.equal(reasonOf(group.ask(1, 'mail.take', { letter })), 'no-such-letter');
  assert.deepEqual([held().gold, held().goldLocked, held().items.filter(({ locked }) => locked)], [1_030, 0, []]);
});

test("what nobody takes within 30 days is the player's without the letter", () => {
  const { group, valueOf, post, held } = open();
  post(1, 30, 'sextant');
  month(group);
  assert.deepEqual(valueOf(group.query(1, 'mail.mine')), []);
  assert.deepEqual([held().gold, held().goldLocked, held().items.filter(({ locked }) => locked)], [1_030, 0, []]);
});

test('a letter that could not be delivered whole is not written', () => {
  const { group, post, held } = open();
  const before = held();
  assert.deepEqual([reasonOf(post(9)), reasonOf(post(1, GOLD_MAX, 'rope'))], ['not-open', 'too-much-gold']);
  assert.deepEqual(held(), before);
  for (let place = 0; place < 100; place++) post();
  assert.equal(reasonOf(post()), 'letterbox-full');
  month(group);
  while (held().items.length < HELD_ITEMS_MAX)
    group.serve('holdings.give', {
      player: 1,
      gold: 0,
      items: Array<string>(Math.min(100, HELD_ITEMS_MAX - held().items.length)).fill('stone'),
    });
  assert.equal(reasonOf(post(1, 0, 'rope')), 'too-many-items');
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const [call, answers] of answersOf(mailStaff, 'operator')) {
    assert.deepEqual(new Set(groups.flatMap((group) => [...(group.reasons.get(call) ?? [])])), answers, call);
  }
});
