// What a node knows of the members of one log: who leads it, who is silent, and how long answers take.
//
// `route.ts` has one for each log, and asks the member that `choose` names.
// 1. A member gets as much time as its answers took before, while its link speaks. So a member that is far away isn't
//    mistaken for one that hangs.
// 2. A member that a majority of the witnesses doubts is asked only where no other can serve.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import type { GroupPlan } from '../topology/topology.ts';

/** On one machine: a leader that hangs has a successor by then, and one that is slow gets only a repeat. */
export const PATIENCE_MS_MIN = 250;
/** Before anything is known, and at most: no two places of the Earth need more for a link and a round. */
export const PATIENCE_MS_MAX = 1_000;
/**
 * How long a member that let an attempt time out is left out, if others are there. Not for ever: it
 * speaks only when asked, and may lead again.
 */
const SILENT_MS = 1_000;

export interface LogMembersOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly peers: Pick<Peers, 'connected'>;
  /** Whether a majority of the witnesses doubts the node, as far as is known here. */
  readonly isDoubted: (node: NodeId) => boolean;
}

export interface RoutedLog extends Pick<GroupPlan, 'number' | 'members' | 'reads'> {
  readonly isRegion?: boolean;
}

export class LogMembers {
  /** A region's copies forward asks to their primary by themselves. */
  readonly isRegion: boolean;
  /** Any member answers queries. */
  readonly isReadAnywhere: boolean;
  /** The last one believed; whether it can be asked at this moment is another question. */
  leader: NodeId | undefined;
  /** The newest term that was heard of; the leader is of this term or unknown. */
  term = 0;
  readonly #o: LogMembersOptions;
  #all: readonly NodeId[];
  /** A member that let an attempt time out: left out until it speaks, or for a moment. */
  #silent: { readonly node: NodeId; readonly untilMs: number; readonly patienceMs: number } | undefined;
  readonly #times = new Map<NodeId, AnswerTime>();
  /** The last command that was answered. */
  readonly #decided = { member: 0, sentAtMs: 0, atMs: 0 };
  /** The next member to try while no leader is known. */
  #turn = 0;

  constructor({ members, reads, isRegion = false }: Omit<RoutedLog, 'number'>, options: LogMembersOptions) {
    this.#all = members;
    this.isRegion = isRegion;
    this.isReadAnywhere = reads === 'any';
    this.#o = options;
  }

  /** Nodes were replaced: these are the members now. */
  adopt(members: readonly NodeId[]): void {
    this.#all = members;
    if (this.leader !== undefined && !members.includes(this.leader)) this.leader = undefined;
  }

  /**
   * The believed leader, else the members in turn; a doubted one only where no other can serve, and a
   * silent one only when nobody else is linked.
   */
  choose(needsPrimary: boolean): NodeId | undefined {
    const { isDoubted, peers } = this.#o;
    const { leader } = this;
    const led = leader !== undefined && this.isUsable(leader) ? leader : undefined;
    if (led !== undefined && (needsPrimary || !isDoubted(led))) return led;
    const next = this.next();
    if (next !== undefined) return isDoubted(next) ? (led ?? next) : next;
    const silent = this.#silent?.node;
    return silent !== undefined && peers.connected(silent) ? silent : undefined;
  }

  /** In turn; one that is doubted only where there is no other. */
  next(): NodeId | undefined {
    let doubted: NodeId | undefined;
    for (let tried = 0; tried < this.#all.length; tried++) {
      const member = this.#all[this.#turn++ % this.#all.length];
      if (member === undefined || !this.isUsable(member)) continue;
      if (!this.#o.isDoubted(member)) return member;
      doubted ??= member;
    }
    return doubted;
  }

  isUsable(member: NodeId): boolean {
    const { clock, peers } = this.#o;
    const isSilent = this.#silent?.node === member && clock.monotonicMs() < this.#silent.untilMs;
    return !isSilent && peers.connected(member);
  }

  get areAllConnected(): boolean {
    return this.#all.every((member) => this.#o.peers.connected(member));
  }

  /** Returns whether other members are missing, and this one would take the majority with it. */
  cannotSpare(asked: NodeId): boolean {
    let usable = 0;
    for (const member of this.#all) if (member === asked || this.isUsable(member)) usable += 1;
    return usable < this.#all.length && usable <= majority(this.#all.length);
  }

  /** It has spoken. Returns whether another member still counts as silent. */
  heard(from: NodeId): boolean {
    if (this.#silent?.node === from) this.#silent = undefined;
    return this.#silent !== undefined;
  }

  /** Others hear it: it may be slower than we thought, unless it had all the time that there is. */
  isHeardByOthers(member: NodeId): void {
    if (this.#silent?.node === member && this.#silent.patienceMs < PATIENCE_MS_MAX) this.#silent = undefined;
  }

  /** A member that was never measured gets all the time if it leads, and little where it is only asked in turn. */
  patienceMs(member: NodeId): number {
    return this.#times.get(member)?.patienceMs ?? (member === this.leader ? PATIENCE_MS_MAX : PATIENCE_MS_MIN);
  }

  answeredAfter(member: NodeId, ms: number): void {
    this.#timeOf(member).answeredAfter(ms);
  }

  /** The leader has answered the command that was sent at `sentAtMs`. */
  decided(member: NodeId, sentAtMs: number, nowMs: number): void {
    this.#decided.member = member;
    this.#decided.sentAtMs = sentAtMs;
    this.#decided.atMs = nowMs;
  }

  /** Returns when the patience for an attempt begins. A leader that still answers earlier commands is only busy. */
  awaitedSinceMs(member: NodeId, sentAtMs: number): number {
    const last = this.#decided;
    return last.member === member && last.sentAtMs <= sentAtMs ? Math.max(sentAtMs, last.atMs) : sentAtMs;
  }

  /** It let an attempt time out. */
  isSilent(member: NodeId): void {
    const patienceMs = this.patienceMs(member);
    if (member === this.leader && this.#o.peers.connected(member)) this.#timeOf(member).ranOut();
    this.#silent = { node: member, untilMs: this.#o.clock.monotonicMs() + SILENT_MS, patienceMs };
  }

  #timeOf(member: NodeId): AnswerTime {
    const known = this.#times.get(member);
    if (known !== undefined) return known;
    const time = new AnswerTime(this.patienceMs(member));
    this.#times.set(member, time);
    return time;
  }
}

/**
 * How long to wait for a member's answer, by how long its answers took: what TCP does for acknowledgements. Half around the
 * world and a round of the group take 300 ms and more, on one machine it is two, and nobody tells us which it is.
 * Source: RFC 6298, sections 2 and 5.5.
 */
export class AnswerTime {
  #smoothedMs: number | undefined;
  #variationMs = 0;
  #patienceMs: number;

  /** `patienceMs`: until it has answered once. */
  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs;
  }

  get patienceMs(): number {
    return this.#patienceMs;
  }

  answeredAfter(ms: number): void {
    if (this.#smoothedMs === undefined) {
      this.#smoothedMs = ms;
      this.#variationMs = ms / 2;
    } else {
      this.#variationMs += (Math.abs(this.#smoothedMs - ms) - this.#variationMs) / 4;
      this.#smoothedMs += (ms - this.#smoothedMs) / 8;
    }
    this.#patienceMs = bounded(this.#smoothedMs + 4 * this.#variationMs);
  }

  /** Patience ran out: it may be slower than it was, and is given twice as long until it answers. */
  ranOut(): void {
    this.#patienceMs = bounded(2 * this.#patienceMs);
  }
}

function bounded(ms: number): number {
  return Math.min(Math.max(ms, PATIENCE_MS_MIN), PATIENCE_MS_MAX);
}
