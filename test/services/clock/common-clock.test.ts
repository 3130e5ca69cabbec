import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import type { Clock } from '../../../src/runtime/ports.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { CommonClock } from '../../../src/services/clock/common-clock.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { MemoryNetwork } from '../../support/memory-peers.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const HOUR_MS = 3_600_000;

interface Member {
  readonly clock: Clock;
  /** How wrong its machine's clock is. */
  wrongMs: number;
  /** It stands still for this long before it reads its first answer. */
  stallMs: number;
  readonly says: () => string | undefined;
}

/** Linked nodes, each with a machine's clock that may be wrong. */
function world(count: number, stallMs = 0): { readonly clock: VirtualClock; readonly members: readonly Member[] } {
  const clock = new VirtualClock();
  const network = new MemoryNetwork(clock);
  const ids = Array.from({ length: count }, (_, i) => nodeId(i + 1));
  const members = ids.map((self) => join(self, ids, { clock, network }));
  for (const member of members) member.stallMs = stallMs;
  clock.advance(100);
  return { clock, members };
}

function join(
  self: NodeId,
  ids: readonly NodeId[],
  { clock, network, isShared = false }: { clock: VirtualClock; network: MemoryNetwork; isShared?: boolean },
): Member {
  let stalledMs = 0;
  const own: Clock = {
    monotonicMs: () => clock.monotonicMs() + stalledMs,
    wallMs: () => clock.wallMs() + member.wrongMs,
    wakeAt: (atMs, wake) => clock.wakeAt(atMs, wake),
    defer: (run) => clock.defer(run),
    isShared,
  };
  const peers = network.join(self);
  const troubles = new Troubles(own);
  const others = ids.filter((id) => id !== self);
  const common = new CommonClock({ own, peers, others, troubles });
  const member = { clock: common.clock, wrongMs: 0, stallMs: 0, says: () => troubles.list()[0]?.text };
  peers.listen({
    received: (from, frame) => {
      const message = decodePeerMessage(frame);
      if (message.kind === 'clock') stalledMs = member.stallMs;
      common.askIfAlone();
      assert.ok(common.received(from, message));
    },
    up: (node) => common.up(node),
    lost: () => undefined,
  });
  common.start();
  return member;
}

test('a node whose clock is wrong goes by the others, and says so until it is right again', () => {
  const { clock, members } = world(3);
  const [wrong, right] = members;
  assert.ok(wrong !== undefined && right !== undefined);
  wrong.wrongMs = HOUR_MS;
  assert.equal(wrong.clock.wallMs(), clock.wallMs());
  clock.advance(10_000);
  assert.equal(wrong.clock.wallMs(), clock.wallMs());
  assert.equal(right.clock.wallMs(), clock.wallMs());
  assert.match(wrong.says() ?? '', /3600 s ahead of most others/);
  assert.equal(right.says(), undefined);
  wrong.wrongMs = 0;
  clock.advance(10_000);
  assert.equal(wrong.says(), undefined);
});

test('of two nodes the one that is ahead asks to have one of the two clocks set right', () => {
  const { clock, members } = world(2);
  const [ahead, other] = members;
  assert.ok(ahead !== undefined && other !== undefined);
  ahead.wrongMs = HOUR_MS;
  clock.advance(10_000);
  assert.equal(ahead.clock.wallMs(), clock.wallMs());
  assert.match(ahead.says() ?? '', /3600 s ahead of another one, and no majority agrees/);
  assert.equal(other.says(), undefined);
});

test('a node that stood still during its first answers asks again at once', () => {
  const { clock, members } = world(3, 3_000);
  const [wrong] = members;
  assert.ok(wrong !== undefined);
  wrong.wrongMs = HOUR_MS;
  assert.equal(wrong.clock.wallMs(), clock.wallMs());
});

test('nodes that share a clock follow its jump at once, and blame no machine', () => {
  const clock = new VirtualClock();
  const [network, ids] = [new MemoryNetwork(clock), [1, 2, 3].map(nodeId)];
  const members = ids.map((self) => join(self, ids, { clock, network, isShared: true }));
  clock.advance(6_000);
  for (const member of members) member.wrongMs = HOUR_MS;
  for (const member of members) assert.equal(member.clock.wallMs(), clock.wallMs() + HOUR_MS);
  clock.advance(4_500);
  assert.ok(members.every(({ says }) => says() === undefined));
});
