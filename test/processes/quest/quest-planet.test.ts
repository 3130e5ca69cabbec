// Plays `npm run quest:planet` in a real browser: a hero queues, travels, and cuts the link between the continents.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { withoutBrowser } from '../../support/browser.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { GAME, openGame, picture, press, sees } from '../../support/quest-page.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';

test('a hero plays quest on two continents', { skip: untilNight || withoutBrowser }, async (t) => {
  const game = ['--world', join(GAME, 'world.ts'), '--page', join(GAME, 'page'), '--bots', join(GAME, 'bots/main.ts')];
  const world = up(
    t,
    folderOf(t),
    ...game,
    '--kill-button',
    '--realms',
    'eu,asia',
    '--wan',
    '--port',
    `${await freeBasePort()}`,
  );
  const run = async (...words: string[]) => (await runCommand([...words, '--data', world.folder])).out.trim();
  await until(world, (view) => allUp(view) && view.realms?.every(({ players }) => players === 6) === true);
  await run('realm', 'set', 'eu', '--players-max', '6');
  const { page } = await openGame(t, await run('world', 'dashboard', '--game'));

  await sees(page, 'first-realm', /eu: full.*asia: 6 online/);
  await page.locator('#first-realm').selectOption('eu');
  await press(page, 'Play');
  await sees(page, 'title-status', 'You are number 1 in line.');
  await picture(page, 'queue');
  await run('realm', 'set', 'eu', '--players-max', '100');

  await press(page, 'Equip it');
  await press(page, 'Realm eu');
  await sees(page, 'realm-list', /asia6 online/);
  await picture(page, 'realms');
  await press(page, 'Travel to asia');
  await sees(page, 'realm', 'Realm asia');
  await picture(page, 'arrived');

  await press(page, 'Cut the link');
  await sees(page, 'kill-status', 'You cut asia off');
  await until(world, ({ linkFaults }) => linkFaults.length === 1);
  for (const step of ['Go shopping', 'Buy Tunic', 'Equip it', 'Go hunting']) await press(page, step);
  await sees(page, 'area', 'The Meadow');
  await press(page, 'Attack');
  await sees(page, 'figures', /Level 1 · [1-9]/);
  await press(page, 'Realm asia');
  await sees(page, 'realm-list', 'out of reach');
  await picture(page, 'cut');

  await press(page, 'Mend the link');
  await sees(page, 'realm-list', /eu\d online/);
  await press(page, 'Travel to eu');
  await sees(page, 'realm', 'Realm eu');
  await sees(page, 'figures', /Level 1 · [1-9]/);
  assert.equal(await end(world, 'SIGINT'), 0);
});
