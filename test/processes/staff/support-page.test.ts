// Support by the page: a person finds a player, and corrects what went wrong.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { addressOf, insist } from '../../support/page-player.ts';
import { player, valueOf } from '../../support/players.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const HEROES = `
import { call, feature, t, table, world } from 'bluemarble';
const heroes = feature('linearizable', { heroes: table({ player: t.player.key, level: t.int(1, 60) }) }).commands({
  train: call({ returns: { level: t.int } }, ({ heroes: all, player }) => all.put({ player, level: (all.get(player)?.level ?? 0) + 1 })),
});
export default world({ heroes }, { newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }, trade: 'gifts' });
`;

test(
  'support finds a player on the page, sees what a call would change, and makes it with a reason',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'heroes.ts');
    writeFileSync(file, HEROES);
    const { world, basePort } = await upSixNodes(t, '--world', file);
    await until(world, allUp);
    const train = { 'heroes.train': { kind: 'command', promise: 'linearizable' } } as const;
    const ada = await player(t, { name: 'ann', ports: [basePort + 4], calls: train });
    valueOf(await ada.ask('heroes.train', null));
    valueOf(await ada.call('names.claim', { name: 'Ada' }));
    valueOf(await ada.call('holdings.open', null));
    const bob = await player(t, { name: 'bob', ports: [basePort + 5] });
    valueOf(await bob.call('holdings.open', null));
    valueOf(await bob.call('mail.send', { to: ada.player, text: '<img src=x onerror=alert(1)>', gold: 5, items: [] }));

    const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world));
    await page.getByText('All 6 nodes are up').waitFor();
    const search = page.getByRole('searchbox', { name: 'Find a player' });
    await search.fill('ada');
    // The first search gets no answer, so only a repeated one can find the player.
    await page.route('**/v1/operate', (route) => route.fulfill({ json: {} }));
    await search.press('Enter');
    await page.getByText("The world doesn't answer, so nobody was looked up.").waitFor();
    await page.unroute('**/v1/operate');
    const panel = page.getByRole('region', { name: /^Player/ });
    await insist(() => search.press('Enter'), panel.getByText('log-in ann'));
    await panel.getByText('letters').click();
    await panel.getByText('<img src=x onerror=alert(1)>').waitFor();
    const holdings = panel.locator('details').filter({ hasText: 'holdings' });
    await holdings.locator('summary').click();
    const give = holdings.locator('.correction').filter({ has: page.getByRole('button', { name: 'give' }) });
    await give.getByLabel('items').fill('sextant, crown');
    await give.getByRole('button', { name: 'give' }).click();
    await give.getByText(/^crown \d+ comes to player \d+$/).waitFor();
    assert.equal(valueOf(await ada.call('holdings.mine', null)).items.length, 3);
    await give.getByLabel('Reason').fill('ticket 812');
    await page.keyboard.press('Enter');
    await panel.getByText(/5 items/).waitFor();
    assert.equal(valueOf(await ada.call('holdings.mine', null)).items.length, 5);

    // Rows of the studio's own features are corrected by hand.
    await panel.getByText('all rows').click();
    const row = panel.locator('figure').filter({ hasText: 'heroes.heroes in economy' });
    await row.getByLabel('level').fill('12');
    await row.getByText('level: 1 becomes 12').waitFor();
    await row.getByLabel('Reason').fill('ticket 812');
    await page.keyboard.press('Enter');
    await row.locator('input[name=level][value="12"]').waitFor();
    assert.deepEqual(valueOf(await ada.ask('heroes.train', null)), { level: 13 });
    assert.deepEqual(errors, []);
  },
);
