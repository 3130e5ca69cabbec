// The game of docs/build/map-game.md, made of the page's own listings: its test, and its page in a browser.
//
// `pack.test.ts` checks its types.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { followMapGame } from '../../support/map-game.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');

/** Returns a new project's folder after a reader has saved all listings. */
function followPage(t: TestContext): string {
  const folder = studioFolder(t);
  cpSync(join(ROOT, 'bin/new-game'), folder, { recursive: true });
  followMapGame(folder);
  return folder;
}

function run(cwd: string, ...words: readonly string[]): string {
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

/** Returns the middle of the first square of this colour, in tiles. The colour's bytes are alpha, blue, green and red. */
function find(page: Page, color: number): Promise<readonly [x: number, y: number] | null> {
  return page.evaluate(`(() => {
    const { data, width, height } = document.querySelector('canvas').getContext('2d').getImageData(0, 0, 576, 336);
    const pixels = new Uint32Array(data.buffer);
    const [first, last] = [pixels.indexOf(${color}), pixels.lastIndexOf(${color})];
    return first < 0 ? null : [(first % width) + (last % width), (first + last) / width].map((sum) => sum / 96);
  })()`);
}
const GOLD = 0xff00d7ff;

async function walk(page: Page, key: string, isThere: (x: number, y: number) => boolean): Promise<void> {
  await page.keyboard.down(key);
  await waitUntil(`${key} leads there`, async () => isThere(...((await find(page, GOLD)) ?? [NaN, NaN])));
  await page.keyboard.up(key);
}

async function togglesDoor(page: Page): Promise<boolean> {
  await page.evaluate(`document.querySelector('[role=status]').replaceChildren()`);
  await page.keyboard.press('Space');
  await page.getByRole('status').getByText(/\w/).waitFor();
  return (await page.getByRole('status').innerText()) === 'toggle: done';
}

/** A player whose gateway dies with the primary returns to their saved place, so each try walks to the door first. */
async function openDoor(page: Page): Promise<void> {
  await waitUntil('the door opens', async () => {
    await walk(page, 'ArrowRight', (x) => x > 5.5);
    return togglesDoor(page);
  });
}

test('the test of the game with a map passes', (t) => {
  assert.match(run(followPage(t), ...PROGRAM, 'run', 'world.test.ts'), /pass 1\n.*fail 0\n/s);
});

test(
  'a reader opens the door, and is still hunted after the primary dies',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const folder = followPage(t);
    const { world, basePort } = await upSixNodes(t, '--world', join(folder, 'world.ts'), '--json');
    await until(world, allUp);
    // The page begins at the gateway that dies with the primary.
    const gateways = (): string => [5, 4].map((at) => urlOf(basePort + at)).join(',');
    const served = await openGamePage({ folder: join(folder, 'page'), port: 0, gateways });
    t.after(() => served.close());
    const { page, errors } = await openWindow(await openBrowser(t), served.address);
    await page.getByRole('status').getByText('You are in the town.').waitFor();
    await walk(page, 'ArrowRight', (x) => x > 5.5);
    await order(world, { kind: 'kill', nodes: ['primary:east'] });
    await openDoor(page);
    await waitUntil('the wolf has caught the player', async () => Number((await find(page, GOLD))?.[0]) < 3);
    assert.equal(await togglesDoor(page), false, 'an earlier answer counts for a call that is refused');
    // The browser itself logs each try to reach the dead gateway.
    const refused = new RegExp(`^WebSocket connection .*:${basePort + 5}/.*ERR_CONNECTION_REFUSED$`);
    assert.deepEqual(
      errors.filter((error) => !refused.test(error)),
      [],
    );
  },
);
