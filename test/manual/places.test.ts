// The woods and wolves of the manual, as readers have them: tests say where players stand, also while servers die.
import assert from 'node:assert/strict';
import test from 'node:test';
import healers from '../../examples/healers.ts';
import hounds from '../../examples/hounds.ts';
import { simulate, type AnyCalls, type Position } from '../../src/sim/simulate/index.ts';
import { listedFeatures } from '../support/listed-features.ts';
import { untilNight } from '../support/nightly.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const near = (metres: number) => ({ lat: PARIS.lat + metres * 90, lon: PARIS.lon });
type Player = AnyCalls & { readonly position: Position; readonly session: { readonly player: number } };

test('of two players who reach for one herb, one has it, and both see it disappear', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/earth.md', 'woods.ts'), { shards: 3 });
  const [ann, bob] = [await game.player<Player>('ann'), await game.player<Player>('bob')];
  bob.position.enter(near(2));
  const { id: herb } = (await game.call('woods.plant', { place: near(4), kind: 'sage' }).orThrow()) as {
    readonly id: number;
  };
  ann.position.enter({ lat: 488_566_000, lon: 23_522_000 });
  await game.pass('1 s');
  assert.deepEqual(ann.position.things, [{ of: 'woods.herbs', key: herb, row: { kind: 'sage' } }]);
  const picks = [
    await ann['woods']?.['pick']?.({ herb }),
    await bob['woods']?.['pick']?.({ herb }),
    await ann['woods']?.['pick']?.({ herb }),
  ];
  assert.deepEqual(
    picks.map((outcome) => (outcome?.kind === 'done' ? outcome.value : outcome?.kind === 'rejected' && outcome.reason)),
    ['too-far', 'sage', 'gone'],
  );
  await game.pass('1 s');
  assert.deepEqual([ann.position.things, bob.position.things], [[], []]);
  assert.deepEqual(game.zoning(), { faults: [], scans: [] });
  game.check();
});

test('a wolf wakes, hunts, and hunts on when the primary of its region dies', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/earth.md', 'wolves.ts'), { seed: 3, shards: 3 });
  const ann = await game.player<Player>('ann');
  ann.position.enter(PARIS);
  await game.call('wolves.appear', { place: near(25) }).orThrow();
  await game.pass('2 s');
  game.kill('primary of eu');
  await game.pass('10 s');
  await game.heal();
  assert.deepEqual(
    ann.position.things.map(({ of, row }) => [of, row]),
    [['wolves.wolves', { health: 10 }]],
  );
  assert.deepEqual(game.zoning(), { faults: [], scans: [] });
  game.check();
});

test('a healer blesses a friend within 30 metres, and counts the players around', async () => {
  const game = await simulate(healers, { shards: 3 });
  const [ann, bob] = [await game.player<Player>('ann'), await game.player<Player>('bob')];
  const bless = () => ann['healers']?.['bless']?.({ friend: bob.session.player });
  ann.position.enter(PARIS);
  bob.position.enter(near(40));
  assert.partialDeepStrictEqual(await bless(), { reason: 'too-far' });
  bob.position.enter(near(5));
  assert.partialDeepStrictEqual(await bless(), { value: 1 });
  assert.partialDeepStrictEqual(await ann['healers']?.['count']?.({}), { value: 2 });
});

test('only the clan sees a trap and a cloaked scout', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/hidden.md', 'scouts.ts'));
  const [ann, bob] = [await game.player<Player>('ann'), await game.player<Player>('bob')];
  await game.call('clans.assign', { player: ann.session.player, clan: 'red' }).orThrow();
  for (const each of [ann, bob]) each.position.enter(PARIS);
  for (const call of ['hide', 'lay']) await ann['scouts']?.[call]?.().orThrow();
  for (const [count, clan] of ['blue', 'red'].entries()) {
    await game.call('clans.assign', { player: bob.session.player, clan }).orThrow();
    await game.pass('1 s');
    assert.deepEqual([bob.position.things.length, bob.position.others.size], [count, count]);
  }
});

test('a hound runs around the wall to its player, also when the primary dies', { skip: untilNight }, async () => {
  const game = await simulate(hounds, { shards: 3 });
  const [ann, bob] = [await game.player<Player>('ann'), await game.player<Player>('bob')];
  const wave = () => ann['kennel']?.['wave']?.({ to: bob.session.player });
  for (const each of [ann, bob]) each.position.enter();
  assert.partialDeepStrictEqual(await wave(), { value: 'seen' });
  bob.position.moveTo({ x: 6.5, y: 0.5 });
  assert.partialDeepStrictEqual(await wave(), { reason: 'hidden' });
  await ann['kennel']?.['whistle']?.();
  await game.pass('1 s');
  game.kill('primary of eu');
  await game.pass('10 s');
  await game.heal();
  await game.pass('3 s');
  const { x = 9, y = 9 } = ann.position.things[0]?.point ?? {};
  assert.ok(Math.hypot(x - 0.5, y - 0.5) <= 1, `the hound stands at ${x}, ${y}`);
  assert.deepEqual(game.zoning(), { faults: [], scans: [] });
  game.check();
});

test('a nearby player hears a taunt', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/nearby.md', 'archers.ts'));
  const ann = await game.player<Player>('ann');
  const heard: unknown[] = [];
  ann['archers']?.['taunted']?.on((value) => heard.push(value));
  ann.position.enter(PARIS);
  await ann['archers']?.['taunt']?.({ text: 'ha' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(heard, [{ player: ann.session.player, text: 'ha' }]);
});
