import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { KEPT_MS, KeptPushes } from '../../../src/services/links/kept-pushes.ts';
import { Relay } from '../../../src/services/links/relay.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const [A, B] = [nodeId(10), nodeId(11)];
const GROUP = 4;

/** A relay at which both gateways have subscribed to nothing. A push is one byte. */
function relayOfTwo() {
  const clock = new VirtualClock();
  const got: string[] = [];
  const send = (to: NodeId, frame: Uint8Array): boolean => frame.length > 1 || got.push(`${to}:${frame[0]}`) > 0;
  const relay = new Relay({ self: nodeId(1), clock, sender: { send } });
  relay.adopt({ groups: new Map([[GROUP, { number: GROUP, relays: [], gateways: new Set([A, B]) }]]) });
  const subscribe = (gateway: NodeId, number: number, players: number[] = [], regions: number[] = []): void => {
    const removed = { players: [], regions: [] };
    relay.subscribe(gateway, {
      kind: 'subscribe',
      number,
      isWhole: number === 0,
      added: { players, regions },
      removed,
    });
  };
  const push = (byte: number, player: number, region = 0): void =>
    relay.forward({ group: GROUP, player, region, frame: Uint8Array.of(byte) });
  for (const gateway of [A, B]) subscribe(gateway, 0);
  return { clock, relay, got, subscribe, push };
}

test('a push that overtakes a subscription arrives once, and an older one does not', () => {
  const { clock, got, subscribe, push } = relayOfTwo();
  push(1, 7);
  clock.advance(KEPT_MS);
  push(2, 7);
  push(3, 0, 101);
  subscribe(A, 1, [7], [101]);
  subscribe(B, 1, [7]);
  assert.deepEqual(got, ['10:2', '10:3']);
});

test('a gateway gets every push while its subscription has a gap or its link is new', () => {
  const { relay, got, subscribe, push } = relayOfTwo();
  subscribe(A, 2, [8]);
  push(1, 7);
  assert.deepEqual(relay.find({ kind: 'seek', number: 1, group: GROUP, players: [7] }).unknown, [A]);
  subscribe(A, 0, [8]);
  relay.forget(B);
  push(2, 7);
  assert.deepEqual(got, ['10:1', '11:2']);
});

test('a report that many logs make reaches each gateway once', () => {
  const { got, push } = relayOfTwo();
  for (const byte of [1, 1, 2, 1]) push(byte, 0);
  assert.deepEqual(got, ['10:1', '11:1', '10:2', '11:2']);
});

test('kept pushes of several topics keep their order, and the oldest make room beyond 4 MiB', () => {
  const kept = new KeptPushes();
  for (let group = 0; group < 6; group++) kept.keep({ topic: group % 3, group, frame: new Uint8Array(2 ** 20) }, group);
  const groupsOf = (topics: number[], nowMs: number) => kept.of(topics, nowMs).map(({ group }) => group);
  assert.deepEqual(groupsOf([0, 2], 5), [2, 3, 5]);
  assert.deepEqual(groupsOf([2, 1, 0, 9], KEPT_MS + 3), [4, 5]);
});
