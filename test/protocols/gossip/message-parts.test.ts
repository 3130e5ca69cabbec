// What is larger than a frame between nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { MessageParts } from '../../../src/protocols/gossip/codec.ts';
import { FRAME_BYTES_MAX } from '../../../src/wire/peers/frame.ts';

const [EU, ASIA] = [nodeId(8), nodeId(9)];
const message = (length: number): Uint8Array => Uint8Array.from({ length }, (_, i) => (i * 7) % 251);

test('a message of any size arrives whole, in frames that a link takes', () => {
  const [from, to] = [new MessageParts(), new MessageParts()];
  for (const length of [1, 1_000, FRAME_BYTES_MAX, 3 * FRAME_BYTES_MAX + 1]) {
    const whole = message(length);
    const parts = from.split(whole);
    assert.ok(parts.every((part) => part.length < FRAME_BYTES_MAX));
    const heard = parts.map((part) => to.join(EU, part));
    assert.ok(heard.slice(0, -1).every((each) => each === undefined));
    assert.deepEqual(heard.at(-1), whole);
  }
});

test('a message of which a part was lost is lost, and the next one arrives', () => {
  const [from, to] = [new MessageParts(), new MessageParts()];
  const whole = message(FRAME_BYTES_MAX);
  const count = from.split(whole).length;
  for (let lost = 0; lost < count; lost++) {
    const heard = from.split(whole).map((part, i) => (i === lost ? undefined : to.join(EU, part)));
    assert.ok(heard.every((each) => each === undefined));
    // Another node's parts come between.
    assert.ok(
      from
        .split(whole)
        .flatMap((part) => [to.join(EU, part), to.join(ASIA, part)])
        .filter(Boolean).length === 2,
    );
  }
});

test('what is no part of a message is refused', () => {
  for (const bytes of [[255], [255, 1, 5, 5], [255, 1, 0, 100, 1]]) {
    assert.throws(() => new MessageParts().join(EU, Uint8Array.from(bytes)), { name: 'InvalidInputError' });
  }
});
