// What services ask about players of other shards, as sagas do with each of their steps.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done as answer, rejected } from '../../../src/base/errors.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { stall } from '../../sim/worlds/stall.ts';
import { encodeEvent } from '../../../src/wire/events/events.ts';
import { integer, list, nothing, object } from '../../../src/wire/schema.ts';
import { command, type Feature, travelling } from '../../../src/world/core/feature.ts';
import type { Ledger } from '../../../src/world/ledger/ledger.ts';
import { consumeItem } from '../../../src/system/events/crafting-events.ts';
import { WAIT_MS } from '../../../src/world/shards/older/transfers.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { EU, HUB, LinkedShards, SECOND, THIRD } from '../../support/linked-shards.ts';

const [ANN, CID] = [1, 3];

function world(): LinkedShards {
  const shards = new LinkedShards([stall as Feature]);
  for (const [player, home] of [
    [ANN, SECOND],
    [CID, HUB],
  ] as const)
    shards.enter(player, home);
  shards.settle();
  return shards;
}

function has(shards: LinkedShards, player: number): readonly [number, number] {
  const { value } = shards.look(player) as { value: { gold: number; items: readonly unknown[] } };
  return [value.gold, value.items.length];
}

/** Asked again until it is answered. */
function done(shards: LinkedShards, number: number, call: string, args: unknown): string {
  for (let round = 0; round < 4; round++) {
    const answer = shards.step(number, call, args);
    if (answer !== undefined) return reasonOf(answer);
    shards.settleOnce();
  }
  assert.fail(`${call} has no answer`);
}

test('players of every shard are given things, and pay for them, by the steps of sagas', () => {
  const shards = world();
  [ANN, CID].forEach((player, place) => {
    assert.equal(done(shards, 2 * place + 1, 'stall.pay', { player, gold: 400 }), 'done');
    assert.equal(done(shards, 2 * place + 2, 'stall.give', { player }), 'done');
  });
  shards.settle();
  assert.deepEqual(
    [has(shards, ANN), has(shards, CID)],
    [
      [600, 4],
      [600, 4],
    ],
  );
});

test('a step that is asked again while gold is on its way is done once', () => {
  const shards = world();
  const step = () => shards.step(1, 'stall.pay', { player: ANN, gold: 400 });
  assert.equal(step(), undefined);
  assert.equal(step(), undefined);
  shards.hub.restart();
  shards.settle();
  assert.deepEqual([step()?.kind, step()?.kind], ['done', 'done']);
  assert.deepEqual(has(shards, ANN), [600, 3]);
});

test('what a step refuses to take is at home again, and what it took can be given back', () => {
  const shards = world();
  assert.equal(done(shards, 1, 'stall.pay', { player: ANN, gold: 1_001 }), 'not-enough-gold');
  assert.equal(done(shards, 2, 'stall.melt', { player: ANN, item: 4 }), 'not-yours');
  shards.settle();
  assert.deepEqual(has(shards, ANN), [1_000, 3]);
  assert.equal(done(shards, 3, 'stall.melt', { player: ANN, item: 1 }), 'done');
  assert.equal(done(shards, 4, 'stall.pay', { player: ANN, gold: 1_000 }), 'done');
  assert.equal(done(shards, 5, 'stall.payBack', { player: ANN, gold: 1_000 }), 'done');
  shards.settle();
  assert.deepEqual(has(shards, ANN), [1_000, 2]);
});

test('what is asked without a session comes later, once, and nobody is told more', () => {
  const shards = world();
  assert.equal(reasonOf(shards.hub.serve('stall.pay', { player: ANN, gold: 400 })), 'decided-later');
  shards.settle();
  assert.deepEqual(shards.hub.notices, []);
  assert.deepEqual(has(shards, ANN), [600, 3]);
});

test('a step finds the gold of a player who moves meanwhile, wherever that is', () => {
  for (const to of [HUB, THIRD]) {
    const shards = world();
    shards.step(1, 'stall.pay', { player: ANN, gold: 400 });
    shards.hub.serve('shards.move', { from: ANN, upTo: ANN, to });
    shards.settle();
    assert.equal(done(shards, 1, 'stall.pay', { player: ANN, gold: 400 }), 'done');
    shards.settle();
    assert.deepEqual(has(shards, ANN), [600, 3], `to shard ${to}`);
  }
});

test('who has no holdings yet is told so, by steps and by the events of a workshop', () => {
  const shards = world();
  shards.hub.serve('shards.settle', { player: 50, among: [SECOND] });
  assert.equal(done(shards, 1, 'stall.pay', { player: 50, gold: 1 }), 'not-open');
  assert.equal(done(shards, 2, 'stall.pay', { player: 51, gold: 1 }), 'not-open');
  const request = encodeEvent(consumeItem, { player: 50, job: 1, item: 1, kind: 'rope' });
  shards.deliver({ origin: EU, to: HUB, events: [{ number: 1, body: request }] });
  assert.equal(shards.pending(HUB, SECOND), undefined, 'nobody looks for goods where there are none');
  assert.equal(shards.pending(HUB, EU)?.events.length, 1);
});

test('a command that throws over fetched gold is refused, and the gold goes home', () => {
  const faulty: Feature = {
    ...(stall as Feature),
    commands: {
      pay: {
        ...(stall.commands['pay'] as Feature['commands'][string]),
        apply() {
          throw new Error('nobody has tried this');
        },
      },
    },
  };
  const shards = new LinkedShards([faulty]);
  shards.enter(ANN, SECOND);
  shards.settle();
  assert.equal(done(shards, 1, 'stall.pay', { player: ANN, gold: 400 }), 'faulty-call');
  shards.settle();
  assert.deepEqual(has(shards, ANN), [1_000, 3]);
});

test('what a step gave is taken back from where it is, as the feature remembers it', () => {
  interface Smithy {
    readonly ledger: Ledger;
    readonly given: Map<number, number>;
  }
  const shape = { args: object({ player: integer(1, 99) }), value: nothing, refusals: ['gone'] as const };
  const smithy: Feature<Smithy> = {
    ...(stall as unknown as Feature<Smithy>),
    name: 'smithy',
    commands: {
      give: command('service', shape, ({ ledger, given }: Smithy, { player }) => {
        given.set(player, ledger.mintItem('sword', ledger.holder(player) ?? assert.fail()).id);
        return answer(null);
      }),
      takeBack: travelling(
        ({ player }, state?: Smithy) => ({ player, items: [state?.given.get(player) ?? 0] }),
        command('service', shape, ({ ledger, given }: Smithy, { player }) => {
          const item = given.get(player) ?? 0;
          if (ledger.item(item)?.owner !== player) return rejected('gone');
          ledger.burn(item);
          return answer(null);
        }),
      ),
    },
    create: (needed) => ({ ledger: needed.get('holdings') as Ledger, given: new Map() }),
  };
  const shards = new LinkedShards([smithy as Feature]);
  shards.enter(ANN, SECOND);
  shards.settle();
  assert.equal(done(shards, 1, 'smithy.give', { player: ANN }), 'done');
  shards.settle();
  assert.deepEqual(has(shards, ANN), [1_000, 4]);
  assert.equal(done(shards, 2, 'smithy.takeBack', { player: ANN }), 'done');
  shards.settle();
  assert.deepEqual(has(shards, ANN), [1_000, 3]);
});

test('a shard that is away holds up no steps but those of its players, and these not for ever', () => {
  const shards = world();
  const step = (number: number, player: number) => shards.step(number, 'stall.pay', { player, gold: 1 });
  assert.equal(step(1, ANN), undefined);
  for (let number = 2; number < 600; number++) assert.equal(step(number, CID)?.kind, 'done');
  shards.hub.timeMs += WAIT_MS - 1;
  assert.equal(step(1, ANN), undefined);
  const { machine, timeMs } = shards.hub;
  assert.equal(machine.dueMs?.(timeMs), timeMs + 1);
  shards.hub.timeMs += 1;
  shards.hub.apply(TIME_ENTRY);
  const answer = step(1, ANN);
  assert.equal(answer?.kind === 'rejected' && answer.reason, 'shard-away');
  shards.settle();
  assert.deepEqual(
    [has(shards, ANN), has(shards, CID)],
    [
      [1_000, 3],
      [402, 3],
    ],
    'what came late is home again',
  );
});

test('an item that a feature names twice leaves its shard once', () => {
  const shape = { args: list(integer(1, 99), 16), value: nothing, refusals: [] };
  const bin: Feature<Ledger> = {
    ...(stall as Feature<Ledger>),
    name: 'bin',
    commands: {
      look: travelling(
        (items) => ({ items }),
        command('player', shape, () => answer(null)),
      ),
      lookAt: travelling(
        (items) => ({ player: ANN, items }),
        command('service', shape, () => answer(null)),
      ),
    },
  };
  const shards = new LinkedShards([bin as Feature]);
  shards.enter(ANN, SECOND);
  shards.settle();
  assert.equal(reasonOf(shards.play(ANN, 'bin.look', [1, 1])), 'done');
  assert.equal(done(shards, 1, 'bin.lookAt', [2, 2]), 'done');
  shards.settle();
  assert.deepEqual(has(shards, ANN), [1_000, 3]);
});
