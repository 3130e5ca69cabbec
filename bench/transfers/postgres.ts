// PostgreSQL with four standbys. A commit waits until the primary and any two standbys have it on disk.
//
// Clients connect to the primary without a gateway, and a transfer is one call of a prepared function.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import pg from 'pg';
import { postgres } from '../../src/adapters/servers/postgres.ts';
import { freePorts, runOnce, startServer, userFor } from '../../src/adapters/servers/server-process.ts';
import type { Ending } from '../../test/support/players.ts';
import { waitUntil } from '../../test/support/wait-until.ts';
import { ACCOUNTS, type Bank, OPENING_BALANCE, type Side } from './side.ts';

const STANDBYS = 4;
const LINKS_MAX = 64;
const SCHEMA = `
  create table accounts (id int primary key, balance bigint not null check (balance >= 0)) with (fillfactor = 80);
  insert into accounts select id, ${OPENING_BALANCE} from generate_series(0, ${ACCOUNTS - 1}) id;
  analyze accounts;
  -- Rows are locked in the order of their keys, so that no two transfers deadlock.
  create function transfer(giver int, taker int, amount int) returns void language plpgsql as $$ begin
    update accounts set balance = balance + amount * sign(giver - taker)::int where id = least(giver, taker);
    update accounts set balance = balance - amount * sign(giver - taker)::int where id = greatest(giver, taker);
  end $$;`;

export const postgresSide: Side = { name: 'PostgreSQL', linksMax: LINKS_MAX, start };

async function start(ending: Ending): Promise<Bank> {
  const port = await startCluster(ending);
  const open = async (): Promise<pg.Client> => {
    const client = await clientOf(port);
    ending.after(() => client.end());
    return client;
  };
  const owner = await open();
  await waitUntil('all standbys take part in commits', async () => {
    const { rowCount } = await owner.query("select from pg_stat_replication where sync_state = 'quorum'");
    return rowCount === STANDBYS;
  });
  await owner.query(SCHEMA);
  return {
    pids: [],
    async connect() {
      const client = await open();
      return async (from, to) => {
        await client.query({ name: 'transfer', text: 'select transfer($1, $2, 1)', values: [from, to] });
        return true;
      };
    },
    async balances() {
      const { rows } = await owner.query<{ balance: string }>('select balance from accounts order by id');
      return rows.map(({ balance }) => Number(balance));
    },
  };
}

/** Returns the primary's port. */
async function startCluster(ending: Ending): Promise<number> {
  const file = postgres.find();
  if (file === undefined) throw new Error(`PostgreSQL isn't installed. Run \`${postgres.install}\`.`);
  const folder = mkdtempSync(join(tmpdir(), 'bm-postgres-'));
  ending.after(() => rmSync(folder, { recursive: true, force: true }));
  // Root may not run the server, so another user must be able to write here.
  chmodSync(folder, 0o777);
  const common = { name: 'PostgreSQL', folder, user: userFor(['postgres', 'nobody']) };
  const ports = await freePorts(1 + STANDBYS);
  const [primary = 0] = ports;
  for (const port of ports) {
    const data = ['-D', join(folder, String(port))];
    const [tool, ...args] =
      port === primary
        ? ['initdb', '-U', 'bench', '--auth', 'trust', '--no-locale']
        : ['pg_basebackup', '-U', 'bench', '-h', '127.0.0.1', '-p', String(primary), '-R', '--checkpoint', 'fast'];
    runOnce({ ...common, file: join(dirname(file), tool), args: [...data, ...args] });
    const settings = [
      `port=${port}`,
      'listen_addresses=127.0.0.1',
      'unix_socket_directories=',
      'synchronous_standby_names=ANY 2 (*)',
    ].flatMap((setting) => ['-c', setting]);
    const isReady = (): Promise<boolean> => answers(port);
    const server = await startServer({ ...common, file, args: [...data, ...settings], endBy: 'INT', isReady });
    ending.after(() => server.stop());
  }
  return primary;
}

async function clientOf(port: number): Promise<pg.Client> {
  const client = new pg.Client({ host: '127.0.0.1', port, user: 'bench', database: 'postgres' });
  await client.on('error', () => {}).connect();
  return client;
}

function answers(port: number): Promise<boolean> {
  return clientOf(port).then(
    (client) => client.end().then(() => true),
    () => false,
  );
}
