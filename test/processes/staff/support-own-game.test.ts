// The support console of a world with designers' data, a catalogue, characters, a ladder and a request.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Locator } from 'playwright-core';
import { connect } from '../../../src/client/index.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf } from '../../support/page-player.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import type ownGame from '../../support/studio/own-game.ts';

const MARKUP = '<b>mine</b>';

/** Ann is player 1, and her second character is player 2. */
async function play(t: TestContext, gateway: string): Promise<void> {
  const ann = await connect<typeof ownGame>([gateway]).enter({ name: 'ann', password: 'correct horse' });
  t.after(() => ann.session.close());
  const hero = await ann.account.characters.play(await ann.account.characters.create().orThrow()).orThrow();
  t.after(() => hero.session.close());
  await ann.smith.sharpen(await ann.smith.forge({ engraving: MARKUP }).orThrow()).orThrow();
  await ann.trade.give({ to: 2, gold: 0, items: [], stacks: [{ kind: 'gems', count: 15 }] }).orThrow();
  await ann.smith.score({ season: 1, points: 5 }).orThrow();
  await hero.smith.score({ season: 1, points: 9 }).orThrow();
  // The world's `.replied` throws for a flask, so this call gets no answer.
  void ann.town.buy({ kind: 'flask' });
}

async function opened(panel: Locator, title: string): Promise<Locator> {
  const heading = panel.page().locator('summary > b', { hasText: new RegExp(`^${title}$`) });
  const section = panel.locator('details').filter({ has: heading });
  await section.locator('summary').click();
  return section;
}

test(
  "support sees a player's items, stacks, history, ranks, requests and characters, and the data in force",
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const folder = studioFolder(t);
    for (const name of ['own-game.ts', 'own-game.csv'])
      copyFileSync(new URL(`../../support/studio/${name}`, import.meta.url), join(folder, name));
    const { world, basePort } = await upSmall(t, '--world', join(folder, 'own-game.ts'));
    await until(world, allUp);
    await play(t, urlOf(basePort + 4));

    const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world), { isPlain: true });
    const data = page.getByRole('region', { name: 'Data in force' });
    await data.getByRole('row', { name: /^own-game.csv 3 [\da-f]{12}$/ }).waitFor();
    appendFileSync(join(folder, 'own-game.csv'), 'arrow,50,\n');
    // The simulator would find the mistake that this world has on purpose.
    const file = join(folder, 'own-game.ts');
    const published = await runCommand(['publish', file, '--no-simulation', '--data', world.folder]);
    assert.equal(published.code, 0, published.err);
    await data.getByRole('row', { name: /^own-game.csv 4 / }).waitFor();

    await page.getByRole('searchbox', { name: 'Find a player' }).fill('ann');
    await page.keyboard.press('Enter');
    const panel = page.getByRole('region', { name: /^Player/ });
    const holdings = await opened(panel, 'holdings');
    const sword = holdings.getByRole('row', {
      name: `sword slot weapon bonus 4, element "fire", engraving "${MARKUP}"`,
    });
    await sword.getByRole('button').click();
    await holdings.getByText(/^sword \d+ now has .*"bonus":3/).waitFor();
    const give = holdings.locator('.correction').filter({ has: page.getByRole('button', { name: 'give' }) });
    await give.getByLabel('stacks').fill('gems=50, arrow=3');
    await give.getByRole('button', { name: 'give' }).click();
    await give.getByText('50 × gems comes to player 1').waitFor();
    await give.getByLabel('Reason').fill('ticket 812');
    await page.keyboard.press('Enter');
    await holdings.getByRole('row', { name: 'gems 75 0' }).waitFor();
    await (await opened(panel, 'history')).getByText('15 × gems from player 1 to player 2').waitFor();
    const rows = await opened(panel, 'all rows');
    await rows.getByText('2 of 2 from the highest, 1 from the lowest').waitFor();
    await rows.getByRole('row', { name: 'town.buy smith.buy {"kind":"flask"}' }).waitFor();
    const characters = await opened(panel, 'characters');
    await characters.getByRole('button', { name: 'Show player 2' }).click();
    await page
      .getByRole('region', { name: 'Player 2' })
      .getByText(/15 × gems/)
      .waitFor();
    assert.deepEqual(errors, []);
  },
);
