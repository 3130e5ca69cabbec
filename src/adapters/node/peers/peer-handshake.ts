// Authenticates two nodes to each other before either accepts a frame.
//
// `peers` runs one for each connection. The dialler sends a hello, the acceptor answers with a hello and a proof, and
// the dialler sends its proof. A proof is an HMAC-SHA256 of both hellos and the prover's role, under the world's key.
// The hellos have fresh nonces, so a replayed or reflected proof fails.
// The handshake neither encrypts nor signs later frames. Without TLS, links between machines need a trusted network.
// Layout: hello = "BMPL", u16 version, u32 from, u32 to, 32 bytes SHA-256 of the world's name, 16 bytes incarnation of
// the sender's data folder, u8 whether it is settled, 32 bytes nonce; proof = 32 bytes. Little-endian.
// A nonce begins with `RELEASE_MARK`. Releases 0.3.0 and 0.4.0 send only its first half, so `release-check.ts` tells
// them apart.
import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

import { ByteReader, ByteWriter } from '../../../base/bytes.ts';
import { invariant } from '../../../base/errors.ts';
import { type NodeId, nodeId } from '../../../base/id.ts';
import { type Claim, INCARNATION_BYTES } from '../../../wire/peers/incarnation.ts';
import { TOO_OLD } from '../../../wire/peers/oldest-release.ts';
import { isIP } from 'node:net';
import { atHost, isLoopback } from '../../../base/host.ts';

const REFUSALS: Readonly<Record<HandshakeRefusal, string>> = {
  garbage: 'is no node of BlueMarble',
  'other-version': 'runs a version of BlueMarble that speaks otherwise',
  'too-old': TOO_OLD,
  'other-world': 'belongs to another world',
  'wrong-node': 'is another node: the topology here is not the one there, or the address leads elsewhere',
  'wrong-key':
    'skips other entries since a `bluemarble feature skip`, is from another restore, or has another world.key',
};
const HANGS_UP = 'hangs up: it is just starting, does not know this node, or only one of both has certificates';
const WRONG_AUTHORITY =
  'has a certificate of another authority: copy the certificates of both from one run of `bluemarble world certs`';
/** What TLS says of a certificate, by its codes. */
const UNPROVED: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'has a certificate that has ended: run `bluemarble world certs` again, and copy what it renews',
  CERT_NOT_YET_VALID: 'has a certificate that has not begun by the clock of this machine: set the clocks',
  CERT_SIGNATURE_FAILURE: WRONG_AUTHORITY,
  DEPTH_ZERO_SELF_SIGNED_CERT: WRONG_AUTHORITY,
  SELF_SIGNED_CERT_IN_CHAIN: WRONG_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: WRONG_AUTHORITY,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: WRONG_AUTHORITY,
  ERR_TLS_CERT_ALTNAME_INVALID:
    'has the certificate of another node: the topology here is not the one there, or the address leads elsewhere',
};
const MAGIC: Uint8Array = new TextEncoder().encode('BMPL');
const VERSION = 3;
/** All releases have the same `VERSION`. Release 0.4.0 refuses a nonce without this start. */
const FORMER_MARK: Uint8Array = new TextEncoder().encode('BM-0.3.0');
const RELEASE_MARK: Uint8Array = new TextEncoder().encode('BM-0.3.0BM-0.5.0');
const DIGEST_BYTES = 32;
const CLAIM_AT: number = 4 + 2 + 4 + 4 + DIGEST_BYTES;
const HELLO_BYTES: number = CLAIM_AT + INCARNATION_BYTES + 1 + DIGEST_BYTES;
const NO_FOLDER: Claim = { incarnation: '00'.repeat(INCARNATION_BYTES), isSettled: false };
const PROOF_DOMAIN = 'bluemarble peer 1\0';

/**
 * - `garbage`: not this protocol.
 * - `other-version`, `other-world`: one of us, yet not one we can speak with.
 * - `too-old`: a release before 0.4.0.
 * - `wrong-node`: an id the topology does not hold, our own, or not the one that was called.
 * - `wrong-key`: the proof does not fit the world's key.
 */
export type HandshakeRefusal = 'garbage' | 'other-version' | 'too-old' | 'other-world' | 'wrong-node' | 'wrong-key';

/**
 * What to do after a chunk: send `reply` if there is one; `rest` are bytes after the handshake. To whoever is
 * refused an acceptor replies with its own hello, out of which he learns why.
 */
export type HandshakeStep =
  | { readonly kind: 'pending'; readonly reply?: Uint8Array }
  | {
      readonly kind: 'proved';
      readonly node: NodeId;
      readonly claim: Claim;
      readonly rest: Uint8Array;
      readonly reply?: Uint8Array;
    }
  | { readonly kind: 'refused'; readonly cause: HandshakeRefusal; readonly reply: Uint8Array | undefined };

export interface HandshakeOptions {
  readonly self: NodeId;
  readonly world: string;
  readonly key: Uint8Array;
  /** The folder that this node speaks for, where it has one. */
  readonly claim?: Claim;
  /** Whom the connection was dialled to; undefined for one that was accepted. */
  readonly dialled: NodeId | undefined;
  /** Whether the topology holds such a node. */
  knows(node: NodeId): boolean;
}

/** One side of one handshake. After `proved` or `refused` it is over. */
export class Handshake {
  readonly #options: HandshakeOptions;
  readonly #world: Uint8Array;
  /** What the other side sent and is not yet read: never more than one chunk and a hello. */
  #held: Uint8Array = new Uint8Array(0);
  #ownHello: Uint8Array | undefined;
  #otherHello: Uint8Array | undefined;

  constructor(options: HandshakeOptions) {
    this.#options = options;
    this.#world = new Uint8Array(createHash('sha256').update(options.world).digest());
  }

  /** The node that the other side claims to be. It's `undefined` until its hello is accepted. */
  get claimed(): NodeId | undefined {
    return this.#otherHello && sender(this.#otherHello);
  }

  /** Whether the other node's hello shows that it runs this release or a later one. */
  get hasReleaseMark(): boolean {
    return this.#otherHello !== undefined && hasMark(this.#otherHello, RELEASE_MARK);
  }

  /** The dialler's first words. */
  hello(): Uint8Array {
    const { dialled } = this.#options;
    invariant(dialled !== undefined, 'only a dialler speaks first');
    this.#ownHello = this.#helloTo(dialled);
    return this.#ownHello;
  }

  receive(chunk: Uint8Array): HandshakeStep {
    this.#held = Buffer.concat([this.#held, chunk]);
    if (this.#otherHello === undefined) {
      if (!startsLikeHello(this.#held)) return refused('garbage');
      if (this.#held.length < HELLO_BYTES) return { kind: 'pending' };
      const hello = this.#take(HELLO_BYTES);
      const reply = this.#options.dialled === undefined ? this.#helloTo(sender(hello)) : undefined;
      const cause = this.#objection(hello);
      if (cause !== undefined) return refused(cause, reply);
      this.#otherHello = hello;
      if (reply !== undefined) {
        this.#ownHello = reply;
        return { kind: 'pending', reply: Buffer.concat([reply, this.#proof('acceptor')]) };
      }
    }
    if (this.#held.length < DIGEST_BYTES) return { kind: 'pending' };
    return this.#conclude(this.#otherHello);
  }

  #conclude(otherHello: Uint8Array): HandshakeStep {
    const dials = this.#options.dialled !== undefined;
    const expected = this.#proof(dials ? 'acceptor' : 'dialler');
    if (!timingSafeEqual(this.#take(DIGEST_BYTES), expected)) {
      return refused('wrong-key');
    }
    const [node, claim] = [sender(otherHello), claimOf(otherHello)];
    const proved = { kind: 'proved', node, claim, rest: this.#held } as const;
    return dials ? { ...proved, reply: this.#proof('dialler') } : proved;
  }

  #objection(hello: Uint8Array): HandshakeRefusal | undefined {
    const { self, dialled, knows } = this.#options;
    const reader = new ByteReader(hello, MAGIC.length);
    if (reader.u16() !== VERSION) return 'other-version';
    const from = nodeId(reader.u32());
    const to = reader.u32();
    if (!timingSafeEqual(reader.raw(DIGEST_BYTES), this.#world)) return 'other-world';
    if (from === self || to !== self || !knows(from)) return 'wrong-node';
    if (dialled !== undefined && dialled !== from) return 'wrong-node';
    return hasMark(hello, FORMER_MARK) ? undefined : 'too-old';
  }

  #helloTo(node: NodeId): Uint8Array {
    const { incarnation, isSettled } = this.#options.claim ?? NO_FOLDER;
    return new ByteWriter(HELLO_BYTES)
      .raw(MAGIC)
      .u16(VERSION)
      .u32(this.#options.self)
      .u32(node)
      .raw(this.#world)
      .raw(Buffer.from(incarnation, 'hex'))
      .u8(isSettled ? 1 : 0)
      .raw(RELEASE_MARK)
      .raw(randomBytes(DIGEST_BYTES - RELEASE_MARK.length))
      .finish();
  }

  #proof(role: 'dialler' | 'acceptor'): Uint8Array {
    const dials = this.#options.dialled !== undefined;
    const [first, second] = dials ? [this.#ownHello, this.#otherHello] : [this.#otherHello, this.#ownHello];
    invariant(first !== undefined && second !== undefined, 'a proof covers both hellos');
    return createHmac('sha256', this.#options.key)
      .update(`${PROOF_DOMAIN}${role}\0`)
      .update(first)
      .update(second)
      .digest();
  }

  #take(count: number): Uint8Array {
    const taken = this.#held.subarray(0, count);
    this.#held = this.#held.subarray(count);
    return taken;
  }
}

function refused(cause: HandshakeRefusal, reply?: Uint8Array): HandshakeStep {
  return { kind: 'refused', cause, reply };
}

function startsLikeHello(bytes: Uint8Array): boolean {
  return MAGIC.every((byte, i) => i >= bytes.length || bytes[i] === byte);
}

function hasMark(hello: Uint8Array, mark: Uint8Array): boolean {
  return mark.every((byte, at) => hello[HELLO_BYTES - DIGEST_BYTES + at] === byte);
}

function sender(hello: Uint8Array): NodeId {
  return nodeId(new ByteReader(hello, MAGIC.length + 2).u32());
}

function claimOf(bytes: Uint8Array): Claim {
  const reader = new ByteReader(bytes, CLAIM_AT);
  const incarnation = Buffer.from(reader.raw(INCARNATION_BYTES)).toString('hex');
  return { incarnation, isSettled: reader.u8() === 1 };
}

// How another node is called by its address, and what stands in the way when no link comes to be.

interface Address {
  /** An address, or a name that may have several. */
  readonly host: string;
  readonly port: number;
}

/** Why a node was not reached, for an operator. */
export interface Obstacle {
  /** What is so, without a name for the node: "nobody listens at 10.0.0.3:7400". */
  readonly text: string;
  /** Nothing more than what is seen of a node that does not run, or is just starting. */
  readonly isAbsence: boolean;
  /** The machine answered, and nobody listens. */
  readonly isRefusal: boolean;
  /** The other one may be about to learn of a node that was replaced. */
  readonly mayPass?: boolean;
}

/**
 * Where a node speaks from when it dials `to`: from where it is called itself, so that whatever stands between
 * two nodes can tell who speaks. `undefined` where the system has to choose: an address of one family, or of
 * the machine alone, does not reach one of another kind, and a name may have both.
 */
export function addressTowards(to: string, own: string): string | undefined {
  const isAlike = isIP(own) !== 0 && isIP(own) === isIP(to) && isLoopback(own) === isLoopback(to);
  return isAlike && !isWildcard(own) ? own : undefined;
}

/** `cause` is how the introduction ended, `errors` what the socket said before, of each address tried. */
export function obstacleTo(
  { host, port }: Address,
  o: { cause: HandshakeRefusal | 'too-slow' | 'closed'; errors: readonly string[]; isConnected: boolean },
): Obstacle {
  const { cause, errors, isConnected } = o;
  const at = atHost(host, port);
  const unproved = errors.map((code) => UNPROVED[code]).find((text) => text !== undefined);
  const refusal = cause === 'closed' || cause === 'too-slow' ? unproved : REFUSALS[cause];
  if (refusal !== undefined) {
    const isUnknown = cause === 'wrong-node';
    return {
      text: `what listens at ${at} ${refusal}`,
      isAbsence: false,
      isRefusal: false,
      ...(isUnknown && { mayPass: true }),
    };
  }
  const isRefusal = errors.length > 0 && errors.every((code) => code === 'ECONNREFUSED');
  if (isRefusal) return { text: `nobody listens at ${at}`, isAbsence: true, isRefusal };
  if (isConnected) return { text: `what listens at ${at} ${HANGS_UP}`, isAbsence: true, isRefusal };
  const other = errors.find((code) => code !== 'ECONNREFUSED' && code !== 'ETIMEDOUT');
  if (other === undefined) return { text: `${at} does not answer`, isAbsence: true, isRefusal };
  const isUnknown = other === 'ENOTFOUND' || other === 'EAI_AGAIN';
  const what = isUnknown ? `the name ${host} leads to no address` : `no way leads from here to ${at}`;
  return { text: `${what} (${other})`, isAbsence: false, isRefusal };
}

function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}
