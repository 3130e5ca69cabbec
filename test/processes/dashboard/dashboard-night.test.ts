// Ten minutes of play in the page, while links are cut and healed: it says nothing to the console, and does not grow.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CDPSession, Page } from 'playwright-core';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf, enter } from '../../support/page-player.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';

const PLAYED_MS = 600_000;
/** By then everything has been shown once. */
const SETTLED_MS = 120_000;
/** The page remembers these minutes, some 10 KB a second. */
const GROWN_MAX = 10_000_000;
/** Elements and what listens to them come and go. */
const SWAYS_MAX = 400;
const GIFT_MS = 1_000;

test(
  'ten minutes of play leave nothing in the console and nothing behind in memory',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const { world } = await upSixNodes(t, '--players', '6');
    await until(world, allUp);
    const browser = await openBrowser(t);
    const { page, errors } = await openWindow(browser, await addressOf(world));
    await enter(page, 'ada');
    const tools = await page.context().newCDPSession(page);
    await tools.send('Performance.enable');
    const beganMs = performance.now();
    const playUntil = async (endMs: number): Promise<void> => {
      for (let round = 0; performance.now() - beganMs < endMs; round++) await playOnce(page, round);
    };
    await playUntil(SETTLED_MS);
    const settled = await sizeOf(page, tools);
    await playUntil(PLAYED_MS);
    const played = await sizeOf(page, tools);
    t.diagnostic(JSON.stringify({ settled, played }));
    assert.ok(played.bytes - settled.bytes < GROWN_MAX, `${settled.bytes} bytes became ${played.bytes}`);
    assert.ok(played.nodes - settled.nodes < SWAYS_MAX, `${settled.nodes} nodes became ${played.nodes}`);
    assert.ok(
      played.listeners - settled.listeners < SWAYS_MAX,
      `${settled.listeners} listeners became ${played.listeners}`,
    );
    assert.deepEqual(errors, []);
    assert.equal(await page.locator('.held .bad').count(), 0);
  },
);

/** He talks, gives, walks and looks around; each twentieth time a region is cut off, and healed soon after. */
async function playOnce(page: Page, round: number): Promise<void> {
  const tab = ['Health', 'Numbers', 'Play'][round % 3] ?? 'Play';
  await page.getByRole('tab', { name: tab }).click();
  if (tab === 'Play') {
    await page.getByLabel('Say to your region').fill(`round ${round}`);
    await page.keyboard.press('Enter');
    // Who was near may have gone on.
    await page
      .getByRole('button', { name: /^Give 10 gold/ })
      .first()
      .click({ timeout: GIFT_MS })
      .catch(() => undefined);
    await page.getByLabel('The streets around one player.').focus();
    const way = ['ArrowRight', 'ArrowUp', 'ArrowLeft', 'ArrowDown'][round % 4] ?? 'ArrowUp';
    await page.keyboard.press(way, { delay: 1_500 });
  }
  if (round % 20 === 5) {
    await page.getByRole('button', { name: 'Cut', exact: true }).click();
    await page.getByRole('button', { name: 'Cut off east' }).click();
  }
  const heal = page.getByRole('button', { name: 'Heal' });
  if (round % 20 === 9 && (await heal.isEnabled())) await heal.click();
}

/** The time line grows until it has 200 happenings, so its nodes don't count. */
async function sizeOf(
  page: Page,
  tools: CDPSession,
): Promise<{ readonly bytes: number; readonly nodes: number; readonly listeners: number }> {
  // The tabs differ by hundreds of nodes, and a round may end on any of them.
  await page.getByRole('tab', { name: 'Play' }).click();
  await page.getByLabel('Say to your region').waitFor();
  await tools.send('HeapProfiler.collectGarbage');
  const { metrics } = await tools.send('Performance.getMetrics');
  const [bytes = 0, nodes = 0, listeners = 0] = ['JSHeapUsedSize', 'Nodes', 'JSEventListeners'].map(
    (wanted) => metrics.find(({ name }) => name === wanted)?.value,
  );
  const inTimeLine = await page.evaluate<number>(
    `document.evaluate('count(//section[@class="time"]//node())', document).numberValue`,
  );
  return { bytes, nodes: nodes - inTimeLine, listeners };
}
