// A player plays the template godot in the real engine, by keys and clicks, at a ping of 150 ms. The guide's listings run too.
//
// SCREENSHOTS may name a folder for pictures. `templates.test.ts` installs the template from the archive and from git.
import assert from 'node:assert/strict';
import { globSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { decode } from 'fast-png';
import type world from '../../../examples/godot/world.ts';
import { copyTemplate } from '../../../src/cli/project-files.ts';
import { connect } from '../../../src/client/index.ts';
import { withoutBrowser } from '../../support/browser.ts';
import { devProject } from '../../support/dev-project.ts';
import { startGodot } from '../../support/godot.ts';
import { editorWarnings } from '../../support/godot/editor-warnings.ts';
import { openScreen, type Screen } from '../../support/godot/screen.ts';
import { readPage } from '../../support/manual.ts';
import { untilNight } from '../../support/nightly.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
const TILE_PX = 48;
const STALL = { x: 5.5, y: 4.5 };
const SLIME = { x: 12, y: 6.5 };
const PASSWORD = 'correct horse';

type Game = Awaited<ReturnType<typeof openGame>>;
type Studio = Awaited<ReturnType<typeof openStudio>>;

const entranceTo = (gateway: string) =>
  connect<typeof world>(gateway, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });

/** Runs the template's own script `dev`. Bob plays there in TypeScript, and stands near the start. */
async function openStudio(t: TestContext) {
  const project = await devProject(t, '');
  const scripts: Readonly<Record<string, string>> = copyTemplate('godot', project.folder).scripts;
  // This clone has no declarations, so the compiler reads its sources.
  symlinkSync(join(ROOT, 'node_modules/typescript'), join(project.folder, 'node_modules/typescript'), 'junction');
  const compilerOptions = { module: 'nodenext', strict: true, noCheck: true, customConditions: ['bm-source'] };
  project.save('tsconfig.json', JSON.stringify({ compilerOptions }));
  const run = () => project.run(...(scripts['dev']?.split(' ').slice(2) ?? []), '--ping', '150');
  const dev = run();
  const { address: gateway } = await dev.next('ready');
  const game = join(project.folder, 'game');
  await dev.next('types-written');

  const bob = await entranceTo(gateway).enter({ name: 'bob', password: PASSWORD });
  t.after(() => bob.session.close());
  await bob.names.claim({ name: 'Björn' }).orThrow();
  await bob.position.enter().orThrow();
  await waitUntil('Bob has walked', () => bob.position.walkTo({ x: 9.5, y: 4.5 }, 50) === 'arrived');
  return { game, gateway, dev, run, bob };
}

/** Names the world's address, as a studio would. */
function openGame(t: TestContext, { game, gateway }: Studio) {
  const net = readFileSync(join(game, 'net.gd'), 'utf8');
  return openScreen(t, game, { 'net.gd': net.replace('PackedStringArray = []', `PackedStringArray = ["${gateway}"]`) });
}

/** Holds the keys that lead toward a tile, and lets go within a tile of it. Long frames only make Ann turn round. */
async function walk({ keyboard, figure, nextFrames }: Game, to: { x: number; y: number }): Promise<void> {
  await waitUntil(`Ann is at ${to.x}, ${to.y}`, async () => {
    const { x, y } = await figure('Ann');
    const [right, down] = [to.x - x / TILE_PX, to.y - y / TILE_PX];
    const wanted = { KeyD: right > 0.6, KeyA: right < -0.6, ArrowDown: down > 0.6, ArrowUp: down < -0.6 };
    const keys = Object.entries(wanted).flatMap(([key, isWanted]) => (isWanted ? [key] : []));
    for (const key of keys) await keyboard.down(key);
    await nextFrames(Math.hypot(right, down) > 2 ? 6 : 1);
    for (const key of keys) await keyboard.up(key);
    await nextFrames(1);
    return keys.length === 0;
  });
}

/** On a slow machine, Ann may faint first. Then she comes back. */
async function strikeUntil(ann: Game, what: string, isOver: (screen: Screen) => boolean): Promise<void> {
  await waitUntil(what, async () => {
    if (isOver(await ann.screen())) return true;
    await walk(ann, SLIME);
    await ann.keyboard.press('Space');
    return false;
  });
}

const hasGold = (gold: number) => (screen: Screen) => screen.texts.some(({ text }) => text.includes(`Gold: ${gold} `));
const hasSlime = (left: number) => (screen: Screen) =>
  screen.bars.some(({ name, health }) => name === 'slime' && health === left);

async function signUp(ann: Game): Promise<void> {
  await ann.fill('Account', 'bob');
  await ann.fill('Password', PASSWORD);
  await ann.click('Sign up');
  await ann.shows('That account exists.');
  await ann.photograph('title');
  await ann.fill('Account', 'ann');
  await ann.click('Log in');
  await ann.shows('The account or the password is wrong.');
  await ann.click('Sign up');
  await ann.fill("Your hero's name", '[b]Ann[/b]');
  await ann.click('Begin');
  await ann.shows('The world refuses: name');
  await ann.photograph('naming');
  await ann.fill("Your hero's name", 'Ann');
  await ann.keyboard.press('Enter');
  await ann.shows('Gold: 10');
}

async function fight(ann: Game): Promise<void> {
  await ann.keyboard.press('Space');
  await ann.shows('No slime is within reach.');
  await walk(ann, SLIME);
  await waitUntil('a slime bites', async () => (await ann.figure('Ann')).health < 10);
  await strikeUntil(
    ann,
    'a slime is hurt',
    (screen) => hasSlime(4)(screen) || hasSlime(2)(screen) || hasGold(20)(screen),
  );
  await strikeUntil(ann, 'the slime has paid', hasGold(20));
}

async function shop(ann: Game): Promise<void> {
  await walk(ann, STALL);
  await ann.click('Sword for 20 gold');
  await ann.shows('Gold: 0');
  await ann.click('Potion for 5 gold');
  await ann.shows('You need more gold.');
  await ann.photograph('shop');
  await waitUntil('the notice has gone', async () => !(await ann.find('You need more gold.')));
}

async function playOnAfterRestart(ann: Game, { dev, run }: Studio): Promise<void> {
  await dev.end();
  await ann.shows('The connection is lost.');
  await ann.photograph('offline');
  await run().next('ready');
  await waitUntil('the game is connected', async () => !(await ann.find('The connection is lost.')));
  const { health } = await ann.figure('Ann');
  await walk(ann, SLIME);
  await ann.figure('Björn');
  await waitUntil('a slime bites', async () => (await ann.figure('Ann')).health !== health);
  await strikeUntil(ann, 'the sword has hurt the slime', (screen) => hasSlime(3)(screen) || hasGold(10)(screen));
  await ann.photograph('fight');
  await strikeUntil(ann, 'the slime has paid', hasGold(10));
  await walk(ann, STALL);
  await ann.click('Potion for 5 gold');
  await ann.shows('Potions: 1');
  await ann.keyboard.press('KeyQ');
  await ann.shows('Potions: 0');
  await waitUntil('Ann is healed', async () => (await ann.figure('Ann')).health === 10);
}

async function comeBack(t: TestContext, ann: Game, { gateway }: Studio): Promise<void> {
  const elsewhere = await entranceTo(gateway).logIn({ name: 'ann', password: PASSWORD });
  t.after(() => elsewhere.session.close());
  await elsewhere.position.enter().orThrow();
  await ann.shows('You are playing in another window.');
  await ann.click('Play');
  await ann.figure('Björn');
  await walk(ann, { x: 8, y: 6 });

  await ann.click('Log out');
  await ann.shows('You are logged out.');
  await ann.fill('Account', 'ann');
  await ann.fill('Password', PASSWORD);
  await ann.keyboard.press('Enter');
  await ann.shows('Gold: 5');
  await walk(ann, STALL);

  await ann.click('Log out');
  await ann.shows('You are logged out.');
  await ann.godot.ask(['Play', 'Play', 'LogIn']);
  await ann.fill("Your hero's name", 'Ann');
  await ann.click('Begin');
  await ann.shows('Another hero has that name.');
  await ann.fill("Your hero's name", 'Cid');
  await ann.godot.ask(['Begin', 'Begin']);
  await ann.figure('Cid');
  await ann.shows('Gold: 10');
  assert.equal(await ann.find('Log out'), undefined);
}

test(
  'a player signs up, fights, buys, and plays on after a lost connection',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const studio = await openStudio(t);
    const ann = await openGame(t, studio);
    await signUp(ann);
    await ann.figure('Björn');
    await fight(ann);
    await shop(ann);
    await waitUntil("Bob sees Ann's sword", () =>
      studio.bob.position.figuresOf('glade.heroes').some(({ row }) => row.name === 'Ann' && row.isArmed),
    );
    await playOnAfterRestart(ann, studio);
    await comeBack(t, ann, studio);
    assert.deepEqual(ann.godot.errors, []);
  },
);

/** Returns the first listing below a heading of the guide. */
function listing(heading: string): string {
  const [, section = ''] = readPage('docs/build/godot.md').split(`\n## ${heading}\n`);
  return /```gdscript\n([^]*?)```/.exec(section)?.[1] ?? assert.fail(`"${heading}" has no listing`);
}

test("the guide's listings log in, walk, show others, call, watch and listen", { skip: withoutBrowser }, async (t) => {
  const first = listing('Log in, walk and show others');
  assert.ok(first.split('\n').length < 30);
  const { game, gateway, bob } = await openStudio(t);
  const files = {
    'world.gd': readFileSync(join(game, 'world.gd')),
    'first.gd': [first, ...['Call the world', 'Watch a query', 'Listen to pushes'].map(listing)].join('\n\n'),
    'slime.gd': listing('Give each figure a scene'),
    'main.gd': `extends "res://first.gd"
const Slime := preload("res://slime.gd")
func _ready() -> void:
	client.gateways = ["${gateway}"]
	await super()
	show_gold()
	show_blows()
	await claim("Björn")
	await claim("Ann")
`,
    'main.tscn': `[gd_scene format=3]
[ext_resource type="Script" path="res://main.gd" id="1"]
[node name="Main" type="Node2D"]
script = ExtResource("1")
`,
  };
  await t.test("they and the template's scripts give the editor nothing to warn of", async (inner) => {
    const scripts = ['first.gd', 'slime.gd', ...globSync('**/*.gd', { cwd: game, exclude: ['world.gd'] })];
    assert.deepEqual(await editorWarnings(inner, scripts, { project: game, files }), []);
  });
  const godot = await startGodot(t, { files, main: 'main.tscn', window: { width: 400, height: 320 } });
  const page = godot.page ?? assert.fail('a window has a page');
  await godot.printed('Another hero has that name.');
  assert.deepEqual([await godot.printed('You are '), await godot.printed('Gold: ')], ['Ann', '10']);

  // A wall stops the walk, so the slowest machine ends at the same point.
  const ann = () => bob.position.figuresOf('players').find(({ isMe }) => !isMe);
  await page.keyboard.down('ArrowDown');
  await waitUntil('Ann has walked to the pond', () => (ann()?.y ?? 0) > 8 && !ann()?.isMoving);
  const colorAt = async ({ x, y } = { x: 0, y: 0 }) => {
    const clip = { x: x * 32, y: y * 32 - 8, width: 1, height: 1 };
    return decode(await page.screenshot({ clip, timeout: PATIENCE_MS }))
      .data.slice(0, 3)
      .join();
  };
  await waitUntil('Ann is gold', async () => (await colorAt(ann())) === '255,215,0');
  await waitUntil('Bob is white', async () => (await colorAt(bob.position.point)) === '255,255,255');

  await waitUntil('Bob is at a slime', () => bob.position.walkTo(SLIME, 50) === 'arrived');
  await waitUntil('Bob strikes', async () => (await bob.glade.strike()).kind === 'done');
  assert.equal(await godot.printed('Player '), `${bob.session.player} deals 2 damage.`);
});
