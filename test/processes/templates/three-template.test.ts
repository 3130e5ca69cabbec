// Browsers play a project of `new --template three` at a ping of 150 ms, with nothing but their keyboards.
//
// SCREENSHOTS may name a folder for pictures of the screens.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Browser } from 'playwright-core';
import type { Point3 } from '../../../src/base/levels/level.ts';
import { packInto } from '../../../tools/pack.ts';
import { openBrowser, withoutBrowser } from '../../support/browser.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, order, until, upBy } from '../../support/real-world.ts';
import { delayGateway, PROXY, run, serve } from '../../support/vite-project.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

/** Gives the test the page's player, and notes their corrections. */
const PROBE = `globalThis.corrections = [];
  me.position.on((motion) => motion.kind === 'correction' && corrections.push(motion));
  return (globalThis.me = me);`;
/** Software rendering would starve the servers. So a page draws only its first frames, and those for a picture. */
const RARE_DRAW = 'if ((globalThis.draws ??= 3) > 0 && globalThis.draws--) stage.draw();';
const KEYS = { x: ['KeyA', 'KeyD'], z: ['KeyW', 'KeyS'] } as const;
/** One frame moves a player by up to 0.6 m. */
const CLOSE_METRES = 0.7;
const DECK_Y = 5.5;

interface Figure extends Point3 {
  readonly isMe: boolean;
  readonly row: { readonly name: string; readonly health: number };
}
type Player = Awaited<ReturnType<typeof openPlayer>>;

async function openPlayer(browser: Browser, url: string) {
  const page = await (await browser.newContext({ viewport: { width: 640, height: 360 } })).newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  const errors: string[] = [];
  page.on('console', (message) => void (message.type() === 'error' && errors.push(message.text())));
  page.on('pageerror', (error) => errors.push(String(error.stack)));
  await page.goto(url);
  const sees = (table: string, wanted: (figure: Figure) => boolean, text = String(wanted)) =>
    waitUntil(`one of the ${table} is as in ${text}`, async () => {
      assert.deepEqual(errors, []);
      return (await page.evaluate<Figure[]>(`globalThis.me?.position.figuresOf('valley.${table}') ?? []`)).find(wanted);
    });
  const own = () => sees('heroes', ({ isMe }) => isMe);
  await own();
  await page.getByRole('status').waitFor({ state: 'hidden' });
  return {
    page,
    errors,
    sees,
    own,
    other: (wanted: (hero: Figure) => boolean) => sees('heroes', (hero) => !hero.isMe && wanted(hero), String(wanted)),
    async holding(key: string, meanwhile: () => Promise<unknown>) {
      await page.keyboard.down(key);
      await meanwhile();
      await page.keyboard.up(key);
    },
    async photograph(name: string) {
      const folder = process.env['SCREENSHOTS'];
      if (folder === undefined) return;
      await page.evaluate('draws = 2');
      await page.waitForFunction('draws === 0');
      await page.screenshot({ path: join(folder, `${name}.png`) });
    },
  };
}

/** The camera looks north. A slow machine lets go of the key late, and taps then lead back. */
async function walk({ page, own, holding }: Player, axis: 'x' | 'z', to: number): Promise<void> {
  const keyAt = (point: Point3) => KEYS[axis][point[axis] < to ? 1 : 0];
  const from = await own();
  const hasArrived = `(me.position.point.${axis} - ${to}) * ${Math.sign(to - from[axis])} > -${CLOSE_METRES}`;
  await holding(keyAt(from), () => page.waitForFunction(hasArrived));
  await waitUntil(`the hero stands at ${axis} ${to}`, async () => {
    await page.evaluate('new Promise(requestAnimationFrame)');
    const point = await own();
    return Math.abs(point[axis] - to) < CLOSE_METRES || page.keyboard.press(keyAt(point)).then(() => false);
  });
}

/** Ann is on the bridge, and Bob below her. Each sees the other jump and land. */
async function jumpAtBridge(ann: Player, bob: Player): Promise<void> {
  for (const [jumper, watcher, ground] of [[ann, bob, DECK_Y] as const, [bob, ann, 0] as const]) {
    const stands = ({ x, y, z }: Point3) => Math.hypot(x, z) < 1.5 && Math.abs(y - ground) < 0.15;
    await watcher.other(stands);
    await jumper.holding('Space', () => watcher.other(({ y }) => y > ground + 0.5));
    await watcher.other(stands);
  }
}

/** Returns the items of both, after both have grabbed for the slime's loot. */
async function fightAndLoot(ann: Player, bob: Player): Promise<{ id: number; kind: string }[]> {
  await bob.holding('KeyF', async () => {
    await walk(bob, 'z', -12);
    await ann.sees('monsters', ({ row }) => row.name === 'Road slime' && row.health === 0);
  });
  const drop = await ann.sees('drops', () => true);
  await ann.holding('Space', () => walk(ann, 'z', -6));
  await Promise.all([ann, bob].map((each) => each.holding('KeyF', () => walk(each, 'z', drop.z))));
  for (const { page } of [ann, bob]) await page.getByText('Press E to pick up the jelly').waitFor();
  await ann.photograph('loot');
  await Promise.all([ann, bob].map(({ page }) => page.keyboard.press('KeyE')));
  await Promise.any([ann, bob].map(({ page }) => page.getByText('1 × jelly').waitFor()));
  for (const { page } of [ann, bob]) await page.waitForFunction("me.position.thingsOf('valley.drops').length === 0");
  const bags = [ann, bob].map(({ page }) => page.evaluate<[]>('me.holdings.mine().orThrow().then((bag) => bag.items)'));
  return (await Promise.all(bags)).flat();
}

function edit(file: string, from: string, to: string): void {
  const text = readFileSync(file, 'utf8');
  assert.ok(text.includes(from), `${file} lacks ${from}`);
  writeFileSync(file, text.replace(from, to));
}

/** A designer puts a block on the road and renames a monster, while `dev` runs and a player watches. */
async function editLevel(t: TestContext, browser: Browser, game: string, port: number): Promise<void> {
  edit(join(game, 'vite.config.ts'), 'ping:', `port: ${port}, ping:`);
  const vite = await serve(t, game, port);
  const ann = await openPlayer(browser, vite.url);
  const generator = join(game, 'level/generate.ts');
  const original = readFileSync(generator);
  edit(generator, '{ Model }', '{ block, Model }');
  edit(
    generator,
    "model.add('Woods'",
    "model.add('Stage', [block([0, 0, 20], [4, 0.3, 4], 'red')]);\nmodel.add('Woods'",
  );
  edit(generator, "'Road slime'", "'Toll slime'");
  await Promise.all([ann.page.waitForEvent('load'), run(t, game, ['npm', 'run', 'level'])]);
  await ann.sees('monsters', ({ row }) => row.name === 'Toll slime');
  await walk(ann, 'z', 20);
  assert.ok(Math.abs((await ann.own()).y - 0.3) < 0.05);
  assert.deepEqual(await ann.page.evaluate('corrections'), []);

  vite.child.kill();
  await vite.ended;
  await ann.page.getByText('The connection is lost').waitFor();
  await ann.page.close();
  writeFileSync(generator, original);
  await run(t, game, ['npm', 'run', 'level']);
}

async function playThroughFailover(t: TestContext, browser: Browser, game: string, port: number): Promise<void> {
  const program = [join(game, 'node_modules/bluemarble/bin/bluemarble.js')];
  await run(t, game, ['npm', 'run', 'build'], { BLUEMARBLE_URL: `ws://127.0.0.1:${port + PROXY}` });
  const world = upBy(program, t, join(game, '.bluemarble'), ['--world', join(game, 'world.ts'), '--port', `${port}`]);
  const { nodes, regions } = await until(world, (view) => allUp(view) && view.regions[0]?.isSought === false);
  const primary = regions[0]?.primary ?? '';
  delayGateway(
    t,
    port,
    nodes.findIndex(({ name }) => name !== primary),
  );
  const { url } = await serve(t, game, port, 'preview');
  const [ann, bob] = [await openPlayer(browser, url), await openPlayer(browser, url)];

  await ann.page.getByLabel('Your name').fill('Ann');
  await ann.page.keyboard.press('Enter');
  await ann.page.getByLabel('Your name').waitFor({ state: 'hidden' });
  await bob.other(({ row }) => row.name === 'Ann');
  for (const [axis, to] of [
    ['z', 22],
    ['x', -15],
    ['z', 0],
    ['x', 0],
  ] as const)
    await walk(ann, axis, to);
  await walk(bob, 'z', 12);
  await bob.photograph('bridge');
  await walk(bob, 'z', 0);
  await jumpAtBridge(ann, bob);

  // Both are in the air, again and again, while the primary dies.
  await ann.holding('Space', () =>
    bob.holding('Space', async () => {
      await order(world, { kind: 'kill', nodes: [primary] });
      await until(world, (view) => view.regions.some((each) => each.primary !== primary && !each.isSought));
    }),
  );
  await jumpAtBridge(ann, bob);
  const items = await fightAndLoot(ann, bob);
  for (const { page, errors } of [ann, bob]) {
    assert.deepEqual([await page.evaluate('corrections'), errors], [[], []]);
    await page.close();
  }

  assert.deepEqual(
    items.map(({ kind }) => kind),
    ['jelly'],
  );
  const history = await run(t, game, [process.execPath, ...program, 'world', 'audit', 'item', `${items[0]?.id}`]);
  assert.equal(history.match(/valley\.pick/g)?.length, 1, history);
  await end(world, 'SIGINT');
  assert.match(await world.out, /No problems found/);
}

test('browsers play the template three', { skip: untilNight || withoutBrowser }, async (t) => {
  const user = mkdtempSync(join(tmpdir(), 'bm-three-'));
  const game = join(user, 'game');
  const browser = await openBrowser(t);
  t.after(() => rmSync(user, { recursive: true, force: true, maxRetries: 3 }));
  const archive = await packInto(user);
  await run(t, user, [process.execPath, ...PROGRAM, 'new', game, '--template', 'three', '--from', archive]);
  edit(join(game, 'page/net.ts'), 'return me;', PROBE);
  edit(join(game, 'page/main.ts'), 'stage.draw();', RARE_DRAW);

  await t.test('a saved level reaches the world and the page', async (inner) =>
    editLevel(inner, browser, game, await freeBasePort()),
  );
  await t.test('two play on without a correction while their primary is killed, and one gets the loot', async (inner) =>
    playThroughFailover(inner, browser, game, await freeBasePort()),
  );
});
