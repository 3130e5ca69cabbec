// The economy and the regions work together: events reach regions, and regional features hear who comes and goes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const PARIS = { lat: 488_500_000, lon: 23_500_000 };
const TOKYO = { lat: 356_800_000, lon: 1_396_900_000 };

const bag = feature('linearizable', { drank: event({ player: t.player }) }).commands({
  drink: ({ send, player }) => send('drank', { player }, { player }),
  toast: ({ send, player }) => send('drank', { player }),
  pour: takes({ region: t.text(16) }, ({ send, player }, { region }) => send('drank', { player }, { region })),
});
const tally = feature('linearizable', { drinks: table({ player: t.player.key, count: t.counter }) })
  .on(bag, 'drank', ({ drinks }, { player }) => void drinks.add(player, { count: 1 }))
  .queries({ mine: ({ drinks, player }) => drinks.get(player)?.count ?? 0 });
const field = feature('regional', {
  fighters: table({ player: t.player.key, flasks: t.counter, joins: t.counter, leaves: t.counter }),
})
  .joined(({ fighters, player }) => void fighters.add(player, { joins: 1 }))
  .left(({ fighters, player }) => void fighters.add(player, { leaves: 1 }))
  .on(bag, 'drank', ({ fighters }, { player }) => void fighters.add(player, { flasks: 1 }))
  .commands({ look: ({ fighters, player }) => fighters.get(player)?.joins ?? 0 })
  .queries({
    me: ({ fighters, player }) => fighters.get(player)?.joins ?? 'no row',
    flasks: takes({ of: t.player }, ({ fighters }, { of }) => fighters.get(of)?.flasks ?? 0),
    visits: takes({ of: t.player }, ({ fighters }, { of }) => [fighters.get(of)?.joins, fighters.get(of)?.leaves]),
  });
const realm = world({ bag, tally, field }, { stock: [] });

test("an event reaches a player's region, a named region or all regions once, also through failovers", async () => {
  const game = await simulate(realm);
  const [ann, ben] = [await game.player('ann', 'eu'), await game.player('ben', 'asia')];
  const of = ann.session.player;
  const flasks = async (): Promise<readonly number[]> => {
    await game.pass('2 s');
    return [await ann.field.flasks({ of }).orThrow(), await ben.field.flasks({ of }, { region: 'asia' }).orThrow()];
  };
  ann.position.enter(PARIS);
  await game.pass('1 s');
  await ann.bag.drink().orThrow();
  game.kill('primary of eu');
  game.kill('leader of economy');
  await game.heal();
  assert.deepEqual(await flasks(), [1, 0]);
  await ann.bag.pour({ region: 'asia' }).orThrow();
  await ann.bag.toast().orThrow();
  assert.deepEqual(await flasks(), [2, 2]);
  ann.position.moveTo(TOKYO);
  await game.pass('1 s');
  ann.position.leave();
  await game.pass('10 s');
  await ann.bag.drink().orThrow();
  assert.deepEqual(await flasks(), [2, 3], 'the region that had her last gets it');
  assert.equal(await ann.tally.mine().orThrow(), 4);
  await assert.rejects(async () => ann.bag.pour({ region: 'mars' }), /the world has no region "mars"/);
});

test('a newcomer waits for joined, an outsider is refused, and only a long absence counts as leaving', async () => {
  const game = await simulate(realm);
  const [ann, ben] = [await game.player('ann', 'eu'), await game.player('ben', 'eu')];
  const visits = () => ben.field.visits({ of: ann.session.player }).orThrow();
  const outside = await ann.field.look();
  assert.ok(outside.kind === 'rejected' && outside.reason === 'not-here');
  ann.position.enter(PARIS);
  assert.equal(await ann.field.look().orThrow(), 1);
  ann.position.leave();
  await game.pass('3 s');
  ann.position.enter(PARIS);
  await game.pass('1 s');
  game.kill('primary of eu');
  await game.heal();
  await game.pass('1 min');
  assert.deepEqual(await visits(), [1, 0]);
  ann.session.close();
  await game.pass('10 s');
  assert.deepEqual(await visits(), [1, 1]);
});

test("a newcomer's own query waits for joined, and a watch delivers once it has run", async () => {
  const game = await simulate(realm);
  const [ann, ben, cem] = [await game.player('ann'), await game.player('ben'), await game.player('cem')];
  const seen = { ann: [] as unknown[], ben: [] as unknown[] };
  const watch = (me: typeof ann, all: unknown[]): unknown =>
    me.field.me.watch(
      (joins) => void all.push(joins),
      ({ message }) => void all.push(/not-here/.exec(message)?.[0]),
    );
  watch(ann, seen.ann);
  await game.pass('1 s');
  ben.position.enter(PARIS);
  watch(ben, seen.ben);
  await game.pass('1 s');
  ann.position.enter(PARIS);
  await game.pass('1 s');
  assert.deepEqual(seen, { ann: ['not-here', 1], ben: [1] });

  cem.position.enter(PARIS);
  assert.equal(await cem.field.me().orThrow(), 1);
  cem.position.leave();
  await game.pass('10 s');
  const outside = await cem.field.me();
  assert.ok(outside.kind === 'rejected' && outside.reason === 'not-here');
  cem.position.enter(PARIS);
  assert.equal(await cem.field.me().orThrow(), 2);
});
