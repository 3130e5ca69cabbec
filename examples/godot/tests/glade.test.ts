// Plays the rules in a simulated world. A hero doesn't walk here, but stands wherever the test says.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import world from '../world.ts';

const [STALL, SLIME] = [
  { x: 4.5, y: 4.5 },
  { x: 13.5, y: 6.5 },
];
const reasonOf = (outcome: { kind: string; reason?: string }) => outcome.reason ?? outcome.kind;

async function begin() {
  const game = await simulate(world, { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const { position } of [ann, bob]) position.enter();
  await game.pass('1 s');
  const bag = () => ann.holdings.mine().orThrow();
  const annAsBobSeesHer = () =>
    bob.position.things.find(({ of, key }) => of === 'glade.heroes' && key === ann.session.player)?.row;
  /** Ann strikes until no living slime is near. Returns the number of her strikes. */
  async function fight(): Promise<number> {
    ann.position.moveTo(SLIME);
    let strikes = 0;
    for (; (await ann.glade.strike()).kind === 'done'; strikes++) await game.pass('500 ms');
    return strikes;
  }
  return { game, ann, bag, annAsBobSeesHer, fight };
}

test('a slime pays its bounty once, even if the leader dies', async () => {
  const { game, ann, bag, fight } = await begin();
  assert.equal(reasonOf(await ann.glade.strike()), 'no-slime-near');
  game.kill('leader of economy');
  assert.equal(await fight(), 3);
  await game.pass('5 s');
  assert.equal((await bag()).gold, 20);
  game.check();
});

test('the stall sells one sword to a hero who can pay, and the sword hits harder', async () => {
  const { game, ann, bag, annAsBobSeesHer, fight } = await begin();
  const buy = async () => reasonOf(await ann.glade.buy({ ware: 'sword' }));
  assert.equal(await buy(), 'no-stall-near');
  ann.position.moveTo(STALL);
  assert.equal(await buy(), 'not-enough-gold');
  await fight();
  ann.position.moveTo(STALL);
  assert.deepEqual([await buy(), await buy()], ['done', 'already-armed']);
  assert.equal((await bag()).gold, 0);
  await game.pass('11 s');
  assert.equal(annAsBobSeesHer()?.['isArmed'], true);
  assert.equal(await fight(), 2);
  game.check();
});

test('a slime bites, and a potion heals once', async () => {
  const { game, ann, annAsBobSeesHer } = await begin();
  ann.position.moveTo(SLIME);
  await game.pass('3 s');
  ann.position.moveTo(STALL);
  await ann.glade.buy({ ware: 'potion' }).orThrow();
  assert.ok(Number(annAsBobSeesHer()?.['health']) < 10);
  await ann.glade.drink().orThrow();
  await game.pass('1 s');
  assert.equal(annAsBobSeesHer()?.['health'], 10);
  assert.equal(reasonOf(await ann.glade.drink()), 'not-enough-items');
  game.check();
});

test('a hero who faints wakes up at the start', async () => {
  const { game, ann } = await begin();
  const start = ann.position.point;
  ann.position.moveTo(SLIME);
  await game.pass('20 s');
  assert.deepEqual(ann.position.point, start);
});

test("others see a hero's name", async () => {
  const { game, ann, annAsBobSeesHer } = await begin();
  await ann.names.claim({ name: 'Þóra' }).orThrow();
  await game.pass('1 s');
  assert.equal(annAsBobSeesHer()?.['name'], 'Þóra');
});
