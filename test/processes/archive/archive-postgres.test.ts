// The archive in a real PostgreSQL server, which stands still, is full, waits for its standbys, or does not let us in.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import pg from 'pg';
import { openArchive } from '../../../src/adapters/archive/open.ts';
import { postgres } from '../../../src/adapters/servers/postgres.ts';
import { freePorts } from '../../../src/adapters/servers/server-process.ts';
import type { EngineAnswer } from '../../../src/runtime/ports.ts';
import type { AuditLine } from '../../../src/wire/staff/audit-log.ts';
import { type ArchiveBench, batchOf, LINES, testArchiveContract, valueOf } from '../../support/archive-contract.ts';
import { testSumsContract } from '../../support/daily-sums-contract.ts';
import { withEngine } from '../../support/engines.ts';
import { pgbouncer, startPgbouncer } from '../../support/pgbouncer.ts';
import { testTlsContract } from '../../support/tls-contract.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { assertArchived } from '../../support/home-books.ts';

const isRequired = process.env['REQUIRE_ENGINES'] !== undefined;

await withEngine(postgres, (started) => {
  const { address } = started;
  const open = (world = 'a-world', at = address) => openArchive(at, { folder: '/', world });
  const ask = async (query: string): Promise<readonly Record<string, unknown>[]> => {
    const client = new pg.Client(address);
    client.setTypeParser(20, Number);
    await client.connect();
    try {
      return (await client.query(query)).rows;
    } finally {
      await client.end();
    }
  };
  const reset = async (): Promise<void> => void (await ask('drop schema public cascade; create schema public'));
  const why = <Value>(answer: EngineAnswer<Value>): string =>
    answer.kind === 'done' ? 'it is done' : `${answer.kind}: ${answer.why}`;
  const benchAt = (at: string): ArchiveBench => ({
    open: (world, stock) => openArchive(at, { folder: '/', world, stock }),
    ask,
    reset,
  });
  testArchiveContract('postgres', () => benchAt(address));
  testSumsContract('postgres', () => benchAt(address));
  testArchiveContract('postgres by TLS', () => benchAt(started.secured));
  test('PostgreSQL merges the rows of shards with homes', async (t) => {
    await reset();
    const archive = await open();
    t.after(() => archive.close());
    await assertArchived(archive);
  });
  testTlsContract('postgres', started, async (at) => {
    await reset();
    const archive = await open('a-world', at);
    return {
      async why() {
        const answer = await archive.places();
        return answer.kind === 'done' ? undefined : answer.why;
      },
      close: () => archive.close(),
    };
  });

  test(
    'the archive works behind PgBouncer, whichever connection each transaction gets',
    { skip: pgbouncer === undefined && !isRequired && 'pgbouncer is not installed' },
    async (t) => {
      await reset();
      const pooled = await startPgbouncer(t, address);
      const archives = await Promise.all(Array.from({ length: 5 }, () => open('a-world', pooled)));
      t.after(() => Promise.all(archives.map((archive) => archive.close())));
      // Five take turns on three connections.
      const logs = archives.map((_, place) => `log-${place}`);
      await Promise.all(
        archives.map(async (archive, place) => {
          for (const [at, line] of LINES.entries())
            valueOf(await archive.take(batchOf([line], LINES[at - 1]?.order ?? 0, logs[place])));
        }),
      );
      assert.deepEqual(
        (await ask('select log from places order by log')).map(({ log }) => log),
        logs,
      );
      // What they set for themselves is nobody else's.
      const other = new pg.Client(pooled);
      await other.connect();
      for (let count = 0; count < 5; count++) {
        assert.deepEqual((await other.query('show statement_timeout')).rows, [{ statement_timeout: '0' }]);
      }
      await other.end();
    },
  );

  test('of several servers in one address the one that takes something is used, though others are gone or standbys', async (t) => {
    await reset();
    const { username, host } = new URL(address);
    await ask('create role reader login; alter role reader set default_transaction_read_only = on');
    const [gone = 0] = await freePorts(1);
    const archive = await open('a-world', `postgres://${username}@127.0.0.1:${gone},${host}/postgres`);
    t.after(() => archive.close());
    assert.equal(valueOf(await archive.take(batchOf(LINES, 0))), true);
    const standbys = await open('a-world', `postgres://reader@127.0.0.1:${gone},${host}/postgres`);
    t.after(() => standbys.close());
    assert.match(why(await standbys.places()), /^unavailable: connect ECONNREFUSED .*; its server is a standby/);
    await assert.rejects(
      open('a-world', 'postgres://user:pass#word@127.0.0.1/postgres'),
      (cause: Error) => /# as %23/.test(cause.message) && !cause.message.includes('word@'),
    );
  });

  test('nothing that a feature of a studio says of its things stops the archive of a log', async (t) => {
    await reset();
    const archive = await open();
    t.after(() => archive.close());
    // Nothing in it repeats, so that the server can't make it shorter.
    const long = (seed: string): string =>
      Array.from({ length: 200 }, (_, place) => createHash('sha256').update(`${seed}${place}`).digest('base64')).join(
        '',
      );
    const fact = (of: string, key: string | number, gold: number | string) => ({ of, key, row: { gold } });
    const line = (order: number, facts: AuditLine['facts'] = []): AuditLine => ({
      order,
      atMs: 1_766_372_345_123 + order,
      call: '',
      player: 0,
      commandId: '',
      moves: [],
      facts,
    });
    const shared = long('shared');
    const facts = [
      fact('castles', shared, 1),
      fact('castles', `${shared}!`, 2),
      fact('guilds', 'a name', 3),
      fact('guilds', 7, 4),
      fact('guilds', 8, 'much'),
    ];
    assert.equal(valueOf(await archive.take(batchOf([line(1, facts)], 0))), true);
    assert.equal(
      valueOf(
        await archive.take(
          batchOf([line(2, [fact('castles', shared, 5), { of: 'castles', key: `${shared}!`, row: null }])], 1),
        ),
      ),
      true,
    );
    assert.deepEqual(await ask("select row ->> 'gold' as gold from things"), [{ gold: '5' }]);
    assert.deepEqual(await ask('select guild, gold from guilds'), [{ guild: 7, gold: 4 }]);
    // What was left out is told of.
    assert.deepEqual(await ask('select after_place, place from gaps'), [{ after_place: 0, place: 1 }]);
  });

  test('a commit whose standbys are gone is uncertain after a while, and nothing is entered twice', async (t) => {
    await reset();
    const archive = await open();
    t.after(() => archive.close());
    const [first, ...others] = LINES;
    assert.ok(first !== undefined);
    valueOf(await archive.take(batchOf([first], 0)));
    await ask("alter system set synchronous_standby_names = 'gone'");
    await ask('select pg_reload_conf()');
    // Its processes hear of that one after the other.
    let after = 0;
    const waits = await waitUntil('it waits for them', async () => {
      const answer = await archive.take({ log: 'other', after, upTo: (after += 1), atMs: 0, lines: [] });
      return answer.kind !== 'done' && answer;
    });
    assert.match(why(waits), /^uncertain: .*perhaps its synchronous standbys are gone/);
    await ask('alter system reset synchronous_standby_names');
    await ask('select pg_reload_conf()');
    // Whoever asks for the place goes on where the archive is.
    const { place = 0 } = valueOf(await archive.places()).get('economy') ?? {};
    assert.equal(valueOf(await archive.take(batchOf(others, place))), true);
    assert.deepEqual(await ask('select player, gold from balances where player > 0 order by player'), [
      { player: 1, gold: 960 },
      { player: 2, gold: 40 },
    ]);
  });

  test('a full disk enters nothing, and all of it once there is room', async (t) => {
    await reset();
    const archive = await open();
    t.after(() => archive.close());
    valueOf(await archive.places());
    await ask(`create function full_disk() returns trigger language plpgsql as $$
      begin raise exception 'could not extend file: No space left on device' using errcode = 'disk_full'; end $$;
      create trigger full_disk before insert on items execute function full_disk()`);
    assert.equal(
      why(await archive.take(batchOf(LINES, 0))),
      'unavailable: could not extend file: No space left on device',
    );
    assert.deepEqual([...valueOf(await archive.places())], []);
    await ask('drop trigger full_disk on items');
    assert.equal(valueOf(await archive.take(batchOf(LINES, 0))), true);
  });

  test('a server that stands still, and one that does not know the password, are told of', async (t) => {
    const [{ hba_file: file }] = (await ask('show hba_file')) as [{ hba_file: string }];
    await ask("create role guest login password 'right'");
    writeFileSync(file, `host all guest 127.0.0.1/32 scram-sha-256\n${readFileSync(file, 'utf8')}`);
    await ask('select pg_reload_conf()');
    const as = (password: string) => open('a-world', address.replace('bluemarble@', `guest:${password}@`));
    const wrong = await as('wrong');
    t.after(() => wrong.close());
    await waitUntil(
      'it wants a password',
      async () => why(await wrong.places()) === 'unavailable: password authentication failed for user "guest"',
    );
    await started.pause();
    const still = await open();
    t.after(() => still.close());
    assert.match(why(await still.places()), /^unavailable: /);
    await started.resume();
    await waitUntil('it answers again', async () => (await still.places()).kind === 'done');
  });
});
