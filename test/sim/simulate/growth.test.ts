// A studio's test grows its world, and its players notice nothing.
import assert from 'node:assert/strict';
import test from 'node:test';
import woods from '../../../examples/woods.ts';
import { call, feature, t, table, takes, tilemaps, world } from '../../../src/index.ts';
import { ChangeError, simulate } from '../../../src/sim/simulate/index.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const ROME = { lat: 419_000_000, lon: 125_000_000 };

const notes = feature('linearizable', { notes: table({ id: t.id, text: t.text(20) }) }).commands({
  write: takes({ text: t.text(20) }, ({ notes }, note) => notes.insert(note).id),
});
const board = world({ notes }, { trade: 'gifts', newPlayers: { gold: 100 } });

const camp = feature('regional', { fires: table({ id: t.id, place: t.place, wood: t.int.seen }) })
  .commands({ light: takes({ place: t.place }, ({ fires }, { place }) => fires.insert({ place, wood: 1 }).id) })
  .queries({ count: call({ returns: t.int, perZone: true }, ({ fires }) => [...fires].length) });

function failsWith(reason: ChangeError['reason'], message: RegExp): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof ChangeError, String(error));
    assert.match(error.message, message);
    return error.reason === reason;
  };
}

test('things move into a zone and back, through the death of its primary', async () => {
  const game = await simulate(woods);
  const ann = await game.player('ann');
  ann.position.enter(PARIS);
  for (const kind of ['sage', 'mint', 'dill']) await game.call('woods.plant', { place: PARIS, kind }).orThrow();
  const [sage = 0, mint = 0] = ann.position.things.map(({ key }) => Number(key));
  const zone = await game.split('eu', { at: PARIS, km: 1 });
  assert.deepEqual([game.topology.zones, ann.position.things.length], [[zone], 3]);
  assert.equal(await ann.woods.pick({ herb: sage }).orThrow(), 'sage');
  await game.call('woods.plant', { place: PARIS, kind: 'rue' }).orThrow();
  const merging = game.merge(zone);
  game.kill(`primary of ${zone}`);
  assert.equal(await ann.woods.pick({ herb: mint }).orThrow(), 'mint');
  await merging;
  await game.heal();
  assert.deepEqual([game.topology.zones, ann.position.things.length], [[], 2]);
  game.check();
});

test('a refused split leaves nothing behind, and a repeat continues an unfinished one', async () => {
  const game = await simulate(woods);
  const split = (): Promise<string> => game.split('eu', { at: PARIS, km: 1 });
  await game.addNode('eu-2', { kind: 'region' });
  game.cut('eu');
  game.cut('asia');
  await assert.rejects(split(), failsWith('unfinished', /repeat this call/));
  await game.heal();
  const zone = await split();
  const before = game.topology;
  await assert.rejects(split(), failsWith('refused', /none at that place/));
  assert.deepEqual([game.topology, before.zones], [before, [zone]]);
  await game.merge(zone);
  await assert.rejects(game.split(), failsWith('abandoned', /stays as a spare/));
});

test('a split divides the players, and shows that a scan finds only the rows of one zone', async () => {
  const game = await simulate(world({ camp }, { stock: [] }));
  const [ann, ben] = [await game.player('ann'), await game.player('ben')];
  for (const [player, place] of [
    [ann, PARIS],
    [ben, ROME],
  ] as const) {
    player.position.enter(place);
    await player.camp.light({ place }).orThrow();
  }
  assert.equal(await ann.camp.count().orThrow(), 2);
  await game.pass('2 d');
  await game.split();
  assert.deepEqual([await ann.camp.count().orThrow(), await ben.camp.count().orThrow()], [1, 1]);
  await assert.rejects(
    game.publish(board, { retired: ['camp'] }),
    failsWith('refused', /Merge the region's zones first/),
  );
});

test("an operator's call follows its thing into a zone", async () => {
  const tended = camp.commandsBy('operator', {
    feed: takes({ fire: t.int }, ({ fires }, { fire }) => fires.get(fire) && fires.update(fire, { wood: 2 }).wood),
  });
  const game = await simulate(world({ camp: tended }, { stock: [] }));
  const fire = await (await game.player('ann')).camp.light({ place: PARIS }).orThrow();
  await game.split('eu', { at: PARIS, km: 1 });
  assert.equal(await game.call('camp.feed', { fire }).orThrow(), 2);
});

test('players travel between maps that lie in two zones, and keep their rows and places', async () => {
  const room = { rows: ['######', '#....#', '######'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
  const roads = feature('regional', {
    maps: tilemaps({ town: room, cave: room }, { start: 'town' }),
    trips: table({ player: t.player.key, count: t.int }),
  }).commands({
    go: takes({ to: t.word('town', 'cave') }, ({ maps, move, trips, player }, { to }) => {
      move(player, maps.get(to).spawn);
      return trips.put({ player, count: (trips.get(player)?.count ?? 0) + 1 }).count;
    }),
  });
  const game = await simulate(world({ roads }, { stock: [] }));
  const ann = await game.player('ann');
  ann.position.enter();
  await assert.rejects(game.split('eu', { at: PARIS }), failsWith('refused', /Name one with the option `map`/));
  const zone = await game.split('eu', { map: 'cave' });
  for (const [trips, to] of (['cave', 'town', 'cave'] as const).entries()) {
    assert.equal(await ann.roads.go({ to }).orThrow(), trips + 1);
    assert.equal(ann.position.map?.name, to);
  }
  ann.position.moveTo({ x: 3.5, y: 1.5 });
  await game.pass('10 min');
  await game.merge(zone);
  assert.deepEqual([ann.position.map?.name, ann.position.point], ['cave', { x: 3.5, y: 1.5 }]);
  game.check();
});

test('a player moves to a new shard, and trades with one who stayed', async () => {
  const game = await simulate(board);
  const [ann, ben] = [await game.player('ann'), await game.player('ben')];
  const shard = await game.addShard();
  assert.equal(await game.addShard(), shard);
  await game.moveToShard(ann, shard);
  assert.deepEqual([await game.addShard(), await game.addShard({ name: 'economy-4' })], ['economy-3', 'economy-4']);
  game.kill(`leader of ${shard}`);
  await ann.trade.give({ to: ben.session.player, gold: 30, items: [] }).orThrow();
  await game.heal();
  assert.equal((await ben.holdings.mine().orThrow()).gold, 130);
  game.check();
});

test('players play on while nodes come and go, and a site takes their region', async () => {
  const game = await simulate(world({ camp, notes }, { stock: [] }));
  const ann = await game.player('ann');
  await ann.camp.light({ place: PARIS }).orThrow();
  await game.addNode('global-6', { kind: 'global' });
  await game.setMembers('economy', ['global-4', 'global-5', 'global-6']);
  await game.drainNode('global-1');
  await game.addNode('eu-2', { kind: 'region' });
  await game.drainNode('eu');
  assert.deepEqual(game.topology.members['eu'], ['eu-2', 'asia', 'na-east']);
  await game.addSite('europe', ['global-4', 'global-5', 'global-6', 'eu-2', 'asia', 'na-east']);
  game.kill('primary of eu');
  await game.pass('1 h');
  assert.equal(await ann.camp.count().orThrow(), 1);
  assert.equal(await (await game.player('ben')).notes.write({ text: 'hello' }).orThrow(), 1);
  await game.heal();
  game.check();
});

test('a world without regions drains a gateway', async () => {
  const game = await simulate(board);
  const ann = await game.player('ann');
  await game.drainNode('eu');
  await ann.notes.write({ text: 'hello' }).orThrow();
  await (await game.player('ben')).notes.write({ text: 'hello' }).orThrow();
  await game.call('holdings.audit').orThrow();
});

test('a change that is not possible says what to do', async () => {
  const game = await simulate(board);
  await assert.rejects(game.split(), failsWith('refused', /regions: true/));
  await assert.rejects(game.addNode('Big Box', { kind: 'global' }), failsWith('bad-arguments', /a-z/));
  await assert.rejects(game.drainNode('moon'), failsWith('refused', /name one of global-1/));
  await assert.rejects(game.setMembers('auth', ['global-1']), failsWith('refused', /needs 3 to/));
  for (let dead = 0; dead < 3; dead++) {
    game.kill('leader of world');
    await game.pass('5 s');
  }
  await assert.rejects(game.addNode('gate', { kind: 'gateway' }), failsWith('unfinished', /game\.heal/));
  await game.heal();
  await game.addNode('gate', { kind: 'gateway' });
});

test('a publish keeps the rows, and a refused one changes nothing', async () => {
  const game = await simulate(board);
  const ann = await game.player('ann');
  await ann.notes.write({ text: 'hello' }).orThrow();
  const numbered = feature('linearizable', { notes: table({ id: t.id, text: t.int }) });
  await assert.rejects(game.publish(world({ notes: numbered }, { stock: [] })), failsWith('refused', /text/));
  await assert.rejects(game.publish(world({}, { stock: [] })), failsWith('refused', /retired: \['notes'\]/));
  await ann.notes.write({ text: 'again' }).orThrow();
  const liked = feature('linearizable', {
    notes: table({ id: t.id, text: t.text(20), likes: t.int.default(3) }),
  }).queries({ likes: ({ notes }) => [...notes].map(({ likes }) => likes) });
  const next = await game.publish(world({ notes: liked }, { stock: [] }));
  await next.addNode('global-6', { kind: 'global', join: ['economy'] });
  assert.deepEqual(await (await next.player('ben')).notes.likes().orThrow(), [3, 3]);
  next.check();
});
