// A real Prometheus finds the nodes of a real world, and runs every shipped alert and dashboard query against them.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';

import { freeBasePort } from '../support/free-base-port.ts';
import { alerts, MONITORING, panelQueries } from '../support/monitoring-files.ts';
import { untilNight } from '../support/nightly.ts';
import { runCommand } from '../support/program.ts';
import { allUp, end, folderOf, order, until, upSmall } from '../support/real-world.ts';
import { waitUntil } from '../support/wait-until.ts';

const isMissing = spawnSync('prometheus', ['--version']).status !== 0;
const skip = untilNight || (isMissing && 'Prometheus is not installed: apt-get install prometheus');

/** Without its threshold, an alert's expression has samples in a healthy world too. */
const measured = (expr: string) => expr.replace(/ (==|>|<) \S+$/, '');

interface Reply {
  readonly status: string;
  readonly error: string;
  readonly data: {
    readonly result: readonly { readonly value: readonly [number, string] }[];
    readonly groups: readonly { readonly rules: readonly { readonly name: string; readonly health: string }[] }[];
    readonly alerts: readonly { readonly annotations: { readonly summary: string } }[];
  };
}

async function startPrometheus(t: TestContext, nodePort: number) {
  const folder = folderOf(t);
  cpSync(MONITORING, folder, { recursive: true });
  const file = join(folder, 'prometheus.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(':7401', `:${nodePort}`).replaceAll('10s', '1s'));
  const address = `127.0.0.1:${await freeBasePort()}`;
  const words = [`--config.file=${file}`, `--storage.tsdb.path=${folder}/data`, `--web.listen-address=${address}`];
  const server = spawn('prometheus', words, { stdio: 'ignore' });
  t.after(() => server.kill('SIGKILL'));
  return async (path: string, query = {}) => {
    assert.equal(server.exitCode, null, 'Prometheus has refused its files');
    const reply = await fetch(`http://${address}/api/v1/${path}?${new URLSearchParams(query)}`).catch(() => undefined);
    if (reply === undefined || reply.status === 503) return undefined;
    const { status, data, error } = (await reply.json()) as Reply;
    assert.equal(status, 'success', error);
    return data;
  };
}

test('every shipped query has samples, a new node is found, and a dead one raises its alert', { skip }, async (t) => {
  const { world, basePort } = await upSmall(t, '--players', '10');
  await until(world, allUp);
  const ask = await startPrometheus(t, basePort + 1);
  const samples = async (query: string) => (await ask('query', { query }))?.result ?? [];
  const added = await runCommand(['node', 'add', 'gate', '--kind', 'gateway', '--data', world.folder]);
  assert.equal(added.code, 0, added.err);
  assert.equal((await runCommand(['backup', '--to', folderOf(t), '--data', world.folder])).code, 0);
  await waitUntil('Prometheus reads the new node', async () => (await samples('up{instance="gate"} == 1')).length > 0);
  for (const query of [...panelQueries, ...alerts.map(({ expr }) => measured(expr))]) {
    await waitUntil(`${query} has samples`, async () => (await samples(query)).some(({ value }) => value[1] !== 'NaN'));
  }
  const loaded = await ask('rules');
  assert.deepEqual(
    loaded?.groups[0]?.rules.map(({ name, health }) => [name, health]),
    alerts.map(({ alert }) => [alert, 'ok']),
  );

  await order(world, { kind: 'kill', nodes: ['gate'] });
  await waitUntil('NodeDown names the node', async () =>
    (await ask('alerts'))?.alerts.some(({ annotations }) => annotations.summary === "gate doesn't answer."),
  );
  await end(world, 'SIGINT');
});
