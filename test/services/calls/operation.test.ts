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
import { refusal } from '../../../src/world/core/replies.ts';
import { forgeHomes } from '../../support/home-books.ts';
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
    read: () => refusal('unknown-call', 1),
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

test('a move skips the numbers that a restore has left unused', () => {
  const [homes, late] = [forgeHomes(), 320_000_000];
  const [hub, home, goal] = homes.shards;
  homes.enter(late, home);
  homes.enter(2 * late, hub);
  let entries = 0;
  const group: Pick<OperatedGroup, 'propose' | 'read'> = {
    propose(command, answer) {
      assert.ok(++entries <= 3, 'each range of players takes one entry');
      answer({ kind: 'answered', reply: hub.apply(command) });
    },
    read: (body) => hub.machine.query(body, hub.index, hub.timeMs),
  };
  const shards = homes.shards.map(({ number }) => ({ number, name: `s${number}`, members: [], features: [SHARDS] }));
  const topology = { ...seedTopology({ world: 'sharded' }), groups: shards };
  operate(
    { kind: 'move-players', from: 1, upTo: 3 * late, shard: `s${goal.number}` },
    { topology, groups: new Map([[hub.number, group as OperatedGroup]]), witness: { promote: () => assert.fail() } },
  );
  homes.pass(1_000);
  for (const player of [1, late, 2 * late]) assert.equal(homes.holderOf(player).number, goal.number);
});
