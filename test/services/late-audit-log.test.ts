// A world that was there before its books: the archive has a row for everything in it all the same.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test from 'node:test';
import { openSqliteArchive } from '../../src/adapters/archive/sqlite.ts';
import { AuditLogReader, openAuditLog } from '../../src/adapters/node/audit/audit-log-file.ts';
import { Projector } from '../../src/host/archive/projector.ts';
import { lateAuditLog } from '../../src/services/groups/group-opener.ts';
import { markOf, RESUMED } from '../../src/wire/staff/audit-log.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { holdings } from '../../src/system/holdings.ts';
import { names } from '../../src/system/names.ts';
import { trade } from '../../src/system/trade.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { valueOf } from '../support/archive-contract.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { waitUntil } from '../support/wait-until.ts';

test('things from before the books are in the archive as they were, and go on from there', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'bm-late-'));
  const archive = openSqliteArchive(join(home, 'archive.db'), 'a-world');
  t.after(async () => {
    await archive.close();
    rmSync(home, { recursive: true, force: true });
  });
  const group = new AskedGroup([names, guilds, holdings, trade]);
  for (const player of [1, 2]) group.ask(player, 'holdings.open');
  group.ask(1, 'names.claim', { name: 'Ada' });
  group.ask(1, 'guilds.found', { name: 'Masons' });
  group.ask(1, 'trade.give', { to: 2, gold: 40, items: [1] });

  const books = openAuditLog(home, 'economy', (cause) => assert.fail(String(cause)));
  const featureVersion = createVersionedMachine(onlyThese(group.features), NOWHERE, undefined, books);
  featureVersion.machine.restore(group.machine.snapshot());
  const late = lateAuditLog(books, featureVersion);
  late.notify?.(markOf(RESUMED, group.index, group.timeMs));
  late.begun();
  group.machine = featureVersion.machine;
  group.ask(2, 'trade.give', { to: 1, gold: 15, items: [] });

  const projector = new Projector({
    archive,
    readers: [new AuditLogReader(home)],
    isOurs: () => true,
    mayPassGap: () => true,
  });
  await waitUntil('all of it is entered', async () => valueOf(await projector.round())[0]?.place === group.index);
  const database = new DatabaseSync(join(home, 'archive.db'));
  const ask = (query: string): readonly unknown[] =>
    database
      .prepare(query)
      .all()
      .map((row) => ({ ...row }));
  assert.deepEqual(ask('select player, gold from balances order by player'), [
    { player: 0, gold: -2_000 },
    { player: 1, gold: 975 },
    { player: 2, gold: 1_025 },
  ]);
  assert.deepEqual(ask('select owner, count(*) as count from items group by owner'), [
    { owner: 1, count: 2 },
    { owner: 2, count: 4 },
  ]);
  assert.deepEqual(ask('select player, name from names'), [{ player: 1, name: 'Ada' }]);
  assert.deepEqual(ask('select name, leader from guilds'), [{ name: 'Masons', leader: 1 }]);
  assert.deepEqual(ask('select place, from_player from moves'), [{ place: group.index, from_player: 2 }]);
  database.close();
});
