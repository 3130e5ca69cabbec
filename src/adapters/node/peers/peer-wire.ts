// Opens the sockets between nodes: plain on one machine, and with mutual TLS if there are certificates.
//
// `peers` dials and accepts through it. Both ends must show a certificate of the world's authority before the
// handshake. It must belong to the node that the handshake names. Renewed certificates need no restart.
import { X509Certificate } from 'node:crypto';
import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';
import { checkServerIdentity, connect as connectTls, createServer, TLSSocket } from 'node:tls';

import { type Certificates, certifiedName, generationOf } from '../keys/certificates.ts';

const VERSION = 'TLSv1.3';
/** How a connection begins that is to become TLS: a record of its handshake. */
const TLS_BEGINS = 0x16;

export interface Wire {
  /** The event of a dialled connection that may be spoken over. */
  readonly opened: 'connect' | 'secureConnect';
  /** `name`: the node that is called. */
  dial(to: TcpNetConnectOpts, name: string): Socket;
  /**
   * For a connection that came in. `heard` gets what is to be read and written, or `refused` why it is not: one of them
   * is called, unless the connection ends before.
   */
  accept(socket: Socket, heard: (socket: Socket) => void, refused: (cause: string) => void): void;
  /** Whether the other end has shown that it is this node, as far as connections can tell. Lower generations are revoked. */
  isOf(socket: Socket, name: string, generationMin?: number): boolean;
}

export const PLAIN: Wire = {
  opened: 'connect',
  dial: (to) => connect(to),
  accept: (socket, heard) => heard(socket),
  isOf: () => true,
};

export interface SecureWireOptions {
  readonly world: string;
  readonly certificates: Certificates;
  /** Nodes without certificates may dial, while a world is given them. */
  readonly letsPlain: boolean;
  /** For the TLS handshake of whoever dials. */
  readonly handshakeMs: number;
}

export function secureWire({ world, certificates, letsPlain, handshakeMs }: SecureWireOptions): Wire {
  const secure: Wire['accept'] = (socket, heard, refused) => {
    const server = createServer(
      {
        ...certificates.credentials,
        minVersion: VERSION,
        requestCert: true,
        rejectUnauthorized: true,
        handshakeTimeout: handshakeMs,
      },
      heard,
    );
    server.on('tlsClientError', (cause) => refused('code' in cause ? String(cause.code) : cause.message));
    server.emit('connection', socket);
  };
  return {
    opened: 'secureConnect',
    dial: (to, name) =>
      connectTls({
        ...to,
        ...certificates.credentials,
        minVersion: VERSION,
        servername: certifiedName(name, world),
      }),
    accept(socket, heard, refused) {
      if (!letsPlain) return secure(socket, heard, refused);
      socket.setTimeout(handshakeMs, () => socket.destroy());
      socket.once('readable', () => {
        const first: Buffer | null = socket.read(1);
        if (first === null) return;
        socket.setTimeout(0);
        socket.unshift(first);
        if (first[0] === TLS_BEGINS) secure(socket, heard, refused);
        else heard(socket);
      });
    },
    isOf(socket, name, generationMin = 0) {
      if (!(socket instanceof TLSSocket)) return letsPlain;
      const certificate = socket.getPeerCertificate();
      if (checkServerIdentity(certifiedName(name, world), certificate) !== undefined) return false;
      return generationOf(new X509Certificate(certificate.raw)) >= generationMin;
    },
  };
}
