// The example game on real servers: its bots clear the dungeon while servers die, and `up --bots` starts them.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Bot } from '../../../examples/quest/bots/bot.ts';
import { acceptInvitations, clearVault, leadRaid } from '../../../examples/quest/bots/raiding.ts';
import { equipBest, visitVendor } from '../../../examples/quest/bots/trading.ts';
import type quest from '../../../examples/quest/world.ts';
import { connect } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WORLD = fileURLToPath(new URL('../../../examples/quest/world.ts', import.meta.url));

const bossOf = (bot: Bot) => bot.things('field.monsters').find(({ row }) => row['kind'] === 'warden')?.row;

/** Three bots buy their equipment, and enter a vault together. */
async function raid(t: TestContext, basePort: number, suffix = ''): Promise<readonly [Bot, Bot, Bot]> {
  const urls = [4, 5, 6].map((node) => urlOf(basePort + node));
  const enter = async (name: string): Promise<Bot> => {
    const me = await connect<typeof quest>(urls).enter({ name, password: 'correct horse' });
    t.after(() => me.session.close());
    const bot = await Bot.enter(me, name);
    acceptInvitations(bot);
    await waitUntil('the bot knows its goods and the town', () => bot.goods && bot.party && bot.scenery('vendor'));
    for (const chore of [equipBest, visitVendor, equipBest]) await chore(bot);
    return bot;
  };
  const bots = await Promise.all([enter(`ann${suffix}`), enter(`ben${suffix}`), enter(`cyd${suffix}`)]);
  const [ann] = bots;
  await leadRaid(ann, bots);
  await waitUntil('all are in the vault', () => bots.every(({ map }) => map?.name === 'vault'));
  return bots;
}

async function assertRewarded(bots: readonly [Bot, Bot, Bot]): Promise<void> {
  for (const { me, map } of bots) {
    assert.equal(map?.name, 'town');
    const { items } = await me.holdings.mine().orThrow();
    assert.equal(items.filter(({ kind }) => kind === 'crown').length, 1);
  }
  // The monsters of the vault give 474 points. Each bot was near for the boss's 300, and none got a kill twice.
  const sheets = await Promise.all(bots.map(({ me }) => me.field.me().orThrow()));
  assert.ok(sheets.every(({ xp }) => xp >= 100));
  assert.equal(
    sheets.reduce((sum, { xp }) => sum + xp, 0),
    474,
  );
}

test(
  'bots beat the boss while the primary and the leader die, and each gets one crown',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t, '--world', WORLD, '--json');
    await until(world, allUp);
    const bots = await raid(t, basePort);
    const [ann] = bots;
    const runs = Promise.all(bots.map((bot) => clearVault(bot, bots)));

    await waitUntil('the boss is wounded', () => Number(bossOf(ann)?.['hp']) < 500);
    await order(world, { kind: 'kill', nodes: ['primary:east'] });
    // The leader dies while the loot lies on the ground, so the requests that carry it meet the election.
    const hasFallen = (bot: Bot) => bot.things('field.drops').some(({ row }) => row['kind'] === 'crown');
    await waitUntil('the boss has fallen', () => bots.some(hasFallen));
    await waitUntil('a bot stands at its loot', () =>
      bots.some((bot) => bot.things('field.drops').some((drop) => bot.distanceTo(drop) <= 1)),
    );
    await order(world, { kind: 'kill', nodes: ['leader:economy'] });
    await runs;

    await assertRewarded(bots);
  },
);

test('bots beat the boss in a zone that is merged during the fight', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSixNodes(t, '--world', WORLD, '--json');
  await until(world, allUp);
  const operate = async (...words: string[]): Promise<void> => {
    const { code, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, err);
  };
  await operate('node', 'add', 'vault', '--kind', 'region');
  await operate('region', 'zone', 'split', 'east', '--map', 'vault', '--on', 'vault');
  // The region and its zone get instances by turns, and the region gets the first.
  for (const { me } of await raid(t, basePort, 'ie')) me.session.close();
  const bots = await raid(t, basePort);
  let zone = '';
  await until(world, ({ regions }) => {
    zone = regions.find(({ primary, players }) => primary === 'vault' && players === 3)?.region ?? '';
    return zone !== '';
  });
  const runs = Promise.all(bots.map((bot) => clearVault(bot, bots)));
  await waitUntil('the boss is wounded', () => Number(bossOf(bots[0])?.['hp']) < 700);
  await operate('region', 'zone', 'merge', zone);
  await runs;
  await assertRewarded(bots);
});

test('up --bots runs a program in the world, and outlives its failure', { skip: untilNight }, async (t) => {
  const file = join(folderOf(t), '..', 'bots.mjs');
  const client = JSON.stringify(import.meta.resolve('../../../src/client/index.ts'));
  writeFileSync(
    file,
    `const me = await (await import(${client})).connect().enter({ name: 'robot', password: 'correct horse' });
     throw new Error('the robot was player ' + me.session.player);`,
  );
  const { world } = await upSixNodes(t, '--bots', file, '--json');
  let said = '';
  world.process.stderr.on('data', (more) => (said += more));
  await waitUntil('the bots have failed', () => said.includes('the bots failed'));
  assert.match(textOf(join(world.folder, 'bots.stderr')), /the robot was player \d/);
  await until(world, allUp);
  await end(world, 'SIGINT');
  assert.match(await world.err, /the bots failed with exit code \d+\. The world continues without them/);
});

test('up --bots refuses a file that is missing', async (t) => {
  const { code, err } = await runCommand(['up', '--data', folderOf(t), '--bots', 'gone.ts']);
  assert.equal(code, 2);
  assert.match(err, /There is no file \S+gone\.ts\. Correct --bots\./);
});

const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
