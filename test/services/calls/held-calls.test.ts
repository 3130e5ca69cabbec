import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../../src/base/errors.ts';
import { type AskingRoute, GroupCalls } from '../../../src/services/calls/group-calls.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { integer, object, text } from '../../../src/wire/schema.ts';
import { asOwn } from '../../../src/world/core/stock-mark.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { names } from '../../../src/system/names.ts';
import { memoryLogger } from '../../support/tiny-world.ts';

const value = integer(0, 9);
const shape = { value, refusals: [] };
const done = () => ({ kind: 'done', value: 1 }) as const;
const feature = (bid: Feature['commands'][string]): Feature => {
  const look = command('player', { ...shape, args: text(1, 9) }, done) as Feature['commands'][string];
  return asOwn({ ...(names as Feature), name: 'auction', commands: { bid, look }, queries: {} });
};
const before = feature(command('player', { ...shape, args: object({ lot: value }) }, done) as never);
const after = feature(command('player', { ...shape, args: object({ lot: value, gold: value }) }, done) as never);

test('a call that new code reads otherwise waits until gateways have that code, and no other call does', () => {
  const topology = withOwnFeatures(seedTopology({ world: 'mine' }), [before]);
  const asked: string[] = [];
  const route = { ask: () => void asked.push('asked') };
  const calls = new GroupCalls({ route, logger: memoryLogger(), topology, features: [before] });
  const ask = (name: string): Outcome<unknown> | undefined => {
    const call = calls.find(`auction.${name}`) ?? assert.fail(`there is no ${name}`);
    let outcome: Outcome<unknown> | undefined;
    calls.ask({ call, value, body: new Uint8Array(), settle: (settled) => (outcome = settled) });
    return outcome;
  };
  calls.hold(topology, [after]);
  assert.equal(ask('bid')?.kind, 'unavailable');
  assert.deepEqual([ask('look'), asked.length], [undefined, 1]);
  calls.become(topology, [after]);
  assert.deepEqual([ask('bid'), asked.length], [undefined, 2]);
});

test('logs hear of new rules only when no call is under way that these would answer in other bytes', async () => {
  const topology = withOwnFeatures(seedTopology({ world: 'mine' }), [before]);
  const answers: (() => void)[] = [];
  const route: AskingRoute = { ask: ({ answer }) => void answers.push(() => answer({ kind: 'uncertain' })) };
  const calls = new GroupCalls({ route, logger: memoryLogger(), topology, features: [before] });
  for (const name of ['look', 'bid', 'bid']) {
    const call = calls.find(`auction.${name}`) ?? assert.fail(`there is no ${name}`);
    calls.ask({ call, value, body: new Uint8Array(), settle: () => {} });
  }
  let isHeld = false;
  // The step is repeated where a node was slow to answer.
  const holding = [1, 2].map(() => calls.hold(topology, [after]).then(() => (isHeld = true)));
  answers[1]?.();
  await Promise.resolve();
  assert.equal(isHeld, false);
  answers[2]?.();
  assert.deepEqual(await Promise.all(holding), [true, true]);
});
