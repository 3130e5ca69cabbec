// Damages the bytes on a link between two nodes, and cuts them into chunks.
//
// A changed handshake must prove nothing, and a changed stream must yield only the frames that were sent.
import assert from 'node:assert/strict';
import { Handshake } from '../../../src/adapters/node/peers/peer-handshake.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Random } from '../../../src/base/random.ts';
import { encodeFrames, FrameReader } from '../../../src/wire/peers/frame.ts';
import { anyOf, spoiledBytes } from '../../support/odd-values.ts';
import { damaged } from '../byte-sample.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

export const draw: Draw = (random) => () => (random.chance(1, 4) ? shakeHands(random) : readStream(random));

function readStream(random: Random): Verdict {
  // Each frame is longer than a range that `damaged` copies. A whole copied frame would be valid.
  const bodies = Array.from({ length: random.integer(1, 4) }, () =>
    Uint8Array.from({ length: random.integer(20, 100) }, () => random.uint32()),
  );
  const chunks = chunksOf(anyOf(random, [damaged, spoiledBytes])(encodeFrames(bodies), random), random);
  const reader = new FrameReader();
  const heard: Uint8Array[] = [];
  const verdict = judge(
    () => chunks.forEach((chunk) => reader.push(chunk, (body) => heard.push(body))),
    () => {},
  );
  // Eight zeros are an empty frame, which only keeps a link alive.
  const messages = heard.filter(({ length }) => length > 0);
  assert.deepEqual(messages, bodies.slice(0, messages.length));
  return verdict;
}

/** The nonces differ from run to run. So the damage flips bits, which changes any byte. */
function shakeHands(random: Random): Verdict {
  const shared = { world: 'fuzzed', key: new Uint8Array(32), knows: () => true };
  const dialler = new Handshake({ ...shared, self: nodeId(1), dialled: nodeId(2) });
  const acceptor = new Handshake({ ...shared, self: nodeId(2), dialled: undefined });
  const turns = [acceptor, dialler, acceptor];
  const damagedTurn = random.integer(0, turns.length);
  let words = new Uint8Array(dialler.hello());
  for (const [turn, side] of turns.entries()) {
    const at = random.integer(0, words.length - 1);
    if (turn === damagedTurn) words[at] = (words[at] ?? 0) ^ random.integer(1, 255);
    for (const chunk of chunksOf(words, random)) {
      const { kind, reply = [] } = side.receive(chunk);
      assert.notEqual(kind, turn < damagedTurn ? 'refused' : 'proved');
      if (kind === 'refused') return 'refused';
      words = new Uint8Array(reply);
    }
  }
  return 'taken';
}

function chunksOf(bytes: Uint8Array, random: Random): readonly Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) chunks.push(bytes.subarray(at, (at += anyOf(random, [1, 7, 8, 30, 500]))));
  return chunks;
}
