import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../src/index.ts';
import type { Skip } from '../../src/wire/hangs.ts';
import { onlyThese } from '../../src/world/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup, START_MS } from '../support/asked-group.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const RUN = { log: 2, index: 2, term: 1, timeMs: START_MS, rule: 'smith.melt', player: 7, event: 0 };
const SKIP: Skip = { ...RUN, isOff: false, code: '' };

const smith = feature('linearizable', { bars: table({ player: t.player.key, count: t.counter }) }).commands({
  melt: ({ bars, player }) => bars.add(player, { count: 1 }).count,
  forge: ({ bars, player }) => bars.add(player, { count: 10 }).count,
});

function groupWith(...skips: Skip[]): AskedGroup {
  return new AskedGroup(
    world({ smith }).filter(({ name }) => name === 'smith'),
    HERE,
    (features) => {
      return createVersionedMachine({ ...onlyThese(features), skips: () => skips }, HERE).machine;
    },
  );
}

function ask(group: AskedGroup, ...calls: string[]): readonly unknown[] {
  const answers = calls.map((call) => group.ask(7, `smith.${call}`));
  return answers.map((answer) => (answer.kind === 'done' ? answer.value : answer.reason));
}

test("a skip costs one call, and the client's retry gets the same answer", () => {
  const group = groupWith(SKIP);
  ask(group, 'melt');
  const command = group.command(7, 'smith.melt', null);
  const first = group.answer('smith.melt', group.apply(command));
  assert.equal(first.kind === 'rejected' && first.reason, 'faulty-call');
  assert.deepEqual(group.answer('smith.melt', group.apply(command)), first);
  assert.deepEqual(ask(group, 'melt'), [2]);
});

test('a skip leaves another entry at the same index alone', () => {
  assert.deepEqual(ask(groupWith({ ...SKIP, timeMs: START_MS - 1, isOff: true }), 'melt', 'melt'), [1, 2]);
});

test('a rule that is turned off stays off in a copy that begins with a later snapshot', () => {
  const [group, later] = [groupWith({ ...SKIP, isOff: true }), groupWith()];
  assert.deepEqual(ask(group, 'melt', 'melt', 'forge'), [1, 'faulty-call', 11]);
  later.machine.restore(group.machine.snapshot());
  assert.deepEqual([later.ask(8, 'smith.melt').kind, later.ask(8, 'smith.forge').kind], ['rejected', 'done']);
});
