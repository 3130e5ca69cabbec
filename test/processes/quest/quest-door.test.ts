// The example game's page shows what operators tell its players: news, maintenance, an old version, a mute and a ban.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';
import { withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { GAME, openGame, picture, press, sees } from '../../support/quest-page.ts';
import { allUp, until, upOneNode } from '../../support/real-world.ts';

const MARKUP = '<b>Double</b> drops until Sunday';
const isEmpty = (page: Page, id: string) => page.locator(`#${id}:empty`).waitFor({ state: 'attached' });

/** Checks that the notices fit a phone's screen too. */
async function look(page: Page, name: string): Promise<void> {
  await picture(page, `${name}-wide`);
  await page.setViewportSize({ width: 390, height: 700 });
  const { x, width } = (await page.locator('#notices').boundingBox()) ?? assert.fail('no notice shows');
  assert.ok(x >= 0 && x + width <= 390);
  await picture(page, `${name}-narrow`);
  await page.setViewportSize({ width: 1_280, height: 720 });
}

test('a hero reads why the world keeps them out, and plays on', { skip: untilNight || withoutBrowser }, async (t) => {
  const { world, basePort } = await upOneNode(t, '--world', join(GAME, 'world.ts'));
  await until(world, allUp);
  const run = async (...words: string[]): Promise<void> => {
    const { code, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, err);
  };
  const door = (...words: string[]) => run('world', 'door', ...words, '--why', 'a test');
  const hasHero = () => until(world, ({ regions }) => regions.some(({ players }) => players === 1));
  const served = await openGamePage({ folder: join(GAME, 'page'), port: 0, gateways: () => urlOf(basePort + 4) });
  t.after(() => served.close());
  const { page } = await openGame(t, served.address);
  await page.locator('#hero-name').fill('Ada');
  await press(page, 'Play');
  await sees(page, 'hint', /\w/);

  await door('announce', MARKUP, '--for', '2d');
  await sees(page, 'door', MARKUP);
  await run('player', 'mute', 'Ada', '--for', '1d', '--reason', 'spam');
  await sees(page, 'sanctions', /^You are muted until .*: spam/);
  await page.getByLabel('Your appeal').fill('It was my cat.');
  await look(page, 'news');
  await press(page, 'Got it');
  await isEmpty(page, 'door');
  await press(page, 'Appeal');
  await sees(page, 'sanctions', 'Your appeal waits');
  await run('player', 'unmute', 'Ada', '--why', 'an appeal');
  await isEmpty(page, 'sanctions');

  await run('player', 'ban', 'Ada', '--for', '7d', '--reason', 'bot');
  await sees(page, 'sanctions', /^You are banned until .*: bot/);
  await page.reload();
  await page.getByLabel('Your appeal').waitFor();
  await look(page, 'banned');
  await run('player', 'unban', 'Ada', '--why', 'an appeal');
  await hasHero();

  await door('maintenance', 'We add new lands.', '--for', '1h');
  await sees(page, 'door', /closed for maintenance.*We add new lands.*We expect to be back/);
  await look(page, 'maintenance');
  await page.reload();
  await sees(page, 'title-status', 'Waiting for the world to open');
  await look(page, 'waiting');
  await door('open');
  await sees(page, 'hint', /\w/);
  await hasHero();

  await door('require-version', '1.1', '--force');
  await sees(page, 'door', 'This game is out of date');
  await press(page, 'Reload');
  await sees(page, 'title-status', 'out of date');
  await sees(page, 'door', 'This game is out of date');
});
