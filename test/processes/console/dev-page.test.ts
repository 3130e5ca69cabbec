// The console of `bluemarble dev`, in a real browser.
import assert from 'node:assert/strict';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { withoutBrowser } from '../../support/browser.ts';
import { confirm, devConsole, inspect, openAsStranger, preview, signInAs } from '../../support/console-page.ts';
import { player, valueOf } from '../../support/players.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WORLD = `import { world } from 'bluemarble';
export default world({}, { stock: [], newPlayers: { gold: 10, items: [] } });`;

test('a mute for "1d" lasts a day, and a gift of "1,000" gold has a thousand', { skip: withoutBrowser }, async (t) => {
  const world = await devConsole(t, WORLD);
  const ann = await connect([world.gateway]).enter({ name: 'ann', password: 'correct horse' });
  t.after(() => ann.session.close());
  const { page, errors } = await signInAs(world, 'mara', 'moderator');
  await page.getByText('Development world.').waitFor();
  await inspect(page, 'dev-search');
  await page.getByRole('searchbox', { name: 'Find a player' }).fill('ann');
  await page.keyboard.press('Enter');

  const mute = await preview(page, 'Mute', { 'How long': '1d', 'What the player reads': 'one day' });
  await mute.getByText(/^Mute ann until \d+ \w+( \d{4})?, \d\d:\d\d\?$/).waitFor();
  await inspect(page, 'dev-mute');
  await confirm(mute);
  const [{ atMs, untilMs } = assert.fail('ann is muted')] = await ann.moderation.mine().orThrow();
  assert.equal(untilMs, atMs + 86_400_000);

  await confirm(await preview(page, 'Give goods', { Gold: '1,000', Items: 'sword' }));
  await page.getByText('1,010').waitFor();
  const { gold, items } = await ann.holdings.mine().orThrow();
  assert.deepEqual([gold, items.map(({ kind }) => kind)], [1_010, ['sword']]);
  await inspect(page, 'dev-player');
  await page.getByRole('status').getByText('Done.').waitFor({ state: 'detached' });

  const key = await world.command('access', 'staff', 'add', 'lea', '--role', 'lead');
  const linked = await openAsStranger(world, `#key=${key.trim()}`);
  await linked.page.getByRole('button', { name: 'Sign out', exact: true }).waitFor();
  assert.deepEqual(errors, []);
});

const SHOP = `import { feature, holdings, world } from 'bluemarble';
import { mail, purchases } from 'bluemarble/stock';
const goods = holdings.with({ kinds: [], currencies: ['gems'] });
const game = feature('linearizable', { goods }).commands({
  splurge: ({ goods, player }) => goods.take(player, { stacks: { gems: 500 } }),
});
const shop = purchases({ products: { gems_550: { gives: { stacks: { gems: 550 } } } } });
export default world({ game }, { stock: [mail, shop] });`;

test(
  'a lead finds a player by an order, reads their letters, and forgives a debt',
  { skip: withoutBrowser },
  async (t) => {
    const world = await devConsole(t, SHOP);
    const calls = Object.fromEntries(
      ['purchases.begin', 'game.splurge'].map((name) => [name, { kind: 'command', promise: 'linearizable' } as const]),
    );
    const ann = await player(t, { name: 'ann', ports: [Number(new URL(world.gateway).port)], calls });
    valueOf(await ann.call('holdings.open', null));
    const { order } = valueOf(await ann.ask('purchases.begin', { product: 'gems_550', store: 'pretend' })) as {
      order: number;
    };
    const pretend = (news: string) =>
      waitUntil(`the store does "${news}"`, () =>
        world.command('feature', 'call', 'purchases.pretend', JSON.stringify({ order, news })).catch(() => false),
      );
    await pretend('pay');
    await waitUntil('ann spends her gems', async () => (await ann.ask('game.splurge', null)).kind === 'done');
    await pretend('dispute');
    const found = await waitUntil('ann has a debt', async () => {
      const { orders, debts } = JSON.parse(await world.command('feature', 'call', 'purchases.of', '{"player":1}'));
      return debts.length > 0 && (orders[0] as { id: string });
    });

    const { page, errors } = await signInAs(world, 'lena', 'lead');
    await page.getByRole('searchbox').fill(found.id);
    await page.keyboard.press('Enter');
    const row = page.getByRole('row', { name: /gems_550.*refunded/ });
    await row.waitFor();
    await inspect(page, 'order-search');
    await row.getByRole('link', { name: 'ann' }).click();
    await page.getByRole('link', { name: 'History' }).click();
    await page.getByText('By a purchase, order 1').waitFor();
    const taken = page.getByRole('listitem').filter({ hasText: 'By a chargeback, order 1' });
    await taken.getByText('Taken away: 50 × gems').waitFor();
    assert.equal(await taken.getByRole('button').count(), 0);
    await inspect(page, 'order-history');
    await page.getByRole('link', { name: 'Orders' }).click();
    await page.getByRole('region', { name: 'Debts' }).getByText('500 × gems').waitFor();
    await inspect(page, 'orders');
    await confirm(await preview(page, 'Ask the store about order 1'));
    await confirm(await preview(page, 'Forgive the gems that ann owes'));
    await page.getByRole('region', { name: 'Debts' }).waitFor({ state: 'detached' });

    await page.getByRole('main').getByRole('link', { name: 'Tools' }).click();
    await confirm(await preview(page, 'Open Mail: post for ann', { Text: '<b>Sorry</b>' }));
    await page.getByRole('link', { name: 'Overview' }).click();
    await page.getByText('1 in the letterbox').click();
    await page.getByRole('cell', { name: '<b>Sorry</b>' }).waitFor();
    await inspect(page, 'letters');
    assert.deepEqual(errors, []);
  },
);
