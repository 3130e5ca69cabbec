// A studio's test of its world: players, faults by name, time that passes, and what is refused.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { world as worldOf } from 'bluemarble';
import { type Game, simulate } from 'bluemarble/test';
import { DEMO_GOODS } from '../../support/demo-options.ts';
import { collectGarbage } from '../../support/freed.ts';
import { type TollWorld, tollWorld } from '../../support/toll-feature.ts';

const world = tollWorld();

test('a call is decided though the leader was killed before', async () => {
  const game = await simulate(world, { seed: 7 });
  const ann = await game.player('ann');
  await ann.tolls.pay({ gold: 3 }).orThrow();
  game.kill('leader of economy');
  assert.deepEqual(await ann.tolls.pay({ gold: 4 }).orThrow(), { paid: 7 });
  await game.heal();
  game.check();
});

test('a refusal is a value, and a push reaches the player alone whom it is for', async () => {
  const game = await simulate(world);
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const heard: number[] = [];
  bob.tolls.paid.on(({ gold }) => heard.push(gold));
  // Time goes on while a test waits for a push, too.
  const first = new Promise<number>((notify) => ann.tolls.paid.on(({ gold }) => notify(gold)));
  const refused = await ann.tolls.pay({ gold: 0 });
  assert.equal(refused.kind === 'rejected' && refused.reason, 'too-little');
  await ann.tolls.pay({ gold: 9 }).orThrow();
  assert.equal(await first, 9);
  assert.deepEqual(heard, []);
});

test('a push comes once, though the leader dies right after the answer', async () => {
  for (const seed of [1, 2, 3]) {
    const game = await simulate(world, { seed });
    const ann = await game.player('ann');
    const heard: number[] = [];
    ann.tolls.paid.on(({ gold }) => heard.push(gold));
    await ann.tolls.pay({ gold: 3 }).orThrow();
    game.kill('leader of economy');
    await ann.tolls.pay({ gold: 4 }).orThrow();
    await game.heal();
    assert.deepEqual(heard, [3, 4]);
  }
});

/** The same each time. */
async function play(game: Game<TollWorld>): Promise<string> {
  const [ann, bob] = [await game.player('ann', 'eu'), await game.player('bob', 'asia')];
  await Promise.all([ann.tolls.pay({ gold: 3 }), bob.tolls.pay({ gold: 4 })]);
  game.kill('leader of economy');
  await Promise.all([ann.tolls.pay({ gold: 5 }), bob.tolls.pay({ gold: 6 })]);
  await game.pass('90 min');
  return game.timeline;
}

test('one seed gives one run, also beside another game, and another seed another', async () => {
  const [one, same, other] = await Promise.all([8, 8, 9].map(async (seed) => play(await simulate(world, { seed }))));
  assert.equal(one, same);
  assert.notEqual(one?.replace('seed 8', 'seed 9'), other);
});

test('what is due each hour happens each hour, however long passes at once', async () => {
  const game = await simulate(world);
  const ann = await game.player('ann');
  await ann.tolls.pay({ gold: 1 }).orThrow();
  await game.pass('5.5 h');
  assert.equal(await ann.tolls.hours().orThrow(), 5);
  // By then sessions are over, and the player has logged in again.
  await game.pass('3 d');
  assert.deepEqual(await ann.tolls.pay({ gold: 1 }).orThrow(), { paid: 2 });
  assert.equal(await ann.tolls.hours().orThrow(), 77);
  game.check();
});

test('what a test asks wrongly is refused with what to write instead', async () => {
  const game = await simulate(world);
  const ann = await game.player('ann');
  const said = (sentence: RegExp) => ({ name: 'InvalidInputError', message: sentence });
  assert.throws(
    () => game.kill('leader of econmy' as never),
    said(/no group "econmy".*'leader of ' and one of auth, economy, guild, world/s),
  );
  assert.throws(() => game.kill('economy' as never), said(/write 'leader of economy'/));
  assert.throws(() => game.kill('primary of eu'), said(/simulate\(world, \{ regions: true \}\)/));
  assert.throws(() => game.cut('europe' as never), said(/no region "europe".*na-west, na-east, eu, asia/s));
  await assert.rejects(game.player('bob', 'europe' as never), said(/no region "europe"/));
  await assert.rejects(game.player('ann'), said(/there is a player "ann" already/));
  await assert.rejects(game.pass('2 hours' as never), said(/"2 hours" is no span of time.*such as '2 h'/s));
  await assert.rejects(game.pass('99999 d'), said(/3650 d/));
  await assert.rejects(simulate(world, { seed: 0.5 }), said(/whole number/));
  game.kill('leader of economy');
  assert.throws(() => game.kill('leader of economy'), said(/economy has no leader.*await game\.heal\(\)/s));
  await ann.tolls.pay({ gold: 1 }).orThrow();
});

test("a player who can't register where all is cut off says so", async () => {
  const game = await simulate(world);
  game.cut('eu');
  await assert.rejects(game.player('ann', 'eu'), /"ann" can't register in eu.*await game\.heal\(\) first/);
  await game.heal();
  assert.equal((await (await game.player('ann', 'eu')).tolls.paid().orThrow()).paid, 0);
});

test('a call after the end says that the game is over', async () => {
  const ann = await simulate(world, {}, (game) => game.player('ann'));
  await assert.rejects(async () => ann.tolls.pay({ gold: 1 }), /this game is over: open another one/);
});

test("the runner doesn't keep the game of a test that has ended", async (t) => {
  const games: WeakRef<object>[] = [];
  // The simulator may still point at the last game.
  for (const name of ['first', 'second'])
    await t.test(name, async () => void games.push(new WeakRef(await simulate(world))));
  await collectGarbage();
  assert.equal(games[0]?.deref(), undefined);
});

test('a process whose test forgot to end its game ends by itself', () => {
  const program = `import { simulate } from ${JSON.stringify(new URL('../../../src/sim/simulate/index.ts', import.meta.url).href)};
    import { tollWorld } from ${JSON.stringify(new URL('../../support/toll-feature.ts', import.meta.url).href)};
    const ann = await (await simulate(tollWorld())).player('ann');
    ann.tolls.paid.on(() => {});
    await ann.tolls.pay({ gold: 1 });`;
  const { status, stderr } = spawnSync(
    process.execPath,
    [...process.execArgv.filter((word) => !word.startsWith('--test')), '--input-type=module', '--eval', program],
    { encoding: 'utf8' },
  );
  assert.equal(status, 0, stderr);
});

test('a player whose gateway dies goes on at another one, and hears pushes there', async () => {
  const game = await simulate(worldOf({}, DEMO_GOODS), { regions: true });
  const [ann, bob] = [await game.player('ann', 'eu'), await game.player('bob', 'asia')];
  const heard: number[] = [];
  ann.trade.received.on(({ gold }) => heard.push(gold));
  game.kill('primary of eu');
  await bob.trade.give({ to: ann.session.player, gold: 5, items: [] }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(heard, [5]);
  assert.equal((await ann.holdings.mine().orThrow()).gold, 1_005);
  game.check();
});
