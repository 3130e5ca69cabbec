import assert from 'node:assert/strict';
import test from 'node:test';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { AuditRoom } from '../../../src/services/history/audit-room.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const HOUR_MS = 3_600_000;

/** A disk of 100 GB on which nodes write so much an hour, one of them an audit log of 5 GB. */
function diskThatFills(gigabytesAnHour: number, auditLogBytes = 5e9) {
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  const beganMs = clock.monotonicMs();
  const room = new AuditRoom({
    clock,
    troubles,
    look: () => ({
      auditLogBytes,
      freeBytes: 100e9 - ((clock.monotonicMs() - beganMs) / HOUR_MS) * gigabytesAnHour * 1e9,
    }),
  });
  room.start();
  return {
    said: () => troubles.list().map(({ text }) => text),
    hours(count: number) {
      clock.advance(count * HOUR_MS);
    },
  };
}

test('an operator is warned two weeks before the disk under an audit log is full, and told what makes room', () => {
  const { hours, said } = diskThatFills(0.2);
  hours(24);
  assert.deepEqual(said(), [], '95 GB left, for 20 days');
  hours(6 * 24);
  assert.deepEqual(said(), [
    'the audit log takes 5.0 GB, and the disk has 66.4 GB left: it is full in about 13 days. ' +
      'Make room with bluemarble world archive --trim, or give this node a larger disk',
  ]);
});

test('a disk that stands still is no trouble, nor one that something else fills', () => {
  const [still, other] = [diskThatFills(0), diskThatFills(1, 1e6)];
  for (const { hours, said } of [still, other]) {
    hours(48);
    assert.deepEqual(said(), []);
  }
});
