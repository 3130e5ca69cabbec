// Plays the game in a simulated world. There a player doesn't walk, but stands wherever the test says.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Game, type Player, simulate } from 'bluemarble/test';
import { MIDDLE, natureAt, type Tile } from '../rules/land.ts';
import world from '../world.ts';

type Settler = Player<typeof world>;

/** Returns a tile of this kind beside the eastern road. */
function roadside(kind: string, skipped = 0): Tile {
  const tiles = Array.from({ length: 400 }, (_, at) => ({ x: MIDDLE + 4 + at, y: MIDDLE + 1 }));
  return tiles.filter((tile) => natureAt(tile) === kind)[skipped] ?? assert.fail(`the road passes no ${kind}`);
}
const YARD = roadside('grass');
const standBeside = ({ position }: Settler, { x }: Tile) => position.moveTo({ x: x + 0.5, y: MIDDLE + 0.5 });
const reasonOf = (outcome: { kind: string; reason?: string }) => outcome.reason ?? outcome.kind;
const boxOf = ({ position }: Settler) => position.thingsOf('isle.boxes')[0]?.key ?? assert.fail('no box is in sight');

async function stacksOf(settler: Settler) {
  const { stacks } = await settler.holdings.mine().orThrow();
  return Object.fromEntries(stacks.map(({ kind, count }) => [kind, count]));
}

/** Puts a player beside the yard, with 20 wood and 20 stone. */
async function settle(game: Game<typeof world>, name: string): Promise<Settler> {
  const settler = await game.player(name);
  const stacks = ['wood', 'stone'].map((kind) => ({ kind, count: 20 }));
  await game.call('holdings.give', { player: settler.session.player, stacks }).orThrow();
  await settler.names.claim({ name }).orThrow();
  settler.position.enter();
  standBeside(settler, YARD);
  await settler.isle.me().orThrow();
  return settler;
}

test('a tree yields once and grows back, and a wall costs stone and blocks no road', async () => {
  const game = await simulate(world);
  const [ann, bob] = [await settle(game, 'ann'), await settle(game, 'bob')];
  assert.equal(reasonOf(await ann.isle.build({ x: YARD.x, y: MIDDLE, piece: 'wall' })), 'no-room');
  await ann.isle.build({ ...YARD, piece: 'wall' }).orThrow();
  assert.deepEqual(await stacksOf(ann), { wood: 20, stone: 18 });
  for (let blow = 0; blow < 10; blow++) {
    assert.equal(reasonOf(await ann.isle.build({ ...YARD, piece: 'wall' })), 'no-room');
    await bob.isle.harvest(YARD).orThrow();
    await game.pass('500 ms');
  }
  assert.equal(ann.position.layer('isle.land').get(YARD)?.kind, 'grass');

  const tree = roadside('tree');
  for (const settler of [ann, bob]) standBeside(settler, tree);
  const swings = await Promise.all([ann.isle.harvest(tree), ann.isle.harvest(tree)]);
  assert.deepEqual(swings.map(reasonOf), ['done', 'too-soon']);
  assert.equal(reasonOf(await bob.isle.harvest(tree)), 'nothing-there');
  await game.pass('4 min');
  await ann.isle.harvest(tree).orThrow();
  assert.deepEqual(await stacksOf(ann), { wood: 36, stone: 18 });
  game.check();
});

test('only a clan opens its chest and sees its trap, and goods leave the chest once while servers die', async () => {
  const game = await simulate(world);
  const [ann, bob, cid] = [await settle(game, 'ann'), await settle(game, 'bob'), await settle(game, 'cid')];
  const { guild } = await ann.guilds.found({ name: 'Otters' }).orThrow();
  await ann.guilds.invite({ player: bob.session.player }).orThrow();
  await bob.guilds.accept({ guild }).orThrow();
  await game.pass('2 s');
  await ann.isle.build({ ...YARD, piece: 'trap' }).orThrow();
  await ann.isle.build({ ...YARD, piece: 'chest' }).orThrow();
  await game.pass('1 s');
  const load = { box: boxOf(ann), kind: 'stone', count: 10 };
  const trapsSeen = () => [ann, bob, cid].map(({ position }) => position.thingsOf('isle.traps').length);
  assert.deepEqual(trapsSeen(), [1, 1, 0]);

  for (const { position } of [bob, cid]) position.moveTo({ x: YARD.x + 0.5, y: YARD.y + 0.5 });
  await game.pass('2 s');
  assert.deepEqual([await stacksOf(bob), await stacksOf(cid)], [{ wood: 20, stone: 20 }, {}]);
  assert.deepEqual(trapsSeen(), [0, 0, 0]);

  await ann.isle.carry({ ...load, way: 'in' }).orThrow();
  assert.equal(reasonOf(await cid.isle.carry({ ...load, way: 'out' })), 'locked');
  const grabs = Promise.all([ann, bob].map(({ isle }) => isle.carry({ ...load, way: 'out' })));
  game.kill('leader of economy');
  game.kill('primary of eu');
  await game.heal();
  assert.deepEqual((await grabs).map(reasonOf).sort(), ['done', 'not-enough-items']);
  assert.equal(Number((await stacksOf(ann))['stone']) + Number((await stacksOf(bob))['stone']), 40);

  await ann.guilds.kick({ player: bob.session.player }).orThrow();
  await game.pass('2 s');
  assert.equal(reasonOf(await bob.isle.look({ box: load.box })), 'locked');
  game.check();
});

test('neither an offer nor a reserved cost saves goods from death, and the corpse rots', async () => {
  const game = await simulate(world);
  const [ann, bob] = [await settle(game, 'ann'), await settle(game, 'bob')];
  const [target, nothing] = [bob.session.player, { gold: 0, items: [] }];
  const give = { ...nothing, stacks: [{ kind: 'wood', count: 20 }] };
  await bob.trade.offer({ to: ann.session.player, give, want: { ...nothing, gold: 999 } }).orThrow();
  for (let blow = 0; blow < 3; blow++) {
    await ann.isle.strike({ target }).orThrow();
    await game.pass('500 ms');
  }
  const [built] = await Promise.all([
    bob.isle.build({ x: 0, y: 0, piece: 'wall' }).orThrow(),
    ann.isle.strike({ target }),
  ]);
  await game.pass('2 s');
  assert.deepEqual([built, await stacksOf(bob), (await bob.isle.me().orThrow()).hearts], ['lost', {}, 4]);

  const box = boxOf(ann);
  await ann.isle.carry({ box, way: 'out', kind: 'wood', count: 20 }).orThrow();
  assert.deepEqual(await stacksOf(ann), { wood: 40, stone: 20 });
  standBeside(ann, { x: MIDDLE + 1, y: MIDDLE });
  assert.equal(reasonOf(await ann.isle.strike({ target })), 'peace');
  await game.pass('6 min');
  assert.equal(reasonOf(await ann.isle.look({ box })), 'gone');
  game.check();
});
