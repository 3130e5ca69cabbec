// A busy primary batches the entries for the replica that its commits don't need.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { LATE_COMMIT_MS, SPARE_EVERY_MS } from '../../../src/base/spare-batches.ts';
import { decodeMessage } from '../../../src/protocols/primary/codec.ts';
import type { AckLevel } from '../../../src/wire/calls/levels.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { Copies } from '../../support/copies.ts';

const [PRIMARY, NEEDED, SPARE] = [nodeId(6), nodeId(7), nodeId(8)];
const ROUND_TRIP_MS = 2;

/** One caller has just made 60 commands in a row, and the spare replica's next batch is 80 ms away. */
function busyRegion() {
  const copies = new Copies();
  const batches = new Map([NEEDED, SPARE].map((node) => [node, 0]));
  copies.network.overhear = (_from, to, frame) => {
    const message = decodePeerMessage(frame);
    const sent = message.kind === 'region' ? decodeMessage(message.body) : undefined;
    if (sent?.kind === 'append' && sent.entries.length > 0) batches.set(to, (batches.get(to) ?? 0) + 1);
  };
  const msUntil = (isThere: () => boolean) => {
    let ms = 0;
    for (; !isThere() && ms < 1_000; ms++) copies.clock.advance(1);
    return ms;
  };
  const commit = (level?: AckLevel) => {
    const answers = copies.propose(PRIMARY, 1, level);
    return msUntil(() => answers[0]?.kind === 'answered');
  };
  for (let count = 0; count < 60; count++) assert.equal(commit(), ROUND_TRIP_MS);
  const lag = () => copies.set(PRIMARY).status().last - copies.set(SPARE).status().last;
  assert.ok(lag() > 0);
  return { copies, batches, commit, msUntil, lag };
}

test('the spare replica gets few batches, and has all entries soon after the last one', () => {
  const { batches, msUntil, lag } = busyRegion();
  assert.equal(batches.get(NEEDED), 60);
  assert.ok((batches.get(SPARE) ?? 0) <= 4, `${batches.get(SPARE)} batches`);
  assert.ok(msUntil(() => lag() === 0) <= SPARE_EVERY_MS);
});

test('a command at the level `all` never waits for a batch', () => {
  const { commit, lag } = busyRegion();
  for (let count = 0; count < 5; count++) {
    commit();
    commit();
    assert.deepEqual([commit('all'), lag()], [ROUND_TRIP_MS, 0]);
  }
});

test('a read at the spare replica fetches its entry, and later entries come at once', () => {
  const { copies, commit, msUntil, lag } = busyRegion();
  const answers = copies.ask(SPARE, { kind: 'atLeast', epoch: 1, sequence: copies.set(PRIMARY).status().last });
  assert.equal(
    msUntil(() => answers[0]?.kind === 'answered'),
    ROUND_TRIP_MS,
  );
  for (let count = 0; count < 20; count++) assert.deepEqual([commit(), lag()], [ROUND_TRIP_MS, 0]);
});

test('a primary that hands its region over first sends its last batch', () => {
  const { copies, msUntil, lag } = busyRegion();
  copies.set(PRIMARY).promise(2, () => {});
  assert.equal(
    msUntil(() => lag() === 0),
    1,
  );
});

test('if the needed replica hangs, further commands soon bring the batch, and later ones wait for nothing', () => {
  const { copies, commit } = busyRegion();
  copies.network.drops = (_from, to) => to === NEEDED;
  const first = copies.propose(PRIMARY, 1);
  copies.clock.advance(LATE_COMMIT_MS);
  assert.ok(commit() <= LATE_COMMIT_MS);
  assert.equal(first.length, 1);
  for (let count = 0; count < 20; count++) assert.equal(commit(), ROUND_TRIP_MS);
});

test('a flood of entries leaves the spare replica healthy', () => {
  const { copies } = busyRegion();
  for (let ms = 0; ms < 300; ms++) {
    for (let count = 0; count < 5; count++) copies.propose(PRIMARY, 1);
    copies.clock.advance(1);
    assert.ok(
      copies
        .set(PRIMARY)
        .status()
        .copies.every(({ isHealthy }) => isHealthy),
    );
  }
});
