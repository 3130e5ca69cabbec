// A log that others keep: its leader brings the secret that its features draw from, as everywhere else.
import assert from 'node:assert/strict';
import test from 'node:test';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { nodeId } from '../../src/base/id.ts';
import { feature, t, table, world } from '../../src/index.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import { ExternalLogGroup } from '../../src/runtime/external-log-group.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { decodeReply } from '../../src/wire/calls/command.ts';
import { encodeWith, nothing } from '../../src/wire/schema.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { serviceCommand } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { ask } from '../support/external-log-cluster.ts';
import { MemoryLog } from '../support/memory-log.ts';
import { waitUntil } from '../support/wait-until.ts';

const dice = feature('linearizable', { rolls: table({ roll: t.id, side: t.int }) }).commandsBy('service', {
  roll: ({ rolls, random }) => rolls.insert({ side: random.int(1, 1_000_000) }).side,
});
const features = world({ dice });

test('the leader of a log that others keep brings its secret before anybody draws', async () => {
  const entropy = (count: number): Uint8Array => new Uint8Array(count).fill(7);
  const { machine } = createVersionedMachine({ ...onlyThese(features), entropy }, NOWHERE);
  const self = nodeId(1);
  const group = new ExternalLogGroup({
    self,
    members: [self],
    name: 'dice',
    number: 2,
    machine,
    checkpoints: new Checkpoints(new VirtualDisk()),
    restored: undefined,
    log: new MemoryLog().seen(),
    clock: systemClock,
    connected: () => true,
    send: () => {},
    onNotices: () => {},
    onElected: () => {},
    fail: (cause) => assert.fail(String(cause)),
    troubles: { report: () => {}, end: () => {} },
  });
  const command = serviceCommand('dice.roll', encodeWith(nothing, null));
  assert.equal(machine.mustWait?.(command, 'command'), true);
  group.start();
  await waitUntil('the dice are rolled', async () => {
    const answer = await ask((answered) => group.propose(command, answered));
    return answer.kind === 'answered' && decodeReply(answer.reply).kind === 'done';
  });
  await group.leave();
  assert.equal(machine.opening?.(), undefined, 'the log needs no other secret today');
});
