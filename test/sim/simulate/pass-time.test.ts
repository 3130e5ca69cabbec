// One long `game.pass` gives the same game as many short ones, unless it says that it has thinned out turns.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, event, feature, flat, t, table, world } from 'bluemarble';
import { done, nothing, saga, type SagaEnded, sagaFeature } from 'bluemarble/feature';
import { type AnyCalls, type PassOptions, simulate, type Span } from 'bluemarble/test';
import { TurnBudget } from '../../../src/sim/simulate/turn-budget.ts';
import { untilNight } from '../../support/nightly.ts';

const SPLITS = [
  [10, '1 s'],
  [1, '10 s'],
] as const;

const field = feature('regional', {
  wolves: table({ id: t.id, place: t.place.seen, turnsAt: t.time }),
  scouts: table({ id: t.id, place: t.place.seen }),
  bells: table({ id: t.id, ringsAt: t.time }),
  deeds: table({ id: t.id, atMs: t.int }),
  rung: event({}),
})
  .commands({
    wolf: ({ wolves, now }) => void wolves.insert({ place: flat(0, 0), turnsAt: now }),
    scout: ({ scouts, walk }) => void scouts.insert({ place: walk(flat(-35, 0), flat(35, 0), 10) }),
    bell: ({ bells, now }) => void bells.insert({ ringsAt: now }),
  })
  .at(
    'wolves.turnsAt',
    ({ wolves, deeds, near, now }, { id, place }) => {
      if (near(place, 5).length > 0) deeds.insert({ atMs: now });
      wolves.update(id, { turnsAt: now + 500 });
    },
    { sees: 5 },
  )
  .met('scouts.place', 15, ({ deeds, now }) => void deeds.insert({ atMs: now }))
  .at('bells.ringsAt', ({ bells, send, now }, { id }) => {
    send('rung', {});
    bells.update(id, { ringsAt: now + 4_300 });
  })
  .queries({ times: ({ deeds }) => deeds.all().map(({ atMs }) => atMs) });

const town = feature('linearizable', { heard: table({ id: t.id, atMs: t.int }) })
  .on(field, 'rung', ({ heard, now }) => void heard.insert({ atMs: now }))
  .queries({ times: ({ heard }) => heard.all().map(({ atMs }) => atMs) });

/** For each way to split 10 seconds, the times at which something happened. */
async function timesAfter(name: 'wolf' | 'scout' | 'bell'): Promise<readonly (readonly number[])[]> {
  const runs: (readonly number[])[] = [];
  for (const [times, span] of SPLITS) {
    const run = await simulate(world({ field, town }), {}, async (game) => {
      const ann = await game.player('ann', 'eu');
      ann.position.enter(flat(1, 0));
      await ann.field[name]().orThrow();
      for (let time = 0; time < times; time++) await game.pass(span);
      return [...(await ann.field.times().orThrow()), ...(await ann.town.times().orThrow())];
    });
    runs.push(run);
  }
  return runs;
}

/** Messages take a few milliseconds more or less from run to run. */
function assertSameTimes(runs: readonly (readonly number[])[], count: number): void {
  for (const run of runs) {
    assert.equal(run.length, count);
    assert.ok(
      run.every((atMs, place) => Math.abs(atMs - (runs[0]?.[place] ?? 0)) <= 10),
      runs.join('\n'),
    );
  }
}

test('a wolf bites twice a second, however a test splits the time', async () => {
  assertSameTimes(await timesAfter('wolf'), 20);
});

test('a scout that walks past a player meets them, however a test splits the time', async () => {
  assertSameTimes(await timesAfter('scout'), 1);
});

test('a timer rings and its event arrives at the same times, however a test splits the time', async () => {
  assertSameTimes(await timesAfter('bell'), 3);
});

test('one long pass ends a saga with external steps, and no step waits for the jump', async () => {
  const outside = (name: string) => ({ name, args: nothing, value: nothing, external: true });
  const buy = saga('buy', 1, nothing)
    .step('payment', outside('charge'), () => null, { undo: { name: 'refund', external: true } })
    .step('receipt', outside('mail'), () => null);
  const answer = async () => done(null);
  const functions = { charge: answer, refund: answer, mail: answer };
  const shop = sagaFeature({ name: 'shop', version: 1, sagas: [buy], outside: functions });
  const game = await simulate(world({}, { stock: [] }, shop));
  const ann = await game.player<AnyCalls>('ann');
  const ended: SagaEnded[] = [];
  ann['shop']?.['ended']?.on((value) => ended.push(value as SagaEnded));
  for (let bought = 1; bought <= 6; bought++) {
    await ann['shop']?.['buy']?.().orThrow();
    await game.pass('1 h');
    assert.equal(ended.length, bought);
  }
  // The stand-in refuses one step in five, and nothing else may undo a saga.
  const reasons = ended.filter(({ state }) => state !== 'done').map(({ reason }) => reason);
  assert.deepEqual(
    reasons.filter((reason) => reason !== 'not-today'),
    [],
  );
  assert.ok(reasons.length < ended.length);
});

const herd = feature('regional', {
  sheep: table({ id: t.id, place: t.place.seen, steps: t.int, turnsAt: t.time.optional }),
})
  .commands({ free: ({ sheep, now }) => void sheep.insert({ place: flat(0, 0), steps: 0, turnsAt: now }) })
  .at(
    'sheep.turnsAt',
    ({ sheep, now }, { id, steps }) =>
      void sheep.update(id, { steps: steps + 1, turnsAt: steps < 9 ? now + 300 : null }),
    { sees: 5 },
  )
  .queries({
    steps: call({ returns: t.list(t.int, 9), perZone: true }, ({ sheep }) => sheep.all().map(({ steps }) => steps)),
  });

for (const fault of ['kill', 'cut'] as const) {
  test(`a creature goes on after a failover within one long pass: ${fault}`, () =>
    simulate(world({ herd }, { stock: [] }), {}, async (game) => {
      const ann = await game.player('ann', 'asia');
      await ann.herd.free(null, { region: 'eu', ack: 'quorum' }).orThrow();
      if (fault === 'kill') game.kill('primary of eu');
      else game.cut('eu');
      await game.pass('1 min');
      assert.deepEqual(await ann.herd.steps(null, { region: 'eu' }).orThrow(), [10]);
    }));
}

const swamp = feature('regional', {
  snakes: table({ id: t.id, place: t.place.seen, everyMs: t.int, turns: t.int, turnsAt: t.time }),
  poisons: table({ id: t.id, endsAt: t.time }),
  ended: table({ id: t.id, lateMs: t.int }),
})
  .commands({
    hatch: call({ takes: { everyMs: t.int } }, ({ snakes, poisons, now }, { everyMs }) => {
      snakes.insert({ place: flat(0, 0), everyMs, turns: 0, turnsAt: now });
      poisons.insert({ endsAt: now + 3_600_000 });
    }),
  })
  .at(
    'snakes.turnsAt',
    ({ snakes, poisons, now }, { id, everyMs, turns }) => {
      snakes.update(id, { turns: turns + 1, turnsAt: now + everyMs });
      poisons.insert({ endsAt: now + 700 });
    },
    { sees: 5 },
  )
  .at('poisons.endsAt', ({ poisons, ended, now }, { id, endsAt }) => {
    poisons.delete(id);
    ended.insert({ lateMs: now - endsAt });
  })
  .queries({
    counts: ({ snakes, poisons, ended, now }) => ({
      turns: snakes.all()[0]?.turns ?? 0,
      lateMs: Math.max(...ended.all().map(({ lateMs }) => lateMs), ...poisons.all().map(({ endsAt }) => now - endsAt)),
    }),
  });

function snakeAfter(everyMs: number, span: Span, options?: PassOptions) {
  return simulate(world({ swamp }, { stock: [], divisible: false }), {}, async (game) => {
    const ann = await game.player('ann');
    await ann.swamp.hatch({ everyMs }).orThrow();
    await game.pass(span, options);
    return { ...(await ann.swamp.counts().orThrow()), isThinned: game.timeline.includes('thinned out') };
  });
}

test('a long span thins out the turns of a restless creature, says so, and runs every timer on time', async (context) => {
  const warned = context.mock.method(process, 'emitWarning', () => {});
  for (const run of [await snakeAfter(500, '61 min'), await snakeAfter(500, '28 d', { exact: false })])
    assert.ok(run.isThinned && run.turns > 80 && run.turns < 300 && run.lateMs <= 200, JSON.stringify(run));
  assert.equal(warned.mock.callCount(), 1);
  assert.match(String(warned.mock.calls[0]?.arguments[0]), /'61 min'.* thinned out .* exact: true/);
});

test('a creature that seldom acts gets every turn of a long span', async () => {
  const { turns, isThinned } = await snakeAfter(3_600_000, '7 d');
  assert.deepEqual([turns, isThinned], [168, false]);
});

test('a span of ten minutes is never thinned out', () => {
  const isAfforded = (spanMs: number): boolean => {
    const budget = new TurnBudget(0, spanMs);
    return Array.from({ length: 6_000 }, (_, stop) => budget.spend(100, 100 * (stop + 1))).every(Boolean);
  };
  assert.deepEqual([isAfforded(600_000), isAfforded(601_000)], [true, false]);
});

test('turns are thinned out even if each one follows close behind a timer', { skip: untilNight }, async () => {
  assert.equal((await snakeAfter(200, '11 min', { exact: false })).isThinned, true);
});

test('a test can ask for every turn of a long span', { skip: untilNight }, async () => {
  const { turns, isThinned } = await snakeAfter(200, '11 min', { exact: true });
  assert.deepEqual([turns, isThinned], [3_300, false]);
});

const HOUR_MS = 3_600_000;

function farmOf(guarantee: 'linearizable' | 'regional', apartMs: number) {
  return feature(guarantee, { crops: table({ id: t.id, ripeAt: t.time }) })
    .commands({
      sow({ crops, now }) {
        for (let made = 0; made < 1_000; made++) crops.insert({ ripeAt: now + HOUR_MS + crops.count * apartMs });
      },
      sowLast: ({ crops, now }) => void crops.insert({ ripeAt: now + 2 * HOUR_MS }),
    })
    .at('crops.ripeAt', ({ crops }, { id }) => void crops.delete(id))
    .queries({ left: ({ crops }) => crops.count });
}

for (const [guarantee, apartMs] of [
  ['linearizable', 0],
  ['linearizable', 1],
  ['regional', 0],
] as const) {
  test(`one long pass runs more timers than a log does in a second: ${guarantee}, ${apartMs} ms apart`, () =>
    simulate(world({ farm: farmOf(guarantee, apartMs) }), {}, async (game) => {
      const ann = await game.player('ann', 'eu');
      for (let sown = 0; sown < 20; sown++) await ann.farm.sow().orThrow();
      await ann.farm.sowLast().orThrow();
      await game.pass('90 min');
      assert.equal(await ann.farm.left().orThrow(), 1);
    }));
}
