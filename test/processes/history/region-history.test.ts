// A real node trims the audit logs of its regions by itself.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { auditFileOf, trimmedLogsIn } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { COVERED, encodeLine, markOf } from '../../../src/wire/staff/audit-log.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { unpacked } from '../../support/unpacked-backup.ts';

test('a node trims to the limit of `up`, and a backup keeps the limit', { skip: untilNight }, async (t) => {
  const { world } = await upSixNodes(t, '--region-history', '0MB', '--json');
  await until(world, allUp);
  const folder = join(world.folder, 'east');
  const fileAt = (position: number): string => auditFileOf(folder, 'east-99', position);
  for (const position of [10, 20]) writeFileSync(fileAt(position), encodeLine(markOf(COVERED, position, 0)));
  await order(world, { kind: 'kill', nodes: ['east'] });
  await order(world, { kind: 'restart', nodes: ['east'] });
  const log = join(folder, 'log.jsonl');
  await waitUntil('the node has trimmed', () => readFileSync(log, 'utf8').includes('audit-log-trimmed'));
  assert.deepEqual([existsSync(fileAt(10)), existsSync(fileAt(20))], [false, true]);
  assert.deepEqual(trimmedLogsIn(folder), ['east-99']);
  await until(world, allUp);
  assert.equal(await end(world, 'SIGTERM'), 0);

  const backup = join(world.folder, '..', 'backup');
  const { code, err } = await runCommand(['backup', backup, '--data', world.folder]);
  assert.equal(code, 0, err);
  assert.equal(findWorld(await unpacked(t, backup))?.regionHistoryBytes, 0);
});
