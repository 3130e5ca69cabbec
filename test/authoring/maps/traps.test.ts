// Each `.met` runs: also a second one, for rows that nobody sees, and at half a metre.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { untilNight } from '../../support/nightly.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

const at = (type: string, x: number, y = 0.5) => ({ type, x, y });
const rows = ['.'.repeat(60), '.'.repeat(60)];
const traps = [at('trap', 10.5), at('trap', 15.5, 1.5), at('trap', 21.5), at('trap', 31.2)];
const hall = { rows, objects: [at('spawn', 0.5), ...traps, at('portal', 30.5), at('portal', 30.6), at('guard', 40.5)] };
const cave = { rows, objects: [at('spawn', 0.5), at('portal', 0.5), at('trap', 5.5)] };
const hidden = table({ id: t.id, place: t.place });

const parts = feature('regional', {
  maps: tilemaps({ hall, cave }, { start: 'hall', speed: 15 }),
  traps: hidden,
  portals: hidden,
  guards: hidden,
  tales: table({ player: t.player.key, text: t.text(200) }),
});
interface Tales {
  get(player: number): { readonly text: string } | undefined;
  put(row: { player: number; text: string }): unknown;
}
const note = (tales: Tales, player: number, word: string) =>
  void tales.put({ player, text: `${tales.get(player)?.text ?? ''} ${word}`.trim() });

const ruin = parts
  .opened((context, map) => {
    for (const type of ['trap', 'portal', 'guard'] as const)
      for (const { place } of map.objects(type)) context[`${type}s`].insert({ place });
  })
  .met('traps.place', 0.5, ({ maps, tales, near }, { place }) => {
    for (const { player } of near(place, 0.5))
      note(tales, player, `trap${Math.floor(maps.at(place).pointOf(place).x)}`);
  })
  .met('portals.place', 0.5, ({ maps, tales, move }, { place }, player) => {
    note(tales, player, 'portal');
    move(player, maps.get(maps.at(place).name === 'hall' ? 'cave' : 'hall').spawn);
  })
  .queries({ tale: ({ tales, player }) => tales.get(player)?.text ?? '' });
const OPTIONS = { stock: [] } as const;

for (const options of [{}, { zones: [{ map: 'cave' }], twin: true }]) {
  const isZoned = 'zones' in options;
  test(
    `two runners meet each hidden trap and portal once, also after a failover${isZoned ? ', in zones' : ''}`,
    { skip: isZoned && untilNight },
    () =>
      simulate(world({ ruin }, OPTIONS), { ...options, walking: true }, async (game) => {
        const runners = [await game.player('ann'), await game.player('bob')];
        for (const { position } of runners) await position.enter();
        const runTo = async (x: number, tale: string): Promise<void> => {
          const from = runners[0]?.position.map?.name;
          const step = () =>
            runners.map(({ position }) => position.map?.name === from && position.walkTo({ x, y: 0.5 }, 100));
          while (step().includes('walking')) await game.pass('100 ms');
          await game.pass('2 s');
          for (const runner of runners) assert.equal(await runner.ruin.tale().orThrow(), tale);
          assert.equal(runners[0]?.position.things.size, 0);
        };
        await runTo(20.8, 'trap10');
        await runTo(21.5, 'trap10 trap21');
        game.kill('primary of eu');
        await game.pass('4 s');
        await runTo(59.5, 'trap10 trap21 portal');
        await runTo(9.5, 'trap10 trap21 portal trap5');
        await runTo(0.5, 'trap10 trap21 portal trap5 trap5 portal');
        assert.equal(runners[0]?.position.map?.name, 'hall');
      }),
  );
}

test('a placed player meets the rows at each stop, and each rule of a guard runs', () => {
  const guarded = ruin
    .met('guards.place', 35, ({ tales }, _, player) => note(tales, player, 'warned'))
    .met('guards.place', 15, ({ tales }, _, player) => note(tales, player, 'attacked'), { locates: () => [] });
  return simulate(world({ guarded }, OPTIONS), {}, async (game) => {
    const ann = await game.player('ann');
    ann.position.enter();
    for (const x of [10.5, 0.5]) ann.position.moveTo({ x, y: 0.5 });
    for (const x of [0.5, 20.5, 28.5, 30.5]) {
      ann.position.moveTo({ x, y: 0.5 });
      await game.pass('2 s');
    }
    assert.equal(await ann.guarded.tale().orThrow(), 'trap10 warned attacked portal');
    assert.deepEqual([ann.position.map?.name, ann.position.things], ['cave', []]);
  });
});

test('a runner on the Earth meets each mine once, also at the edge of a zone', { skip: untilNight }, () => {
  const field = feature('regional', { mines: hidden, hits: table({ player: t.player.key, count: t.counter }) })
    .met('mines.place', 0.5, ({ hits }, _, player) => void hits.add(player, { count: 1 }))
    .commands({ lay: takes({ place: t.place }, ({ mines }, { place }) => void mines.insert({ place })) })
    .queries({ hits: ({ hits, player }) => hits.get(player)?.count ?? 0 });
  const edge = Math.floor(PARIS.lat / 2 ** 20) * 2 ** 20;
  const north = (metres: number) => ({ lat: edge + Math.round(metres * METRE), lon: PARIS.lon });
  return simulate(world({ field }, OPTIONS), { walking: true, zones: [{ at: north(1_010), km: 1 }] }, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter(north(-30));
    await game.pass('11 s');
    const mines = [-20, -3, -0.2, 0.2, 3, 8, 20];
    for (const metres of mines) await ann.field.lay({ place: north(metres) }).orThrow();
    for (let metres = -30; metres < 30; metres += 1.15) {
      ann.position.moveTo(north(metres));
      await game.pass('100 ms');
    }
    await game.pass('2 s');
    assert.equal(await ann.field.hits().orThrow(), mines.length);
  });
});

test('a world refuses rules that could never run', () => {
  const pits = feature('regional', { pits: table({ id: t.id, place: t.place, to: t.place, at: t.time }) });
  const rule = () => {};
  assert.throws(() => world({ x: pits.met('pits.place', 0.4, rule) }, OPTIONS), /say 0.5 or more/);
  assert.throws(() => world({ x: pits.met('pits.to', 1, rule) }, OPTIONS), /first place: name place/);
  assert.throws(() => world({ x: pits.at('pits.at', rule).at('pits.at', rule) }, OPTIONS), /two rules for pits.at/);
});
