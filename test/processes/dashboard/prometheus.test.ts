// A real Prometheus finds the nodes of a real world, and runs every shipped alert and dashboard query against them.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';

import { freeBasePort } from '../../support/free-base-port.ts';
import { alerts, MONITORING, panelQueries } from '../../support/monitoring-files.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, order, until, up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const isMissing = spawnSync('prometheus', ['--version']).status !== 0;
const skip = untilNight || (isMissing && 'Prometheus is not on the PATH: see "Releases" in CONTRIBUTING.md');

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

async function startPrometheus(t: TestContext, basePort: number) {
  const folder = folderOf(t);
  cpSync(MONITORING, folder, { recursive: true });
  const file = join(folder, 'prometheus.yaml');
  writeFileSync(
    file,
    readFileSync(file, 'utf8')
      .replaceAll(/:740(\d)/g, (_, at) => `:${basePort + Number(at)}`)
      .replaceAll('10s', '1s'),
  );
  const address = `127.0.0.1:${basePort + 90}`;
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

test(
  'Prometheus follows a world from before its start through a drain, and every query has samples',
  { skip },
  async (t) => {
    const basePort = await freeBasePort();
    const ask = await startPrometheus(t, basePort);
    const raised = async () =>
      (await ask('alerts'))?.alerts.map(({ annotations }) => annotations.summary).join('\n') ?? '';
    await waitUntil('NoNodes is raised', async () => (await raised()).includes('No node answers'));
    const world = up(t, folderOf(t), '--topology', 'small', '--port', `${basePort}`, '--players', '10');
    const change = async (...words: string[]) => {
      const { code, err } = await runCommand([...words, '--data', world.folder]);
      assert.equal(code, 0, err);
    };
    await until(world, allUp);
    const samples = async (query: string) => (await ask('query', { query }))?.result ?? [];
    await change('node', 'add', 'node-4', '--kind', 'combined');
    await waitUntil('all four nodes are read once', async () => (await samples('up == 1')).length === 4);
    await change('node', 'drain', 'node-1');
    await change('node', 'add', 'gate', '--kind', 'gateway');
    await change('backup', '--to', folderOf(t));
    await waitUntil(
      'Prometheus reads the new node',
      async () => (await samples('up{instance="gate"} == 1')).length > 0,
    );
    for (const query of [...panelQueries, ...alerts.map(({ expr }) => measured(expr))]) {
      await waitUntil(`${query} has samples`, async () =>
        (await samples(query)).some(({ value }) => value[1] !== 'NaN'),
      );
    }
    const loaded = await ask('rules');
    assert.deepEqual(
      loaded?.groups[0]?.rules.map(({ name, health }) => [name, health]),
      alerts.map(({ alert }) => [alert, 'ok']),
    );

    await order(world, { kind: 'kill', nodes: ['gate'] });
    await waitUntil('NodeDown names the node', async () => (await raised()).includes("gate doesn't answer."));
    assert.doesNotMatch(await raised(), /node-1 doesn't answer|No node answers/);
    await end(world, 'SIGINT');
  },
);
