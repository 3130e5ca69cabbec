// Three realms on invited machines lose each site in turn under play. Each machine is a network namespace.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { isBalanced } from '../../../src/wire/status/troubles.ts';
import type { WorldView } from '../../../src/wire/status/world-view.ts';
import { InvitedWorld } from '../../support/invited-world.ts';
import { assertAgrees, costOf, type Fire } from '../../support/ledger.ts';
import { whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, folderOf } from '../../support/real-world.ts';
import { RunbookCommands } from '../../support/runbook-commands.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const SOURCE = readFileSync(new URL('../../support/ledger-world.ts', import.meta.url), 'utf8');
const PLAYERS = 16;
const HOSTS = '10.1.0.4,10.1.0.5,10.1.0.6';
const SITES = { eu: [1, 2, 3], asia: [4, 5, 6], us: [7, 8, 9] };
/** The hub comes back at its old addresses, which are the last ones that the players were given. */
const SUCCESSORS = { asia: [10, 11, 12], us: [13, 14, 15], eu: [1, 2, 3] };
const isSettled = (view: WorldView) => allUp(view) && view.unfinished?.length === 0;

/** Other realms send players to these addresses. */
async function publishAddresses(world: InvitedWorld, at: number, site: readonly number[]): Promise<void> {
  const { machines = [] } = await world.until(at, () => true);
  for (const { host, nodes } of machines.filter((each) => site.map(world.machines.hostOf).includes(each.host)))
    await world.run(at, 'node', 'set', nodes.join(), '--url', `ws://${host}:7480`, '--no-wait');
}

async function openRealms(world: InvitedWorld, file: string): Promise<void> {
  const { hostOf } = world.machines;
  world.up(1, '--world', file, '--players-port', '7480', '--start-limit', '5m');
  await world.until(1, isSettled);
  for (const [realm, machines] of Object.entries(SITES)) {
    const fresh = machines.filter((machine) => machine > 1);
    const lines = await world.invite(1, '--host', hostOf(1), ...fresh.map(hostOf));
    for (const [at, machine] of fresh.entries()) world.up(machine, ...(lines[at] ?? []));
    const { machines: all = [] } = await world.until(
      1,
      (view) => isSettled(view) && view.machines?.length === machines[2],
    );
    const nodes = all.filter(({ host }) => machines.map(hostOf).includes(host)).flatMap((machine) => machine.nodes);
    await publishAddresses(world, 1, machines);
    if (realm !== 'eu') await world.run(1, 'realm', 'add', realm, nodes.join(), '--no-simulation');
  }
}

test(
  'each site burns down in turn, and a ledger outside agrees',
  { skip: untilNight || whyNoMachines() },
  async (t) => {
    const [world, file] = [new InvitedWorld(t, PLAYERS), join(studioFolder(t), 'world.ts')];
    const [{ machines }, runbook] = [world, new RunbookCommands('lost-site')];
    writeFileSync(file, SOURCE);
    await openRealms(world, file);
    await world.run(1, 'backup', '--to', folderOf(t));
    const urls = Object.values(SITES).flatMap((site) => site.map((machine) => `ws://${machines.hostOf(machine)}:7480`));
    const players = await machines.play(PLAYERS, 'ledger-program.ts', 'eu,asia,us', ...urls);
    const untilBackedUp = (machine: number, sinceMs = Date.now() + 5_000) =>
      world.until(machine, (view) => isSettled(view) && (view.backup?.newestAtMs ?? 0) > sinceMs);

    for (const machine of SITES.asia) machines.cut(machine);
    await world.until(1, ({ nodes }) => nodes.filter(({ condition }) => condition === 'away').length === 3);
    assert.match((await world.attempt(1, ...runbook.words('realm restore asia'))).err, /only cut off/);
    for (const machine of SITES.asia) machines.join(machine);

    const fires: Fire[] = [];
    for (const [realm, successors] of Object.entries(SUCCESSORS)) {
      const [lost, at] = [SITES[realm as keyof typeof SITES], realm === 'eu' ? 10 : 1];
      await untilBackedUp(at);
      await Promise.all(lost.map((machine) => world.crash(machine)));
      fires.push({ realm, atMs: Date.now() });
      if (realm === 'eu')
        for (const machine of lost) rmSync(world.folderOf(machine), { recursive: true, maxRetries: 5 });
      const names = { asia: realm, [HOSTS]: successors.map(machines.hostOf).join() };
      const restore = () =>
        world.printedLines(at, ...runbook.words(`realm restore asia --accept-loss --hosts ${HOSTS}`, names));
      // An operator who has lost the first tokens gets new ones.
      await restore();
      const lines = await restore();
      for (const [place, machine] of successors.entries()) world.up(machine, ...(lines[place] ?? []));
      await world.until(at, isSettled);
    }
    const { holdings } = await untilBackedUp(1);
    assert.ok(holdings !== undefined && isBalanced(holdings));
    const accounts = JSON.parse(await players.finish());
    const { list } = JSON.parse(await world.run(1, 'player', 'sanctions', '--json'));
    for (const fire of fires) t.diagnostic(`${fire.realm}: ${JSON.stringify(costOf(accounts, fire))}`);
    assertAgrees(
      accounts,
      fires,
      list.map(({ player }: { player: number }) => player),
    );
    for (const fire of fires)
      assert.ok(costOf(accounts, fire).doneMeanwhile > 0 && Number.isFinite(costOf(accounts, fire).back));

    // The machines of asia had only lost their power.
    for (const machine of SITES.asia) world.up(machine, '--players-port', '7480');
    await world.until(4, ({ troubles }) => troubles.some(({ text }) => /lets nobody play/.test(text)));
    await untilBackedUp(1);
    // This world has no archive.
    assert.deepEqual(runbook.unused, ['world archive --rebuild']);
  },
);
