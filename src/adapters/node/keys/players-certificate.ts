// Loads the certificate for players who connect with `wss`, and terminates their TLS.
//
// `http.ts` puts it in front of its own server. The same port still serves plain HTTP, for supervisors and monitoring.
// A public authority issues the certificate for the players' host name. The files are `certs/players.crt` and
// `certs/players.key`, beside the topology file.
import type { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { Server as HttpServer } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';

import { CERTS_FOLDER } from './certificates.ts';
import { dayOf, type CertificateValidity, ownCertificates, readPemText, RenewedFiles } from './tls-files.ts';

const HANDSHAKE_MS_MAX = 5_000;
/** How a connection begins that is to become TLS: a record of its handshake. */
const TLS_BEGINS = 0x16;
/**
 * The object identifier of the proofs that a public authority writes into a certificate (RFC 6962), as bytes. Such a
 * certificate is never issued by the authority's root, the only one that players' programs have.
 */
const PUBLIC_PROOFS = Buffer.from('060a2b06010401d679020402', 'hex');

interface Pair extends CertificateValidity {
  readonly cert: string;
  readonly key: string;
}

const RENEW = 'renew it, and replace the old file';
/** While its files can't be used. Players who connect by `ws` need none. */
const NONE: Pair = { cert: '', key: '', endsAtMs: 0 };

export class PlayersCertificate {
  readonly #file: string;
  readonly #files: RenewedFiles<Pair>;

  /** `undefined` where none is there. A faulty one does not stop the node: `trouble` says what to do. */
  static in(folder: string): PlayersCertificate | undefined {
    const [cert = '', key = ''] = ['players.crt', 'players.key'].map((name) => join(folder, CERTS_FOLDER, name));
    return existsSync(cert) || existsSync(key) ? new PlayersCertificate(cert, key) : undefined;
  }

  private constructor(cert: string, key: string) {
    this.#file = cert;
    this.#files = new RenewedFiles([cert, key], () => readPair(cert, key), NONE);
  }

  /** For a connection that is made now: the same object until it is renewed. `undefined` while none can be shown. */
  get pair(): Pair | undefined {
    const { held } = this.#files;
    return held === NONE ? undefined : held;
  }

  trouble(): string | undefined {
    const trouble = this.#files.trouble(this.#file, RENEW);
    return this.pair === undefined ? `${trouble}; until then, players can't connect to this node by wss` : trouble;
  }
}

/** A server that listens for the other one, and decrypts what comes by TLS. */
export function tlsFrontOf(server: HttpServer, certificate: PlayersCertificate): Server {
  let shown: Pair | undefined;
  const hear = (socket: Socket): boolean => server.emit('connection', socket);
  const secure = createTlsServer({ handshakeTimeout: HANDSHAKE_MS_MAX }, hear);
  secure.on('tlsClientError', () => undefined);
  const front = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.setTimeout(HANDSHAKE_MS_MAX, () => socket.destroy());
    socket.once('readable', () => {
      const first: Buffer | null = socket.read(1);
      if (first === null) return;
      socket.setTimeout(0);
      socket.removeAllListeners('timeout');
      socket.unshift(first);
      if (first[0] !== TLS_BEGINS) return void hear(socket);
      const { pair } = certificate;
      if (pair === undefined) return void socket.destroy();
      if (pair !== shown) secure.setSecureContext((shown = pair));
      secure.emit('connection', socket);
    });
  });
  // The other one keeps time for its connections from then on, and until it is closed.
  front.on('listening', () => server.emit('listening'));
  front.on('close', () => server.close());
  return front;
}

function readPair(certFile: string, keyFile: string): Pair {
  const cure = 'players who connect by wss need players.crt and players.key';
  const [cert, key] = [readPemText(certFile, cure), readPemText(keyFile, cure)];
  const chain = ownCertificates({ file: certFile, text: cert }, { file: keyFile, text: key });
  const flaw = flawIn(chain);
  return { cert, key, endsAtMs: Date.parse(chain[0].validTo), flaw: flaw && `${certFile} ${flaw}` };
}

/** Why players' programs will refuse a chain that TLS shows them. */
function flawIn(chain: readonly [X509Certificate, ...X509Certificate[]]): string | undefined {
  const [own, ...upper] = chain;
  const early = chain.find(({ validFrom }) => Date.parse(validFrom) > Date.now());
  if (early !== undefined) return `is not valid before ${early.validFrom}: set this machine's clock, or wait`;
  const late = chain.find(({ validTo }) => Date.parse(validTo) <= Date.now());
  if (late !== undefined) {
    const ended = `ended on ${dayOf(Date.parse(late.validTo))}: ${RENEW}`;
    return late === own ? ended : `holds an upper certificate that ${ended}`;
  }
  const isWhole = !own.raw.includes(PUBLIC_PROOFS) || upper.some((each) => own.checkIssued(each));
  return isWhole ? undefined : 'lacks the certificate of its issuer: put the full chain there (fullchain.pem)';
}
