// Carries requests over HTTPS to a world's supervisors, from other supervisors and from remote operators.
//
// `host/machines` calls, and each machine's supervisor serves. Both ends must show a certificate of the world's
// authority. Requests and answers are JSON, which only the host interprets.
import type { X509Certificate } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Agent, createServer, request, type Server } from 'node:https';
import { checkServerIdentity, type PeerCertificate, type TLSSocket } from 'node:tls';

import {
  AUTHORITY_FILE,
  type CertificateHolder,
  type Certificates,
  certifiedName,
  generationOf,
  holderOf,
  OPERATOR,
} from '../keys/certificates.ts';
import { certificatesIn } from '../keys/tls-files.ts';
import { trackConnections } from '../open-connections.ts';
import type { ControlAnswer } from '../processes/control.ts';
import { listen } from './listen.ts';

const VERSION = 'TLSv1.3';
export const QUESTION_BYTES_MAX: number = 4 * 1024 * 1024;
const ANSWER_BYTES_MAX: number = 64 * 1024 * 1024;
const CONNECTIONS_MAX = 256;
/** Supervisors ask each other every second: their connections stay. */
const IDLE_MS_MAX = 30_000;
/** TLS gives a caller no better sign that the server doesn't trust its authority. */
export const HUNG_UP = "it hangs up, and may not trust this machine's certificate";
const JSON_TYPE = 'application/json';

type Shown = Pick<Certificates, 'credentials'>;

/** `holder` has an empty name if the certificate names no node, or if its authority counts no more. */
export type AnswerHolder = (question: unknown, holder: CertificateHolder) => Promise<unknown>;

export interface MachineServerPlan {
  /** The addresses of this machine at which others know nodes of it. */
  readonly hosts: readonly string[];
  readonly port: number;
  readonly certificates: Shown;
}

export interface MachineServer {
  close(): Promise<void>;
}

/** `answer` never rejects. Throws `StartError` when the port can't be opened. */
export async function openMachineServer(
  { hosts, port, certificates }: MachineServerPlan,
  answer: AnswerHolder,
): Promise<MachineServer> {
  const servers = new Map<Server, () => void>();
  const close = async (): Promise<void> => {
    for (const [server, endConnections] of servers) {
      server.close();
      endConnections();
    }
  };
  try {
    for (const host of hosts) {
      const server = serverWith(certificates, answer);
      const endConnections = trackConnections(server);
      await listen(server, { host, port, setting: 'operatorPort in the topology' });
      servers.set(server, endConnections);
    }
  } catch (cause) {
    await close();
    throw cause;
  }
  return { close };
}

function serverWith(certificates: Shown, answer: AnswerHolder): Server {
  let shown = certificates.credentials;
  const authorities = new Authorities(shown.ca);
  const strict = { minVersion: VERSION, requestCert: true, rejectUnauthorized: true } as const;
  const server = createServer({ ...shown, ...strict, keepAliveTimeout: IDLE_MS_MAX }, (question, response) => {
    authorities.follow(certificates.credentials.ca);
    const peer = (question.socket as TLSSocket).getPeerX509Certificate();
    const name = peer === undefined || authorities.hasDropped(peer) ? '' : (holderOf(peer.subjectAltName)?.name ?? '');
    void serveOne(question, response, (asked) => answer(asked, { name, generation: generationOf(peer) }));
  });
  server.maxConnections = CONNECTIONS_MAX;
  // Before TLS begins on it.
  server.prependListener('connection', () => {
    const { credentials } = certificates;
    if (credentials !== shown) server.setSecureContext({ ...credentials, minVersion: VERSION });
    shown = credentials;
    authorities.follow(credentials.ca);
  });
  // Whoever is not believed is told by TLS itself.
  server.on('tlsClientError', () => undefined);
  return server;
}

/** Remembers the authorities that a server has trusted. TLS checks only new connections, and an open one can last. */
class Authorities {
  #text = '';
  #trusted: readonly X509Certificate[] = [];
  #dropped: readonly X509Certificate[] = [];

  constructor(text: string) {
    this.follow(text);
  }

  follow(text: string): void {
    if (text === this.#text) return;
    const trusted = certificatesIn(text, AUTHORITY_FILE);
    const isGone = ({ publicKey }: X509Certificate): boolean =>
      !trusted.some((each) => each.publicKey.equals(publicKey));
    this.#dropped = [...this.#dropped, ...this.#trusted].filter(isGone);
    [this.#text, this.#trusted] = [text, trusted];
  }

  hasDropped(peer: X509Certificate): boolean {
    return this.#dropped.some((each) => peer.checkIssued(each) && peer.verify(each.publicKey));
  }
}

async function serveOne(
  question: IncomingMessage,
  response: ServerResponse,
  answer: (question: unknown) => Promise<unknown>,
): Promise<void> {
  const asked = await jsonIn(question, QUESTION_BYTES_MAX);
  response.writeHead(asked.kind === 'json' ? 200 : 400, { 'Content-Type': JSON_TYPE });
  response.end(asked.kind === 'json' ? JSON.stringify((await answer(asked.value)) ?? null) : '');
}

export interface MachineAddress {
  readonly host: string;
  readonly port: number;
  readonly world: string;
  /** Whose certificates may be shown there: those of the nodes of that machine. */
  readonly names: readonly string[];
  /** The machine may have other nodes by now, so the certificate of any node of the world counts. */
  readonly mayHaveOthers?: boolean;
}

/** Asks other machines in the name of whoever the certificates are of. */
export class MachineCaller {
  readonly #certificates: Shown;
  /** One for each machine, by whom it may be: where each request judges by itself, Node keeps no connection. */
  readonly #agents = new Map<string, Agent>();

  constructor(certificates: Shown) {
    this.#certificates = certificates;
  }

  /** `nobody`: nobody listens there, or is not believed. `silent`: no answer in time, or none that can be read. */
  ask(to: MachineAddress, question: object, answerMs: number): Promise<ControlAnswer & { readonly why?: string }> {
    const { promise, resolve } = Promise.withResolvers<ControlAnswer & { readonly why?: string }>();
    const call = request({
      ...this.#certificates.credentials,
      minVersion: VERSION,
      agent: this.#agentOf(to),
      host: to.host,
      port: to.port,
      method: 'POST',
      servername: certifiedName(to.names[0] ?? '', to.world),
      headers: { 'Content-Type': JSON_TYPE },
      signal: AbortSignal.timeout(answerMs),
    });
    call.on('response', (response) => {
      void jsonIn(response, ANSWER_BYTES_MAX).then((read) => {
        resolve(read.kind === 'json' ? { kind: 'answered', answer: read.value } : { kind: 'silent' });
      });
    });
    call.on('error', (cause) => {
      const code = 'code' in cause ? String(cause.code) : cause.name;
      if (code === 'ABORT_ERR') return resolve({ kind: 'silent', why: 'no answer in time' });
      const isAfterHandshake = (call.socket as TLSSocket | null)?.authorized === true && !call.reusedSocket;
      resolve({ kind: 'nobody', why: isAfterHandshake ? HUNG_UP : code });
    });
    call.end(JSON.stringify(question));
    return promise;
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }

  #agentOf(to: MachineAddress): Agent {
    const key = JSON.stringify([to.host, to.port, to.world, to.mayHaveOthers ?? to.names]);
    const known = this.#agents.get(key);
    if (known !== undefined) return known;
    const checkServerIdentity = (_name: string, certificate: PeerCertificate): Error | undefined =>
      judged(to, certificate);
    const agent = new Agent({ keepAlive: true, checkServerIdentity });
    this.#agents.set(key, agent);
    return agent;
  }
}

/** Any of the machine's certificates will do: it can't know whom we think of. */
function judged({ names, world, mayHaveOthers }: MachineAddress, certificate: PeerCertificate): Error | undefined {
  const holder = mayHaveOthers === true ? holderOf(certificate.subjectaltname) : undefined;
  if (holder?.world === world && holder.name !== OPERATOR) return undefined;
  const faults = names.map((name) => checkServerIdentity(certifiedName(name, world), certificate));
  return faults.includes(undefined) ? undefined : faults[0];
}

type Read = { readonly kind: 'json'; readonly value: unknown } | { readonly kind: 'unreadable' };

/** Reads a whole body. One that is longer than `bytesMax` counts as unreadable. */
export async function jsonIn(message: IncomingMessage, bytesMax: number): Promise<Read> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of message) {
      length += chunk.length;
      if (length > bytesMax) return { kind: 'unreadable' };
      chunks.push(chunk);
    }
    return { kind: 'json', value: JSON.parse(Buffer.concat(chunks).toString('utf8')) };
  } catch {
    // The other end broke off, or speaks otherwise.
    return { kind: 'unreadable' };
  }
}
