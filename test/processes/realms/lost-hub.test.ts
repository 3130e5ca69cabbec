// A hub with keys from `world certs` is lost after a publish that the other realm has missed.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { findWorld, TOPOLOGY_FILE } from '../../../src/host/core/world-folder.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import type { WorldView } from '../../../src/wire/status/world-view.ts';
import { InvitedWorld } from '../../support/invited-world.ts';
import { furnish, prepare, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, folderOf } from '../../support/real-world.ts';
import { RunbookCommands } from '../../support/runbook-commands.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const SOURCE = readFileSync(new URL('../../support/ledger-world.ts', import.meta.url), 'utf8');
const [HUB, ASIA, NEW] = [1, 2, 3];
const OF_ASIA = ['asia-1', 'asia-2', 'asia-3'];
const PATIENT = ['--start-limit', '5m'];
const isSettled = (view: WorldView) => allUp(view) && view.unfinished?.length === 0;

/** The topology file names only the hub's machine. */
async function openRealms(world: InvitedWorld, file: string, keys: string): Promise<void> {
  const { machines } = world;
  const { hostOf } = machines;
  const local: Topology = JSON.parse((await machines.run(HUB, 'world', 'topology', '--world', file)).out);
  const nodes = local.nodes.map((node) => ({ ...node, host: hostOf(HUB) }));
  const first = await prepare(machines, { ...local, nodes });
  const added = OF_ASIA.map((name) => `${name}@${hostOf(ASIA)}`).join();
  await machines.run(HUB, 'world', 'certs', '--topology', first, '--out', keys, '--add', added);
  for (const machine of [HUB, ASIA]) furnish(machines, machine);
  world.up(HUB, '--world', file, '--topology', first, '--only', nodes.map(({ name }) => name).join(), ...PATIENT);
  await world.until(HUB, isSettled);
  await world.run(
    HUB,
    'node',
    'add',
    'asia',
    '--count',
    '3',
    '--kind',
    'combined',
    '--host',
    hostOf(ASIA),
    '--no-wait',
  );
  world.up(ASIA, '--join', hostOf(HUB), ...PATIENT);
  await world.until(HUB, isSettled);
  await world.run(HUB, 'realm', 'add', 'asia', OF_ASIA.join(), '--no-simulation');
}

test('a lost hub returns with the code that only it had', { skip: untilNight || whyNoMachines() }, async (t) => {
  const [world, file] = [new InvitedWorld(t, NEW), join(studioFolder(t), 'world.ts')];
  const [{ machines }, runbook] = [world, new RunbookCommands('lost-certs')];
  const [{ hostOf }, keys] = [machines, join(machines.folder, 'keys')];
  const digestAt = (machine: number) => findWorld(world.folderOf(machine))?.own?.digest;
  writeFileSync(file, SOURCE);
  await openRealms(world, file, keys);
  await world.run(HUB, 'backup', '--to', folderOf(t));

  machines.cut(ASIA);
  await world.until(HUB, ({ nodes }) => nodes.filter(({ condition }) => condition === 'away').length === 3);
  writeFileSync(file, SOURCE.replace('.queries({', '.queries({ answer: () => 42,'));
  await world.run(HUB, 'publish', file, '--no-tests', '--no-simulation');
  const sinceMs = Date.now() + 5_000;
  await world.until(HUB, ({ backup }) => (backup?.newestAtMs ?? 0) > sinceMs);
  await world.crash(HUB);
  machines.join(ASIA);
  assert.notEqual(digestAt(ASIA), digestAt(HUB));

  const hub = findWorld(world.folderOf(ASIA))?.topology.realms?.[0]?.name ?? assert.fail();
  await world.run(ASIA, 'realm', 'restore', hub, '--accept-loss', '--hosts', hostOf(NEW), '--no-wait');
  assert.match((await world.attempt(ASIA, 'realm', 'restore', hub)).err, /Nothing was changed.*already going back/);
  const now = join(world.folderOf(ASIA), TOPOLOGY_FILE);
  await machines.run(ASIA, ...runbook.words('world certs --topology now.json', { 'now.json': now }), '--out', keys);
  furnish(machines, NEW);
  const start = runbook.words('up --data /var/lib/bluemarble --join 10.0.0.1', { '10.0.0.1': hostOf(ASIA) });
  world.up(NEW, ...start.slice(3), ...PATIENT);
  const backMs = Date.now();
  const isWell = (view: WorldView) => isSettled(view) && troublesOf(view).every((text) => text.includes('--url'));
  await world.until(NEW, (view) => isWell(view) && (view.backup?.newestAtMs ?? 0) > backMs);
  assert.deepEqual([digestAt(ASIA), digestAt(NEW), runbook.unused], [digestAt(HUB), digestAt(HUB), []]);
});
