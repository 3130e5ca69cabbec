// On a level, rules and screens tell a bridge from the road under it. The players use the shipped client.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, pose, push, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import type { PlayerLevel, Point3 } from 'bluemarble/client';
import { simulate, type SimulateOptions } from 'bluemarble/test';
import { LEVEL_UP } from '../../../src/base/height.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { describedWorld } from '../../../src/services/calls/described-world.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { SAMPLE_POINTS as AT, sampleLevel } from '../../support/levels.ts';
import { untilNight } from '../../support/nightly.ts';
import { PARIS } from '../../support/world-walker.ts';

const FRAME_MS = 20;
const point = { x: t.decimal(2, -99, 99), y: t.decimal(2, -99, 99), z: t.decimal(2, -99, 99) };
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const parts = feature('regional', {
  maps: tilemaps({ keep: await sampleLevel(), town }, { start: 'keep', speed: 8 }),
  traps: table({ id: t.id, place: t.place }).zonedBy('place'),
  bats: table({
    id: t.id,
    place: t.place.seen,
    turnsAt: t.time.optional,
    prey: t.list(t.player, 4).default([]),
  }).zonedBy('place'),
  wounds: table({ player: t.player.key, traps: t.list(t.int, 9) }),
  cloaks: table({ player: t.player.key }),
  stance: pose({ aim: t.int }),
  heard: push({ word: t.text(8) }),
});

const keep = parts
  .commands({
    warp: takes(point, ({ maps, move, player }, to) => move(player, maps.get('keep').placeOf(to))),
    leave: ({ maps, move, player }) => move(player, maps.get('town').spawn),
    cloak: ({ cloaks, player }) => void cloaks.put({ player }),
    lay: takes(point, ({ maps, traps }, at) => traps.insert({ place: maps.get('keep').placeOf(at) }).id),
    hatch: takes(
      point,
      ({ maps, bats, now }, at) => bats.insert({ place: maps.get('keep').placeOf(at), turnsAt: now }).id,
    ),
    fly: takes({ id: t.int, to: t.place }, ({ bats, walk }, { id, to }) => {
      bats.update(id, { place: walk(bats.get(id)?.place ?? to, to, 2) });
    }),
    shout: ({ tellNear, player }) => tellNear(player, 3, 'heard', { word: 'hey' }),
    look: takes(
      { other: t.player },
      ({ near, placeOf, isNear, standsAt, traps }, { other }) => {
        const there = placeOf(other);
        if (!standsAt || !there) return reject('nowhere');
        return {
          near: near(standsAt, 20).map(({ player }) => player),
          isNear: isNear(there, 3),
          above: (there.up ?? 0) - (standsAt.up ?? 0),
          traps: traps.near(standsAt, 3).map(({ id }) => id),
        };
      },
      { sees: 20, max: 2, locates: (_, { other }) => [other] },
    ),
    shoot: takes(
      { seenAt: t.time, foe: t.player, bat: t.int },
      ({ asSeen }, { foe, bat }) =>
        [asSeen(foe), asSeen('bats', bat)].map((seen) => ((seen?.up ?? 0) - LEVEL_UP) / 100),
      { sees: 40, rewinds: 'seenAt' },
    ),
  })
  .queries({
    sprung: ({ wounds, player }) => wounds.get(player)?.traps ?? [],
    prey: takes({ id: t.int }, ({ bats }, { id }) => bats.get(id)?.prey ?? []),
    reaches: takes({ to: t.place }, ({ isNear }, { to }) => isNear(to, 1)),
  })
  .met('traps.place', 0.7, ({ wounds }, { id }, player) => {
    wounds.put({ player, traps: [...(wounds.get(player)?.traps ?? []), id] });
  })
  .at(
    'bats.turnsAt',
    ({ bats, near }, { id, place }) =>
      void bats.update(id, { turnsAt: null, prey: near(place, 3).map(({ player }) => player) }),
    { sees: 3 },
  )
  .sight(({ cloaks, player }) => ({ groups: ['all'], shownTo: cloaks.get(player) ? ['all'] : null }));

const keepWorld = world({ keep }, { stock: [] });

async function openKeep(options: SimulateOptions = {}) {
  const game = await simulate(keepWorld, { walking: true, pingMs: 150, jitterMs: 30, ...options });
  const corrections: string[] = [];
  const join = async (name: string, at: Point3) => {
    const me = await game.player(name);
    await me.position.enter().orThrow();
    await me.keep.warp(at).orThrow();
    await game.pass('1500 ms');
    me.position.on((motion) => motion.kind === 'correction' && corrections.push(motion.correction.reason));
    return me;
  };
  /** Calls `frame` with the seconds so far. */
  const play = async (seconds: number, frame: (at: number) => void): Promise<void> => {
    for (let ms = FRAME_MS; ms <= seconds * 1_000; ms += FRAME_MS) {
      await game.pass(`${FRAME_MS} ms`);
      frame(ms / 1_000);
    }
  };
  return { game, join, play, corrections };
}

type Keep = Awaited<ReturnType<typeof openKeep>>;

function levelOf({ map }: Awaited<ReturnType<Keep['join']>>['position']): PlayerLevel {
  return map?.body === undefined ? assert.fail('the player is on no level') : map;
}

/** A jump of 1.2 m, which lasts 0.7 s. */
const jumpAt = (seconds: number): number => Math.max(0, 7 * seconds - 10 * seconds * seconds);
const beside = (at: Point3, x: number, y = 0): Point3 => ({ ...at, x: at.x + x, y: at.y + y });

for (const options of [{}, { zones: [{ map: 'keep' }] }]) {
  const isZoned = 'zones' in options;
  test(
    `a player on the bridge isn't near one under it${isZoned ? ', in a zone' : ''}`,
    { skip: isZoned && untilNight },
    async () => {
      const { game, join } = await openKeep(options);
      const all = [
        await join('ann', AT.underBridge),
        await join('bob', AT.onBridge),
        await join('eve', beside(AT.underBridge, 2)),
      ] as const;
      const [ann, bob, eve] = all;
      const [a, b, e] = all.map(({ session }) => session.player);
      const heard: number[] = [];
      for (const me of all) me.keep.heard.on(() => heard.push(me.session.player));
      const [low, high] = [
        await ann.keep.lay(beside(AT.underBridge, -2)).orThrow(),
        await ann.keep.lay(beside(AT.onBridge, -2)).orThrow(),
      ];
      const check = async (): Promise<void> => {
        const fromBelow = await ann.keep.look({ other: bob.session.player }).orThrow();
        assert.deepEqual(fromBelow, { near: [a, e], isNear: false, above: 400, traps: [low] });
        const fromAbove = await bob.keep.look({ other: eve.session.player }).orThrow();
        assert.deepEqual(fromAbove, { near: [b, a], isNear: false, above: -400, traps: [high] });
        const bat = await ann.keep.hatch(beside(AT.onBridge, 0, 1)).orThrow();
        await ann.keep.shout().orThrow();
        await game.pass('1 s');
        assert.deepEqual(
          [await ann.keep.prey({ id: bat }).orThrow(), new Set(heard.splice(0))],
          [[b], new Set([a, e])],
        );
      };
      await check();
      game.kill('primary of eu');
      await game.pass('6 s');
      await check();
      game.check();
    },
  );
}

test('a trap springs for a player who runs, jumps or falls through it, and not for one above it', async () => {
  const { game, join, play, corrections } = await openKeep();
  const [start, deck] = [beside(AT.underBridge, -3), beside(AT.onBridge, -3)];
  const edge = { x: 18, y: 4, z: -6.5 };
  const [runner, crosser] = [await join('ann', start), await join('bob', deck)];
  const [jumper, faller] = [await join('eve', AT.field), await join('joe', edge)];
  const traps = [];
  for (const at of [AT.underBridge, beside(AT.field, 0, 1.4), { x: 18, y: 2, z: -4 }])
    traps.push(await runner.keep.lay(at).orThrow());
  await game.pass('1 s');
  await play(1.5, (seconds) => {
    const run = 6 * Math.min(1, seconds);
    runner.position.moveTo(beside(start, run));
    crosser.position.moveTo(beside(deck, run));
    jumper.position.moveTo(beside(AT.field, 0, jumpAt(seconds)));
    const fallen = 10 * Math.max(0, seconds - 0.25) ** 2;
    faller.position.moveTo({ x: 18, y: Math.max(0, 4 - fallen), z: Math.min(-4, edge.z + 4 * seconds) });
  });
  await game.pass('2 s');
  const sprung = [];
  for (const me of [runner, jumper, faller, crosser]) sprung.push(await me.keep.sprung().orThrow());
  assert.deepEqual([sprung, corrections], [[...traps.map((trap) => [trap]), []], []]);
});

test('a rewound shot finds a jumper and a climbing bat at the heights that the screen showed', async (context) => {
  const { game, join, play, corrections } = await openKeep();
  const [ann, bob] = [await join('ann', AT.spawn), await join('bob', AT.field)];
  const [foe, map] = [bob.session.player, levelOf(ann.position)];
  const bat = await ann.keep.hatch(AT.field).orThrow();
  void ann.position.seenAt;
  await game.pass('2 s');
  const shots: Promise<number[]>[] = [];
  const shown = new Set<number>();
  await play(3, (seconds) => {
    const frame = Math.round((seconds * 1_000) / FRAME_MS);
    bob.position.moveTo(beside(AT.field, 0, jumpAt(seconds % 1)));
    if (frame % 40 === 1)
      void ann.keep.fly({ id: bat, to: map.placeOf(beside(AT.field, 1, frame % 80 === 1 ? 5 : 0)) });
    const { figures, seenAt } = ann.position;
    if (frame % 7 !== 0) return;
    const heights = [figures.find(({ player }) => player === foe), figures.find(({ of }) => of === 'keep.bats')].map(
      (figure) => figure?.y ?? NaN,
    );
    shown.add(Math.round((heights[0] ?? 0) * 2));
    const shot = ann.keep.shoot({ seenAt, foe, bat }).orThrow();
    shots.push(shot.then((seen) => seen.map((y, at) => Math.abs(y - (heights[at] ?? 0)))));
  });
  await game.pass('1 s');
  const errors = await Promise.all(shots);
  const means = [0, 1].map((at) => errors.reduce((sum, each) => sum + (each[at] ?? NaN), 0) / errors.length);
  context.diagnostic(`mean errors in metres: ${means.join(', ')}`);
  assert.ok(shown.size >= 3 && means.every((mean) => mean < 0.08), `${[...shown]} ${means}`);
  assert.deepEqual(corrections, []);
});

test('viewers see the height of a hidden player with a pose, and drop one who leaves for tiles', async () => {
  const { game, join } = await openKeep();
  const [ann, bob] = [await join('ann', AT.underBridge), await join('bob', AT.onBridge)];
  const figureOfBob = () => ann.position.figures.find(({ player }) => player === bob.session.player);
  bob.position.setPose({ aim: 9 });
  await bob.keep.cloak().orThrow();
  await game.pass('4 s');
  assert.deepEqual([figureOfBob()?.y, figureOfBob()?.pose], [4, { aim: 9 }]);
  await bob.keep.leave().orThrow();
  await game.pass('500 ms');
  assert.deepEqual([figureOfBob(), bob.position.point], [undefined, { x: 0.5, y: 0.5 }]);
  await bob.keep.warp(AT.upstairs).orThrow();
  await game.pass('1500 ms');
  assert.equal(figureOfBob()?.y, 3);
});

test("a live query follows a change of the caller's height alone", { skip: untilNight }, async () => {
  const { game, join } = await openKeep();
  const ann = await join('ann', AT.downstairs);
  const results: boolean[] = [];
  ann.keep.reaches.watch({ to: levelOf(ann.position).placeOf(AT.upstairs) }, (is) => void results.push(is));
  await game.pass('1 s');
  await ann.keep.warp(AT.upstairs).orThrow();
  await game.pass('3 s');
  assert.deepEqual(results, [false, true]);
});

test(
  'a standing or steady player on a level sends viewers no more frames than one on tiles',
  { skip: untilNight },
  async () => {
    const field = { rows: ['.'.repeat(40)], objects: [{ type: 'spawn', x: 2, y: 0.5 }] };
    const counts = [];
    for (const start of ['keep', 'field'] as const) {
      const maps = tilemaps({ keep: await sampleLevel(), field }, { start, speed: 8 });
      const game = await simulate(world({ ways: feature('regional', { maps }) }, { stock: [] }), {
        walking: true,
        pingMs: 150,
      });
      const [ann, bob] = [await game.player('ann'), await game.player('bob')];
      for (const me of [ann, bob]) await me.position.enter().orThrow();
      await game.pass('2 s');
      let ticks = 0;
      ann.position.on(({ kind }) => (ticks += Number(kind === 'tick')));
      const from = bob.position.point ?? assert.fail();
      for (let ms = 0; ms < 10_000; ms += FRAME_MS) {
        bob.position.moveTo({ ...from, x: from.x + 0.004 * Math.min(ms, 5_000) });
        await game.pass(`${FRAME_MS} ms`);
      }
      counts.push(ticks);
    }
    const [onLevel = 0, onTiles = 0] = counts;
    assert.ok(onLevel >= 9 && onLevel <= onTiles + 1, `${counts}`);
  },
);

test('a forged height counts for no rule, and no viewer sees it', async () => {
  const { game, join, play, corrections } = await openKeep();
  const [eve, ann] = [await join('eve', AT.downstairs), await join('ann', AT.beforeHouse)];
  await ann.keep.lay(AT.upstairs).orThrow();
  await game.pass('1 s');
  eve.position.moveTo(AT.upstairs);
  const looks = [
    eve.keep.look({ other: ann.session.player }).orThrow(),
    ann.keep.look({ other: eve.session.player }).orThrow(),
  ];
  const shown = new Set<number | undefined>();
  await play(1, () => shown.add(ann.position.figures.find(({ player }) => player === eve.session.player)?.y));
  const [own, other] = await Promise.all(looks);
  assert.deepEqual([other?.above, [...shown], corrections, eve.position.point?.y], [0, [0], ['blocked'], 0]);
  assert.deepEqual([own?.above, await eve.keep.sprung().orThrow()], [0, []]);
});

test(
  'a player keeps their height from one zone to another, and a row its way through a split',
  { skip: untilNight },
  async () => {
    const { game, join } = await openKeep({ zones: [{ map: 'town' }] });
    const ann = await join('ann', AT.onBridge);
    const map = levelOf(ann.position);
    const bat = await ann.keep.hatch(AT.field).orThrow();
    await ann.keep.fly({ id: bat, to: map.placeOf(beside(AT.field, 0, 30)) }).orThrow();
    await game.split('eu', { map: 'keep' });
    assert.deepEqual(ann.position.point, AT.onBridge);
    await ann.keep.leave().orThrow();
    await game.pass('2 s');
    await ann.keep.warp(AT.upstairs).orThrow();
    await game.pass('15 s');
    const shown = ann.position.figures.find(({ of }) => of === 'keep.bats');
    assert.deepEqual([ann.position.point, shown?.y], [AT.upstairs, 30]);
    game.check();
  },
);

test("only a world with a level describes a level's heights in its places", () => {
  const sign = takes({ to: t.place }, () => null);
  const [flat, high] = [world({ post: feature('regional', {}).commands({ sign }) }), world({ keep })].map(
    (features) => {
      const regions = seedTopology({ world: 'seed' });
      return describedWorld({ topology: withAllFeatures(regions, features), features }) ?? '';
    },
  );
  const hasLimits = (text = '') => ['"max":10000000}', '"max":21000000}', '"rise"'].map((part) => text.includes(part));
  assert.deepEqual(
    [hasLimits(flat), hasLimits(high)],
    [
      [true, false, false],
      [false, true, true],
    ],
  );
});

test('a world without a level refuses the heights of levels in arguments, and shows no way that rises', async () => {
  const meadow = feature('regional', { kites: table({ id: t.id, place: t.place.seen }) }).commands({
    drop: takes({ place: t.place }, ({ kites }, { place }) => kites.insert({ place }).id),
    launch: takes({ up: t.int }, ({ kites, walk }, { up }) => {
      return kites.insert({ place: walk({ ...PARIS, up }, { ...PARIS, lat: PARIS.lat + 900, up: up + 900 }, 1) }).id;
    }),
  });
  const game = await simulate(world({ meadow }, { stock: [] }), { walking: true });
  const ann = await game.player('ann');
  await ann.position.enter(PARIS).orThrow();
  await assert.rejects(ann.meadow.drop({ place: { ...PARIS, up: LEVEL_UP } }).orThrow(), /from -10000000 to 10000000/);
  await ann.meadow.launch({ up: LEVEL_UP }).orThrow();
  await game.pass('1 s');
  const ways = Array.from(ann.position.things.values(), ({ place }) => Object.keys(place.way ?? {}).sort());
  assert.deepEqual(ways, [['east', 'north', 'since', 'until']]);
});
