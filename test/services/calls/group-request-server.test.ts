import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import type { Group } from '../../../src/runtime/group.ts';
import { GroupRequestServer } from '../../../src/services/calls/group-request-server.ts';
import { BatchedSender } from '../../../src/services/calls/batched-sender.ts';
import { LateAnswers } from '../../../src/services/calls/late-answers.ts';
import {
  decodeCommand,
  decodeReply,
  encodeCommand,
  encodeReply,
  serviceCommand,
} from '../../../src/wire/calls/command.ts';
import { deliverAfter, encodeEvent } from '../../../src/wire/events/events.ts';
import { FRAME_BYTES_MAX } from '../../../src/wire/peers/frame.ts';
import { CARRY, LATE_PUSH, LATER, SHARDS } from '../../../src/wire/economy/journeys.ts';
import { decodePeerMessage, type GroupAnswer, type PeerMessage } from '../../../src/wire/peers/peer.ts';
import { REPLIES } from '../../../src/wire/events/requests.ts';
import type { GroupStatus } from '../../../src/wire/status/status.ts';
import { answered } from '../../../src/world/shards/events.ts';
import { IDLE_GROUP } from '../../support/idle-group.ts';
import { MemoryNetwork } from '../../support/memory-peers.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const SELF = nodeId(1);
const GATEWAY = nodeId(6);
const OTHER = nodeId(7);
const REPLY: GroupAnswer = { kind: 'answered', reply: Uint8Array.of(5) };

/** A global node whose only group answers when the test says so. */
function open(readHere: readonly number[] = []): {
  global: GroupRequestServer;
  clock: VirtualClock;
  heard: Map<number, PeerMessage[]>;
  waiting: ((answer: GroupAnswer) => void)[];
  place: { role: GroupStatus['role']; term: number };
  asked: string[];
} {
  const clock = new VirtualClock();
  const network = new MemoryNetwork(clock);
  const waiting: ((answer: GroupAnswer) => void)[] = [];
  const asked: string[] = [];
  const place: { role: GroupStatus['role']; term: number } = { role: 'follower', term: 7 };
  const group: Group = {
    name: 'economy',
    propose: (command, answer) => {
      asked.push(`command ${String(command)}`);
      waiting.push(answer);
    },
    query: (request, answer, at) => {
      asked.push(`query ${String(request)}${at === 'here' ? ' here' : ''}`);
      waiting.push(answer);
    },
    appliedEpoch: () => place.term,
    inspect: () => assert.fail('nobody inspects'),
    read: () => assert.fail('nobody reads this copy alone'),
    status: () => ({ ...IDLE_GROUP, ...place }),
  };
  const heard = new Map<number, PeerMessage[]>();
  for (const id of [GATEWAY, OTHER]) {
    const messages: PeerMessage[] = [];
    heard.set(id, messages);
    network.join(id).listen({
      received: (_, frame) => messages.push(decodePeerMessage(frame)),
      up: () => {},
      lost: () => {},
    });
  }
  const peers = network.join(SELF);
  peers.listen({ received: () => {}, up: () => {}, lost: () => {} });
  const global = new GroupRequestServer({
    groups: new Map([[2, group]]),
    sender: new BatchedSender(clock, peers),
    regionNodes: [GATEWAY, OTHER],
    readHere: new Set(readHere),
    replies: LateAnswers.ofRegions(clock),
  });
  return { global, clock, heard, waiting, asked, place };
}

function ask(
  number: number,
  group: number = 2,
  mode: 'command' | 'query' = 'command',
): {
  kind: 'ask';
  number: number;
  group: number;
  mode: 'command' | 'query';
  body: Uint8Array;
} {
  return { kind: 'ask', number, group, mode, body: Uint8Array.of(number) };
}

test('an ask is answered to its asker under its number', () => {
  const { global, clock, heard, waiting, asked } = open();
  global.asked(GATEWAY, ask(4));
  global.asked(OTHER, ask(5, 2, 'query'));
  assert.deepEqual(asked, ['command 4', 'query 5']);
  for (const answer of waiting) answer(REPLY);
  clock.advance(5);
  assert.deepEqual(heard.get(GATEWAY), [{ kind: 'answer', number: 4, answer: REPLY }]);
  assert.deepEqual(heard.get(OTHER), [{ kind: 'answer', number: 5, answer: REPLY }]);
});

test('an answer that no frame can carry is replaced by a refusal, so that it ends no node', () => {
  const { global, clock, heard, waiting } = open();
  global.asked(GATEWAY, ask(4, 2, 'query'));
  waiting[0]?.({
    kind: 'answered',
    reply: encodeReply({ kind: 'done', order: 9, value: new Uint8Array(FRAME_BYTES_MAX) }),
  });
  clock.advance(5);
  const [message] = heard.get(GATEWAY) ?? [];
  assert.ok(message?.kind === 'answer' && message.answer.kind === 'answered');
  assert.partialDeepStrictEqual(decodeReply(message.answer.reply), { reason: 'answer-too-long', order: 9 });
});

test('a query of a group that is read anywhere is answered here, whoever leads', () => {
  const { global, asked } = open([2]);
  global.asked(GATEWAY, ask(4));
  global.asked(GATEWAY, ask(5, 2, 'query'));
  assert.deepEqual(asked, ['command 4', 'query 5 here']);
});

test('a group that is not here sends the asker on', () => {
  const { global, clock, heard } = open();
  global.asked(GATEWAY, ask(4, 9));
  clock.advance(5);
  const answer = { kind: 'moved', leader: undefined, term: 0 };
  assert.deepEqual(heard.get(GATEWAY), [{ kind: 'answer', number: 4, answer }]);
});

test('every gateway is told at once that this node was elected', () => {
  const { global, clock, heard } = open();
  global.elected(2, 7);
  clock.advance(5);
  for (const gateway of [GATEWAY, OTHER]) {
    assert.deepEqual(heard.get(gateway), [{ kind: 'leads', group: 2, term: 7 }]);
  }
});

test('a gateway whose link stands again is told what this node leads, another node nothing', () => {
  const { global, clock, heard, place } = open();
  global.up(GATEWAY);
  clock.advance(5);
  assert.deepEqual(heard.get(GATEWAY), []);
  place.role = 'leader';
  global.up(GATEWAY);
  global.up(nodeId(3));
  clock.advance(5);
  assert.deepEqual(heard.get(GATEWAY), [{ kind: 'leads', group: 2, term: 7 }]);
  assert.deepEqual(heard.get(OTHER), []);
});

test("one node can't fill a group with its asks, and others are still heard", () => {
  const { global, clock, heard, waiting } = open();
  for (let number = 1; number <= 20_001; number++) global.asked(GATEWAY, ask(number));
  global.asked(OTHER, ask(1));
  assert.equal(waiting.length, 20_001);
  clock.advance(5);
  const refused = heard.get(GATEWAY)?.[0];
  assert.ok(refused?.kind === 'answer' && refused.number === 20_001);
  assert.equal(refused.answer.kind, 'unavailable');
  waiting[0]?.(REPLY);
  global.asked(GATEWAY, ask(20_002));
  assert.equal(waiting.length, 20_002);
});

test('what a group tells a player goes to every region', () => {
  const { global, clock, heard } = open();
  global.notify([{ player: 3, push: 'trade.received', value: { gold: 5 } }]);
  clock.advance(5);
  const notice = { kind: 'notice', player: 3, push: 'trade.received', value: '{"gold":5}' };
  assert.deepEqual(heard.get(GATEWAY), [notice]);
  assert.deepEqual(heard.get(OTHER), [notice]);
});

test('a request at the level "all" is answered only once all copies have its reply', () => {
  const { global, clock, heard, waiting } = open();
  const id = { session: 5, number: 1 };
  const head = { ...id, player: 3, sessionExpiresAtMs: 1, answeredBelow: 1 };
  const body = encodeCommand({ ...head, call: 'town.buy', args: new Uint8Array() });
  global.asked(GATEWAY, { ...ask(1), body, level: 'all' });
  waiting[0]?.({
    kind: 'answered',
    reply: encodeReply({ kind: 'rejected', order: 1, reason: LATER, detail: REPLIES }),
  });
  global.notify([{ player: 0, push: LATE_PUSH, value: { ...id, group: 2, reply: Uint8Array.of(5), isUndone: false } }]);
  clock.advance(5);
  assert.deepEqual(heard.get(GATEWAY), []);
  waiting[1]?.(REPLY);
  clock.advance(5);
  assert.deepEqual(heard.get(GATEWAY), [{ kind: 'answer', number: 1, answer: REPLY }]);
});

test('the reply to a request names the epoch of its own entry, also if the command ran in an earlier one', () => {
  const { global, clock, heard, waiting, place } = open();
  const id = { session: 5, number: 1 };
  const head = { ...id, player: 3, sessionExpiresAtMs: 1, answeredBelow: 1 };
  global.asked(GATEWAY, { ...ask(1), body: encodeCommand({ ...head, call: 'town.buy', args: new Uint8Array() }) });
  const reply = encodeReply({ kind: 'rejected', order: 1, reason: LATER, detail: REPLIES });
  waiting[0]?.({ kind: 'answered', reply, epoch: place.term });
  place.term += 1;
  global.notify([{ player: 0, push: LATE_PUSH, value: { ...id, group: 2, reply: Uint8Array.of(5), isUndone: false } }]);
  clock.advance(5);
  assert.deepEqual(heard.get(GATEWAY), [{ kind: 'answer', number: 1, answer: { ...REPLY, epoch: place.term } }]);
});

test('a command that was held back goes to the group as it is by then, though its log has moved meanwhile', () => {
  const clock = new VirtualClock();
  const network = new MemoryNetwork(clock);
  const shards = [2, 3].map((number) => ({ number, name: `economy ${number}`, members: [SELF], features: [SHARDS] }));
  const asked: string[] = [];
  const answers: ((answer: GroupAnswer) => void)[] = [];
  const groupAt = (place: string): Group => ({
    name: 'economy',
    propose(command, answer) {
      asked.push(`${decodeCommand(command).call} ${place}`);
      answers.push(answer);
    },
    query: () => assert.fail('nobody asks'),
    inspect: () => assert.fail('nobody inspects'),
    read: () => assert.fail('nobody reads this copy alone'),
    status: () => ({ ...IDLE_GROUP, role: 'leader', term: 7 }),
  });
  const groups = new Map([[2, groupAt('here')]]);
  const late = LateAnswers.open(clock, { groups: shards });
  const server = new GroupRequestServer({
    groups,
    sender: new BatchedSender(clock, network.join(SELF)),
    regionNodes: [],
    late,
  });
  const player = { session: 5, number: 1, player: 3 };
  const carried = encodeCommand({
    ...player,
    sessionExpiresAtMs: 1,
    answeredBelow: 1,
    call: CARRY,
    args: new Uint8Array(),
  });
  server.asked(GATEWAY, { ...ask(1), body: carried });
  answers[0]?.({ kind: 'answered', reply: encodeReply({ kind: 'rejected', order: 1, reason: LATER }) });
  // It brings nothing but an answer that is given at once, so the log has time for it.
  const event = { ...player, entry: 2, reply: new Uint8Array(), isUndone: false, isAll: true, partner: 0 };
  const events = [{ number: 1, body: encodeEvent(answered, event) }];
  const delivery = serviceCommand(
    { name: 'events.deliverAfter', shape: deliverAfter },
    { origin: 3, after: 0, events },
  );
  server.asked(OTHER, { ...ask(2), body: delivery });
  assert.deepEqual(asked, ['shards.carry here']);
  groups.set(2, groupAt('there'));
  clock.advance(30);
  assert.deepEqual(asked, ['shards.carry here', 'events.deliverAfter there']);
});
