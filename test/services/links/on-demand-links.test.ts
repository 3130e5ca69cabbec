import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { DOWN_MS, OnDemandLinks, UNUSED_MS, WAITING_BYTES_MAX } from '../../../src/services/links/on-demand-links.ts';
import { MemoryNetwork } from '../../support/memory-peers.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const [ONE, TWO] = [nodeId(1), nodeId(2)];

function twoNodes(lasting: readonly NodeId[] = []) {
  const clock = new VirtualClock();
  const network = new MemoryNetwork(clock);
  const start = (self: NodeId) => {
    const links = new OnDemandLinks({ clock, peers: network.join(self), closed() {} });
    const [got, events]: [number[], string[]] = [[], []];
    links.keep(new Set(lasting.filter((node) => node !== self)));
    links.listen({
      received: (_from, frame) => got.push(frame[0] ?? 0),
      up: () => events.push('up'),
      lost: () => events.push('lost'),
    });
    const send = (byte: number, length = 1): void => {
      links.send(self === ONE ? TWO : ONE, new Uint8Array(length).fill(byte));
      links.flush();
    };
    return { links, got, events, send };
  };
  return { clock, network, one: start(ONE), two: start(TWO) };
}

test('a link opens for the first frame, and closes when it is unused without counting as lost', () => {
  const { clock, network, one, two } = twoNodes();
  clock.advance(100);
  assert.deepEqual([network.linksOf(ONE), one.links.connected(TWO), one.links.linked(TWO)], [[], true, false]);
  for (const byte of [1, 2, 3]) one.send(byte);
  clock.advance(100);
  assert.deepEqual([two.got, network.linksOf(ONE)], [[1, 2, 3], [TWO]]);
  clock.advance(UNUSED_MS + 1_000);
  assert.deepEqual([network.linksOf(ONE), one.events, two.events], [[], ['up'], ['up']]);
  assert.ok(one.links.connected(TWO) && two.links.connected(ONE));
});

test('a frame arrives once, whenever either end sends it while their link closes', () => {
  for (let atMs = -12; atMs <= 36; atMs += 3) {
    const { clock, network, one, two } = twoNodes();
    network.travelMs = 10;
    one.send(1);
    clock.advance(UNUSED_MS + 1_000 + atMs);
    (atMs % 2 === 0 ? [one, two] : [two]).forEach((end) => end.send(9));
    clock.advance(500);
    assert.deepEqual([one.got, two.got], [[9], atMs % 2 === 0 ? [1, 9] : [1]], `at ${atMs} ms`);
    assert.ok(![...one.events, ...two.events].includes('lost'));
  }
});

test('a lasting link stays without a frame', () => {
  const { clock, network, one } = twoNodes([ONE, TWO]);
  clock.advance(2 * DOWN_MS);
  assert.deepEqual([network.linksOf(ONE), one.events], [[TWO], ['up']]);
});

test('a node counts as down once a dial has failed, and is linked as soon as it can be', () => {
  const { clock, network, one, two } = twoNodes();
  network.cut(ONE, TWO);
  one.send(1);
  clock.advance(100);
  assert.deepEqual([one.links.connected(TWO), one.events], [false, ['lost']]);
  network.mend(ONE, TWO);
  one.send(2);
  clock.advance(100);
  assert.deepEqual(two.got, [2]);
  network.cut(ONE, TWO);
  clock.advance(DOWN_MS + 1_000);
  network.mend(ONE, TWO);
  assert.deepEqual([network.linksOf(ONE), one.links.connected(TWO)], [[], true], 'nobody dials it for ever');
});

test('frames beyond the limit of a link that is being dialled are dropped and reported', () => {
  takeReachedLimits();
  const { clock, one, two } = twoNodes();
  for (const byte of [1, 2, 3]) one.send(byte, WAITING_BYTES_MAX / 2);
  clock.advance(100);
  assert.deepEqual(two.got, [1, 2]);
  assert.equal(takeReachedLimits()[0]?.limit, 'link-queue');
});
