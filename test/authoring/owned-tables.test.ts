import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, mirror, t, table, takes, world } from '../../src/index.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { alone, farmWorld } from '../support/farm-world.ts';
import { LinkedHomes, type Loose } from '../support/linked-homes.ts';
import type { SimulatedGame } from '../../src/sim/simulate/game.ts';
import { shardsOf } from '../../src/services/topology/homes.ts';

const OPTIONS = { stock: [] };
const pets = table({ player: t.player.key, id: t.id, age: t.int.index })
  .index({ byAge: ['player', 'age'] })
  .ownedBy('player');

/** Player 1 reads the pets of player 2, who lives in another shard. */
function read(how: (rows: Loose, key: object) => unknown) {
  const zoo = feature('linearizable', { pets }).commands({
    adopt: (it) => it.pets.insert({ player: it.player, age: it.pets.by('player', it.player).length + 5 }).id,
    read: takes({ id: t.int }, (it, { id }) => Number(how(it.pets, { player: 2, id }))),
  });
  const homes = new LinkedHomes(world({ zoo }, OPTIONS));
  for (const player of [1, 2]) homes.enter(player);
  const [, id] = [1, 2].map(() => homes.play(2, 'zoo.adopt').value);
  return homes.play(1, 'zoo.read', { id }).value ?? String(homes.faults[0]?.cause);
}

test('each read that names the owner finds their rows in another shard', () => {
  const where = { player: 2 };
  const answers = [
    read((rows, key) => rows.get(key)?.age ?? 0),
    read((rows) => rows.by('player', 2).length),
    read((rows) => rows.countBy('byAge', where)),
    read((rows) => rows.range('byAge', { where, from: 6 }).length),
    read((rows) => rows.rank('byAge', { player: 2, age: 9 })),
    read((rows) => rows.top('byAge', { where }).length),
    read((rows, key) => rows.delete(key)),
  ];
  assert.deepEqual(answers, [6, 2, 2, 1, 3, 2, 1]);
});

test('a read without the owner fails with advice, also with one log', async () => {
  const scans: ((rows: Loose) => unknown)[] = [
    (rows) => rows.count,
    (rows) => [...rows],
    (rows) => rows.newest(1),
    (rows) => rows.by('age', 5),
    (rows) => rows.top('byAge'),
    (rows) => rows.rank('byAge', { player: 2, age: 9 }, { where: {} }),
  ];
  const zoo = feature('linearizable', { pets }).queries({
    scan: takes({ at: t.int }, (it, { at }) => void scans[at]?.(it.pets)),
  });
  const ann = await (await simulate(world({ zoo }, OPTIONS))).player('ann');
  for (const at of scans.keys())
    await assert.rejects(async () => ann.zoo.scan({ at }), /zoo.pets live with their owners.*by\('player', player\)/);
});

test("no rule can change a row's owner", () => {
  assert.match(
    read((rows, key) => rows.update(key, { player: 1 })),
    /key/,
  );
});

test("world() refuses an owner that shards couldn't follow", () => {
  const refuses = (zoo: Loose, sentence: RegExp) => assert.throws(() => world({ field, zoo }, OPTIONS), sentence);
  const having = (rows: Loose) => feature('linearizable', { rows });
  const field = feature('regional', { fed: event({ player: t.player, name: t.text(9) }) });
  // @ts-expect-error The owner is no key column.
  refuses(having(table({ id: t.id, player: t.player }).ownedBy('player')), /write player: t.player.key/);
  refuses(
    // @ts-expect-error A text is no player.
    having(pets).on(field, 'fed', () => {}, { owner: 'name' }),
    /name a t.player column/,
  );
  refuses(having(pets.ownedBy('id')), /"id" doesn't always hold a player/);
  refuses(having(pets.foundBy({ decade: ({ age }) => [age] })), /"decade" would search all players/);
  refuses(having(table({ player: t.player.key, tag: t.int.unique }).ownedBy('player')), /keep "tag" unique/);
  refuses(feature('regional', { pets }), /make the feature linearizable/);
});

test('staff see the rows of all shards', async () => {
  const game = await simulate(farmWorld, { shards: 3 });
  const players = [];
  for (const name of ['ann', 'bob', 'cyd', 'dee']) {
    const me = await game.player(name);
    await me.field.order(alone(me.session.player)).orThrow();
    players.push(me.session.player);
  }
  const page = async (after: unknown) => {
    const rows: Loose = await game.call('farm.rows-of', { table: 'scores', after, max: 3 }).orThrow();
    return rows.map(({ player }: Loose) => player);
  };
  assert.deepEqual([await page(null), await page(players[2])], [players.slice(0, 3), players.slice(3)]);
  assert.deepEqual(await game.call('farm.row-counts').orThrow(), { scores: 4, crops: 0, market: 0 });
  game.check();
});

test("a region learns of a new shard, and its players' requests then need no hub", async () => {
  const game = await simulate(farmWorld, { regions: true });
  const members = ['global-6', 'global-7', 'global-8'];
  for (const name of members) await game.addNode(name, { kind: 'global' });
  await game.addSite('east', [...members, 'asia']);
  await game.addShard({ members });
  const simulated = game as unknown as SimulatedGame;
  await simulated.wait(1_000);
  const ann = await game.player('ann', 'asia');
  await simulated.wait(1_000);
  const { cluster } = simulated.judged;
  for (const node of shardsOf(cluster.world.topology)[0]?.members ?? []) cluster.kill(node, true);
  await ann.field.order(alone(ann.session.player)).orThrow();
  await game.heal();
  game.check();
});

test('a running world with shards takes a publish that adds .ownedBy, and refuses the way back', async () => {
  const laps = table({ player: t.player.key, count: t.counter });
  const gameOf = (rows: typeof laps) => {
    const track = feature('linearizable', { rows }).commands({ run: (it) => it.rows.add(it.player, { count: 1 }) });
    const board = feature('regional', { rows: mirror(track, 'rows') }).queries({
      mine: (it) => it.rows.get(it.player),
    });
    return world({ track, board }, OPTIONS);
  };
  const game = await simulate(gameOf(laps), { shards: 2 });
  const ann = await game.player('ann');
  ann.position.enter({ lat: 525_200_000, lon: 134_050_000 });
  await ann.track.run().orThrow();
  await game.publish(gameOf(laps.ownedBy('player')));
  await assert.rejects(game.publish(gameOf(laps)), /must keep \.ownedBy/);
  await ann.track.run().orThrow();
  await game.pass('1 s');
  assert.equal((await ann.board.mine().orThrow())?.count, 2);
  game.check();
});
