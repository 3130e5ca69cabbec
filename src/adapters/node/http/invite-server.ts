// Carries a new machine's token to the machine that invited it, over TLS 1.3.
//
// `host/invites` calls and serves. Both ends show their own authority, so TLS proves that each has that key.
// Invariant: the caller sends its secret only after the server's certificate has matched the token's pin.
// It has a port of its own, so that the supervisors' port never admits anybody without the world's certificate.
import { once } from 'node:events';
import { createServer, request } from 'node:https';
import { BlockList, isIP } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { pinOf } from '../keys/machine-authority.ts';
import type { Pem } from '../keys/tls-files.ts';
import { trackConnections } from '../open-connections.ts';
import { addressTowards } from '../peers/peer-handshake.ts';
import { listen } from './listen.ts';
import { jsonIn, type MachineServer } from './machine-server.ts';
import { familyOf } from './player-address.ts';

const SECRET_BYTES_MAX = 256;
const ANSWER_BYTES_MAX: number = 16 * 1024 * 1024;
const CONNECTIONS_MAX = 64;
const HANDSHAKE_MS_MAX = 5_000;
/** The answer waits for a change of the topology. */
const ANSWER_MS_MAX = 30_000;

export interface Applicant {
  readonly secret: string;
  /** The certificate whose key the caller has, in PEM. */
  readonly authority: string;
  /** Says whether the call came from this address. Any address fits a DNS name. */
  isAt(host: string): boolean;
}

interface InviteAddress {
  readonly host: string;
  readonly port: number;
}

/** `answer` never rejects. Throws `StartError` if the port can't be opened. */
export async function openInviteServer(
  address: InviteAddress,
  own: Pem,
  answer: (applicant: Applicant) => Promise<object>,
): Promise<MachineServer> {
  const limits = {
    handshakeTimeout: HANDSHAKE_MS_MAX,
    requestTimeout: HANDSHAKE_MS_MAX,
    connectionsCheckingInterval: 1_000,
  };
  const server = createServer({ ...shown(own), ...limits, requestCert: true }, (question, response) => {
    const socket = question.socket as TLSSocket;
    const [certificate, from = ''] = [socket.getPeerX509Certificate(), socket.remoteAddress];
    void jsonIn(question, SECRET_BYTES_MAX).then(async (read) => {
      if (read.kind !== 'json' || typeof read.value !== 'string' || certificate?.ca !== true) return socket.destroy();
      const isAt = (host: string): boolean => isIP(host) === 0 || isSameAddress(host, from);
      const answered = await answer({ secret: read.value, authority: certificate.toString(), isAt });
      return response.setHeader('Connection', 'close').end(JSON.stringify(answered));
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.timeout = ANSWER_MS_MAX;
  server.on('tlsClientError', (_cause, socket) => socket.destroy());
  const endConnections = trackConnections(server);
  await listen(server, { ...address, setting: 'operatorPort in the topology' });
  return {
    async close() {
      server.close();
      endConnections();
    },
  };
}

export type InviteReply =
  | { readonly kind: 'answered'; readonly answer: unknown }
  /** The server isn't the machine that made the token, and has got no secret. */
  | { readonly kind: 'stranger' }
  | { readonly kind: 'nobody'; readonly why: string };

/** `token.host` is this machine's address. */
export async function presentToken(
  to: InviteAddress,
  own: Pem,
  token: { readonly secret: string; readonly pin: string; readonly host: string },
): Promise<InviteReply> {
  const localAddress = addressTowards(to.host, token.host);
  const socket = connect({ ...to, ...shown(own), ...(localAddress && { localAddress }) });
  // The steps below report each error.
  socket.on('error', () => undefined);
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(HANDSHAKE_MS_MAX) });
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined || pinOf(certificate.toString()) !== token.pin) return { kind: 'stranger' };
    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    const call = request({ ...to, method: 'POST', createConnection: () => socket, signal });
    call.on('error', () => undefined).end(JSON.stringify(token.secret));
    const [response] = await once(call, 'response');
    const read = await jsonIn(response, ANSWER_BYTES_MAX);
    return read.kind === 'json' ? { kind: 'answered', answer: read.value } : { kind: 'nobody', why: 'no answer' };
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause)) throw cause;
    return { kind: 'nobody', why: cause.code === 'ABORT_ERR' ? 'no answer in time' : String(cause.code) };
  } finally {
    socket.destroy();
  }
}

/** No common authority exists yet. The pin checks the server, and the secret checks the caller. */
function shown({ certificate: cert, key }: Pem) {
  return { cert, key, minVersion: 'TLSv1.3', rejectUnauthorized: false } as const;
}

/** An IPv6 address has many spellings. */
function isSameAddress(one: string, other: string): boolean {
  const list = new BlockList();
  list.addAddress(one, familyOf(one));
  return list.check(other, familyOf(other));
}
