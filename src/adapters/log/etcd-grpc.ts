// The members of an etcd, asked by gRPC, with the driver `@grpc/grpc-js` beside BlueMarble.
//
// `etcd-members.ts` asks by it. Each member has one connection. A request is sent only while that is open, so we know
// which requests were not sent.
// Node itself tries each new connection first, because the driver reports neither a fault's code nor the certificate.
// Source: gRPC documentation, "gRPC over HTTP2" and "Status codes"; etcd 3.4 documentation, "Role-based access control".
import type { ChannelCredentials, Client, ClientOptions } from '@grpc/grpc-js';
import { connect } from 'node:http2';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext, type PeerCertificate } from 'node:tls';
import type { Server } from '../../base/engine-address.ts';
import { type EngineTls, reasonOf } from '../node/keys/engine-tls.ts';
import {
  type EtcdAnswer,
  type EtcdOutcome,
  type EtcdStep,
  type EtcdTransaction,
  type EtcdUser,
  type EtcdWire,
  failureOf,
  type LoneStep,
  type RequestOptions,
} from './etcd-wire.ts';
import { ByteReader, ByteWriter, copyOf, joined } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

/** How a field is written, in the last three bits of its tag. */
const [NUMBER, EIGHT_BYTES, CHUNK, FOUR_BYTES] = [0, 1, 2, 5];
/** What a comparison looks at; it asks for the same unless it says so. */
const [VERSION, VALUE] = [0, 3];
/** Of `RequestOp`, and of `ResponseOp`. */
const STEPS = { range: 1, put: 2, remove: 3 } as const;

type Driver = typeof import('@grpc/grpc-js');

/** A page of a log has 16 batches, none above 1.5 MiB unless etcd was told to take more. */
const REPLY_BYTES_MAX: number = 64 * 1024 * 1024;
/** So much may be on its way before etcd waits for us. */
const WINDOW_BYTES: number = 1024 * 1024;
const OPTIONS: ClientOptions = {
  'grpc.max_receive_message_length': REPLY_BYTES_MAX,
  'grpc-node.flow_control_window': WINDOW_BYTES,
  // Whoever asks decides what is asked again.
  'grpc.enable_retries': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_http_proxy': 0,
};
/** A name for TLS in the place of an IP address, which may not stand there. The certificate is checked for the address. */
const NO_NAME = 'etcd.invalid';

interface Call<Reply> {
  readonly path: string;
  readonly question: Uint8Array;
  readonly decode: (reply: Uint8Array) => Reply;
}

export class EtcdGrpc implements EtcdWire {
  readonly #driver: Driver;
  readonly #tls: EngineTls | undefined;
  readonly #links = new Map<Server, Client>();
  readonly #opening = new Map<Server, Promise<Client | string>>();
  #isClosed = false;

  constructor(driver: Driver, tls: EngineTls | undefined) {
    this.#driver = driver;
    this.#tls = tls;
  }

  version(member: Server, asked: RequestOptions): Promise<EtcdAnswer<string>> {
    return this.#ask(
      member,
      { path: '/etcdserverpb.Maintenance/Status', question: new Uint8Array(0), decode: decodeText },
      asked,
    );
  }

  logIn(member: Server, user: EtcdUser, asked: RequestOptions): Promise<EtcdAnswer<string>> {
    return this.#ask(
      member,
      { path: '/etcdserverpb.Auth/Authenticate', question: encodeUser(user), decode: decodeText },
      asked,
    );
  }

  transact(member: Server, transaction: EtcdTransaction, asked: RequestOptions): Promise<EtcdAnswer<EtcdOutcome>> {
    return this.#ask(
      member,
      { path: '/etcdserverpb.KV/Txn', question: encodeTransaction(transaction), decode: decodeOutcome },
      asked,
    );
  }

  perform(member: Server, step: LoneStep, asked: RequestOptions): Promise<EtcdAnswer<readonly Uint8Array[]>> {
    const question = encodeRequest(step);
    const call =
      step.kind === 'range'
        ? { path: '/etcdserverpb.KV/Range', question, decode: decodeValues }
        : { path: '/etcdserverpb.KV/DeleteRange', question, decode: () => [] };
    return this.#ask(member, call, asked);
  }

  close(): void {
    this.#isClosed = true;
    for (const member of this.#links.keys()) this.#part(member);
  }

  async #ask<Reply>(
    member: Server,
    { path, question, decode }: Call<Reply>,
    { token, patienceMs }: RequestOptions,
  ): Promise<EtcdAnswer<Reply>> {
    const link = await this.#linkTo(member, patienceMs);
    if (typeof link === 'string') return { kind: 'away', why: link };
    const metadata = new this.#driver.Metadata();
    if (token !== undefined) metadata.set('token', token);
    const options = { deadline: Date.now() + patienceMs };
    return new Promise((resolve) => {
      link.makeUnaryRequest<Uint8Array, Reply>(path, bufferOf, decode, question, metadata, options, (fault, value) => {
        if (value !== undefined) return resolve({ kind: 'reply', value });
        const isLate = fault?.code === this.#driver.status.DEADLINE_EXCEEDED;
        // Perhaps nobody is at its other end any more.
        if (isLate) this.#part(member);
        resolve(failureOf(fault?.code ?? 0, isLate ? `no answer within ${patienceMs} ms` : String(fault?.details)));
      });
    });
  }

  /** An open connection, or why there is none. */
  async #linkTo(member: Server, patienceMs: number): Promise<Client | string> {
    const link = this.#links.get(member);
    if (link?.getChannel().getConnectivityState(false) === this.#driver.connectivityState.READY) return link;
    const opening =
      this.#opening.get(member) ?? this.#open(member, patienceMs).finally(() => this.#opening.delete(member));
    this.#opening.set(member, opening);
    return opening;
  }

  async #open(member: Server, patienceMs: number): Promise<Client | string> {
    this.#part(member);
    const why = await whyNot(member, this.#tls, patienceMs);
    if (why !== undefined) return why;
    const client = new this.#driver.Client(`dns:${hostOf(member)}`, this.#credentialsFor(member), optionsFor(member));
    const isOpen = await new Promise((resolve) =>
      client.waitForReady(Date.now() + patienceMs, (fault) => resolve(fault === undefined)),
    );
    if (isOpen && !this.#isClosed) {
      this.#links.set(member, client);
      return client;
    }
    client.close();
    return `no connection within ${patienceMs} ms`;
  }

  /** With the files as they are by now. */
  #credentialsFor({ host }: Server): ChannelCredentials {
    const { credentials } = this.#driver;
    if (this.#tls === undefined) return credentials.createInsecure();
    const { rejectUnauthorized, ...files } = this.#tls;
    const options = {
      rejectUnauthorized,
      checkServerIdentity: (_name: string, certificate: PeerCertificate) => checkServerIdentity(host, certificate),
    };
    return credentials.createFromSecureContext(createSecureContext(files), options);
  }

  #part(member: Server): void {
    this.#links.get(member)?.close();
    this.#links.delete(member);
  }
}

function optionsFor({ host }: Server): ClientOptions {
  return isIP(host) === 0 ? OPTIONS : { ...OPTIONS, 'grpc.ssl_target_name_override': NO_NAME };
}

function hostOf({ host, port }: Server): string {
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** `undefined` where somebody speaks HTTP/2. */
async function whyNot(member: Server, tls: EngineTls | undefined, patienceMs: number): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const session = connect(`${tls === undefined ? 'http' : 'https'}://${hostOf(member)}`, { ...tls });
  session.once('remoteSettings', () => resolve(undefined));
  // If the server refuses our certificate, Node reports that only on the socket.
  for (const each of [session, session.socket]) each.on('error', (cause) => resolve(reasonOf(cause)));
  session.once('close', () =>
    resolve(
      `it closes connections at once${tls === undefined ? ': if it needs TLS, write etcds:// in the address' : ''}`,
    ),
  );
  const timer = setTimeout(() => resolve(`no answer within ${patienceMs} ms`), patienceMs);
  const why = await promise;
  clearTimeout(timer);
  session.destroy();
  return why;
}

// What a log sends to etcd, in the encoding of Protocol Buffers. Only fields that a log needs are here, and readers skip
// all others. Source: `rpc.proto` and `kv.proto` of etcd 3.4; Protocol Buffers documentation, "Encoding".

const GOES_ON = 0x80;

export function encodeUser({ name, password }: EtcdUser): Uint8Array {
  return joined([chunk(1, name), chunk(2, password)]);
}

function encodeTransaction({ when, steps, otherwise = [] }: EtcdTransaction): Uint8Array {
  return joined([
    ...(when === undefined ? [] : [chunk(1, encodeComparison(when))]),
    ...steps.map((step) => chunk(2, encodeStep(step))),
    ...otherwise.map((step) => chunk(3, encodeStep(step))),
  ]);
}

/** Throws `InvalidInputError`, as all that decode. */
function decodeOutcome(reply: Uint8Array): EtcdOutcome {
  const { numbers, chunks } = fieldsOf(reply);
  const found = chunksOf(chunks, 3).map((step) => {
    const [range] = chunksOf(fieldsOf(step).chunks, STEPS.range);
    return range === undefined ? [] : decodeValues(range);
  });
  return { isMet: numbers.get(2) === 1, found };
}

function decodeValues(range: Uint8Array): readonly Uint8Array[] {
  return chunksOf(fieldsOf(range).chunks, 2).map(valueOf);
}

/** Of the answers to a log-in and to a question for the state of a member. */
function decodeText(reply: Uint8Array): string {
  return Buffer.from(chunksOf(fieldsOf(reply).chunks, 2)[0] ?? []).toString();
}

function encodeComparison({ key, value }: NonNullable<EtcdTransaction['when']>): Uint8Array {
  const wanted = value === undefined ? [number(2, VERSION), number(4, 0)] : [number(2, VALUE), chunk(7, value)];
  return joined([chunk(3, key), ...wanted]);
}

function encodeStep(step: EtcdStep): Uint8Array {
  return chunk(STEPS[step.kind], encodeRequest(step));
}

function encodeRequest(step: EtcdStep): Uint8Array {
  const fields = [chunk(1, step.key)];
  if (step.kind === 'put') fields.push(chunk(2, step.value));
  else if (step.end !== undefined) fields.push(chunk(2, step.end));
  if (step.kind === 'range' && step.limit !== undefined) fields.push(number(3, step.limit));
  return joined(fields);
}

/** A copy: what lies around it may be large. */
function valueOf(pair: Uint8Array): Uint8Array {
  return copyOf(chunksOf(fieldsOf(pair).chunks, 5)[0] ?? new Uint8Array(0));
}

function number(field: number, value: number): Uint8Array {
  return new ByteWriter()
    .varint(field * 8 + NUMBER)
    .varint(value)
    .finish();
}

function chunk(field: number, value: string | Uint8Array): Uint8Array {
  const writer = new ByteWriter(value.length + 16).varint(field * 8 + CHUNK);
  return (typeof value === 'string' ? writer.text(value) : writer.bytes(value)).finish();
}

interface Fields {
  readonly numbers: ReadonlyMap<number, number>;
  readonly chunks: readonly (readonly [field: number, bytes: Uint8Array])[];
}

function fieldsOf(message: Uint8Array): Fields {
  const reader = new ByteReader(message);
  const numbers = new Map<number, number>();
  const chunks: (readonly [number, Uint8Array])[] = [];
  while (reader.remaining > 0) {
    const tag = reader.varint();
    const [field, kind] = [Math.floor(tag / 8), tag % 8];
    if (kind === CHUNK) chunks.push([field, reader.view()]);
    else if (kind === NUMBER) numbers.set(field, firstBits(reader));
    else if (kind === EIGHT_BYTES || kind === FOUR_BYTES) reader.rawView(kind === EIGHT_BYTES ? 8 : 4);
    else throw new InvalidInputError(`a message of etcd has a field of kind ${kind}`);
  }
  return { numbers, chunks };
}

/** A log reads a yes or no alone. Other numbers may have 64 bits, which no number here holds. */
function firstBits(reader: ByteReader): number {
  const first = reader.u8();
  for (let byte = first; byte >= GOES_ON;) byte = reader.u8();
  return first;
}

function chunksOf(chunks: Fields['chunks'], field: number): readonly Uint8Array[] {
  return chunks.flatMap(([each, bytes]) => (each === field ? [bytes] : []));
}
