// The log of a group in etcd: its head under one key, each batch under a key that bears its last place.
//
// `host/node/node-engines.ts` opens one for each group whose log a topology puts there. Every change is one transaction that compares the
// whole head.
// Source: etcd 3.4 documentation, "API reference".
import type { CommandLog, EngineAnswer, LogHead, LogPage } from '../../runtime/ports.ts';
import type { FaultyFiles } from '../node/keys/engine-tls.ts';
import { EtcdMembers } from './etcd-members.ts';

const PAGE_BATCHES_MAX = 16;
const PLACE_DIGITS = 16;
const NOBODY: LogHead = { epoch: 0, leader: 0, last: 0 };

/** A client for an etcd cluster that stores the logs of groups. All logs of a node share one. */
export class Etcd {
  readonly #members: EtcdMembers;

  /**
   * Takes an address such as `etcd://HOST:PORT,HOST:PORT`, or `etcds://` for TLS. Unusable TLS files are an error,
   * unless `faulty` is `awaited`.
   */
  constructor(
    address: string,
    faulty: FaultyFiles = 'refused',
    members: EtcdMembers = new EtcdMembers(address, faulty),
  ) {
    this.#members = members;
  }

  /** Returns a group's log. Its keys start with `bluemarble/WORLD/GROUP/`, or with `bluemarble/WORLD.SUFFIX/GROUP/`. */
  log(world: string, group: string, suffix?: string): CommandLog {
    return new EtcdLog(this.#members, `bluemarble/${world}${suffix === undefined ? '' : `.${suffix}`}/${group}/`);
  }

  /** Closes the connections to etcd. */
  close(): void {
    this.#members.close();
  }
}

class EtcdLog implements CommandLog {
  readonly #members: EtcdMembers;
  readonly #prefix: string;
  #pageBatches: number = PAGE_BATCHES_MAX;

  constructor(members: EtcdMembers, prefix: string) {
    this.#members = members;
    this.#prefix = prefix;
  }

  /**
   * Reads the head, then the batches up to it. A transaction would fail while etcd is full, and none is needed:
   * batches never change. A trim between the two steps looks like a trim before them.
   */
  async read(after: number): Promise<EngineAnswer<LogPage>> {
    const standing = await this.#head();
    if (standing.kind !== 'done') return standing;
    const head = standing.value;
    if (head.last <= after) return { kind: 'done', value: { head, batches: [] } };
    const [key, end] = [this.#batchKey(after + 1), this.#batchKey(head.last + 1)];
    const answer = await this.#members.perform({ kind: 'range', key, end, limit: this.#pageBatches });
    // A page may be too large for what lies between, or for the time that it has.
    this.#pageBatches = answer.kind === 'done' ? Math.min(PAGE_BATCHES_MAX, 2 * this.#pageBatches) : 1;
    return answer.kind === 'done' ? { kind: 'done', value: { head, batches: answer.value } } : answer;
  }

  async advance(from: LogHead, to: LogHead, batch?: Uint8Array): Promise<EngineAnswer<LogHead>> {
    const key = this.#headKey;
    const answer = await this.#members.transact({
      when: { key, value: from.epoch === 0 ? undefined : encodeHead(from) },
      steps: [
        { kind: 'put', key, value: encodeHead(to) },
        ...(batch === undefined ? [] : [{ kind: 'put', key: this.#batchKey(to.last), value: batch } as const]),
      ],
      otherwise: [{ kind: 'range', key }],
    });
    if (answer.kind !== 'done') return answer.isFinal === true ? this.#afterNoSpace(from, answer.why) : answer;
    const { isMet, found } = answer.value;
    return { kind: 'done', value: isMet ? to : headIn(found[0]) };
  }

  async trim(upTo: number): Promise<EngineAnswer<null>> {
    const answer = await this.#members.perform({
      kind: 'remove',
      key: this.#batchKey(0),
      end: this.#batchKey(upTo + 1),
    });
    return answer.kind === 'done' ? { kind: 'done', value: null } : answer;
  }

  /** A full etcd may have stored the change that it refused. Only the head can tell; without it, the answer is uncertain. */
  async #afterNoSpace(from: LogHead, why: string): Promise<EngineAnswer<LogHead>> {
    const standing = await this.#head();
    if (standing.kind !== 'done') return { kind: 'uncertain', why };
    return Buffer.compare(encodeHead(standing.value), encodeHead(from)) === 0 ? { kind: 'unavailable', why } : standing;
  }

  async #head(): Promise<EngineAnswer<LogHead>> {
    const answer = await this.#members.perform({ kind: 'range', key: this.#headKey });
    return answer.kind === 'done' ? { kind: 'done', value: headIn(answer.value) } : answer;
  }

  get #headKey(): string {
    return `${this.#prefix}head`;
  }

  #batchKey(last: number): string {
    return `${this.#prefix}log/${String(last).padStart(PLACE_DIGITS, '0')}`;
  }
}

/** The same text for the same head: it is compared as a whole. */
function encodeHead({ epoch, leader, last }: LogHead): Uint8Array {
  return new Uint8Array(Buffer.from(JSON.stringify({ epoch, leader, last })));
}

function headIn(found: readonly Uint8Array[] | undefined): LogHead {
  const [value] = found ?? [];
  return value === undefined ? NOBODY : (JSON.parse(Buffer.from(value).toString()) as LogHead);
}
