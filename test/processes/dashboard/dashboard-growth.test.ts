// An operator grows a real world from the dashboard, in a real browser, and the open page follows.
import assert from 'node:assert/strict';
import test from 'node:test';

import type { Page } from 'playwright-core';

import { CrowdMap } from '../../../src/dashboard/crowd-map.ts';
import { CROWD, decodeCrowd } from '../../../src/wire/page/watch.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf } from '../../support/page-player.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const PLAYERS = 12;
/** With this variable set to a folder, the test leaves pictures of the page there. */
const PICTURES = process.env['DASHBOARD_PICTURES'];

const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

async function picture(page: Page, name: string): Promise<void> {
  if (PICTURES === undefined) return;
  const size = page.viewportSize();
  await page.setViewportSize({ width: 1_280, height: 800 });
  await page.screenshot({ path: `${PICTURES}/${name}.png` });
  if (size !== null) await page.setViewportSize(size);
}

/** Confirms the open form, and closes it once it says this. */
async function confirm(page: Page, verb: string, sentence: RegExp): Promise<void> {
  await press(page, verb);
  const dialog = page.getByRole('dialog');
  await dialog.locator('output', { hasText: sentence }).or(dialog.locator('output.bad:not(:empty)')).waitFor();
  assert.match(await dialog.locator('output').innerText(), sentence);
  await picture(page, verb);
  await press(page, 'Close');
}

/** The commands that list regions name the zone where staff can use it, and tell players only of its region. */
async function checkCommands({ folder }: Up, region: string, zone: string): Promise<void> {
  const said = async (...words: readonly string[]): Promise<string> => {
    const { out, err } = await runCommand([...words, '--data', folder]);
    return out + err;
  };
  assert.match(await said('status'), new RegExp(`^${region} .*\n {2}${zone} +city .*\n {4}\\d+ cells?: \\d+/`, 'm'));
  await waitUntil("the player's gateway answers", async () => {
    const who = await said('player', 'who', '1');
    assert.match(who, /online in (west|east)\s|may be online/);
    return who.includes('online in');
  });
  assert.match(await said('region', 'checkpoints'), new RegExp(zone));
  const refusal = await said('feature', 'call', '$personal', '{"player":1}', '--region', 'north');
  assert.match(refusal, new RegExp(`name one of west, east, or a zone: ${zone}`));
  assert.equal((await runCommand(['world', 'topology', '--check', `${folder}/topology.json`])).code, 0);
}

/** Counts the players that the page's stream reports. */
function drawnPlayers(page: Page): () => number {
  const crowd = new CrowdMap();
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => {
      if (typeof payload !== 'string' && payload[0] === CROWD) crowd.take(decodeCrowd(payload));
    }),
  );
  return () => crowd.count;
}

test(
  'an operator adds a node, splits and merges a zone, and drains a gateway in the dashboard',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const { world } = await upSixNodes(t, '--players', String(PLAYERS));
    const playing = await until(world, (view) => allUp(view) && view.crowd?.joined === PLAYERS);
    const region = playing.regions.toSorted((a, b) => b.players - a.players)[0]?.region ?? '';
    const address = await addressOf(world);
    const { page, errors } = await openWindow(await openBrowser(t), 'about:blank');
    const drawn = drawnPlayers(page);
    await page.goto(address.split('#')[0] ?? '');
    const row = (name: string) => page.locator('.row', { has: page.locator(`b[title="${name}"]`) });

    await press(page, 'Add a node');
    assert.equal(await page.getByRole('dialog').count(), 0, 'the buttons need the key');
    await page.locator('input[name=key]').fill(address);
    await press(page, 'Use it');
    await page.keyboard.press('Escape');

    await press(page, 'Drain global-1');
    await confirm(page, 'Drain', /Nothing was changed, because auth needs global-1/);
    for (const [name, kind] of [
      ['city', 'region'],
      ['gate', 'gateway'],
    ] as const) {
      await press(page, 'Add a node');
      await page.getByLabel('Name').fill(name);
      await page.getByLabel('Kind').selectOption(kind);
      await confirm(page, 'Add', new RegExp(`${name} is running`));
    }

    await row(region).locator('summary').click();
    await press(page, `Split ${region}`);
    await page.getByRole('dialog').getByRole('combobox').selectOption('city');
    await confirm(page, 'Split', /is split/);
    const zone = `${region}-103`;
    await until(world, ({ regions }) => regions.some((log) => log.region === zone && log.players > 0));
    await row(zone)
      .getByText(/\d+ % of a core, \d+ cells?/)
      .waitFor();
    await row(zone).locator('summary').click();
    for (const area of ['first', 'second']) {
      await press(page, `Show ${zone}`);
      await page.locator('#zones text', { hasText: zone }).waitFor();
      await picture(page, `zone-${area}`);
    }
    await waitUntil("the zone's players are drawn, too", () => drawn() === PLAYERS);
    await checkCommands(world, region, zone);

    await press(page, `Merge ${zone}`);
    await confirm(page, 'Merge', /is now a spare zone/);
    await row(zone)
      .getByText(/^spare/)
      .waitFor();
    await page.locator('#zones path').waitFor({ state: 'detached' });
    await press(page, 'Drain gate');
    await confirm(page, 'Drain', /gate has left the world/);
    await page.getByText('All 7 nodes are up').waitFor();
    assert.deepEqual(errors, []);
  },
);
