import assert from 'node:assert/strict';
import test from 'node:test';
import { Keepalive, type NodeUse, REST_MS } from '../../src/adapters/node/peers/keepalive.ts';

const TICK_MS = 100;
const TICKS = 22;

/** Both ends of a link that carries nothing else. Frames are under way for `delay` ticks. */
function link(delay: number = 0) {
  const end = () => ({
    keepalive: new Keepalive(),
    muteMs: 0,
    silentMs: -delay * TICK_MS,
    sent: Array.from<Uint8Array | undefined>({ length: delay }),
  });
  const [one, other] = [end(), end()];
  const step = (from: typeof one, to: typeof one, use: NodeUse): number => {
    const frame = from.keepalive.due(use, (from.muteMs += TICK_MS));
    if (frame !== undefined) from.muteMs = 0;
    from.sent.push(frame);
    to.silentMs += TICK_MS;
    assert.ok(to.silentMs - to.keepalive.excusedMs <= TICK_MS, 'a gap is longer than announced');
    const arrived = from.sent.shift();
    if (arrived !== undefined && to.keepalive.take(arrived)) to.silentMs = 0;
    return frame === undefined ? 0 : 1;
  };
  /** Returns how many frames both ends have sent. */
  const run = (ofOne: NodeUse, ofOther: NodeUse, ticks: number = TICKS): number => {
    let frames = 0;
    for (let tick = 0; tick < ticks; tick++) frames += step(one, other, ofOne) + step(other, one, ofOther);
    return frames;
  };
  return { one: one.keepalive, other: other.keepalive, run };
}

test('a link rests while both nodes are unused, and is watched closely one tick after either is used', () => {
  const { one, other, run } = link();
  run('unused', 'unused');
  assert.equal(run('unused', 'unused'), 4);
  assert.deepEqual([one.excusedMs, other.excusedMs], [REST_MS, REST_MS]);
  run('used', 'unused', 1);
  assert.deepEqual([one.excusedMs, other.excusedMs], [0, 0]);
  assert.equal(run('used', 'unused'), 2 * TICKS);
});

test('no gap comes unannounced, however changes of use cross on a slow link', () => {
  for (const delay of [0, 1, 3]) {
    const { run } = link(delay);
    for (let turn = 0; turn < 300; turn++)
      run(turn % 3 === 0 ? 'used' : 'unused', turn % 5 === 0 ? 'used' : 'unused', 1 + (turn % 14));
  }
});

test('a link with other frames carries a keepalive only to announce a change, and again after a fault', () => {
  const keepalive = new Keepalive();
  const uses = ['used', 'unused', 'unused', 'faulty', 'faulty', 'used', 'used'] as const;
  const isSent = uses.map((use) => keepalive.due(use, 0) !== undefined);
  assert.deepEqual(isSent, [false, true, false, true, true, true, false]);
});
