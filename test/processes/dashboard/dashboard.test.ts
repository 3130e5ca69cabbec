// The page in a real browser against a real world: two players meet, an operator breaks and mends by buttons.
import assert from 'node:assert/strict';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { addressOf, enter, insist } from '../../support/page-player.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

test(
  'players meet in the page, and an operator breaks the world and mends it by buttons',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const { world } = await upSixNodes(t);
    await until(world, allUp);
    const address = await addressOf(world);
    const browser = await openBrowser(t);
    const ada = await openWindow(browser, address);
    await ada.page.getByText('All 6 nodes are up').waitFor();
    assert.equal(new URL(ada.page.url()).hash, '', "the key is in nobody's address bar");
    await enter(ada.page, 'ada');

    const bob = await openWindow(browser, address.replace(/#.*/, ''), { isPlain: true });
    await bob.page.getByText(/^There is no globe/).waitFor();
    const find = bob.page.getByRole('searchbox', { name: 'Find a player' });
    await waitUntil('bob finds ada on the globe', async () => {
      await find.fill('Ada');
      await find.press('Enter');
      return bob.page.locator('#lens span').filter({ hasText: 'ada' }).isVisible();
    });
    await enter(bob.page, 'bob');

    await insist(
      () => ada.page.getByRole('button', { name: 'Give 10 gold to bob' }).click(),
      bob.page.getByText(/^1,0[1-9]0 gold$/),
    );
    await insist(async () => {
      await bob.page.getByLabel('Say to your region').fill('<b>good morning</b>');
      await bob.page.keyboard.press('Enter');
    }, ada.page.locator('.heard').getByText('<b>good morning</b>').first());
    const claim = ada.page.getByRole('button', { name: 'Claim for 100' });
    await insist(
      async () => ((await claim.isVisible()) ? claim.click() : undefined),
      bob.page.getByText('Land of ada'),
    );
    const far = () =>
      bob.page
        .locator('.near li')
        .filter({ hasText: 'ada' })
        .getByText(/^\d+ m$/);
    const before = Number.parseInt((await far().textContent()) ?? '', 10);
    await ada.page.getByLabel('The streets around one player.').focus();
    await ada.page.keyboard.down('ArrowRight');
    await waitUntil(
      'bob sees ada walk away',
      async () => Number.parseInt((await far().textContent()) ?? '', 10) > before + 5,
    );
    await ada.page.keyboard.up('ArrowRight');

    await ada.page.getByRole('tab', { name: 'Health' }).click();
    const economy = ada.page.locator('details.row').filter({ hasText: 'economy' });
    await economy.locator('summary').click();
    const leader = /(\S+) leads/.exec((await economy.getByText(/ leads$/).textContent()) ?? '')?.[1] ?? '';
    await economy.getByRole('button', { name: `Kill ${leader}` }).click();
    await ada.page.getByText(`${leader} is down`, { exact: false }).first().waitFor();
    await economy
      .getByText(/ leads$/)
      .filter({ hasNotText: leader })
      .waitFor();
    await ada.page.getByRole('button', { name: 'Heal' }).click();
    await ada.page.getByText('All 6 nodes are up').waitFor();

    await ada.page.getByRole('button', { name: 'Cut', exact: true }).click();
    await ada.page.getByRole('button', { name: 'Cut off east' }).click();
    await ada.page.getByText(/east: players walk and make friends on\. To trade, talk and craft they wait/).waitFor();
    await ada.page.getByRole('button', { name: 'Heal' }).click();
    await ada.page.locator('.meanwhile').first().waitFor({ state: 'detached' });

    // What happened is seen again on the same globe, and then the world as it is.
    const time = ada.page.getByLabel('Go through time');
    const [fromMs, toMs] = [Number(await time.getAttribute('min')), Number(await time.getAttribute('max'))];
    const place = await ada.page.locator(`.marks li[title^="${leader} is killed"]`).getAttribute('style');
    const killedAtMs =
      fromMs + ((toMs - fromMs) * Number.parseFloat(/left: ([\d.]+)%/.exec(place ?? '')?.[1] ?? '')) / 100;
    await time.evaluate((input: { value: string; dispatchEvent(event: Event): boolean }, atMs) => {
      input.value = String(atMs);
      input.dispatchEvent(new Event('input', { bubbles: true }));
    }, killedAtMs);
    await ada.page.getByRole('button', { name: 'Play', exact: true }).click();
    await ada.page
      .getByRole('status')
      .filter({ hasText: `${leader} is down` })
      .waitFor();
    await ada.page.getByRole('button', { name: 'Now' }).click();
    await ada.page
      .getByRole('status')
      .filter({ hasText: /^All 6 nodes are up/ })
      .waitFor();
    assert.deepEqual([...ada.errors, ...bob.errors], []);
    assert.equal(await ada.page.locator('.held .bad').count(), 0);
  },
);
