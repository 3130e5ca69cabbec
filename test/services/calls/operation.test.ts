// What operators have global nodes do.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { OperatedGroup } from '../../../src/runtime/group.ts';
import { operate } from '../../../src/services/calls/operation.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { decodeCommand } from '../../../src/wire/calls/command.ts';
import { SHARDS } from '../../../src/wire/economy/journeys.ts';
import type { GroupAnswer } from '../../../src/wire/peers/peer.ts';
import { decodeWith } from '../../../src/wire/schema.ts';
import { MOVED_AT_ONCE, movePlayers } from '../../../src/wire/economy/shard-calls.ts';
import { IDLE_GROUP } from '../../support/idle-group.ts';

test('players move to another shard some at a time, also if the log that is asked moves meanwhile', () => {
  const asked: string[] = [];
  const answers: ((answer: GroupAnswer) => void)[] = [];
  const groupAt = (place: string): OperatedGroup => ({
    name: 'economy',
    propose(command, answer) {
      const { from, upTo, to } = decodeWith(movePlayers.args, decodeCommand(command).args);
      asked.push(`${from} to ${upTo} into ${to}, ${place}`);
      answers.push(answer);
    },
    query: () => assert.fail('nobody asks'),
    inspect: () => assert.fail('nobody inspects'),
    read: () => assert.fail('nobody reads this copy alone'),
    transfer: () => assert.fail('it goes on to lead'),
    reconfigure: () => assert.fail('its members stay'),
    takeOver: () => assert.fail('nobody is lost'),
    status: () => ({ ...IDLE_GROUP, role: 'leader', term: 7 }),
  });
  const shards = [2, 9].map((number) => ({ number, name: `economy-${number}`, members: [], features: [SHARDS] }));
  const topology = { ...seedTopology({ world: 'sharded' }), groups: shards };
  const groups = new Map([[2, groupAt('here')]]);
  const upTo = MOVED_AT_ONCE + 1;
  operate(
    { kind: 'move-players', from: 1, upTo, shard: 'economy-9' },
    { topology, groups, witness: { promote: () => assert.fail() } },
  );
  groups.set(2, groupAt('there'));
  for (const place of [0, 1]) answers[place]?.({ kind: 'answered', reply: new Uint8Array() });
  assert.deepEqual(asked, [`1 to ${MOVED_AT_ONCE} into 9, here`, `${upTo} to ${upTo} into 9, there`]);
});
