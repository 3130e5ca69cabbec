// What staff give to players and take from them: through the ledger, and told to the player.
import assert from 'node:assert/strict';
import test from 'node:test';
import { GOLD_MAX, HELD_ITEMS_MAX, type HoldingsView } from '../../src/wire/calls/calls.ts';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE } from '../../src/wire/calls/command.ts';
import { PREVIEW, previewCall } from '../../src/wire/calls/preview.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { holdings } from '../../src/system/holdings.ts';
import { holdingsStaff } from '../../src/system/holdings-staff.ts';
import { trade } from '../../src/system/trade.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { LinkedShards, SECOND } from '../support/linked-shards.ts';

const groups: AskedGroup[] = [];
const give = (player: number, gold = 0, ...items: string[]) => ({ player, gold, items });
const take = (player: number, gold = 0, ...items: number[]) => ({ player, gold, items });

function open() {
  const group = new AskedGroup([holdings, trade, holdingsStaff] as readonly Feature[]);
  groups.push(group);
  group.ask(1, 'holdings.open');
  const held = (): HoldingsView => {
    const answer = group.query(1, 'holdings.mine');
    return answer.kind === 'done' ? (answer.value as HoldingsView) : assert.fail(answer.reason);
  };
  const audit = (): unknown => (group.query(0, 'holdings.audit') as { readonly value: unknown }).value;
  return { group, held, audit };
}

test('what is given and taken is minted and burnt by the ledger, and the player hears of it', () => {
  const { group, held, audit } = open();
  const given = group.serve('holdings.give', give(1, 50, 'sextant', 'crown'));
  assert.deepEqual(given.kind === 'done' && given.value, {
    gold: 50,
    items: [
      { id: 4, kind: 'sextant' },
      { id: 5, kind: 'crown' },
    ],
  });
  assert.deepEqual(
    group.notices.map(({ player, push }) => [player, push]),
    [[1, 'holdings.given']],
  );
  assert.deepEqual([held().gold, held().items.length], [1_050, 5]);
  group.serve('holdings.take', take(1, 1_050, 4));
  assert.deepEqual(
    group.notices.map(({ push, value }) => [push, value]),
    [['holdings.taken', { gold: 1_050, items: [{ id: 4, kind: 'sextant' }] }]],
  );
  group.restart();
  assert.deepEqual([held().gold, held().items.map(({ id }) => id)], [0, [1, 2, 3, 5]]);
  assert.deepEqual(audit(), {
    players: 1,
    goldMinted: 0,
    goldHeld: 0,
    goldLocked: 0,
    itemsMinted: 5,
    itemsConsumed: 1,
    itemsHeld: 4,
    itemsLocked: 0,
  });
});

test('a refusal changes nothing', () => {
  const { group, held } = open();
  const before = held();
  group.ask(2, 'holdings.open');
  const refused = (call: string, args: object): string => reasonOf(group.serve(`holdings.${call}`, args));
  assert.deepEqual(
    [refused('give', give(1)), refused('give', give(9, 1)), refused('give', give(1, GOLD_MAX, 'rope'))],
    ['nothing-given', 'not-open', 'too-much-gold'],
  );
  assert.deepEqual(
    [
      refused('take', take(1)),
      refused('take', take(9, 1)),
      refused('take', take(1, 1_001, 1)),
      refused('take', take(1, 1, 4)),
    ],
    ['nothing-given', 'not-open', 'not-enough-gold', 'not-yours'],
  );
  assert.deepEqual(held(), before);
  group.ask(1, 'trade.offer', { to: 2, give: { gold: 0, items: [1] }, want: { gold: 1, items: [] } });
  assert.equal(refused('take', take(1, 0, 1)), 'item-locked');
  while (held().items.length < HELD_ITEMS_MAX)
    group.serve(
      'holdings.give',
      give(1, 0, ...Array<string>(Math.min(100, HELD_ITEMS_MAX - held().items.length)).fill('stone')),
    );
  assert.equal(refused('give', give(1, 0, 'stone')), 'too-many-items');
  assert.equal(reasonOf(group.ask(1, 'holdings.give', give(1, 5))), 'not-allowed');
  group.reasons.get('holdings.give')?.delete('not-allowed');
});

test('players who live in another shard are reached', () => {
  const shards = new LinkedShards([holdingsStaff] as readonly Feature[]);
  shards.enter(1, SECOND);
  shards.settle();
  // Nothing is fetched for a preview.
  const { hub } = shards;
  const command = encodeCommand({
    ...OF_A_SERVICE,
    call: 'holdings.give',
    args: hub.argsOf('holdings.give', give(1, 50)),
  });
  const tried = decodeReply(
    hub.machine.query(
      encodeQuery({ player: 0, call: PREVIEW, args: encodeWith(previewCall.args, command) }),
      hub.index,
      hub.timeMs,
    ),
  );
  assert.equal(tried.kind === 'rejected' && tried.reason, 'no-preview');
  for (const [number, call, args] of [
    [1, 'holdings.give', give(1, 50, 'sextant')],
    [2, 'holdings.take', take(1, 1_020, 1)],
  ] as const) {
    assert.equal(shards.step(number, call, args), undefined);
    shards.settle();
    assert.equal(shards.step(number, call, args)?.kind, 'done');
    shards.settle();
  }
  const { value } = shards.look(1) as { readonly value: HoldingsView };
  assert.deepEqual([value.gold, value.items.map(({ kind }) => kind).toSorted()], [30, ['compass', 'rope', 'sextant']]);
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const [call, answers] of answersOf(holdingsStaff, 'operator')) {
    assert.deepEqual(new Set(groups.flatMap((group) => [...(group.reasons.get(call) ?? [])])), answers, call);
  }
});
