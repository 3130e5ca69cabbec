// The page of the example game, played in a real browser by real clicks, beside its bots and on real servers.
//
// Its picture `town.png` is the README's `docs/build/quest.png`.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';
import { withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { GAME, openGame, picture, press, sees } from '../../support/quest-page.ts';
import { allUp, order, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** Finds the green of a slime east of the hero, in the window's pixels. */
const FIND_SLIME = `(() => {
  const { width, height, clientWidth } = art;
  const pixels = new Uint32Array(art.getContext('2d').getImageData(0, 0, width, height).data.buffer);
  const isClear = (x, y) => x > width / 2 + 12 && x < width - 8 && y > height * 0.3 && y < height * 0.8;
  const found = pixels.findIndex((pixel, at) => pixel === 0xff9bb33c && isClear(at % width, at / width));
  return found < 0 ? null : [found % width, Math.floor(found / width)].map((each) => (each * clientWidth) / width);
})()`;

const WINDOWS = { ladder: { label: 'Leaderboard', key: 'l' }, party: { label: 'Party', key: 'p' } };

const textOf = (page: Page, id: string): Promise<string> => page.locator(`#${id}`).innerText();

/** Presses the hint's button again and again, and drinks when the hero is weak, until `isDone`. */
async function followHints(page: Page, goal: string, isDone: () => Promise<boolean>): Promise<void> {
  await waitUntil(goal, async () => {
    if (await isDone()) return true;
    const [hp = 0, maxHp = 0] = (await page.locator('.health').innerText()).split('/').map(Number);
    await page.keyboard.press(hp > 0 && hp < maxHp / 3 ? '3' : '2');
    await page.keyboard.press('f');
    await page.waitForTimeout(500);
    return false;
  });
}

/** Keeps a window open during `use`. A hero who dies rises in town, and each change of the map closes the windows. */
async function inWindow(page: Page, id: keyof typeof WINDOWS, use: () => Promise<void>): Promise<void> {
  const { label, key } = WINDOWS[id];
  await press(page, label);
  let isUsed = false;
  const keepOpen = async () => {
    if ((await page.locator(`#${id}`).isHidden()) && !isUsed) await page.keyboard.press(key);
    return isUsed;
  };
  await Promise.all([use().finally(() => (isUsed = true)), waitUntil(`the player is done in ${label}`, keepOpen)]);
}

async function shopAndChat(page: Page): Promise<void> {
  await press(page, 'Equip it');
  await press(page, 'Vendor');
  // The toast fades by itself, so a slow machine may miss it.
  await waitUntil('the vendor has refused', async () => {
    await press(page, 'Buy Leather armor');
    await page.waitForTimeout(500);
    return (await textOf(page, 'toast')) === "You don't have enough gold.";
  });
  await press(page, 'Buy Tunic');
  await press(page, 'Tunic');
  await press(page, 'Equip');
  await sees(page, 'worn', '3 defence');
  await sees(page, 'figures', '36');
  await picture(page, 'vendor');
  await page.keyboard.press('Escape');
  await page.getByLabel('Message').fill('Hello, <b>town</b>!');
  await page.keyboard.press('Enter');
  await sees(page, 'lines', 'Hello, <b>town</b>!');
}

async function hunt(page: Page): Promise<void> {
  await press(page, 'Go hunting');
  await sees(page, 'area', 'The Meadow');
  await waitUntil('the hero has slain a monster', async () => {
    const slime = await page.evaluate<[number, number] | null>(FIND_SLIME);
    // The bots may have slain all slimes in view. Then the hint finds the nearest monster.
    await (slime === null ? page.keyboard.press('f') : page.mouse.click(...slime));
    await page.waitForTimeout(1_000);
    if ((await textOf(page, 'figures')).includes('Level 1 · 0 /')) await picture(page, 'fight');
    return !(await textOf(page, 'figures')).includes('Level 1 · 0 /');
  });
  await inWindow(page, 'ladder', async () => {
    await sees(page, 'own-rank', / XP$/);
    await picture(page, 'ladder');
  });
}

async function beatTheBoss(page: Page): Promise<void> {
  await inWindow(page, 'party', async () => {
    await picture(page, 'party');
    await press(page, 'Enter the Vault');
  });
  await sees(page, 'area', 'The Vault');
  await page.reload();
  await sees(page, 'area', 'The Vault');
  await page.locator('#companions .meter').nth(1).waitFor();
  await picture(page, 'vault');
  const bossHealth = async () => Number(/(\d+) \//.exec(await textOf(page, 'boss'))?.[1] ?? Infinity);
  await followHints(page, 'the party has reached the boss', async () => (await bossHealth()) < 500);
  await picture(page, 'boss');
  await followHints(page, 'the hero is home', async () => (await textOf(page, 'area')) === 'Hearthwick');
}

async function offerTheCrown(page: Page): Promise<void> {
  await page.mouse.click(545, 590);
  await page.getByLabel('Message').fill('The Warden has fallen!');
  await page.keyboard.press('Enter');
  await sees(page, 'lines', 'The Warden has fallen!');
  await page.locator('#banner h2').waitFor({ state: 'detached' });
  await picture(page, 'town');
  await press(page, 'Auction');
  await press(page, /^Warden's crown.*, worn$/);
  await press(page, 'Take off');
  await page.getByLabel('Price in gold').fill('9000');
  await picture(page, 'auction');
  await press(page, 'Put up for auction');
  await sees(page, 'lots', /Warden's crown.*Yours/);
  await sees(page, 'chosen', 'This item is up for auction.');
}

async function surviveTheGateway(page: Page, world: Up): Promise<void> {
  await order(world, { kind: 'kill', nodes: ['west'] });
  await sees(page, 'connection', 'Reconnecting');
  await order(world, { kind: 'restart', nodes: ['west'] }, allUp);
  await page.locator('#connection:empty').waitFor({ state: 'attached' });
  await page.keyboard.press('Escape');
  await press(page, 'Vendor');
  // The loot differs from run to run, but the hero always wears something.
  await press(page, /, worn$/);
  await press(page, 'Take off');
  await press(page, 'Sell');
  await sees(page, 'chosen', 'Click an item to see what it does.');
}

test(
  'a player shops, chats, hunts, beats the boss, offers its crown and survives a reconnect',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const words = ['--world', join(GAME, 'world.ts'), '--bots', join(GAME, 'bots/main.ts'), '--json'];
    const { world, basePort } = await upSixNodes(t, ...words);
    await until(world, allUp);
    const served = await openGamePage({ folder: join(GAME, 'page'), port: 0, gateways: () => urlOf(basePort + 4) });
    t.after(() => served.close());
    const { page, errors } = await openGame(t, served.address);
    await picture(page, 'title');
    await press(page, 'Play');
    await sees(page, 'area', 'Hearthwick');
    for (const stage of [shopAndChat, hunt, beatTheBoss, offerTheCrown]) await stage(page);
    assert.deepEqual([...errors], []);
    await surviveTheGateway(page, world);
    assert.deepEqual(
      errors.filter((error) => !error.includes('WebSocket')),
      [],
    );
  },
);
