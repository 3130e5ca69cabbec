// Folders of real nodes are replaced by older copies: it is named and mended, and nothing acknowledged is lost.
import assert from 'node:assert/strict';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Outcome } from '../../../src/base/errors.ts';
import { type Client, connect } from '../../../src/client/index.ts';
import { retryUntilDecided } from '../../../src/crowd/insist.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, ask, end, folderOf, until, up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';

const WAIT_MS_MAX = 90_000;
const PASSWORD = 'long enough';
const WORDS = ['one', 'two', 'three', 'four'];

const isSettled = (view: WorldView): boolean =>
  allUp(view) &&
  view.regions.every(({ isSought, primary, copies }) => {
    return !isSought && primary !== undefined && copies.every(({ isHealthy }) => isHealthy);
  });

/** Every node that was put back says of a log that it has everything again. */
const areNamed = ({ troubles }: WorldView, nodes: readonly string[]): boolean =>
  nodes.every((name) => troubles.some(({ node, text }) => node === name && text.includes('has everything again')));

function clientAt(t: TestContext, port: number): Client {
  const client = connect({ urls: [`ws://127.0.0.1:${port}/v1/ws`] });
  t.after(() => client.close());
  return client;
}

async function done<Value>(attempt: () => Promise<Outcome<Value>>): Promise<Value> {
  const outcome = await retryUntilDecided(attempt, AbortSignal.timeout(WAIT_MS_MAX));
  assert.ok(outcome?.kind === 'done', JSON.stringify(outcome));
  return outcome.value;
}

test(
  'nodes whose folders went back are named, brought level, and worth as much as before',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const folder = folderOf(t);
    const file = join(dirname(folder), 'own.json');
    const topology = smallTopology({ basePort, gateways: 1 });
    writeFileSync(file, JSON.stringify(topology));
    const world = up(t, folder, '--json', '--topology', file);
    const view = await until(world, isSettled);
    const leader = view.groups.find(({ group }) => group === 'auth')?.leader ?? assert.fail('auth has a leader');
    const follower = ['global-1', 'global-2', 'global-3'].find((name) => name !== leader) ?? '';
    const victims = [follower, 'spare'];
    const gate = topology.nodes.at(-1)?.httpPort ?? 0;
    const player = clientAt(t, gate);
    assert.equal((await player.register({ name: 'ada', password: PASSWORD })).kind, 'done');
    const aside = join(dirname(folder), 'older');
    for (const name of victims) cpSync(join(folder, name), join(aside, name), { recursive: true });
    for (const text of WORDS) {
      const options = { region: 'west', ack: 'all' } as const;
      await done(() => player.call('chat.say', { channel: 'region', text }, options));
      const friend = clientAt(t, gate);
      assert.equal((await friend.register({ name: `friend-${text}`, password: PASSWORD })).kind, 'done');
    }
    assert.equal((await ask(world, { kind: 'kill', nodes: victims }))?.kind, 'acted');
    for (const name of victims) {
      rmSync(join(folder, name), { recursive: true });
      cpSync(join(aside, name), join(folder, name), { recursive: true });
    }
    assert.equal((await ask(world, { kind: 'restart', nodes: victims }))?.kind, 'acted');
    await until(world, (now) => isSettled(now) && areNamed(now, victims));
    assert.equal((await ask(world, { kind: 'kill', nodes: [leader, 'primary:west'] }))?.kind, 'acted');
    const options = { region: 'west', bound: { msOld: 0 } };
    const heard = await done(() => player.call('chat.history', { channel: 'region' }, options));
    assert.deepEqual(
      heard.map(({ text }) => text),
      WORDS,
    );
    for (const text of WORDS) {
      const friend = clientAt(t, gate);
      await done(() => friend.logIn({ name: `friend-${text}`, password: PASSWORD }));
    }
    assert.equal(await end(world, 'SIGTERM'), 0);
  },
);
