// A world whose books are entered in a real PostgreSQL, which is killed while players trade.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import pg from 'pg';
import test from 'node:test';
import { holderOf } from '../../../src/adapters/node/files/data-folder.ts';
import { postgres } from '../../../src/adapters/servers/postgres.ts';
import { type GroupAuditLine, storyOf } from '../../../src/host/audit/audit-lines.ts';
import { withEngine } from '../../support/engines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, order, traded, until, upSixNodes } from '../../support/real-world.ts';
import { readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';

function bluemarble(...words: readonly string[]): string {
  const { stdout, stderr, status } = spawnSync(process.execPath, [...PROGRAM, ...words], { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  return stdout;
}

await withEngine(postgres, (started) => {
  const { address } = started;
  test(
    'players do not notice that the archive dies, and it has all once it is back',
    { skip: untilNight },
    async (t) => {
      const { world } = await upSixNodes(t, '--players', '20', '--engine', `archive=${address}`);
      await until(world, (view) => traded(10)(view) && (view.archive?.length ?? 0) > 0);
      await started.crash();
      const { crowd } = await until(world, ({ troubles }) => troubles.some(({ about }) => about === 'archive'));
      await order(world, { kind: 'kill', nodes: ['leader:economy'] });
      await until(world, traded((crowd?.trades ?? 0) + 20));
      await started.restart();
      await until(world, (view) => !view.troubles.some(({ about }) => about === 'archive'));
      // In a stopped world, `audit` warns of a member that has crashed and never come back.
      const members = ['global-1', 'global-2', 'global-3'];
      const folders = members.map((name) => `${world.folder}/${name}`);
      const killed = members.filter((name) => holderOf(`${world.folder}/${name}`) === undefined);
      await order(world, { kind: 'restart', nodes: killed }, allUp);
      await until(world, allUp);
      assert.equal(await end(world, 'SIGTERM'), 0);

      const [item] = JSON.parse(bluemarble('world', 'archive', '--data', world.folder, '--json')) as readonly unknown[];
      assert.ok(item !== undefined);
      const client = new pg.Client(address);
      await client.connect();
      const { rows } = await client.query(
        'select item from moves where item > 0 group by item order by count(*) desc limit 1',
      );
      const sums = await client.query('select sum(gold)::int as sum, count(*)::int as players from balances');
      await client.end();
      assert.equal(sums.rows[0]?.sum, 0);
      const id = Number(rows[0]?.item);
      const story = JSON.parse(
        bluemarble('world', 'audit', 'item', `${id}`, '--data', world.folder, '--json'),
      ) as readonly GroupAuditLine[];
      assert.deepEqual(story, storyOf({ kind: 'item', id }, linesOfNodes(folders)));
      assert.ok(story.length > 1);
    },
  );
});

function linesOfNodes(folders: readonly string[]): readonly GroupAuditLine[] {
  return folders.flatMap((folder) => [...readAuditLog(folder)].map(({ group, line }) => ({ group, ...line })));
}
