// Two players play a project of `new --template phaser` at a ping of 150 ms: one at a keyboard, and one on a phone.
//
// SCREENSHOTS may name a folder for pictures of both screens.
import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Browser } from 'playwright-core';
import type { Point } from '../../../src/base/tile-grid.ts';
import { packInto } from '../../../tools/pack.ts';
import { openBrowser, withoutBrowser } from '../../support/browser.ts';
import { openInFirefox, withoutFirefox } from '../../support/firefox.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, order, until, upBy } from '../../support/real-world.ts';
import { delayGateway, PING_MS, PROXY, run, serve } from '../../support/vite-project.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const EMAIL = 'ann@example.com';
/** Gives the test the page's player. It also turns WebGL off, because a canvas costs less without a graphics card. */
const PROBE = `<script>WebGLRenderingContext = undefined</script><script type="module">
import { sessionStore } from 'bluemarble/stores';
globalThis.me = () => sessionStore().get().me;
</script>`;

interface Fighter extends Point {
  readonly player: number;
  readonly isMe: boolean;
  readonly isMoving: boolean;
  readonly row: { readonly health: number };
  readonly pose?: { readonly aim: number };
}
type Player = Awaited<ReturnType<typeof openPlayer>>;

async function openPlayer(browser: Browser, url: string, hasTouch: boolean) {
  const viewport = hasTouch ? { width: 390, height: 700 } : { width: 1000, height: 600 };
  const page = await (await browser.newContext({ viewport, hasTouch })).newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  const errors: string[] = [];
  page.on('console', (message) => void (message.type() === 'error' && errors.push(message.text())));
  page.on('pageerror', (error) => errors.push(String(error.stack)));
  await page.goto(url);
  await page.locator('canvas').first().waitFor();
  const fighters = () => page.evaluate<Fighter[]>("me()?.position.figuresOf('arena.fighters') ?? []");
  const sees = (isMe: boolean, wanted: (fighter: Fighter) => boolean = () => true) =>
    waitUntil(`a fighter is as in ${wanted}`, async () => {
      assert.deepEqual(errors, []);
      return (await fighters()).find((each) => each.isMe === isMe && wanted(each));
    });
  return {
    page,
    errors,
    middle: { x: viewport.width / 2, y: viewport.height / 2 },
    own: sees.bind(null, true),
    other: sees.bind(null, false),
    press: (name: string) => page.getByRole('button', { name }).click(),
    shows: (text: string) => page.getByText(text).first().waitFor(),
    async photograph(name: string) {
      const folder = process.env['SCREENSHOTS'];
      if (folder !== undefined) await page.screenshot({ path: join(folder, `${name}.png`) });
    },
  };
}

/** Shoots until the other's health changes, because a drone may fly in between. */
async function hit({ page, middle, own, other }: Player, by: 'click' | 'tap'): Promise<void> {
  const { health } = (await other()).row;
  await waitUntil('a shot hits', async () => {
    const [from, to] = [await own(), await other()];
    if (to.row.health !== health) return true;
    // On a slow machine, the players may have run out of range.
    if (Math.abs(to.x - from.x) > 10) await page.keyboard.press(to.x > from.x ? 'KeyD' : 'KeyA', { delay: 100 });
    const [x, y] = [middle.x + Math.sign(to.x - from.x) * 50, middle.y];
    await (by === 'tap' ? page.touchscreen.tap(x, y) : page.mouse.click(x, y));
    return false;
  });
}

async function fight(ann: Player, bob: Player): Promise<void> {
  const spawned = await ann.own();
  await ann.page.keyboard.down('KeyD');
  await ann.own(({ x }) => x > spawned.x + 1);
  await ann.page.keyboard.up('KeyD');
  const walked = await ann.own(({ isMoving }) => !isMoving);
  await ann.page.keyboard.press('Space');
  await bob.other(({ x, isMoving }) => !isMoving && x > Math.min(walked.x + 3.9, 22));
  await ann.page.mouse.move(ann.middle.x - 100, ann.middle.y);
  await bob.other(({ pose }) => pose?.aim === 180);

  const finger = await bob.page.context().newCDPSession(bob.page);
  await finger.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x: 100, y: 450 }] });
  await finger.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [{ x: 160, y: 450 }] });
  await bob.own(({ x }) => x > spawned.x);
  await finger.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  await bob.own(({ isMoving }) => !isMoving);

  await ann.page.getByLabel('Message').fill('en garde');
  await ann.page.keyboard.press('Enter');
  await bob.shows('en garde');
  await hit(bob, 'tap');
  await bob.photograph('phone');
  await hit(ann, 'click');
  await ann.photograph('keyboard');
  const standing = await bob.own(({ isMoving }) => !isMoving);
  await bob.page.getByRole('button', { name: 'Dash' }).tap();
  await ann.other(({ x }) => Math.abs(x - standing.x) > 2);
}

/** Returns how much gold the page takes off before the world can have answered. */
async function buyMedkit({ page, own }: Player): Promise<number> {
  const spent = await page.evaluate<number>(`(async () => {
    const gold = () => parseInt(document.querySelector('.shop b').textContent);
    const before = gold();
    document.querySelector('.shop button').click();
    for (let turns = 0; turns < 100; turns++) await null;
    return before - gold();
  })()`);
  await own(({ row }) => row.health === 5);
  return spent;
}

async function survivesMishaps({ page, press, shows, own }: Player, game: string): Promise<void> {
  const message = page.getByLabel('Message');
  await message.fill('   ');
  await message.press('Enter');
  await page.getByRole('alert').waitFor();
  await waitUntil('the refused message is back', async () => (await message.inputValue()) === '   ');

  const second = await page.context().newPage();
  await second.goto(page.url());
  await shows('You are playing in another window.');
  await second.close();
  await press('Play');
  await own();

  // After a hot reload, a refused sign-up must leave the guest in the game.
  const tuning = join(game, 'rules/tuning.ts');
  writeFileSync(tuning, readFileSync(tuning, 'utf8').replace('MEDKIT_GOLD = 10', 'MEDKIT_GOLD = 5 + 5'));
  await page.waitForEvent('console', (line) => line.text().includes('hot updated: /page/account.tsx'));
  await press('Sign up');
  await page.getByLabel('E-mail').fill(EMAIL);
  await page.getByLabel('Code').fill('nonsense');
  await page.getByLabel('Password').fill('a first password');
  await press('Sign up');
  await shows('The code is mistyped');
  assert.equal(await page.evaluate('me()?.session.state'), 'ready');
  await press('Cancel');
}

async function playInFirefox(t: TestContext, url: string): Promise<void> {
  const page = await openInFirefox(t, url);
  const own = "globalThis.me?.()?.position.figuresOf('arena.fighters').find(({ isMe }) => isMe)";
  const place = () => page.evaluate(`${own} && JSON.stringify([${own}.x, ${own}.y])`);
  const first = await waitUntil('the fighter is on the map', place);
  const actions = [{ type: 'key', id: 'keys', actions: ['d', 's'].map((value) => ({ type: 'keyDown', value })) }];
  await waitUntil('the fighter walks', async () => {
    await page.send('input.releaseActions');
    await page.send('input.performActions', { actions });
    return (await place()) !== first;
  });
  const gold = '/\\d+ gold/.exec(document.body.innerText)?.[0]';
  const before = await waitUntil('the shop shows gold', () => page.evaluate(gold));
  await page.evaluate("[...document.querySelectorAll('button')].find((each) => /Medkit/.test(each.innerText)).click()");
  await waitUntil('the medkit is paid', async () => (await page.evaluate(gold)) !== before);
  assert.deepEqual(page.errors, []);
}

async function recoverPassword(ann: Player, terminal: { readonly text: string }): Promise<void> {
  const { page, press, shows, own } = ann;
  const { player } = await own();
  const codes = () => Array.from(terminal.text.matchAll(/Mail to .*: (\S+)$/gm), ([, code]) => code);
  const submit = async (way: string, password: string) => {
    await press(way);
    await page.getByLabel('E-mail').fill(EMAIL);
    if (way !== 'Log in') {
      const { length } = codes();
      await press('Send a code');
      await page.getByLabel('Code').fill(await waitUntil('a mail has a code', () => codes()[length]));
    }
    await page.getByLabel('Password').fill(password);
    await ann.photograph('account');
    await press(way);
  };
  await submit('Sign up', 'a first password');
  await press('Log out');
  await submit('Reset password', 'a second password');
  await press('Log out');
  await submit('Log in', 'a first password');
  await shows('The address or the password is wrong.');
  await press('Cancel');
  await submit('Log in', 'a second password');
  await shows('Log out');
  await page.reload();
  await shows('Log out');
  assert.equal((await own()).player, player);
}

test(
  'two browsers play the Phaser template, also through a failover',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const user = mkdtempSync(join(tmpdir(), 'bm-phaser-'));
    const game = join(user, 'game');
    const browser = await openBrowser(t);
    t.after(() => rmSync(user, { recursive: true, force: true, maxRetries: 3 }));
    await run(t, user, [
      process.execPath,
      ...PROGRAM,
      'new',
      game,
      '--template',
      'phaser',
      '--from',
      await packInto(user),
    ]);
    assert.match(await run(t, game, ['npm', 'test']), /Tests +4 passed/);
    appendFileSync(join(game, 'index.html'), PROBE);
    const port = await freeBasePort();
    const play = async (url: string, then: (ann: Player, bob: Player) => Promise<void>) => {
      const [ann, bob] = [await openPlayer(browser, url, false), await openPlayer(browser, url, true)];
      await fight(ann, bob);
      assert.ok((await ann.page.evaluate<number>('me().session.pingMs')) >= PING_MS - 30);
      await then(ann, bob);
      assert.equal(await bob.page.locator('canvas').count(), 1);
      assert.deepEqual([...ann.errors, ...bob.errors], []);
      for (const { page } of [ann, bob]) await page.close();
    };

    const config = join(game, 'vite.config.ts');
    writeFileSync(config, readFileSync(config, 'utf8').replace('ping:', `port: ${port}, ping:`));
    const vite = await serve(t, game, port);
    await play(vite.url, async (ann) => {
      assert.equal(await buyMedkit(ann), 10);
      await survivesMishaps(ann, game);
      await recoverPassword(ann, vite);
    });
    await t.test('it plays in Firefox too', { skip: withoutFirefox }, (inner) => playInFirefox(inner, vite.url));
    vite.child.kill();
    await vite.ended;

    const program = [join(game, 'node_modules/bluemarble/bin/bluemarble.js')];
    const world = upBy(program, t, join(game, '.bluemarble'), ['--world', join(game, 'world.ts'), '--port', `${port}`]);
    await run(t, game, ['npm', 'run', 'build'], { BLUEMARBLE_URL: `ws://127.0.0.1:${port + PROXY}` });
    const { nodes, regions } = await until(world, (view) => allUp(view) && view.regions[0]?.isSought === false);
    const primary = regions[0]?.primary ?? '';
    delayGateway(
      t,
      port,
      nodes.findIndex(({ name }) => name !== primary),
    );
    await play((await serve(t, game, port, 'preview')).url, async (ann, bob) => {
      await order(world, { kind: 'kill', nodes: [primary] });
      await until(world, (view) => view.regions.some((each) => each.primary !== primary && !each.isSought));
      assert.equal(await buyMedkit(ann), 10);
      await bob.other(({ row }) => row.health === 5);
      await hit(bob, 'tap');
      await ann.photograph('failover');
    });
    await end(world, 'SIGINT');
    assert.match(await world.out, /No problems found/);
  },
);
