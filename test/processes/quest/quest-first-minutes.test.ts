// A newcomer's first minutes with `npm run quest`, in a real browser.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { GAME, openGame, picture, press, sees } from '../../support/quest-page.ts';
import { allUp, end, order, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** The hero, their name and a neighbour on each side stand in this part of the window. */
const HERO = { left: 540, right: 740, top: 290, bottom: 420 };
const WINDOWS = { Bag: 'bag', Party: 'party', Auction: 'auction', Leaderboard: 'ladder', Vendor: 'vendor' };

async function logInSlowly(page: Page, world: Up): Promise<void> {
  await order(world, { kind: 'pause', nodes: ['all'] });
  await press(page, 'Play');
  await sees(page, 'title-status', 'Trying again');
  await order(world, { kind: 'resume', nodes: ['all'] }, allUp);
  await sees(page, 'area', 'Hearthwick');
}

async function openEachWindow(page: Page): Promise<void> {
  for (const [name, id] of Object.entries(WINDOWS)) {
    await press(page, name);
    await page.locator(`#${id}`).waitFor();
    await picture(page, id);
    for (const panel of await page.locator('#interface .frame:visible').all()) {
      const { x, y, width, height } = (await panel.boundingBox()) ?? assert.fail('a visible panel has no box');
      const covers = x < HERO.right && x + width > HERO.left && y < HERO.bottom && y + height > HERO.top;
      assert.ok(!covers, `${await panel.getAttribute('id')} covers the hero`);
    }
    await page.keyboard.press('Escape');
  }
}

test('a newcomer plays quest', { skip: untilNight || withoutBrowser }, async (t) => {
  const words = ['--world', join(GAME, 'world.ts'), '--page', join(GAME, 'page'), '--kill-button', '--json'];
  const { world } = await upSixNodes(t, ...words);
  await until(world, allUp);
  const printed = (await runCommand(['world', 'dashboard', '--game', '--data', world.folder])).out.trim();
  const [address = '', key = ''] = printed.split('#');
  const { page } = await openGame(t, address);
  let hasStruck = false;
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => (hasStruck ||= payload.includes('field.attack'))),
  );

  await t.test('a slow log-in retries by itself', () => logInSlowly(page, world));
  await t.test('only the address with the key shows the kill button', async () => {
    assert.equal(await page.locator('#kill').isVisible(), false);
    await page.goto(printed);
    await page.locator('#kill').waitFor();
    assert.equal(await page.evaluate('location.href'), address);
  });
  await t.test('no panel covers the hero', () => openEachWindow(page));
  await t.test('one click kills the server in mid-fight, and the hero wins without another click', async () => {
    for (const step of ['Equip it', 'Go shopping', 'Buy Tunic', 'Equip it', 'Go hunting']) await press(page, step);
    await sees(page, 'area', 'The Meadow');
    await press(page, 'Attack');
    await waitUntil('the hero strikes', () => hasStruck);
    await page.locator('#kill').dispatchEvent('click');
    await sees(page, 'kill-status', /^You killed \w+, and \w+ took over/);
    await picture(page, 'killed');
    await sees(page, 'figures', /Level 1 · [1-9]/);
    await until(world, allUp);
  });

  await end(world, 'SIGINT');
  const log = await world.err;
  assert.match(log, /is killed/);
  assert.ok(log.includes('dashboard --game') && !log.includes(key), 'redirected output has a hint, and no key');
});
