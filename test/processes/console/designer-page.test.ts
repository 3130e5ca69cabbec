// A designer plans settings and an operator keeps the door, in a real browser and a real world with two realms.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { connect } from '../../../src/client/index.ts';
import { run } from '../../support/backed-world.ts';
import { openBrowser, withoutBrowser } from '../../support/browser.ts';
import { confirm, type ConsoleWorld, fill, inspect, preview, signInAs } from '../../support/console-page.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import type tunedGame from '../../support/studio/tuned-game.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const MARKUP = '<img src=x onerror=alert(1)>';
const DAY_MS = 86_400_000;
/** A form has fewer stops than this. */
const TABS_MAX = 60;

async function openWorld(t: TestContext): Promise<ConsoleWorld> {
  const [file, folder, port] = [join(studioFolder(t), 'world.ts'), folderOf(t), await freeBasePort()];
  copyFileSync(new URL('../../support/studio/tuned-game.ts', import.meta.url), file);
  const address = `http://127.0.0.1:${await freeBasePort()}`;
  const world = up(
    t,
    folder,
    '--world',
    file,
    '--realms',
    'eu,asia',
    '--wan',
    '--port',
    String(port),
    '--console',
    address,
  );
  const { nodes } = await until(
    world,
    (view) => allUp(view) && view.realms?.every(({ state }) => state === 'open') === true && view.realms.length === 2,
  );
  const gateway = nodes.find(({ playersAt }) => playersAt !== undefined)?.playersAt ?? assert.fail();
  return {
    address: `${address}/`,
    gateway,
    browser: await openBrowser(t),
    command: (...words) => run(folder, ...words),
  };
}

async function enter(t: TestContext, { gateway }: ConsoleWorld, realm: string, version: string) {
  const options = { version, deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
  const me = await connect<typeof tunedGame>([gateway], options).enter(
    { name: `of-${realm}`, password: 'long enough' },
    { realm },
  );
  t.after(() => me.session.close());
  return me;
}
type Player = Awaited<ReturnType<typeof enter>>;

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const follow = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).click();
const sentenceOf = (dialog: Locator): Promise<string> => dialog.locator('.preview').innerText();
const inDays = (days: number, time: string): string =>
  `${new Date(Date.now() + days * DAY_MS).toJSON().slice(0, 10)}T${time}`;

function untilOffered(me: Player, wanted: { readonly loot: number; readonly price: number }): Promise<unknown> {
  return waitUntil(`the player is offered ${JSON.stringify(wanted)}`, async () => {
    const offer = await me.field.offer();
    return offer.kind === 'done' && offer.value.loot === wanted.loot && offer.value.price === wanted.price;
  });
}

/** Presses Tab until the element has the focus. */
async function tabTo(target: Locator): Promise<void> {
  await target.waitFor();
  for (let presses = 0; presses < TABS_MAX; presses++) {
    if (await target.evaluate((element: { matches(selector: string): boolean }) => element.matches(':focus'))) return;
    await target.page().keyboard.press('Tab');
  }
  assert.fail('the keyboard never reaches it');
}

async function planByKeyboard(page: Page, [ann, bao]: readonly [Player, Player]): Promise<void> {
  const { keyboard } = page;
  await tabTo(page.getByRole('link', { name: 'Calendar', exact: true }));
  await keyboard.press('Enter');
  await page.getByText('Nothing is planned').waitFor();
  await inspect(page, 'calendar-empty');
  const button = page.getByRole('button', { name: 'Plan tuning.lootTimes' });
  await tabTo(button);
  await keyboard.press('Enter');
  const dialog = page.getByRole('dialog');
  await tabTo(dialog.getByLabel('New value'));
  await keyboard.type('9\n');
  await dialog.getByText('It can be at most 5.').waitFor();
  await keyboard.press('Backspace');
  await keyboard.type('3');
  await tabTo(dialog.getByRole('button', { name: 'asia' }));
  await keyboard.press('Space');
  await tabTo(dialog.getByRole('button', { name: 'Preview' }));
  await keyboard.press('Enter');
  assert.match(await sentenceOf(dialog), /lootTimes[^]*3[^]*asia|asia[^]*lootTimes[^]*3/);
  await untilOffered(bao, { loot: 10, price: 10 });
  await keyboard.type('asia lacks loot\n');
  await dialog.waitFor({ state: 'detached' });
  await Promise.all([untilOffered(bao, { loot: 30, price: 10 }), untilOffered(ann, { loot: 10, price: 10 })]);
  await card(page, 'Settings')
    .getByText(/3 in asia/)
    .waitFor();
  await tabTo(button);
}

async function planEvent(page: Page): Promise<void> {
  const times = { From: inDays(5, '18:00'), Until: inDays(7, '23:00') };
  const event = { 'tuning.lootTimes': '2', Yes: '', "Each realm's local time": '', ...times, Title: `Fair ${MARKUP}` };
  const dialog = await preview(page, 'Plan an event', event);
  assert.match(await sentenceOf(dialog), /18:00[^]*23:00/);
  await inspect(page, 'calendar-preview');
  await confirm(dialog);
  const entry = card(page, 'Time line').getByRole('listitem').filter({ hasText: MARKUP });
  await entry.waitFor();
  // Tokyo's evening comes nine hours before London's.
  const lanes = await entry
    .locator('.lane')
    .evaluateAll((all: { textContent: string; firstChild: { offsetLeft: number } }[]) =>
      all
        .toSorted((one, other) => one.firstChild.offsetLeft - other.firstChild.offsetLeft)
        .map(({ textContent }) => textContent),
    );
  assert.deepEqual(lanes, ['asia', 'eu']);
  assert.equal(await page.locator('main img').count(), 0);

  const overlapping = await preview(page, 'Plan tuning.lootTimes', { 'New value': '4', Realms: 'mars', ...times });
  await overlapping.getByText('No realm is called "mars"').waitFor();
  await fill(overlapping, { Realms: 'eu' });
  assert.match(await overlapping.getByRole('alert').innerText(), /^Overlap/);
  await page.keyboard.press('Escape');
}

async function overrideCell(page: Page, [ann]: readonly [Player, Player]): Promise<void> {
  await follow(page, 'tuning.wares');
  await page.getByRole('button', { name: 'Next page' }).click();
  await page.getByText('ware119.price').waitFor();
  await page.getByLabel('Find a cell').fill('MEDKIT');
  await page.keyboard.press('Enter');
  await confirm(
    await preview(page, 'Plan tuning.wares.medkit.price', {
      'New value': '5',
      Until: inDays(12, '00:00'),
      Title: 'Medkit sale',
    }),
  );
  await untilOffered(ann, { loot: 10, price: 5 });
  await page.getByText('changed').waitFor();
  await inspect(page, 'calendar-sheet');
  await follow(page, 'Settings and plans');
  await page.getByText(/has reached all \d+ logs/).waitFor();
  await inspect(page, 'calendar');
}

async function endDuringCut(page: Page, world: ConsoleWorld, [ann, bao]: readonly [Player, Player]): Promise<void> {
  await confirm(await preview(page, `Cancel Fair ${MARKUP}`));
  await untilOffered(bao, { loot: 30, price: 5 });
  await world.command('fault', 'partition', 'realm:asia', '/', 'rest');
  await confirm(await preview(page, 'End Medkit sale'));
  await card(page, 'Realms')
    .getByText(/hasn't reached .*asia/)
    .waitFor();
  await Promise.all([untilOffered(ann, { loot: 10, price: 10 }), untilOffered(bao, { loot: 30, price: 5 })]);
  await follow(page, 'Past entries');
  await card(page, 'Past entries').getByText('cancelled').waitFor();
  await inspect(page, 'calendar-past');
  await world.command('fault', 'heal');
  await untilOffered(bao, { loot: 30, price: 10 });
  await waitUntil('the page says that all logs have it', async () => {
    await page.getByRole('button', { name: 'Check again' }).click();
    await page.getByText(/^The latest change has/).waitFor();
    return page.getByText(/has reached all \d+ logs/).isVisible();
  });
}

async function keepDoor(page: Page, [ann, bao]: readonly [Player, Player]): Promise<void> {
  await follow(page, 'Door');
  await page.getByText('Players can log in').waitFor();
  await inspect(page, 'door-open');
  await confirm(await preview(page, 'Announce', { 'What players read': `Fair ${MARKUP}`, 'How long': '2 days' }));
  await waitUntil('asia reads it', () => bao.session.door.announcement?.text === `Fair ${MARKUP}`);

  const version = await preview(page, 'Require version', { Version: '15' });
  assert.match(await version.getByRole('alert').innerText(), /15 may lock everybody out/);
  await fill(version, { Version: '1.5' });
  assert.match(await sentenceOf(version), /and those with 1\.4, are sent out/);
  await confirm(version);
  await waitUntil('the older game is told', () => ann.session.door.refusal === 'client-too-old');

  const closing = await preview(page, 'Start maintenance', {
    'What players read': 'We add new lands.',
    'Expected length': '1 hour',
  });
  assert.match(await sentenceOf(closing), /^Close the world now[^]*nobody can play from now on/);
  await inspect(page, 'door-preview');
  await confirm(closing);
  await waitUntil('asia is closed', () => bao.session.door.refusal === 'maintenance');
  await confirm(await preview(page, 'Change', { 'What players read': 'It takes longer.' }));
  await waitUntil('the waiting player reads it', () => bao.session.door.maintenance?.text === 'It takes longer.');
  assert.notEqual(bao.session.door.maintenance?.expectedEndMs, null);
  await inspect(page, 'door-closed');
  assert.equal(await page.locator('main img').count(), 0);
  for (const button of ['Open the world', 'Take down', 'Allow all']) await confirm(await preview(page, button));
  await waitUntil('asia plays again', () => bao.session.state === 'ready' && bao.session.door.announcement === null);
}

test('the pages Calendar and Door change a world with two realms', { skip: withoutBrowser }, async (t) => {
  const world = await openWorld(t);
  const players = [await enter(t, world, 'eu', '1.4'), await enter(t, world, 'asia', '1.5')] as const;
  const [dana, omar] = [await signInAs(world, 'dana', 'designer'), await signInAs(world, 'omar', 'operator')];

  await t.test("an operator sets a realm's time zone, and a designer has no such button and no door", async () => {
    await follow(omar.page, 'Calendar');
    await confirm(await preview(omar.page, 'Set the time zone of asia', { 'Time zone': 'Asia/Tokyo' }));
    await card(omar.page, 'Realms').getByText('(Asia/Tokyo)').waitFor();
    const pages = await dana.page.getByRole('navigation', { name: 'Pages' }).getByRole('link').allInnerTexts();
    assert.deepEqual(
      [pages.includes('Calendar'), pages.includes('Door'), pages.includes('Players')],
      [true, false, false],
    );
    await dana.page.reload();
  });
  await t.test("a designer changes one realm's value with the keyboard alone", () =>
    planByKeyboard(dana.page, players),
  );
  await t.test('an event in local time gets a bar for each realm, and an overlap is refused', () =>
    planEvent(dana.page),
  );
  await t.test("a designer finds a sheet's cell, and overrides it for a time", () => overrideCell(dana.page, players));
  await t.test('the page names the logs that a cut keeps from a change', () => endDuringCut(dana.page, world, players));
  await t.test('an operator announces, requires a version, and closes and opens the world', () =>
    keepDoor(omar.page, players),
  );
  assert.equal(await dana.page.getByRole('button', { name: /time zone/ }).count(), 0);
  assert.deepEqual([...dana.errors, ...omar.errors], []);
});
