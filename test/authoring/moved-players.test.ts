// A shrine rewards whoever stands at it, and moves them away. No rule that is already under way may reward them again.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { serviceCommand } from '../../src/wire/calls/command.ts';
import { ARRIVED } from '../../src/wire/space/moves.ts';
import { TURN, turnsOf } from '../../src/wire/space/turns.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { CAMP_OPTIONS, wares } from '../support/camp-world.ts';
import { untilNight } from '../support/nightly.ts';
import { METRE, PARIS } from '../support/world-walker.ts';
import { by, text, zoned } from '../support/zoned-logs.ts';

const [ANN, BOB] = [1, 2];
const AWAY = { lat: PARIS.lat + 5_000 * METRE, lon: PARIS.lon };
/** A zone's edge lies between the shrine and a place this far north. */
const EDGE_METRES = 200;
const trip = { from: t.place, to: t.place };
const TRIP = { from: PARIS, to: AWAY };

const shrine = feature('regional', {
  priests: table({ id: t.id, place: t.place, wakesAt: t.time.optional }),
  pilgrims: table({ player: t.player.key, blessings: t.counter }),
})
  .commands({
    pray: takes(trip, ({ isNear, move, player }, { from, to }) => (isNear(from, 1) ? move(player, to) : reject('far'))),
    confess: takes({ ...trip, id: t.int }, ({ priests, isNear, move, player }, { id, from, to }) =>
      priests.get(id) && isNear(from, 1) ? move(player, to) : reject('far'),
    ),
    bless: takes(
      trip,
      ({ near, move }, { from, to }) => {
        const [found] = near(from, 1);
        return found ? move(found.player, to) : reject('far');
      },
      { sees: 10 },
    ),
    summon: takes(
      { ...trip, whom: t.player },
      ({ placeOf, move }, { whom, from, to }) => {
        const place = placeOf(whom);
        return place?.lat === from.lat && place.lon === from.lon ? move(whom, to) : reject('far');
      },
      { locates: (_, { whom }) => [whom] },
    ),
    stumble: takes({ throws: t.flag }, ({ move, player }, { throws }) => {
      move(player, AWAY);
      if (throws) throw new Error('stumbled');
      return reject('stumbled');
    }),
    count: ({ pilgrims, player, isNear }) => pilgrims.add(player, { blessings: Number(isNear(PARIS, 1)) }).blessings,
    ordain: takes({ place: t.place, wakesAt: t.int.optional }, ({ priests }, priest) => priests.insert(priest).id),
  })
  .at(
    'priests.wakesAt',
    ({ near, move, pilgrims, priests }, { id, place }) => {
      priests.delete(id);
      for (const { player } of near(place, 1)) {
        pilgrims.add(player, { blessings: 1 });
        move(player, AWAY);
      }
    },
    { sees: 10 },
  );

const OPTIONS = { stock: [] } as const;
const regional: readonly Feature[] = world({ shrine }, OPTIONS).filter(({ promise }) => promise === 'regional');

class Region extends AskedGroup {
  constructor(features = regional) {
    const here = { number: 1, name: 'eu', otherRegions: [], homeOf: () => undefined };
    super(features, here, () => createVersionedMachine(onlyThese(features), here).machine);
  }

  pray(): string {
    return reasonOf(this.ask(ANN, 'shrine.pray', TRIP, PARIS));
  }

  arrive(applied = this.index): void {
    this.apply(serviceCommand(ARRIVED, { players: [ANN], applied }));
  }

  blessings(): unknown {
    return (this.ask(ANN, 'shrine.count') as { readonly value?: unknown }).value;
  }
}

test('a move overrides the places in entries until the primary reports the arrival, also after a restart', () => {
  const region = new Region();
  assert.deepEqual([region.pray(), region.pray()], ['done', 'far']);
  region.restart();
  region.arrive(0);
  assert.equal(region.pray(), 'far', 'the report was about an earlier move');
  region.arrive();
  region.restart();
  assert.equal(region.pray(), 'done');
});

test('a rule that refuses or throws has moved nobody', () => {
  const region = new Region();
  for (const throws of [false, true]) region.ask(ANN, 'shrine.stumble', { throws });
  assert.equal(region.pray(), 'done');
});

test('near and placeOf follow a move, and so does the next turn of the same entry', () => {
  const region = new Region();
  const near = [{ player: ANN, ...PARIS }];
  const turns = ['1', '2'].map((key) => {
    region.ask(BOB, 'shrine.ordain', { place: PARIS, wakesAt: region.timeMs });
    return { at: 'priests.wakesAt', key, near };
  });
  region.timeMs += 100;
  region.serve(`shrine.${TURN}`, turnsOf(turns));
  assert.equal(region.blessings(), 1);
  const ask = (call: string, args: object): string =>
    reasonOf(region.answer(call, region.apply(region.command(BOB, call, args, { others: { near, located: near } }))));
  assert.deepEqual([ask('shrine.bless', TRIP), ask('shrine.summon', { ...TRIP, whom: ANN })], ['far', 'far']);
});

test('a log saves nothing of a move after an hour', () => {
  const [moved, unmoved] = [PARIS, AWAY].map((at) => {
    const region = new Region();
    region.ask(ANN, 'shrine.pray', TRIP, at);
    region.timeMs += 3_600_000;
    region.blessings();
    return region.machine.snapshot();
  });
  assert.deepEqual(moved, unmoved);
});

test('a log that repeats its steps after an exception sees the moves of their time', () => {
  // This feature has no undo log, so its exception reloads the shrine too.
  const fail = (): never => assert.fail('cracked');
  const { undoLog: _undoLog, ...own } = regional.find(({ name }) => name === 'shrine') as Feature;
  const commands = { crack: { ...own.commands['count'], apply: fail } };
  const region = new Region([...regional, { ...own, name: 'bell', needs: ['shrine'], commands } as Feature]);
  const count = () => region.ask(ANN, 'shrine.count', null, PARIS);
  for (const step of [count, () => region.pray(), count, () => region.arrive(), count]) step();
  assert.equal(reasonOf(region.ask(ANN, 'bell.crack')), 'faulty-call');
  assert.deepEqual([region.blessings(), region.pray()], [2, 'done']);
});

test('a move follows its player into another zone, whose commands wait until its primary has checked the place', () => {
  const { all, region, east, settle } = zoned(regional);
  all.shapes.set(ARRIVED.name, ARRIVED.shape);
  const pray = (log: typeof east, number: number) =>
    text(log.append('shrine.pray', TRIP, { ...by(ANN, number), at: PARIS }));
  settle(300);
  assert.equal(pray(region, 1), 'done');
  pray(east, 2);
  settle(300);
  east.failOver();
  assert.equal(text(east.append('shrine.count', null, by(ANN, 3))), 'done');
  assert.equal(pray(east, 2), 'rows-under-way');
  east.append(ARRIVED.name, { players: [ANN], applied: east.index });
  assert.equal(pray(east, 2), 'done');
});

const altar = feature('regional', { goods: wares, stones: table({ id: t.id, place: t.place }) }).commands({
  offer: takes(trip, ({ isNear, move, player }, { from, to }) => (isNear(from, 1) ? move(player, to) : reject('far')), {
    costs: () => ({ gold: 1 }),
  }),
  carry: takes({ to: t.place }, ({ move, player }, { to }) => move(player, to)),
});

type Call = (at: number) => PromiseLike<{ readonly kind: string }>;

async function rewardsOnce(call: Call): Promise<void> {
  const outcomes = await Promise.all([0, 1, 2, 3].map(call));
  const kinds = outcomes.map((each) => ('reason' in each ? String(each.reason) : each.kind));
  assert.deepEqual(kinds.toSorted(), ['done', 'far', 'far', 'far'], String(call));
}

test('a burst is rewarded once, and a test can put the player back at once', async () => {
  const game = await simulate(world({ shrine, altar }, CAMP_OPTIONS));
  const ann = await game.player('ann', 'eu');
  ann.position.enter(PARIS);
  for (const call of [() => ann.shrine.pray(TRIP), () => ann.altar.offer(TRIP), () => ann.shrine.bless(TRIP)]) {
    await rewardsOnce(call);
    ann.position.moveTo(PARIS);
  }
  game.check();
});

test('a burst on the Earth is rewarded once across zones, and in a failover', { skip: untilNight }, async () => {
  const zones = [{ at: { ...PARIS, lat: PARIS.lat + EDGE_METRES * METRE }, km: 0.1 }];
  const game = await simulate(world({ shrine, altar }, CAMP_OPTIONS), { walking: true, twin: true, zones });
  const ann = await game.player('ann', 'eu');
  await ann.position.enter(PARIS).orThrow();
  const teleports: number[] = [];
  ann.position.on((event) => void (event.kind === 'correction' && teleports.push(event.correction.lat)));
  const ids: number[] = [];
  for (const metres of [EDGE_METRES, 0])
    ids.push(
      await ann.shrine.ordain({ place: { ...PARIS, lat: PARIS.lat + metres * METRE }, wakesAt: null }).orThrow(),
    );
  await game.pass('1 s');
  const confess: Call = (at) => ann.shrine.confess({ ...TRIP, id: ids[at % 2] ?? 0 });
  const calls: readonly Call[] = [() => ann.altar.offer(TRIP), confess, () => ann.shrine.pray(TRIP)];
  for (const [round, call] of [...calls, ...calls].entries()) {
    const burst = rewardsOnce(call);
    if (round >= calls.length) {
      await game.pass('1 ms');
      await game.kill('primary of eu');
    }
    await burst;
    await game.heal();
    await game.pass('3 s');
    assert.equal(teleports.at(-1), AWAY.lat);
    await ann.altar.carry({ to: PARIS }).orThrow();
    await game.pass('1 s');
  }
  await game.twin();
  game.check();
});

test('a burst within one map is rewarded once, whatever finds the player', { skip: untilNight }, async () => {
  const town = { rows: ['.....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town' }) }).queries({
    way: ({ maps }) => ({ from: maps.get('town').spawn, to: maps.get('town').placeOf({ x: 4.5, y: 0.5 }) }),
  });
  const options = { walking: true, twin: true, zones: [{ map: 'town' }] } as const;
  const game = await simulate(world({ land, shrine, altar }, CAMP_OPTIONS), options);
  const ann = await game.player('ann');
  await ann.position.enter().orThrow();
  const way = await ann.land.way().orThrow();
  for (const call of [() => ann.shrine.pray(way), () => ann.altar.offer(way), () => ann.shrine.bless(way)]) {
    await rewardsOnce(call);
    await game.pass('1 s');
    while (ann.position.walkTo({ x: 0.5, y: 0.5 }, 100) === 'walking') await game.pass('100 ms');
    await game.pass('500 ms');
  }
  await game.twin();
  game.check();
});
