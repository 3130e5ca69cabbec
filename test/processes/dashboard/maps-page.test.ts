// The dashboard of a world with maps, in a real browser: from the publish of the first maps to a failover.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/client/index.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf, enter } from '../../support/page-player.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, order, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import type keep from '../../support/studio/keep.ts';
import { waitUntil } from '../../support/wait-until.ts';

const KEEP = readFileSync(new URL('../../support/studio/keep.ts', import.meta.url), 'utf8');
const ON_EARTH = "import { world } from 'bluemarble';\nexport default world({}, { stock: [] });\n";
const MARKUP = '<b>bold</b>';
/** The window is so large that the town has the greatest scale of a whole map. */
const WINDOW = { width: 1_400, height: 800 };
const SCALE = 40;
const TOWN = { width: 16, height: 9 };
/** Set it to a folder, and the test leaves screenshots there. */
const PICTURES = process.env['PICTURES'];

async function publish(world: Up, file: string, code: string): Promise<void> {
  writeFileSync(file, code);
  const published = await runCommand(['publish', file, '--data', world.folder, '--no-simulation']);
  assert.equal(published.code, 0, published.err);
}

async function clickTile(page: Page, x: number, y: number): Promise<void> {
  const box = (await page.locator('#map').boundingBox()) ?? assert.fail('there is no map');
  const left = box.x + (box.width - TOWN.width * SCALE) / 2;
  const top = box.y + (box.height - TOWN.height * SCALE) / 2;
  await page.mouse.click(left + x * SCALE, top + y * SCALE);
}

/** Waits until the canvas has a colour of the style sheet on a tile of the town. */
async function seeTile(page: Page, x: number, y: number, colour: string): Promise<void> {
  const hasColour = `{
    const canvas = document.querySelector('#map .ground');
    const x = canvas.width / 2 + ${(x - TOWN.width / 2) * SCALE};
    const y = canvas.height / 2 + ${(y - TOWN.height / 2) * SCALE};
    const [red, green, blue] = canvas.getContext('2d').getImageData(x, y, 1, 1).data;
    const wanted = getComputedStyle(canvas).getPropertyValue('--${colour}');
    (red << 16 | green << 8 | blue) === parseInt(wanted.trim().slice(1), 16);
  }`;
  await page.locator('#map .ground').waitFor();
  // The page's security policy would refuse the later tries of `waitForFunction`.
  await waitUntil(`the tile at ${x}, ${y} shows ${colour}`, () => page.evaluate<boolean>(hasColour));
}

async function picture(page: Page, name: string): Promise<void> {
  if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, `${name}.png`) });
}

test(
  'the dashboard shows maps and instances with their players and things, through publishes and a failover',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'keep.ts');
    writeFileSync(file, ON_EARTH);
    const { world, basePort } = await upSixNodes(t, '--world', file, '--players', '2');
    await until(world, allUp);
    const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world), { isPlain: true });
    await page.setViewportSize(WINDOW);
    const list = page.getByRole('navigation', { name: 'Maps and instances' });
    const notes = page.getByRole('region', { name: 'The shown map' });
    const card = page.getByRole('article', { name: 'Selected' });
    const shows = (text: RegExp): Promise<void> => notes.filter({ hasText: text }).waitFor();
    await page.getByText('All 6 nodes are up').waitFor();
    assert.equal(await list.count(), 0);

    await publish(world, file, KEEP);
    // The two test players have come over from the Earth.
    await list.getByRole('button', { name: 'town 2 2' }).waitFor();
    assert.ok(await page.locator('#stage').isHidden());
    await Promise.all([seeTile(page, 2.5, 5.5, 'water'), seeTile(page, 8.5, 1.5, 'wall')]);

    const urls = [4, 5, 6].map((node) => urlOf(basePort + node));
    const ann = await connect<typeof keep>(urls).enter({ name: 'ann', password: 'correct horse' });
    t.after(() => ann.session.close());
    await ann.names.claim({ name: 'ann' }).orThrow();
    await ann.position.enter().orThrow();
    await ann.keep.boast({ title: MARKUP }).orThrow();
    await clickTile(page, 13.5, 1.5);
    await card.filter({ hasText: /keep\.monsters.*key \d+ at 13\.5, 1\.5.*kind wolf$/ }).waitFor();
    await ann.keep.lure().orThrow();
    await card.getByText('at 13.5, 4.5').waitFor();
    await shows(/doors 1, 1 closed/);
    await picture(page, 'town');
    await ann.keep.unlock().orThrow();
    await shows(/doors 1, 0 closed/);

    await page.getByRole('searchbox', { name: 'Find a player' }).fill('ann');
    await page.keyboard.press('Enter');
    await card.getByText(MARKUP).waitFor();
    await ann.keep.descend().orThrow();
    await shows(/^vault \d+6 × 3 tiles/);
    for (let round = 0; round < 20; round++) await ann.keep.dig({ count: 100 }).orThrow();
    await list.getByText('Instances: 2,000 of 2,000').waitFor();
    await list.getByRole('button', { name: '1,975 more' }).waitFor();
    // On a busy machine, the primary may miss one request for its status.
    const mapsLine = await waitUntil('status shows the maps', async () => {
      const { out } = await runCommand(['status', '--data', world.folder]);
      return /^MAPS .*/m.exec(out)?.[0];
    });
    assert.match(mapsLine, /MAPS +in \w+, 2,000 of 2,000 instances open/);
    await picture(page, 'instances');
    await list.getByRole('button', { name: /^vault \d+ 1 1$/ }).click();
    await card.waitFor({ state: 'hidden' });
    await ann.keep.collapse().orThrow();
    await shows(/This instance has closed\./);
    await picture(page, 'closed');

    await list.getByRole('button', { name: 'town 3 2' }).click();
    await publish(world, file, KEEP.replace("'#.~~....########'", "'#.#~....########'"));
    await seeTile(page, 2.5, 5.5, 'wall');

    await enter(page, 'bob');
    await clickTile(page, 7.1, 7.9);
    await waitUntil('bob has walked there', async () => {
      if (/at 7\.\d, 7\.\d/.test(await notes.innerText())) return true;
      // A click on a test player who passes by selects them.
      await clickTile(page, 7.1, 7.9);
      return false;
    });

    const view = await until(world, ({ regions }) => regions.some(({ instances }) => instances !== undefined));
    const { region, primary = '' } = view.regions.find(({ instances }) => instances !== undefined) ?? assert.fail();
    assert.deepEqual(errors, []);
    await order(world, { kind: 'kill', nodes: [primary] });
    await until(world, ({ regions }) => regions.some((each) => each.region === region && each.primary !== primary));
    await ann.keep.descend().orThrow();
    await list.getByRole('button', { name: /^vault \d+ 1 1$/ }).click();
    await shows(/^vault \d+6 × 3 tiles.*players 1/);
    await picture(page, 'failover');
  },
);
