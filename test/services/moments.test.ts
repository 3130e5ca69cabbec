// A node's moment follows the clock, and travels with everything that the node sends.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteWriter } from '../../src/base/bytes.ts';
import { nodeId } from '../../src/base/id.ts';
import { momentAt, timeOfMoment } from '../../src/base/moment.ts';
import type { Peers, Streams } from '../../src/runtime/ports.ts';
import { StreamEvents } from '../../src/services/events/stream-events.ts';
import { MomentClock } from '../../src/services/moments/moment-clock.ts';
import { withMoments } from '../../src/services/moments/moment-links.ts';
import { withMoment } from '../../src/wire/peers/frame-moment.ts';
import { MemoryNetwork } from '../support/memory-peers.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const [SENDER, TAKER, GATEWAY] = [nodeId(1), nodeId(2), nodeId(3)];
const MESSAGE = Uint8Array.of(61);
const DEAF = { received() {}, up() {}, lost() {} };

function ticking(clock = new VirtualClock()) {
  const facts = { isTicking: true, isChecked: true };
  const moment = new MomentClock({ clock, isTicking: () => facts.isTicking, isChecked: () => facts.isChecked });
  return { clock, facts, moment };
}

/** `heard` gets the receiver's moment at each message. */
function linked() {
  const { clock, moment } = ticking();
  const network = new MemoryNetwork(clock);
  const heard: number[] = [];
  const logged: string[] = [];
  const logger = { log: (_: string, event: string) => void logged.push(event) };
  const options = { moment, logger, isGateway: (node: number) => node === GATEWAY };
  withMoments(network.join(TAKER), options).listen({
    received(_from, frame) {
      assert.deepEqual(frame, MESSAGE);
      heard.push(moment.now);
    },
    up() {},
    lost() {},
  });
  const send = (peers: Peers, frame: Uint8Array): void => {
    peers.send(TAKER, frame);
    peers.flush();
    clock.advance(20);
  };
  return { clock, moment, network, options, heard, logged, send };
}

test('the moment follows the clock once another node has checked that, and rests without a backup', () => {
  const { clock, facts, moment } = ticking();
  facts.isChecked = false;
  moment.adopt();
  clock.advance(3_000);
  assert.equal(moment.now, 0);
  facts.isChecked = true;
  clock.advance(3_000);
  assert.equal(timeOfMoment(moment.now), clock.wallMs());
  facts.isTicking = false;
  clock.advance(4_000);
  assert.deepEqual([clock.wallMs() - timeOfMoment(moment.now), clock.timers], [4_000, 0]);
});

test('a moment that is ahead of the clock keeps rising, until the clock has caught up', () => {
  const { clock, moment } = ticking();
  moment.reach(momentAt(clock.wallMs() + 20_000));
  moment.adopt();
  for (let turn = 0; turn < 25; turn++) {
    const before = moment.now;
    clock.advance(2_000);
    assert.ok(moment.now > before);
  }
  assert.equal(timeOfMoment(moment.now), clock.wallMs());
});

test("a receiver has the sender's moment before it handles a message, also if the first such frame was lost", () => {
  const { clock, network, options, heard, send } = linked();
  const { moment } = ticking(clock);
  const peers = withMoments(network.join(SENDER), { ...options, moment });
  peers.listen(DEAF);
  send(peers, MESSAGE);
  moment.reach(10);
  network.cut(SENDER, TAKER);
  send(peers, MESSAGE);
  network.mend(SENDER, TAKER);
  send(peers, MESSAGE);
  moment.reach(12);
  send(peers, MESSAGE);
  assert.deepEqual(heard, [0, 10, 12]);
});

test("a gateway passes moments on, but can't move them into the future", () => {
  const { clock, moment, network, heard, logged, send } = linked();
  const [peers, now] = [network.join(GATEWAY), momentAt(clock.wallMs())];
  peers.listen(DEAF);
  for (const named of [now, now + 3_600]) send(peers, withMoment(MESSAGE, named));
  moment.reach(now + 100);
  clock.advance(2_000);
  for (const named of [now + 101, now + 102]) send(peers, withMoment(MESSAGE, named));
  send(peers, withMoment(MESSAGE, now).subarray(0, 2));
  assert.deepEqual(heard, [now, now + 101]);
  assert.deepEqual(logged, ['gateway-refused', 'gateway-refused', 'unreadable-peer-message']);
});

for (const [when, world] of [
  ['in a world with moments', { moment: { now: 10 } }],
  ['after a publish that a node may have missed', { isFenced: () => true }],
] as const) {
  test(`${when}, a stream gets only the events that the links have delivered`, async () => {
    const appended: unknown[] = [];
    const streams: Pick<Streams, 'append' | 'taken'> = {
      append: async (_stream, records) => ({
        kind: 'done',
        value: appended.push(...records.map(({ value }) => value['number'])),
      }),
      taken: async () => ({ kind: 'done', value: appended.length }),
    };
    const events = new StreamEvents({
      clock: new VirtualClock(),
      streams: streams as Streams,
      ...world,
      links: { publish: (_batch, notify) => notify({ kind: 'taken', upTo: 2 }) },
      regions: new Map([101, 102].map((number) => [number, `region-${number}`])),
      here: [],
      shapeOf: () => undefined,
    });
    const body = new ByteWriter().text('camp.lit').finish();
    const batch = { origin: 101, to: 102, events: [1, 2, 3].map((number) => ({ number, body })) };
    assert.deepEqual(await new Promise((resolve) => events.publish(batch, resolve)), { kind: 'taken', upTo: 2 });
    assert.deepEqual(appended, [1, 2]);
  });
}
