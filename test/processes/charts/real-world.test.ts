// `bluemarble world charts` on a real world with shards and default settings, and on `dev` with two realms.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from '../../../src/client/index.ts';
import type { Chart, ChartName } from '../../../src/wire/staff/charts.ts';
import { CHARTED_FILE, SECRET } from '../../support/charted-world.ts';
import { devProject } from '../../support/dev-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

type Command = (...words: readonly string[]) => Promise<string>;

async function entered(t: TestContext, address: string, name: string, realm?: string): Promise<Loose> {
  const me: Loose = await waitUntil(`${name} is in the world`, () =>
    connect(address)
      .enter({ name, password: 'long enough', realm })
      .catch(() => undefined),
  );
  t.after(() => me.session.close());
  await me.position.enter();
  return me;
}

function chartsOf(command: Command) {
  return async <Name extends ChartName>(name: Name, ...words: readonly string[]) =>
    JSON.parse(await command('world', 'charts', name, ...words, '--json')) as Extract<Chart, { chart: Name }>;
}

/** Plays, and checks the economy's chart against the ledger. */
async function assertEconomy(command: Command, [ann, bao, cy]: readonly Loose[]): Promise<void> {
  await ann.quests.claim({ gold: 100 }).orThrow();
  await bao.quests.claim({ gold: 500 }).orThrow();
  await bao.trade.give({ to: cy.session.player, gold: 50, items: [], stacks: [] }).orThrow();
  await cy.quests.repair().orThrow();
  await bao.hunt.loot().orThrow();
  await ann.guilds.found({ name: 'Savers' }).orThrow();
  await ann.guilds.deposit({ gold: 40 }).orThrow();
  await waitUntil('the treasury has the gold', async () => (await ann.holdings.mine().orThrow()).gold === 70);
  const charts = chartsOf(command);
  const chart = await waitUntil('the chart has all gold', async () => {
    const read = await charts('economy');
    return read.days.at(-1)?.supply === 626 && read;
  });
  assert.equal(JSON.parse(await command('feature', 'call', 'holdings.audit')).goldMinted, 626);
  assert.deepEqual(
    chart.rules.map(({ rule, made, destroyed }) => [rule, made, destroyed]),
    [
      ['quests.claim', 600, 0],
      ['holdings.open', 30, 0],
      ['quests.repair', 0, 7],
      ['hunt.loot', 3, 0],
    ],
  );
  assert.deepEqual([chart.notes, chart.earners?.players[0]?.player], [[], bao.session.player]);
}

async function assertCalls(command: Command, players: readonly Loose[]): Promise<void> {
  const charts = chartsOf(command);
  for (const me of players) await assert.rejects(me.quests.brittle({ password: SECRET }), /threw an exception/);
  await assert.rejects(players[1].quests.broken(), /threw an exception/);
  const listed = (rule: string, kind: string, count: number) =>
    waitUntil(`${rule} is listed`, async () => {
      if (kind === 'slow') await players[2].quests.ponder();
      return (await charts('calls', rule)).rules.find(
        (each) => each.rule === rule && each.kind === kind && each.count >= count,
      );
    });
  const brittle = await listed('quests.brittle', 'error', 3);
  assert.deepEqual(
    [brittle.count, brittle.latest.map(({ player }) => player).toReversed()],
    [3, players.map(({ session }) => session.player)],
  );
  const printed = await command('world', 'charts', 'calls', 'quests.brittle');
  assert.doesNotMatch(printed, new RegExp(SECRET));
  const [, replay = ''] = /npx bluemarble replay (\S+)/.exec(printed) ?? [];
  const replayed = (name = ''): Promise<string> => command('replay', name).catch(({ stdout }) => stdout);
  assert.match(await replayed(replay), new RegExp(`quests.brittle for player ${players[2].session.player} `));
  assert.match(await replayed((await listed('quests.broken', 'error', 1)).latest[0]?.replay), /no list/);
  const [slow] = (await listed('quests.ponder', 'slow', 1)).latest;
  assert.equal(slow?.player, players[2].session.player);
  assert.match(await replayed(slow?.replay), /quests.ponder for player/);
}

/** `earner` is among the top earners, and one of their calls has thrown. */
async function assertRoles(command: Command, gateway: string, earner: number): Promise<void> {
  const as = async (role: string): Promise<Command> => {
    const key = await command('access', 'staff', 'add', `a-${role}`, '--role', role);
    // On a slow machine, a first answer may come too late for the gateway.
    return (...words) =>
      waitUntil(`the ${role} has a chart`, async () => {
        const { code, out, err } = await runCommand(words, {
          BLUEMARBLE_STAFF_KEY: key,
          BLUEMARBLE_STAFF_URL: gateway,
        });
        return code === 0 ? out : err.includes('did not come in time') ? undefined : assert.fail(err);
      });
  };
  const designer = chartsOf(await as('designer'));
  const economy = await designer('economy');
  assert.deepEqual([economy.days.at(-1)?.supply, economy.earners, economy.names], [626, undefined, {}]);
  assert.doesNotMatch(JSON.stringify(await designer('calls', 'quests.brittle')), /"player":[1-9]|door opens/);
  assert.deepEqual((await designer('players')).notes, []);
  const looks = async (): Promise<string> => command('player', 'export', String(earner));
  assert.doesNotMatch(await looks(), /saw the top earners/);
  assert.equal((await chartsOf(await as('support'))('economy')).earners?.players[0]?.player, earner);
  assert.match(await looks(), /saw the top earners/);
}

test('a world with shards and no archive has its charts, which equal the ledger, also after it has stopped', async (t) => {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, CHARTED_FILE.replace('{ stock:', "{ topology: 'small', stock:"));
  const world = up(t, folderOf(t), '--world', file, '--shards', '2', '--port', String(await freeBasePort()));
  await until(world, allUp);
  const command: Command = async (...words) => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    return code === 0 ? out : Promise.reject(Object.assign(new Error(err), { stdout: out }));
  };
  const gateway = findWorld(world.folder)?.topology.nodes.find(({ kind }) => kind === 'region');
  const players: Loose[] = [];
  for (const name of ['ann', 'bao', 'cyd']) players.push(await entered(t, `ws://127.0.0.1:${gateway?.httpPort}`, name));
  await assertEconomy(command, players);
  await assertCalls(command, players);
  const counted = async () =>
    (await chartsOf(command)('players')).days.reduce((sum, day) => sum + (day.newPlayers ?? 0), 0);
  await waitUntil('the gateway has reported its players', async () => (await counted()) === 3);
  await assertRoles(command, `http://127.0.0.1:${gateway?.httpPort}`, players[1].session.player);

  await end(world, 'SIGTERM');
  assert.match(await command('world', 'charts'), /^ {2}\d{4}-\d\d-\d\d +[\d,]+ +\d+ +626$/m);
  assert.doesNotMatch(
    readFileSync(join(world.folder, gateway?.name ?? '', 'incidents.json'), 'utf8'),
    new RegExp(SECRET),
  );
});

test('`dev` has the charts of two realms', async (t) => {
  const { run, command } = await devProject(t, CHARTED_FILE.replace("start: 'town'", "start: 'town', realms: true"));
  const { address } = await run('--realms', 'eu,asia').next('ready');
  const players = [
    await entered(t, address, 'ann', 'eu'),
    await entered(t, address, 'bao', 'asia'),
    await entered(t, address, 'cyd', 'asia'),
  ];
  await assertEconomy(command, players);
  await assertCalls(command, players);
});
