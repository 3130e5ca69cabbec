// Describes each kind of server that `bluemarble world engines up` can start.

import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
export interface Engine {
  /** What the world uses it for: the field under `engines` in a topology. */
  readonly purpose: 'archive' | 'events' | 'cache' | 'log';
  readonly name: string;
  /** What brings it to a Debian machine. */
  readonly install: string;
  /** Where its program lies; `undefined` where it is not installed. */
  readonly find: () => string | undefined;
  /** In a folder of its own, where it finds what it kept; with a proof, by TLS as well. Throws `StartError`. */
  readonly start: (folder: string, proof?: ServerProof) => Promise<StartedEngine>;
}

/** Told of a server that has ended by itself; `left`: so many of the same engine still run. */
export type LostServer = (lost: { readonly lastWords: string; readonly left: number }) => void;

export interface StartedEngine {
  /** As a topology names it. */
  readonly address: string;
  /** Of the same servers by TLS; `undefined` where they were started without a proof. */
  readonly secured?: string;
  stop(): Promise<void>;
  onLost(notify: LostServer): void;
  /** For drills: ends its servers, or one of several, as a crash would. */
  crash(server?: number): Promise<void>;
  /** Starts what has crashed again, at the same address. */
  restart(): Promise<void>;
  /** For drills: its servers, or one of several, stand still, with their connections open. */
  pause(server?: number): Promise<void>;
  /** All go on. */
  resume(): Promise<void>;
}

// The certificate with which a server of ours speaks TLS, for tests of what a world does by TLS.

/** In PEM. Servers use it among themselves, too, and want others to show one of the same authority. */
export interface ServerProof {
  readonly authority: string;
  /** For `localhost`. */
  readonly certificate: string;
  readonly key: string;
}

export interface ProofFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  /** Certificate and key in one. */
  readonly pair: string;
}

/** Readable to their owner alone: to this user where one is given. */
export function writeProof(
  folder: string,
  { authority, certificate, key }: ServerProof,
  user?: { readonly uid: number; readonly gid: number },
): ProofFiles {
  const files = {
    ca: join(folder, 'ca.crt'),
    cert: join(folder, 'server.crt'),
    key: join(folder, 'server.key'),
    pair: join(folder, 'server.pem'),
  };
  const texts = { ca: authority, cert: certificate, key, pair: `${key}${certificate}` };
  for (const name of ['ca', 'cert', 'key', 'pair'] as const) {
    writeFileSync(files[name], texts[name], { mode: 0o600 });
    if (user !== undefined) chownSync(files[name], user.uid, user.gid);
  }
  return files;
}

/** The address of servers on this machine by TLS, with what a client needs for it. */
export function securedAddress(before: string, ports: readonly number[], { ca, cert, key }: ProofFiles): string {
  const parameters = new URLSearchParams({ ca, cert, key }).toString();
  return `${before}${ports.map((port) => `localhost:${port}`).join(',')}?${parameters}`;
}
