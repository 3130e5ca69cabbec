// An etcd cluster of our own on loopback, in a folder of its own: three members, so that one may die.
//
// `engines.ts` starts it. Elections are as etcd has them by default: sooner ones never end on a machine that is busy.
import { join } from 'node:path';
import { Etcd } from '../log/etcd.ts';
import {
  type Engine,
  type ProofFiles,
  securedAddress,
  type ServerProof,
  type StartedEngine,
  writeProof,
} from './engine.ts';
import { findProgram, freePorts, keptPorts, makeServerFolder, startedEngine, startServer } from './server-process.ts';

const HOST = '127.0.0.1';
const MEMBERS = 3;

export const etcd: Engine = {
  purpose: 'log',
  name: 'etcd',
  install: 'apt-get install --no-install-recommends etcd-server',
  find: () => findProgram('etcd'),
  start: (folder, proof) => startEtcd(folder, MEMBERS, {}, proof),
};

/** With another number of members, for a comparison, or settings of etcd's own. */
export async function startEtcd(
  folder: string,
  count: number,
  own: Readonly<Record<string, number | boolean>> = {},
  proof?: ServerProof,
): Promise<StartedEngine> {
  makeServerFolder(folder);
  // Members know each other by their ports for as long as their data is there.
  const ports = await keptPorts(folder, 2 * count);
  const members = ports
    .slice(count)
    .map((peer, place) => ({ name: `member-${place + 1}`, peer, client: ports[place] ?? 0 }));
  const cluster = members.map(({ name, peer }) => `${name}=http://${HOST}:${peer}`).join(',');
  const tlsPorts = proof === undefined ? [] : await freePorts(count);
  const files = proof && writeProof(folder, proof);
  return startedEngine(
    {
      address: `etcd://${members.map(({ client }) => `${HOST}:${client}`).join(',')}`,
      ...(files === undefined ? {} : { secured: securedAddress('etcds://', tlsPorts, files) }),
    },
    members.map(({ name, peer, client }, place) => () => {
      const settings = {
        name,
        'data-dir': join(folder, name),
        'listen-peer-urls': `http://${HOST}:${peer}`,
        'initial-advertise-peer-urls': `http://${HOST}:${peer}`,
        'listen-client-urls': [
          `http://${HOST}:${client}`,
          ...tlsPorts.slice(place, place + 1).map((port) => `https://${HOST}:${port}`),
        ].join(),
        'advertise-client-urls': `http://${HOST}:${client}`,
        'initial-cluster': cluster,
        'auto-compaction-mode': 'revision',
        'auto-compaction-retention': 10_000,
        'log-level': 'warn',
        ...(files && tlsSettings(files)),
        ...own,
      };
      return startServer({
        name: 'etcd',
        file: findProgram('etcd') ?? 'etcd',
        args: Object.entries(settings).map(([flag, value]) => `--${flag}=${value}`),
        folder,
        logName: `${name}.log`,
        isReady: () => answers(`etcd://${HOST}:${client}`),
      });
    }),
  );
}

/** Whoever comes by TLS has a certificate of the same authority. */
function tlsSettings({ ca, cert, key }: ProofFiles): Readonly<Record<string, string>> {
  return { 'client-cert-auth': 'true', 'trusted-ca-file': ca, 'cert-file': cert, 'key-file': key };
}

/** It answers once it has found a leader. */
async function answers(address: string): Promise<boolean> {
  const server = new Etcd(address);
  const answer = await server.log('none', 'none').read(0);
  server.close();
  return answer.kind === 'done';
}
