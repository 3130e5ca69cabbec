// Combat reads equipment and levels from mirrors in its region, whatever happens to the economy.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, mirror, reject, t, table, takes, world } from 'bluemarble';
import { type Game, simulate } from 'bluemarble/test';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { remembered, todaysStock } from '../../src/host/core/kept-code.ts';
import { planChange } from '../../src/host/core/world-change.ts';
import { withShards } from '../../src/services/topology/shards.ts';
import { logFeaturesOf, seedTopology } from '../../src/services/topology/topology.ts';
import { SimulatedGame } from '../../src/sim/simulate/game.ts';
import { untilNight } from '../support/nightly.ts';

const PARIS = { lat: 488_500_000, lon: 23_500_000 };

const goods = holdings.with({ kinds: [{ kind: 'axe', slot: 'weapon' }], props: { bonus: t.int(0, 9) } });
const heroes = feature('linearizable', { goods, levels: table({ player: t.player.key, xp: t.counter }) }).commands({
  train: ({ levels, player }) => levels.add(player, { xp: 10 }).xp,
  arm: takes({ bonus: t.int(0, 9) }, ({ goods, player }, props) => {
    const refused = goods.equip(player, goods.make(player, 'axe', props));
    return refused ? reject(refused) : null;
  }),
});
const field = feature('regional', {
  gear: mirror(goods),
  levels: mirror(heroes, 'levels'),
  fighters: table({ player: t.player.key, xpAtJoin: t.int }),
})
  .joined(({ fighters, levels, player }) => void fighters.put({ player, xpAtJoin: levels.get(player)?.xp ?? 0 }))
  .commands({
    strike: ({ gear, levels, player }) =>
      (levels.get(player)?.xp ?? 0) + (gear.equipped(player).weapon?.props.bonus ?? 0),
  })
  .queries({
    xpAtJoin: ({ fighters, player }) => fighters.get(player)?.xpAtJoin ?? null,
    bonus: ({ gear, player }) => gear.equipped(player).weapon?.props.bonus ?? null,
  });
const arena = world({ heroes, field }, { stock: [] });

test('blows are decided while the economy is away, and the mirrors then catch up', async () => {
  const game = await simulate(arena);
  const [ann, ben] = [await game.player('ann', 'eu'), await game.player('ben', 'eu')];
  const watched: unknown[] = [];
  await ann.heroes.train().orThrow();
  await ann.heroes.arm({ bonus: 2 }).orThrow();
  const outside = await ann.field.strike();
  assert.ok(outside.kind === 'rejected' && outside.reason === 'not-here');
  ann.position.enter(PARIS);
  assert.deepEqual([await ann.field.strike().orThrow(), await ann.field.xpAtJoin().orThrow()], [12, 10]);
  ann.field.bonus.watch((bonus) => void watched.push(bonus));
  await game.pass('1 s');
  ann.position.leave();
  await game.pass('10 s');

  for (let killed = 0; killed < 3; killed++) {
    await ann.heroes.train().orThrow();
    await game.pass('100 ms');
    game.kill('leader of economy');
  }
  ann.position.enter(PARIS);
  ben.position.enter(PARIS);
  assert.equal(await ann.field.strike().orThrow(), 42, 'a player who returns needs no economy');
  let first: unknown;
  const waiting = ben.field.strike().then(({ kind }) => (first = kind));
  await game.pass('1 s');
  assert.equal(first, undefined, 'a newcomer waits for the first rows');
  await game.heal();
  assert.equal(await waiting, 'done');
  await ann.heroes.arm({ bonus: 5 }).orThrow();
  game.kill('primary of eu');
  await game.heal();
  await game.pass('2 s');
  assert.deepEqual([await ann.field.strike().orThrow(), await ben.field.strike().orThrow()], [45, 0]);
  assert.deepEqual([...new Set(watched)], [2, 5]);
});

test('a mirror follows the equipment of players in several shards', { skip: untilNight }, async () => {
  const game = await simulate(arena, { shards: 3 });
  const players = [await game.player('ann', 'eu'), await game.player('ben', 'eu'), await game.player('cem', 'eu')];
  for (const [bonus, each] of players.entries()) {
    each.position.enter(PARIS);
    assert.equal(await each.field.strike().orThrow(), 0);
    await each.heroes.arm({ bonus: bonus + 1 }).orThrow();
  }
  game.kill('leader of economy');
  await game.heal();
  await game.pass('2 s');
  assert.deepEqual(await Promise.all(players.map((each) => each.field.strike().orThrow())), [1, 2, 3]);
});

test('a publish brings a mirror while players of two shards stand in the region', { skip: untilNight }, async () => {
  const plain = feature('regional', {}).commands({ strike: () => 1 });
  const first = world({ heroes, field: plain }, { stock: [] });
  const topology = withShards(withAllFeatures(seedTopology({ world: 'published' }), first), 2);
  const own = remembered({ file: 'first.ts', features: first, digest: 'first' });
  const next = { file: 'next.ts', features: arena, digest: 'next' };
  const planned = planChange({ folder: 'none', topology, stock: todaysStock(), own }, next);
  const copy = { topology, states: new Map(), wallMs: 0, digest: 'first', earlier: new Map() };
  const game = new SimulatedGame(first, { seed: 1, regions: true, copy });
  await game.start();
  const typed = game as unknown as Game<typeof arena>;
  const players = [await typed.player('ann', 'eu'), await typed.player('ben', 'eu')];
  for (const each of players) {
    each.position.enter(PARIS);
    await each.heroes.arm({ bonus: 2 }).orThrow();
  }
  await game.become(arena, 'next', logFeaturesOf(planned.topology));
  for (const each of players) assert.equal(await each.field.strike().orThrow(), 2);
  game.finish();
  game.end();
});

test('a wrong mirror is refused with a sentence when the world loads', () => {
  const anyMirror = mirror as (...words: unknown[]) => never;
  const lots = feature('linearizable', { lots: table({ id: t.id, seller: t.player }) });
  assert.throws(() => anyMirror(holdings), /takes the result of holdings\.with\(\)/);
  assert.throws(() => anyMirror(heroes, 'ranks'), /finds no table "ranks"/);
  assert.throws(() => anyMirror(field, 'fighters'), /copies tables of linearizable features/);
  assert.throws(() => mirror(lots, 'lots'), /make t\.player\.key the only key of "lots"/);
  assert.throws(() => world({ field }, { stock: [] }), /"field" works with a feature that is not in this world/);
  const bank = feature('linearizable', { levels: anyMirror(heroes, 'levels') });
  assert.throws(() => world({ heroes, bank }, { stock: [] }), /only regional features have mirrors/);
});
