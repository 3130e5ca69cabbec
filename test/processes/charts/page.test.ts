// The console's page Charts in a real browser, as a lead and as a designer.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { connect } from '../../../src/client/index.ts';
import { DEV_WORLD } from '../../../src/host/core/world-folder.ts';
import { openBrowser, withoutBrowser } from '../../support/browser.ts';
import { addPast } from '../../support/charted-past.ts';
import { CHARTED_SHOP_FILE, SECRET } from '../../support/charted-world.ts';
import { confirm, type ConsoleWorld, fill, inspect, signInAs } from '../../support/console-page.ts';
import { devProject } from '../../support/dev-project.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** Ann has earned gold, bought a sword in the pretend store, and made a rule throw. */
async function playedWorld(t: TestContext) {
  const project = await devProject(t, CHARTED_SHOP_FILE);
  const [ready, browser] = await Promise.all([project.run().next('ready'), openBrowser(t)]);
  const { command } = project;
  await addPast(join(project.folder, '.bluemarble-dev'), DEV_WORLD);
  const ann: Loose = await connect(ready.address).enter({ name: 'ann', password: 'long enough' });
  t.after(() => ann.session.close());
  await ann.names.claim({ name: 'Ann Lee' }).orThrow();
  await ann.quests.claim({ gold: 1_200 }).orThrow();
  await assert.rejects(ann.quests.brittle({ password: SECRET }));
  const { order } = await ann.purchases.begin({ product: 'sword', store: 'web' }).orThrow();
  const pay = ['feature', 'call', 'purchases.pretend', JSON.stringify({ order, news: 'pay' }), '--why', 'a test'];
  await waitUntil('the pretend store has the order', () => command(...pay).catch(() => undefined));
  await waitUntil('the charts have the order and the error', async () => {
    const [revenue, calls] = [await command('world', 'charts', 'revenue'), await command('world', 'charts', 'calls')];
    return /web +sword/.test(revenue) && calls.includes('quests.brittle');
  });
  const world: ConsoleWorld = { address: ready.console.replace(/#.*/, ''), gateway: ready.address, browser, command };
  return { world, ann };
}

/** Reaches a control with the Tab key alone, and presses Enter. */
async function press(control: Locator): Promise<void> {
  const { keyboard } = control.page();
  await control.waitFor();
  for (let presses = 0; !(await control.evaluate((element: Loose) => element.matches(':focus'))); presses++) {
    assert.ok(presses < 120, 'the keyboard reaches it');
    await keyboard.press('Tab');
  }
  await keyboard.press('Enter');
}

const link = (page: Page, name: string): Locator => page.getByRole('link', { name, exact: true });
const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });

async function downloaded(from: Locator): Promise<string> {
  const download = from.page().waitForEvent('download');
  await press(from.getByRole('button', { name: 'Download CSV' }));
  return readFileSync(await (await download).path(), 'utf8');
}

async function readEconomy(page: Page, ann: Loose): Promise<void> {
  await press(link(page, 'Charts'));
  await page.getByText(/^quests.claim made 160,000 gold on/).waitFor();
  await card(page, 'Top earners').getByRole('row', { name: 'Ann Lee 1,210' }).waitFor();
  assert.match(await page.locator('code').innerText(), /^npx bluemarble world undo quests.claim --from \S+ --to \S+ /);
  await inspect(page, 'charts-economy');
  await press(link(page, 'quests.claim'));
  await press(card(page, 'Gold of quests.claim').locator('summary'));
  await card(page, 'Gold of quests.claim').getByRole('cell', { name: '160,000' }).waitFor();
  assert.match(await downloaded(card(page, 'Rules')), /^"[\d-]+","quests.claim",160000,0\r$/m);
  await inspect(page, 'charts-rule');

  await press(page.getByRole('button', { name: 'Close this call' }));
  await fill(page.getByRole('dialog'), { 'What players read': 'Back soon' });
  await confirm(page.getByRole('dialog'));
  await waitUntil('the call is closed', async () => (await ann.quests.claim({ gold: 1 })).kind === 'rejected');
}

async function readOthers(page: Page): Promise<void> {
  await press(link(page, 'Retention'));
  await press(page.getByRole('button', { name: '90 days' }));
  await press(card(page, 'Retention').locator('summary'));
  await card(page, 'Retention').getByRole('row').nth(90).waitFor();
  await inspect(page, 'charts-players');

  await press(link(page, 'Revenue'));
  await card(page, 'By store').getByRole('columnheader', { name: 'Net USD' }).waitFor();
  await inspect(page, 'charts-revenue');
  await press(page.getByRole('button', { name: 'EUR' }));
  await card(page, 'By product').getByRole('cell', { name: '=1+1' }).waitFor();
  assert.match(await downloaded(card(page, 'By product')), /^"'=1\+1",\d+,\d+,[\d.]+,/m);

  await press(link(page, 'Calls'));
  await link(page, 'quests.brittle').waitFor();
  await inspect(page, 'charts-calls');
  await press(link(page, 'quests.brittle'));
  await page.getByText('Error: <b>no</b> door opens to <hidden>').waitFor();
  assert.match(await page.getByRole('row', { name: /Ann Lee/ }).innerText(), /npx bluemarble replay economy:\d+/);
  await inspect(page, 'charts-error');
}

test(
  'staff read the charts by keyboard, and a designer sees no player in them',
  { skip: withoutBrowser },
  async (t) => {
    const { world, ann } = await playedWorld(t);
    const lead = await signInAs(world, 'lena', 'lead');
    await readEconomy(lead.page, ann);
    await readOthers(lead.page);

    const { page, errors } = await signInAs(world, 'dora', 'designer');
    await press(link(page, 'Charts'));
    await page.getByText('ask a lead to close this call').waitFor();
    assert.equal(await card(page, 'Top earners').count(), 0);
    await press(link(page, 'Calls'));
    await press(link(page, 'quests.brittle'));
    await page.locator('code').waitFor();
    assert.doesNotMatch(await page.getByRole('main').innerText(), /Ann|door opens/);
    assert.deepEqual([lead.errors, errors], [[], []]);
  },
);
