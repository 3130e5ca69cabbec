// A state of nearly 4 GiB passes limits of Node.js: the arguments of one call, and the bytes of one read or write.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { openDisk } from '../../../src/adapters/node/files/disk.ts';
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { atOnce, savedTogether, type Slices } from '../../../src/base/slices.ts';
import { decodeMessage, MessageEncoder } from '../../../src/protocols/raft/codec.ts';
import { SNAPSHOT_BYTES_MAX, SNAPSHOT_CHUNK_BYTES, type Snapshot } from '../../../src/protocols/raft/messages.ts';
import { RaftNode } from '../../../src/protocols/raft/node.ts';
import { RAFT_DEFAULTS } from '../../../src/protocols/raft/state.ts';
import { slicesOf } from '../../../src/protocols/state-machine.ts';
import { Checkpoints } from '../../../src/runtime/checkpoints.ts';
import { emptyRecovered } from '../../../src/runtime/journal.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createGroupMachine } from '../../../src/world/group-machine.ts';
import { untilNight } from '../../support/nightly.ts';

const [SELF, LEADER] = [nodeId(1), nodeId(2)];
const membership = { incoming: [SELF, LEADER], outgoing: [], learners: [], retiring: [] };
const MARK = { index: 5, term: 1, timeMs: 1, digest: 0, membership };

/** Its state is this many zeros. */
function zeros(count: number): Feature<null> {
  const slice = new Uint8Array(16_384);
  function* slices(): Slices {
    return Array.from({ length: count / slice.length }, () => slice);
  }
  return {
    name: 'zeros',
    stockName: 'zeros',
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {},
    queries: {},
    create: () => null,
    advance() {},
    save() {},
    slices: () => savedTogether([slices()]),
    *load(reader) {
      reader.rawView(count);
      return null;
    },
  };
}

test('a log saves a state with more slices than a call may have arguments', () => {
  const parts = atOnce(slicesOf(createGroupMachine([zeros(2 ** 32) as Feature])));
  assert.ok(parts.reduce((sum, { length }) => sum + length, 0) > 2 ** 32);
});

function received(): Snapshot | undefined {
  const options = { ...RAFT_DEFAULTS, self: SELF, voters: [SELF, LEADER], random: new Random('large') };
  const member = new RaftNode(options, emptyRecovered(), 0);
  const [encoder, chunk] = [new MessageEncoder(), new Uint8Array(SNAPSHOT_CHUNK_BYTES)];
  for (let offset = 0; offset < SNAPSHOT_BYTES_MAX; offset += chunk.length) {
    const part = { offset, totalBytes: SNAPSHOT_BYTES_MAX, chunk: chunk.fill(offset / 2 ** 30) };
    member.receive(
      LEADER,
      decodeMessage(encoder.encode({ kind: 'snapshot', term: 1, round: 0, mark: MARK, ...part })),
      1,
    );
  }
  return member.collect().install;
}

const skip = untilNight || (process.availableMemory() < 10e9 && 'it needs 10 GB of free memory');

test('a member receives a snapshot of 4 GiB, saves it, and reads it again', { skip }, (t) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'bluemarble-large-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  const checkpoints = new Checkpoints(openDisk(folder));
  checkpoints.save('auth', received() ?? assert.fail('the snapshot is incomplete'));
  const state = checkpoints.usable('auth', MARK)?.state;
  assert.deepEqual([state?.length, state?.[2 ** 31 - 1], state?.[2 ** 31], state?.at(-1)], [2 ** 32, 1, 2, 3]);
});
