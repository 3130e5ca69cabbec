// The members of a studio's etcd, asked in turn.
//
// `etcd.ts` speaks to the logs of all groups through one.
// 1. "request timed out", "leader changed" and "database space exceeded" are no answer: what was asked may have happened.
// 2. A member that can't be reached, has no leader or is too old costs one try; the next one is asked.
// Source: etcd 3.5 documentation, "Data inconsistency" (3.5.0 to 3.5.2); 3.4, "Role-based access control".
import { parseEngineAddress, type Server } from '../../base/engine-address.ts';
import type { EngineAnswer } from '../../runtime/ports.ts';
import {
  type EngineTls,
  engineTls,
  type FaultyFiles,
  isMissingDriver,
  parseOrFailStart,
} from '../node/keys/engine-tls.ts';
import { EtcdGateway } from './etcd-gateway.ts';
import { EtcdGrpc } from './etcd-grpc.ts';
import type {
  EtcdAnswer,
  EtcdOutcome,
  EtcdTransaction,
  EtcdUser,
  EtcdWire,
  LoneStep,
  RequestOptions,
} from './etcd-wire.ts';

/** An overloaded etcd answers late. Asking again too soon would keep it overloaded. */
const PATIENCE_MS_MIN = 1_500;
const PATIENCE_MS_MAX = 6_000;

/** `isFinal`: if it hasn't happened by now, it never will. */
export type Transacted = EngineAnswer<EtcdOutcome> & { readonly isFinal?: true };

type Request<Value> = (wire: EtcdWire, member: Server, asked: RequestOptions) => Promise<EtcdAnswer<Value>>;

export class EtcdMembers {
  readonly #members: readonly Server[];
  readonly #user: EtcdUser | undefined;
  readonly #open: () => Promise<EtcdWire>;
  #wire: Promise<EtcdWire> | undefined;
  /** Those whose version was seen since they were reached last. */
  readonly #fit = new Set<Server>();
  #token: string | undefined;
  #entering: Promise<EtcdAnswer<string>> | undefined;
  #at = 0;
  #patienceMs: number = PATIENCE_MS_MIN;

  /**
   * `etcd://HOST:PORT,HOST:PORT`, or `etcds://` for TLS, perhaps with `USER:PASSWORD@` before them. Throws `StartError` for an
   * address that is none, and for files of no use that it names, unless they are `awaited`.
   */
  constructor(
    address: string,
    faulty: FaultyFiles = 'refused',
    open: (tls: EngineTls | undefined) => Promise<EtcdWire> = openWire,
  ) {
    const found = parseOrFailStart(() => parseEngineAddress('etcd', address));
    const { servers, user, password = '' } = found;
    this.#members = servers;
    this.#user = user === undefined ? undefined : { name: user, password };
    const tls = engineTls(found, faulty);
    this.#open = () => open(tls);
  }

  close(): void {
    void this.#wire?.then((wire) => wire.close());
  }

  transact(transaction: EtcdTransaction): Promise<Transacted> {
    return this.#ask((wire, member, asked) => wire.transact(member, transaction, asked));
  }

  /** Returns the values that the step found. It works while etcd is full. */
  perform(step: LoneStep): Promise<EngineAnswer<readonly Uint8Array[]>> {
    return this.#ask((wire, member, asked) => wire.perform(member, step, asked));
  }

  /** Asks until a member answers, or may have done what was asked. */
  async #ask<Value>(request: Request<Value>): Promise<EngineAnswer<Value> & Pick<Transacted, 'isFinal'>> {
    const away = new Map<Server, string>();
    const from = this.#at;
    for (let at = from; at < from + this.#members.length; at++) {
      const member = this.#members[at % this.#members.length];
      if (member === undefined) break;
      const answer = await this.#askMember(member, request);
      if (answer.kind === 'reply') return { kind: 'done', value: answer.value };
      const why = `${member.host}:${member.port}: ${answer.why}`;
      if (answer.kind === 'refused' || answer.kind === 'stranger') return { kind: 'unavailable', why };
      if (answer.kind === 'full') return { kind: 'uncertain', why, isFinal: true };
      // It may come back as another one.
      this.#fit.delete(member);
      // Of many who find out at the same time, one goes on to the next member.
      if (this.#at === at) this.#at += 1;
      if (answer.kind === 'lost') return { kind: 'uncertain', why };
      away.set(member, why);
    }
    // In the order of the address, so that all nodes say the same.
    const [first = 'no member was asked'] = this.#members.flatMap((member) => away.get(member) ?? []);
    return { kind: 'unavailable', why: away.size > 1 ? `none of its members can be asked (${first})` : first };
  }

  async #askMember<Value>(member: Server, request: Request<Value>): Promise<EtcdAnswer<Value>> {
    const token = this.#token;
    const answer = await this.#askOnce(member, request);
    if (answer.kind !== 'stranger' || token === undefined) return answer;
    // Tokens end after a while, and when users change.
    if (this.#token === token) this.#token = undefined;
    return this.#askOnce(member, request);
  }

  async #askOnce<Value>(member: Server, request: Request<Value>): Promise<EtcdAnswer<Value>> {
    const refusal = (await this.#logIn(member)) ?? (await this.#unfit(member));
    return refusal ?? this.#timed((wire, asked) => request(wire, member, asked));
  }

  /** `undefined` where we have a token, or need none. Concurrent callers wait for the same one. */
  async #logIn(member: Server): Promise<EtcdAnswer<never> | undefined> {
    const user = this.#user;
    if (user === undefined || this.#token !== undefined) return undefined;
    this.#entering ??= this.#timed((wire, asked) => wire.logIn(member, user, asked)).finally(
      () => (this.#entering = undefined),
    );
    const answer = await this.#entering;
    if (answer.kind !== 'reply') return unasked(answer);
    this.#token = answer.value;
    return undefined;
  }

  /** Why this member must not be asked; `undefined` where it may. */
  async #unfit(member: Server): Promise<EtcdAnswer<never> | undefined> {
    if (this.#fit.has(member)) return undefined;
    const answer = await this.#timed((wire, asked) => wire.version(member, asked));
    if (answer.kind !== 'reply') return unasked(answer);
    const why = faultOf(answer.value);
    if (why !== undefined) return { kind: 'away', why };
    this.#fit.add(member);
    return undefined;
  }

  async #timed<Value>(
    ask: (wire: EtcdWire, asked: RequestOptions) => Promise<EtcdAnswer<Value>>,
  ): Promise<EtcdAnswer<Value>> {
    const wire = await (this.#wire ??= this.#open());
    const [beganMs, patienceMs] = [performance.now(), this.#patienceMs];
    const answer = await ask(wire, { token: this.#token, patienceMs });
    const tookMs = performance.now() - beganMs;
    if (answer.kind === 'reply') this.#patienceMs = Math.min(PATIENCE_MS_MAX, Math.max(PATIENCE_MS_MIN, 3 * tookMs));
    else if (tookMs >= patienceMs) this.#patienceMs = Math.min(PATIENCE_MS_MAX, 2 * patienceMs);
    return answer;
  }
}

/** By gRPC, or by the JSON gateway where the driver is not installed: worlds that began without it go on. */
async function openWire(tls: EngineTls | undefined): Promise<EtcdWire> {
  const driver = await import('@grpc/grpc-js').catch((cause: unknown) => {
    if (!isMissingDriver(cause)) throw cause;
    return undefined;
  });
  return driver === undefined ? new EtcdGateway(tls) : new EtcdGrpc(driver, tls);
}

/** What was to be asked after this question did not happen. */
function unasked(answer: Exclude<EtcdAnswer<unknown>, { kind: 'reply' }>): EtcdAnswer<never> {
  if (answer.kind === 'full') return { ...answer, kind: 'refused' };
  return answer.kind === 'lost' ? { ...answer, kind: 'away' } : answer;
}

/** What speaks against a version. */
function faultOf(version: string): string | undefined {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map((part) => Number.parseInt(part, 10));
  if (Number.isNaN(major)) return 'it does not say which etcd it is';
  if (major < 3 || (major === 3 && minor < 4)) return `it is etcd ${version}, and a log needs 3.4 or newer`;
  if (major === 3 && minor === 5 && patch < 3)
    return `it is etcd ${version}, whose members may differ after a crash: use 3.5.3 or newer`;
  return undefined;
}
