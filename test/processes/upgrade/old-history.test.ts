// The regions of the first release show by themselves that their history begins late.
import assert from 'node:assert/strict';
import test from 'node:test';
import { missingHistory } from '../../../src/host/audit/missing-history.ts';
import { saidBefore } from '../../../src/host/audit/said-before.ts';
import { unpack } from '../../released/archive.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

test("chat from before the audit log is no fault, even without a group's mark", async (t) => {
  const folder = folderOf(t);
  unpack('8791e2f-ended', folder);
  await until(up(t, folder, '--port', String(await freeBasePort())), allUp);
  const spans = async () => (await saidBefore(folder, 1)).spans;
  await waitUntil('a region has written its mark', async () => (await spans()).some(({ after }) => after > 0));
  const { missing, expected } = missingHistory(await spans(), []);
  assert.deepEqual(missing, []);
  assert.match(expected.join(), /begins later/);
});
