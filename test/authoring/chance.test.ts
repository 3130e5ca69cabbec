// `random` in rules: the same on every copy, and out of a secret that the leader brings.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from '../../src/index.ts';
import { encodeCommand, OF_A_SERVICE } from '../../src/wire/calls/command.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const dice = feature('linearizable', { rolls: table({ roll: t.id, side: t.int, at: t.time }) })
  .commandsBy('service', {
    roll: takes({ at: t.time }, ({ rolls, random }, { at }) => rolls.insert({ side: random.int(1, 1_000_000), at })),
  })
  .at('rolls.at', ({ rolls, random }, { roll }) => rolls.update(roll, { side: random.int(1, 1_000_000) }));
const features = world({ dice });

/** The state after a roll that is rolled again at its time, in a log whose leader brought this secret. */
function rolledWith(secret: number): string {
  const entropy = (count: number): Uint8Array => new Uint8Array(count).fill(secret);
  const { machine, states } = createVersionedMachine({ ...onlyThese(features), entropy }, HERE);
  const roll = features[0]?.commands['roll'] ?? assert.fail('there is a call');
  const command = encodeCommand({ ...OF_A_SERVICE, call: 'dice.roll', args: encodeWith(roll.args, { at: 2_000 }) });
  machine.apply({ index: 1, timeMs: 1_000, command: machine.opening?.() ?? assert.fail('no secret is offered') });
  machine.apply({ index: 2, timeMs: 1_000, command });
  const asked = String(states().get('dice'));
  machine.apply({ index: 3, timeMs: 2_000, command });
  return `${asked}; ${String(states().get('dice'))}`;
}

test('calls and due work draw the same on every copy, and others where the secret is another', () => {
  assert.equal(rolledWith(1), rolledWith(1));
  assert.notEqual(rolledWith(1), rolledWith(2));
});
