// Staff act on a player of the example game in the console and the dashboard, and the player's page shows it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';
import { openWindow, withoutBrowser } from '../../support/browser.ts';
import { confirm, consoleOf, freeConsoleAddress, preview, signInAs } from '../../support/console-page.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf } from '../../support/page-player.ts';
import { urlOf } from '../../support/players.ts';
import { GAME, openGame, picture, press, sees } from '../../support/quest-page.ts';
import { allUp, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

async function confirmRow(form: Locator): Promise<void> {
  await form.getByPlaceholder('ticket 812').fill('ticket 1');
  await form.getByRole('button', { name: 'Do it' }).click();
}

async function make(desk: Page, button: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
  await confirm(await preview(desk, button, fields));
}

async function useKey(desk: Page, address: string): Promise<void> {
  await desk.getByRole('button', { name: 'Cut', exact: true }).click();
  await desk.locator('[name=key]').fill('wrong');
  await desk.getByRole('button', { name: 'Use it' }).click();
  await desk.getByText('This key is wrong').waitFor();
  await desk.keyboard.press('Escape');
  await desk.goto(address);
}

async function sanction(world: Up, desk: Page, game: Page): Promise<void> {
  await make(desk, 'Mute', { 'How long': 'for good', 'What the player reads': 'spam' });
  await sees(game, 'sanctions', 'You are muted for good: spam');
  await game.reload();
  await sees(game, 'hint', /\w/);
  await game.getByLabel('Your appeal').fill('It was my cat.');
  await picture(game, 'muted');
  await press(game, 'Appeal');
  await sees(game, 'sanctions', 'Your appeal waits');
  await make(desk, 'End the mute of Ada');

  await make(desk, 'Ban', { 'How long': '1d', 'What the player reads': 'bot' });
  await sees(game, 'sanctions', /^You are banned until .*: bot/);
  await until(world, ({ regions }) => regions.every(({ players }) => players === 0));
  await make(desk, 'End the ban of Ada');
  await game.locator('#sanctions:empty').waitFor({ state: 'attached' });
}

async function correctRows(desk: Page): Promise<void> {
  await desk.getByRole('tab', { name: 'Features' }).click();
  const fighters = desk.locator('figure', { has: desk.locator('figcaption b:text-is("fighters")') });
  const correct = () => fighters.getByRole('button', { name: 'Correct' }).first().click();
  await correct();
  await fighters.locator('[name=hp]').fill('5,000');
  await confirmRow(fighters);
  await fighters.getByText(/hp can be \d+ at most/).waitFor();
  await fighters.getByLabel('Find rows').press('Enter');
  await fighters.locator('[name=hp]').waitFor({ state: 'detached' });
  for (const [text, shown] of [
    ['axe', 'axe'],
    ['', 'empty'],
  ] as const) {
    await correct();
    await fighters.locator('[name=armor]').fill(text);
    await fighters.getByText(`becomes ${shown}`).waitFor();
    await confirmRow(fighters);
    await fighters.getByText(/^Done/).waitFor();
    await fighters.locator('td:text-is("axe")').waitFor({ state: text === '' ? 'detached' : 'visible' });
  }
  assert.equal(await fighters.locator('td:text-is("null")').count(), 0);
}

test(
  'staff and the player both see what a sanction or a correction does',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const staffAddress = await freeConsoleAddress();
    const { world, basePort } = await upSixNodes(t, '--world', join(GAME, 'world.ts'), '--console', staffAddress);
    await until(world, allUp);
    const served = await openGamePage({ folder: join(GAME, 'page'), port: 0, gateways: () => urlOf(basePort + 4) });
    t.after(() => served.close());
    const { page: game, errors } = await openGame(t, served.address);
    await game.setViewportSize({ width: 390, height: 700 });
    await game.locator('#hero-name').fill('Ada');
    await press(game, 'Play');
    await sees(game, 'hint', /\w/);
    await game.evaluate("document.querySelectorAll('#crash, #cut').forEach((part) => (part.hidden = false))");
    const [realm, hint, crash] = await Promise.all(
      ['#realm', '#hint', '#crash'].map((id) => game.locator(id).boundingBox()),
    );
    await picture(game, 'phone');
    assert.ok(realm && hint && realm.y + realm.height <= hint.y, 'the hint leaves the button of realms free');
    assert.ok(crash && hint.y + hint.height <= crash.y, 'the hint leaves the kill button free');

    const address = await addressOf(world);
    const browser = game.context().browser() ?? assert.fail();
    const { page: desk } = await openWindow(browser, address.replace(/#.*/, ''));
    await desk.setViewportSize({ width: 1_000, height: 700 });
    await useKey(desk, address);
    const { page: staff } = await signInAs(await consoleOf(world, staffAddress, browser), 'milo', 'moderator');
    await staff.getByRole('searchbox', { name: 'Find a player' }).fill('Ada');
    await staff.keyboard.press('Enter');
    await sanction(world, staff, game);
    await until(world, ({ regions }) => regions.some(({ players }) => players === 1));
    await correctRows(desk);

    await desk.getByRole('tab', { name: 'Health' }).click();
    const kills = desk.locator('button[aria-label^=Kill]');
    await kills.first().waitFor({ state: 'attached' });
    await desk.getByLabel('Go through time').press('Home');
    await waitUntil('the past has no button that kills', async () => (await kills.count()) === 0);
    // A ban closes the socket, perhaps just before the page sends a step.
    assert.deepEqual(
      errors.filter((error) => !error.startsWith('WebSocket is already in CLOSING')),
      [],
    );
  },
);
