// A log counts as whole only if its nodes' answers prove that the files have every answered call.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { waitForRecentLines } from '../../../src/host/audit/recent-lines.ts';
import type { Clock } from '../../../src/runtime/ports.ts';
import type { LogPlan } from '../../../src/services/changes/unfinished-changes.ts';
import type { NodeWriting } from '../../../src/wire/staff/written-lines.ts';
import { smallTopology } from '../../support/small-topology.ts';

const topology = smallTopology({ basePort: 7_000, gateways: 0 });
const economy = topology.groups[1] ?? assert.fail('the world has an economy');
const west = topology.regions[0] ?? assert.fail('the world has a region');

/** A copy that answers has written up to the first position, and ends at the second. */
type Copy = readonly [number, number | undefined] | Exclude<NodeWriting['state'], 'answered'>;

/** The last round repeats for ever. */
async function judge(plan: LogPlan, ...rounds: (readonly Copy[])[]) {
  let nowMs = 0;
  const clock: Clock = {
    monotonicMs: () => nowMs,
    wallMs: () => nowMs,
    defer: (run) => void setImmediate().then(run),
    wakeAt: (atMs, wake) => {
      nowMs = atMs;
      void setImmediate().then(wake);
      return () => {};
    },
  };
  const names = 'members' in plan ? ['global-1', 'global-2', 'global-3'] : ['west', 'east', 'spare'];
  const ask = async (): Promise<readonly NodeWriting[]> =>
    ((rounds.length > 1 ? rounds.shift() : rounds[0]) ?? []).map((copy, at) => {
      const node = names[at] ?? '';
      if (typeof copy === 'string') return { node, state: copy };
      return { node, state: 'answered', logs: [{ log: plan.name, written: copy[0], last: copy[1] }] };
    });
  const { missing, expected } = await waitForRecentLines(topology, [plan], { clock, ask, progress: () => {} });
  return { said: missing.join(), noted: expected.join(), waitedMs: nowMs };
}

const AT_ONCE = { said: '', noted: '', waitedMs: 0 };

test('a command waits a minute for busy nodes', async () => {
  for (const busy of [
    ['silent', 'silent', 'silent'],
    ['silent', [3, 9], [3, 9]],
  ] as const) {
    const slow = await judge(economy, ...Array.from({ length: 800 }, () => busy), ['silent', [9, 9], [9, 9]]);
    assert.equal(slow.said, '');
    assert.ok(slow.waitedMs > 30_000);
    assert.equal((await judge(economy, busy)).waitedMs, 60_000);
  }
});

test('a majority that has written all its entries is enough', async () => {
  assert.deepEqual(await judge(economy, ['silent', [9, 9], [7, 8]]), AT_ONCE);
});

test('followers that have not applied the last entry of a silent leader are not enough', async () => {
  assert.match((await judge(economy, ['silent', [8, 9], [8, 8]])).said, /newest lines of economy.*from global-1\./);
});

test('a log that keeps growing is whole once the earlier end is written', async () => {
  assert.equal((await judge(economy, ['silent', [8, 9], [8, 8]], ['silent', [9, 12], [8, 11]])).said, '');
});

test('neither a lone member nor one that has lost entries proves anything', async () => {
  assert.match((await judge(economy, ['silent', [9, 9], 'silent'])).said, /global-1, global-3/);
  assert.match((await judge(economy, ['silent', [9, 9], [9, undefined]])).said, /may lack/);
});

test('a log in etcd needs all members, and a region needs its primary', async () => {
  assert.match((await judge({ ...economy, log: 'etcd' }, ['silent', [9, 9], [9, 9]])).said, /may lack/);
  assert.match((await judge(west, ['silent', [9, undefined], [9, undefined]])).said, /newest lines of west/);
  assert.deepEqual(await judge(west, [[9, 9], 'silent', 'silent']), AT_ONCE);
});

test('nobody waits for a world that is down, and only a crashed one may lack lines', async () => {
  assert.deepEqual(await judge(economy, ['stopped', 'stopped', 'stopped']), AT_ONCE);
  const { said, waitedMs } = await judge(economy, ['crashed', 'crashed', 'crashed']);
  assert.match(said, /may lack/);
  assert.equal(waitedMs, 0);
});

test('followers that stopped in order prove nothing beside a leader that crashed', async () => {
  assert.match((await judge(economy, ['crashed', 'stopped', 'stopped'])).said, /may lack/);
});

test("a former leader's uncommitted entries don't count against a whole majority", async () => {
  const copies: Copy[] = [
    [100, 110],
    [101, 101],
    [101, 101],
  ];
  assert.deepEqual(await judge(economy, copies), AT_ONCE);
});
