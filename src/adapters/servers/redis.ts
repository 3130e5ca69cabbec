// A Redis Cluster of our own on loopback, in a folder of its own: three masters, each with a replica.
//
// `engines.ts` starts it.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { missingDriver } from '../node/keys/engine-tls.ts';
import {
  type Engine,
  type ProofFiles,
  securedAddress,
  type ServerProof,
  type StartedEngine,
  writeProof,
} from './engine.ts';
import { findProgram, keptPorts, makeServerFolder, runOnce, startedEngine, startServer } from './server-process.ts';

const NAME = 'Redis';
const HOST = '127.0.0.1';
const NODES = 6;
/** Above the ports of nodes lie those on which they speak with each other. */
const BUS = 10_000;
const POLL_MS = 50;
const SETTINGS = {
  'cluster-enabled': 'yes',
  'cluster-node-timeout': 2_000,
  'repl-diskless-sync-delay': 0,
  'maxmemory-policy': 'noeviction',
  save: '',
} as const;

export const redis: Engine = {
  purpose: 'cache',
  name: 'redis',
  install: 'apt-get install --no-install-recommends redis-server',
  find: () => findProgram('redis-server'),
  start,
};

async function start(folder: string, proof?: ServerProof): Promise<StartedEngine> {
  makeServerFolder(folder);
  const kept = await keptPorts(folder, 2 * NODES, BUS);
  const [ports, tlsPorts] = [kept.slice(0, NODES), kept.slice(NODES)];
  const files = proof && writeProof(folder, proof);
  // It keeps nothing from one start to the next.
  for (const place of ports.keys()) rmSync(folderOf(folder, place), { recursive: true, force: true });
  const engine = await startedEngine(
    {
      address: `redis://${ports.map((port) => `${HOST}:${port}`).join(',')}`,
      ...(files === undefined ? {} : { secured: securedAddress('rediss://', tlsPorts, files) }),
    },
    ports.map((port, place) => () => {
      const own = folderOf(folder, place);
      makeServerFolder(own);
      const settings = {
        ...SETTINGS,
        port,
        bind: HOST,
        dir: own,
        ...(files && tlsSettings(files, tlsPorts[place] ?? 0)),
      };
      const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
      return startServer({
        name: NAME,
        file: findProgram('redis-server') ?? '',
        args,
        folder: own,
        isReady: () => ask(port, 'ping', 'PONG'),
      });
    }),
  );
  try {
    // They speak with each other above the port at which others come by TLS, where they have one.
    const nodes = (files === undefined ? ports : tlsPorts).map((port) => `${HOST}:${port}`);
    const tls = files === undefined ? [] : ['--tls', '--cacert', files.ca, '--cert', files.cert, '--key', files.key];
    const words = [...tls, '--cluster', 'create', ...nodes, '--cluster-replicas', '1', '--cluster-yes'];
    runOnce({ name: NAME, file: findProgram('redis-cli') ?? 'redis-cli', args: words, folder });
    // A replica that has nothing yet can take nothing over.
    const isWhole = async (port: number): Promise<boolean> =>
      (await ask(port, 'cluster', 'cluster_state:ok')) && !(await ask(port, 'replication', 'master_link_status:down'));
    for (const port of ports) while (!(await isWhole(port))) await pause(POLL_MS);
    return engine;
  } catch (cause) {
    await engine.stop();
    throw cause;
  }
}

function folderOf(folder: string, place: number): string {
  return join(folder, `node-${place + 1}`);
}

function tlsSettings({ ca, cert, key }: ProofFiles, port: number): Readonly<Record<string, string | number>> {
  return {
    'tls-port': port,
    'tls-cluster': 'yes',
    'tls-replication': 'yes',
    'tls-ca-cert-file': ca,
    'tls-cert-file': cert,
    'tls-key-file': key,
  };
}

async function ask(port: number, question: 'ping' | 'cluster' | 'replication', wanted: string): Promise<boolean> {
  const { Redis } = await import('ioredis').catch(missingDriver('ioredis', '`world engines up redis`'));
  const client = new Redis({ host: HOST, port, lazyConnect: true, retryStrategy: () => null, commandTimeout: 2_000 });
  client.on('error', () => {});
  try {
    await client.connect();
    const said =
      question === 'ping' ? client.ping() : question === 'cluster' ? client.cluster('INFO') : client.info(question);
    return String(await said).includes(wanted);
  } catch {
    return false;
  } finally {
    client.disconnect();
  }
}
