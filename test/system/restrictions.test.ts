// The goods of guests and held players stay, whichever command, event, timer or saga asks for them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, event, feature, holdings, reject, t, table, world } from 'bluemarble';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import { BOUND_SESSIONS, twinOf } from '../../src/wire/calls/command.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { restrictions } from '../../src/system/restrictions.ts';
import { sanctions } from '../../src/system/sanctions.ts';
import { answersOf } from '../support/asked-copies.ts';
import { reasonOf } from '../support/asked-group.ts';
import { EU, HUB, LinkedShards, SECOND } from '../support/linked-shards.ts';

const [ANN, BOB] = [1, 2] as const;
const DAY_MS = 86_400_000;
const GUEST_SESSION = BOUND_SESSIONS + 7;

/** Each way pays 5 gold of Ann's to Bob. */
function bazaarOf(): readonly Feature[] {
  const spends = () => ({ player: ANN, gold: 5 });
  const base = feature('linearizable', { holdings, orders: table({ order: t.id, atMs: t.time }), due: event({}) });
  const pay = (held: { pay(from: number, to: number, gold: number): string | undefined }) => {
    const refused = held.pay(ANN, BOB, 5);
    return refused === undefined ? undefined : reject(refused);
  };
  const bazaar = base
    .commands({
      pull: ({ holdings: held }) => pay(held),
      later: ({ orders, now }) => void orders.insert({ atMs: now + 10 }),
    })
    .commandsBy('service', {
      step: call({ spends }, ({ holdings: held }) => pay(held)),
      fee: call({ spends }, ({ holdings: held }) => void held.spend(ANN, 5)),
      why: call({ returns: { why: t.text(32) } }, ({ holdings: held }) => ({ why: held.restriction(ANN) ?? '' })),
    })
    .commandsBy('operator', { fine: call({ spends }, ({ holdings: held }) => pay(held)) })
    .at('orders.atMs', ({ holdings: held, orders }, { order }) => {
      orders.delete(order);
      return held.bring(ANN, { gold: 5 }, 'due', {}) ? undefined : pay(held);
    })
    .on(base, 'due', ({ holdings: held }) => pay(held));
  return world({ bazaar }) as readonly Feature[];
}

function open({ home = HUB, session = 1_001, added = [restrictions] as readonly Feature[] } = {}) {
  const shards = new LinkedShards([...added, ...bazaarOf()], undefined, [sanctions as Feature]);
  shards.sessions.set(ANN, session);
  assert.deepEqual([shards.enter(ANN, home).kind, shards.enter(BOB, HUB).kind], ['done', 'done']);
  const settle = (): void => {
    for (let round = 0; round < 12; round++) shards.settleOnce();
  };
  const mine = (player: number): HoldingsView => (shards.look(player) as { readonly value: HoldingsView }).value;
  let [number, change] = [0, 0];
  /** As a saga or an operator asks. */
  const step = (name: string): string => {
    const first = shards.step((number += 1), `bazaar.${name}`, null);
    settle();
    return reasonOf(first ?? shards.step(number, `bazaar.${name}`, null) ?? assert.fail(`${name} is answered`));
  };
  const pass = (ms: number): void => {
    for (const log of shards.logs) log.timeMs += ms;
    shards.hub.serve('bazaar.why', null);
    settle();
  };
  const holdUntil = (untilMs: number | null): void => {
    const hold = { kind: 'hold', player: ANN, session: 0, call: '', reason: 'we look', atMs: 0, forgottenAtMs: null };
    change += 1;
    for (const log of shards.logs) log.serve('sanctions.learn', { list: [{ ...hold, untilMs, change }] });
  };
  const note = (noted: number, mayBeGuest = false): void =>
    assert.equal(reasonOf(shards.hub.serve('restrictions.note', { player: ANN, session: noted, mayBeGuest })), 'done');
  /** Tries a saga's step and a timer. The timer's goods come with an event if Ann lives in another shard. */
  const tryAll = (): readonly unknown[] => {
    const reason = step('step');
    shards.play(BOB, 'bazaar.later');
    pass(20);
    return [reason, mine(ANN).gold, mine(BOB).gold];
  };
  return { shards, step, pass, holdUntil, note, tryAll, mine, settle };
}

for (const [where, home] of [
  ['the hub', HUB],
  ['another shard', SECOND],
] as const) {
  test(`a guest of ${where} gives nothing by a saga, a timer or an event until they link their account`, () => {
    const { step, note, tryAll, mine } = open({ home, session: GUEST_SESSION });
    assert.deepEqual(tryAll(), ['may-not-give', 1_000, 1_000]);
    assert.deepEqual([step('fee'), mine(ANN).gold], ['done', 995], 'gold that leaves the world is nobody else’s');
    note(8);
    assert.deepEqual(tryAll(), ['done', 985, 1_010]);
  });

  test(`nothing leaves a held player of ${where}, unless staff take it`, () => {
    const { step, holdUntil, tryAll, mine } = open({ home });
    holdUntil(null);
    assert.deepEqual(tryAll(), ['goods-held', 1_000, 1_000]);
    assert.deepEqual([step('fee'), step('fine'), mine(ANN).gold], ['goods-held', 'done', 995]);
  });
}

test('a timer that a hold has stopped runs after the release', () => {
  const { pass, holdUntil, tryAll, mine } = open();
  holdUntil(null);
  tryAll();
  holdUntil(0);
  pass(60_000);
  assert.equal(mine(BOB).gold, 1_005);
});

test("another player's command takes nothing from a guest, also after a restart, and a rule can ask why", () => {
  const { shards } = open({ session: GUEST_SESSION });
  shards.hub.restart();
  assert.equal(reasonOf(shards.play(BOB, 'bazaar.pull')), 'may-not-give');
  const why = shards.hub.serve('bazaar.why', null);
  assert.deepEqual(why.kind === 'done' && why.value, { why: 'may-not-give' });
});

test('the newest session decides, and only a guest stays bound beyond it', () => {
  const { shards, step, pass, note } = open({ session: GUEST_SESSION });
  pass(DAY_MS / 2);
  shards.sessions.set(ANN, 9);
  assert.equal(reasonOf(shards.play(ANN, 'bazaar.pull')), 'done');
  note(GUEST_SESSION, true);
  assert.equal(step('step'), 'done');
  note(BOUND_SESSIONS + 10);
  assert.equal(step('step'), 'may-not-give');
  pass(DAY_MS + 1);
  assert.equal(step('step'), 'done');
  note(BOUND_SESSIONS + 11, true);
  pass(100 * DAY_MS);
  assert.equal(step('step'), 'may-not-give');
});

test("a gateway's command for a session doesn't outrank that player's later sessions", () => {
  const { shards, step, note } = open({ session: GUEST_SESSION });
  shards.sessions.set(ANN, twinOf(9));
  assert.equal(reasonOf(shards.play(ANN, 'bazaar.pull')), 'done');
  assert.equal(step('step'), 'done');
  note(BOUND_SESSIONS + 10);
  assert.equal(step('step'), 'may-not-give');
});

test("a thief who came in by a code can't send the owner's stored items to others", () => {
  const { shards, note, mine, settle } = open();
  const [{ id: item } = { id: 0 }] = mine(ANN).items;
  assert.equal(reasonOf(shards.play(ANN, 'freight.store', { item, region: 'eu' })), 'done');
  settle();
  const send = (): number => {
    assert.equal(reasonOf(shards.log(EU).ask(ANN, 'stash.send', { item, region: null, to: BOB })), 'done');
    settle();
    return mine(BOB).items.length;
  };
  note(BOUND_SESSIONS + 2_000);
  assert.equal(send(), 3);
  note(2_001);
  assert.equal(send(), 4);
});

test('a log without the feature restricts no owner', () => {
  const { holdUntil, tryAll } = open({ added: [], session: GUEST_SESSION });
  holdUntil(null);
  assert.deepEqual(tryAll(), ['done', 990, 1_010]);
});

test('a note is never refused', () => {
  const { shards, note } = open();
  note(GUEST_SESSION);
  for (const [name, answers] of answersOf(restrictions, 'service'))
    assert.deepEqual(shards.hub.reasons.get(name), answers);
});
