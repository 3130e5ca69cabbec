// A PostgreSQL server of our own on loopback, in a folder of its own.
//
// `engines.ts` starts it. Who may use this machine may use it: it has no password, and listens on 127.0.0.1 alone.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { missingDriver } from '../node/keys/engine-tls.ts';
import { type Engine, type ProofFiles, type ServerProof, type StartedEngine, writeProof } from './engine.ts';
import {
  findProgram,
  keptPorts,
  makeServerFolder,
  runOnce,
  type Server,
  startedEngine,
  startServer,
  userFor,
} from './server-process.ts';

const NAME = 'PostgreSQL';
/** Debian keeps the programs of each version apart. */
const VERSIONS = '/usr/lib/postgresql';

export const postgres: Engine = {
  purpose: 'archive',
  name: 'postgres',
  install: 'apt-get install --no-install-recommends postgresql',
  find: () => program('postgres'),
  start,
};

async function start(folder: string, proof?: ServerProof): Promise<StartedEngine> {
  const [server, setUp] = [program('postgres') ?? 'postgres', program('initdb') ?? 'initdb'];
  const user = userFor(['postgres', 'nobody']);
  makeServerFolder(folder, user);
  const data = join(folder, 'data');
  if (!existsSync(join(data, 'PG_VERSION'))) {
    const args = ['--pgdata', data, '--username', 'bluemarble', '--auth', 'trust', '--encoding', 'UTF8', '--no-locale'];
    runOnce({ name: NAME, file: setUp, args: [...args, '--no-sync'], folder, user });
  }
  const [port = 0] = await keptPorts(folder, 1);
  const files = proof && writeProof(folder, proof, user);
  const tls = files && { ssl: 'on', ssl_ca_file: files.ca, ssl_cert_file: files.cert, ssl_key_file: files.key };
  const settings = {
    listen_addresses: '127.0.0.1',
    port,
    unix_socket_directories: folder,
    max_connections: 50,
    ...tls,
  };
  const run = (): Promise<Server> =>
    startServer({
      name: NAME,
      file: server,
      args: ['-D', data, ...Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`])],
      folder,
      user,
      // "Fast" shutdown: it waits for no client.
      endBy: 'INT',
      isReady: () => answers(port),
    });
  const secured = files && { secured: `postgres://bluemarble@localhost:${port}/postgres?${parametersOf(files)}` };
  return startedEngine({ address: `postgres://bluemarble@127.0.0.1:${port}/postgres`, ...secured }, [run]);
}

function parametersOf({ ca, cert, key }: ProofFiles): string {
  return new URLSearchParams({ sslmode: 'verify-full', sslrootcert: ca, sslcert: cert, sslkey: key }).toString();
}

/** It takes connections before it takes questions: this asks one. */
async function answers(port: number): Promise<boolean> {
  const { default: driver } = await import('pg').catch(missingDriver('pg', '`world engines up postgres`'));
  const client = new driver.Client({ host: '127.0.0.1', port, user: 'bluemarble', database: 'postgres' });
  client.on('error', () => {});
  try {
    await client.connect();
    await client.end();
    return true;
  } catch {
    return false;
  }
}

function program(name: string): string | undefined {
  const versions = existsSync(VERSIONS) ? readdirSync(VERSIONS).sort((a, b) => Number(b) - Number(a)) : [];
  return findProgram(
    name,
    versions.map((version) => join(VERSIONS, version, 'bin')),
  );
}
