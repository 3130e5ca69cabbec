// A region's copy holds back the lines of its audit log. They must also leave when no further entry comes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { HeldLines } from '../../src/services/history/held-lines.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { type AuditLine, COVERED } from '../../src/wire/staff/audit-log.ts';
import { Copies } from '../support/copies.ts';

test('an idle copy writes the mark of its checkpoint, so that a restart leaves no gap in its audit log', () => {
  const [primary, replica] = [nodeId(6), nodeId(8)];
  const copies = new Copies();
  const written: AuditLine[] = [];
  const held = new HeldLines((line) => written.push(line), new VirtualDisk());
  let reports = 0;
  copies.kill(replica);
  const set = copies.restart(replica, {
    auditLog: (line) => held.hold(line),
    onProgress: () => {
      reports += 1;
      held.release(() => copies.set(replica).standing);
    },
  });
  copies.propose(primary, 5);
  copies.clock.advance(2_000);

  assert.ok(set.takeCheckpoint());
  copies.clock.advance(2_000);
  assert.deepEqual([written.at(-1)?.call, written.at(-1)?.order], [COVERED, set.standing.committed]);

  const before = reports;
  copies.clock.advance(2_000);
  assert.equal(reports, before, 'heartbeats wake nobody');
  copies.healthy();
});
