// `backup --to` names the dangers that a former address leaves behind.
import assert from 'node:assert/strict';
import test from 'node:test';
import { movedBackupNotes } from '../../src/host/growth/moved-backup.ts';

const notesOf = (former: string, to: string): string => movedBackupNotes(former, to).join('\n');

test("a moved backup reminds the operator of the service's address, and an unmoved one doesn't", () => {
  assert.match(notesOf('s3://bucket/game', '/mnt/game'), /your service's --backup/);
  assert.equal(notesOf('s3://bucket/game', 's3://bucket/game'), '');
});

test('only a backup that would be deleted with the former one gets a warning', () => {
  const isWarned = (former: string, to: string): boolean => notesOf(former, to).includes('lies inside');
  assert.ok(isWarned('s3://bucket/game', 's3://bucket/game/2'));
  assert.ok(isWarned('s3://bucket?region=eu-west-1', 's3://bucket/game'));
  assert.ok(isWarned('/mnt/game', '/mnt/game/2'));
  assert.ok(!isWarned('s3://bucket/game', 's3://bucket/game-2'));
  assert.ok(!isWarned('s3://bucket/game', 's3://bucket/game/2?endpoint=https://other.invalid'));
  assert.ok(!isWarned('/mnt/game', '/mnt/game-2'));
});
