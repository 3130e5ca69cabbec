// The console of `bluemarble dev`, in a real browser.
import assert from 'node:assert/strict';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { withoutBrowser } from '../../support/browser.ts';
import { confirm, devConsole, inspect, preview, signInAs } from '../../support/console-page.ts';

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
  assert.deepEqual(errors, []);
});
