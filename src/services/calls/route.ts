// The way from a node to the logs: finds the node that leads one, asks, and asks again.
//
// Gateways, witnesses and the dispatcher call `ask`. Roles of nodes hand in answers and broken links. An ask is repeated with
// the same bytes and number. Commands are applied once however often they arrive, so a repeat is always safe, and the first
// `answered` of any attempt counts.
// 1. A new leader announces itself. What waits at another member is then asked there at once. Terms tell old news from new.
// 2. A member that doesn't answer in time counts as silent, and the next one is asked (`log-members.ts`). An answer that
//    comes later counts too.
// 3. Queries that any member answers go to the members in turn. Such an answer doesn't tell who leads.
// 4. Commands of players wait here while their log is overloaded (`ask-window.ts`).
// 5. A log that the node's topology doesn't list has no members, so an ask to it ends as `unavailable`.
// 6. A studio's query gets a time limit once another member has left it unanswered, or while its log can't spare a member.
//    If two members have left it unanswered, it goes to no third one (`hanging-queries.ts`).
// 7. If a member names a leader that this node has no link to, that member forwards the ask (`forwarding.ts`).
// Invariant: `unavailable` means that the receiver of every attempt has refused it. An attempt without an answer may have
// happened, and then the ask ends as `uncertain`.
import { renewedMap } from '../../base/renewed-map.ts';
import { ByteReader } from '../../base/bytes.ts';
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock, Entropy, Peers } from '../../runtime/ports.ts';
import { type AckLevel, type ReadBound, STORE } from '../../wire/calls/levels.ts';
import { encodePeerMessage, type GroupAnswer, type PeerMessage } from '../../wire/peers/peer.ts';
import { isFromPlayer } from '../../wire/calls/senders.ts';
import { AskWindow, type Turn } from './ask-window.ts';
import type { BatchedSender } from './batched-sender.ts';
import { HangingQueries, SUSPECT_RETRY_MS } from './hanging-queries.ts';
import { LogMembers, type RoutedLog } from './log-members.ts';
import { servingCopies, STORE_NAME } from '../topology/store-plan.ts';
import { holdersOf } from '../topology/growth.ts';
import type { GroupPlan, Topology } from '../topology/topology.ts';

/** How long a player's call may take before it ends without a decision. */
export const ASK_DEADLINE_MS = 3_000;
/** Beyond it new asks are refused: 20,000 are more than a second's work of the groups. */
const OPEN_ASKS_MAX = 20_000;
/** A link falls silent before it breaks. So at each such tick, one sweep looks at the links of all waiting asks. */
const LOOK_MS = 50;
/** Pause when no leader is known, so that questions don't disturb an election. */
const NO_LEADER_PAUSE_MS = 20;
/** Hints followed without a pause: two members that point at each other must not make a storm. */
const HOPS_MAX = 4;
/**
 * So long an ask is carried from member to member that know of no leader; an election takes less. Then
 * nobody leads here, and the caller is better told than kept waiting.
 */
const LEADERLESS_MS_MAX = 400;
/** A group that says `unavailable` so often means it; then the caller decides. */
const REFUSALS_MAX = 3;
/** A sweep walks all open asks, so two sweeps are at least this far apart. */
const SWEEP_MS = 10;
const BUSY_RETRY_MS = 100;

/** A final answer: where the leader is concerns nobody behind the route. */
export type RouteAnswer = Exclude<GroupAnswer, { kind: 'moved' }>;

export interface Ask {
  readonly group: number;
  readonly mode: 'command' | 'query';
  /** A `CommandEnvelope` or `QueryEnvelope` in bytes. */
  readonly body: Uint8Array;
  /** Of a command to a region. */
  readonly level?: AckLevel | undefined;
  /** Of a query to a region. */
  readonly bound?: ReadBound | undefined;
  /** A copy that may well serve it, and is asked first. */
  readonly prefer?: NodeId | undefined;
  /** It's a query that runs a studio's code. */
  readonly mayHang?: boolean;
  /** After so long the ask ends as `uncertain`, or as `unavailable` when surely nothing happened. */
  readonly deadlineMs: number;
  /** Called before an answer if another attempt of this command got none, and so may have run. */
  readonly doubted?: (() => void) | undefined;
  /** Called exactly once, never before `ask` returned unless the route is full. */
  answer(answer: RouteAnswer): void;
}

interface OpenAsk {
  readonly ask: Ask;
  /** Only commands of players pass a window. */
  readonly turn: Turn<Ask> | undefined;
  readonly home: LogMembers;
  readonly number: number;
  readonly frame: Uint8Array;
  readonly endsAtMs: number;
  /** The member that the next attempt goes to, if it can be asked: only the first attempt has a preference. */
  prefer: NodeId | undefined;
  /** The member that the last attempt went to; `undefined` while the next one waits. */
  target: NodeId | undefined;
  /** The target, while it may be hanging in this query. */
  runner: NodeId | undefined;
  /** When the last attempt was made. */
  sentAtMs: number;
  /** The last attempt that was given up: its answer may still come, and tells how long it took. */
  overdue: { readonly node: NodeId; readonly sentAtMs: number } | undefined;
  /** When the next attempt is due, or a look at whether the last one is still to be waited for. */
  againAtMs: number;
  /** A copy has said that it can't serve this, so that only the primary is left. */
  needsPrimary: boolean;
  /** The last attempt asked its target to forward it. */
  needsForwarding: boolean;
  /** Attempts of a command handed to a link and not refused by their receiver. */
  unsettled: number;
  /** Since when every member that was asked has refused, or could not be asked. */
  leaderlessSinceMs: number;
  hops: number;
  refusals: number;
}

export interface RouteOptions {
  readonly clock: Clock;
  readonly peers: Peers;
  readonly sender: BatchedSender;
  readonly groups: readonly (GroupPlan & RoutedLog)[];
  /** Whether a majority of the witnesses doubts the node, as far as is known here. */
  readonly isDoubted?: ((node: NodeId) => boolean) | undefined;
  /**
   * Drawn at random from a wide range: an answer meant for this node before it restarted must not
   * fit an ask of today.
   */
  readonly firstNumber: number;
}

interface RoutePorts extends Pick<RouteOptions, 'clock' | 'peers'> {
  readonly entropy: Entropy;
}

export class Route {
  readonly #o: RouteOptions;
  readonly #homes = new Map<number, LogMembers>();
  /** The logs with a silent member. Each answer walks these, and not thousands of others. */
  readonly #withSilent = new Set<LogMembers>();
  /** Stands for every log that the node doesn't know. */
  readonly #unknown: LogMembers;
  readonly #windows = new Map<number, AskWindow<Ask>>();
  #open = new Map<number, OpenAsk>();
  readonly #hanging: HangingQueries;
  #nextNumber: number;
  #nextSweep: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #isOver = false;

  constructor(options: RouteOptions) {
    this.#o = options;
    this.#hanging = new HangingQueries(options.clock);
    this.#nextNumber = options.firstNumber;
    this.#unknown = this.#membersOf({ members: [] });
    this.adopt(options.groups);
  }

  /** Takes all logs of a later topology, with their members. It learns new logs and forgets closed ones. */
  adopt(logs: readonly RoutedLog[]): void {
    const listed = new Set(logs.map(({ number }) => number));
    for (const [number, home] of this.#homes) {
      if (listed.has(number)) continue;
      home.adopt([]);
      this.#homes.delete(number);
      this.#windows.delete(number);
    }
    const begin = (turn: Turn<Ask>, nowMs: number): void => this.#begin(turn.ask, turn, nowMs);
    for (const plan of logs) {
      const home = this.#homes.get(plan.number);
      home?.adopt(plan.members);
      if (home !== undefined) continue;
      this.#homes.set(plan.number, this.#membersOf(plan));
      this.#windows.set(plan.number, new AskWindow(this.#o.clock, begin));
    }
  }

  #membersOf(plan: Omit<RoutedLog, 'number'>): LogMembers {
    const { clock, peers, isDoubted = () => false } = this.#o;
    return new LogMembers(plan, { clock, peers, isDoubted });
  }

  /** Another asker at this node may count from here, and never meets the route's numbers. */
  get firstFreeNumber(): number {
    return this.#o.firstNumber + 2 ** 48;
  }

  /** The node ends: nothing is asked any more, and what is open has no answer. Some would ask again for ever. */
  stop(): void {
    this.#isOver = true;
    this.#open.clear();
    for (const window of this.#windows.values()) window.stop();
  }

  ask(ask: Ask): void {
    if (this.#isOver) return;
    const { group, mode, body } = ask;
    const window = mode === 'command' && isFromPlayer(mode, body) ? this.#windows.get(group) : undefined;
    if (window === undefined) this.#begin(ask, undefined, this.#o.clock.monotonicMs());
    else window.ask(ask);
  }

  #begin(ask: Ask, turn: OpenAsk['turn'], nowMs: number): void {
    if (this.#isOver) return;
    const { group, mode, body, level, bound } = ask;
    const home = this.#homes.get(group) ?? this.#unknown;
    const endsAtMs = (turn?.sinceMs ?? nowMs) + ask.deadlineMs;
    if (this.#open.size >= OPEN_ASKS_MAX || endsAtMs < nowMs) {
      return handBack(ask, turn, { kind: 'unavailable', retryAfterMs: BUSY_RETRY_MS });
    }
    const number = this.#nextNumber++;
    const open: OpenAsk = {
      ask,
      turn,
      home,
      number,
      frame: encodePeerMessage({ kind: 'ask', number, group, mode, body, level, bound }),
      endsAtMs,
      prefer: ask.prefer ?? (isSpread(ask, home) ? home.next() : undefined),
      target: undefined,
      runner: undefined,
      sentAtMs: nowMs,
      overdue: undefined,
      againAtMs: nowMs,
      needsPrimary: !isForAny(ask, home),
      needsForwarding: false,
      unsettled: 0,
      leaderlessSinceMs: nowMs,
      hops: 0,
      refusals: 0,
    };
    this.#open.set(number, open);
    this.#attempt(open, nowMs);
  }

  /** Takes in what a node answered. False for an answer to anybody else's ask, or to one that has ended. */
  answered(from: NodeId, message: Extract<PeerMessage, { kind: 'answer' }>): boolean {
    this.#spoke(from);
    const open = this.#open.get(message.number);
    if (open !== undefined) this.#take(open, from, message.answer);
    return open !== undefined;
  }

  #take(open: OpenAsk, from: NodeId, answer: GroupAnswer): void {
    const { home } = open;
    if (open.runner === from) open.runner = undefined;
    if (answer.kind === 'answered') this.#measure(open, from);
    else if (open.overdue?.node === from) open.overdue = undefined;
    switch (answer.kind) {
      case 'answered':
        // What an old leader decided long ago may arrive after its successor was heard.
        if (open.target === from && !isForAny(open.ask, home)) home.leader = from;
        if (open.unsettled > 1) open.ask.doubted?.();
        this.#end(open, answer);
        return;
      case 'moved':
        this.#refused(open);
        open.needsPrimary = true;
        this.#moved(open, from, answer);
        return;
      case 'unavailable':
        this.#refused(open);
        // Asking an overloaded log again would only add to its load.
        open.refusals += answer.isOverloaded === true ? REFUSALS_MAX : 1;
        if (open.refusals >= REFUSALS_MAX && open.unsettled === 0) this.#end(open, answer);
        else this.#pause(open, from, Math.max(answer.retryAfterMs, NO_LEADER_PAUSE_MS));
        return;
      case 'uncertain':
        // The leader has the query, which waits for a slot.
        if (open.ask.mode === 'query') open.leaderlessSinceMs = this.#o.clock.monotonicMs();
        this.#pause(open, from, NO_LEADER_PAUSE_MS);
    }
  }

  /** A member was elected: what waits elsewhere is asked there at once. */
  led(from: NodeId, { group, term }: Extract<PeerMessage, { kind: 'leads' }>): void {
    this.#spoke(from);
    const home = this.#homes.get(group);
    if (home !== undefined && term >= home.term) this.#follow(home, from, term);
  }

  /** A copy was appointed primary of a region, by the word of whoever appoints: the same as an election. */
  appointed(region: number, primary: NodeId, epoch: number): void {
    const home = this.#homes.get(region);
    if (home !== undefined && epoch > home.term) this.#follow(home, primary, epoch);
  }

  /** A link broke: what was under way there is asked elsewhere at once. */
  lost(node: NodeId): void {
    const nowMs = this.#o.clock.monotonicMs();
    for (const open of this.#open.values()) {
      if (open.target !== node) continue;
      this.#unanswered(open);
      this.#attempt(open, nowMs);
    }
  }

  /** Of two attempts at one member the first is taken to be the one that was answered. */
  #measure({ ask, home, target, sentAtMs, overdue }: OpenAsk, from: NodeId): void {
    const isLate = overdue?.node === from;
    if (!isLate && target !== from) return;
    const nowMs = this.#o.clock.monotonicMs();
    const sinceMs = isLate ? overdue.sentAtMs : sentAtMs;
    home.answeredAfter(from, nowMs - sinceMs);
    if (ask.mode === 'command') home.decided(from, sinceMs, nowMs);
  }

  /** An attempt of this ask certainly did not happen. */
  #refused(open: OpenAsk): void {
    if (open.ask.mode === 'command') open.unsettled -= 1;
  }

  /** Follows the hint of a member that does not lead, unless a later term was heard of. */
  #moved(open: OpenAsk, from: NodeId, moved: Extract<GroupAnswer, { kind: 'moved' }>): void {
    const { home } = open;
    const { leader, term } = moved;
    const isDeposed = term > home.term && leader !== home.leader;
    // A node that has left the log knows no term. It may name a member.
    const hasLeft = term === 0;
    if (isDeposed || ((term === home.term || hasLeft) && home.leader === from)) home.leader = undefined;
    if ((term >= home.term || hasLeft) && leader !== undefined && leader !== from) {
      this.#hint(open, leader, term);
    }
    home.term = Math.max(home.term, term);
    // An older attempt's answer teaches where the leader is, but another attempt is under way.
    if (open.target !== from) return;
    open.hops += 1;
    const next = home.leader;
    const usable = next !== undefined && next !== from && home.isUsable(next);
    if (usable && open.hops <= HOPS_MAX) this.#attempt(open, this.#o.clock.monotonicMs());
    else if (!usable && this.#mayForward(open, moved)) {
      // Further asks begin at this member too. It names the leader each time, so they notice when the link is back.
      home.leader = from;
      this.#attempt(open, this.#o.clock.monotonicMs(), true);
    } else this.#pause(open, from, NO_LEADER_PAUSE_MS);
  }

  /** A leader that is only slow keeps its link, and forwarding would add to its load. */
  #mayForward({ home, needsForwarding }: OpenAsk, { leader, term }: Extract<GroupAnswer, { kind: 'moved' }>): boolean {
    if (home.isRegion || needsForwarding || term < home.term) return false;
    return leader !== undefined && !this.#o.peers.connected(leader);
  }

  #hint(open: OpenAsk, leader: NodeId, term: number): void {
    const { home } = open;
    home.isHeardByOthers(leader);
    if (!home.isUsable(leader)) return;
    if (term <= home.term || leader === home.leader) {
      // Known before: members that point at each other, or at one who hangs, must neither make a storm
      // nor keep anybody waiting.
      home.leader = leader;
      return;
    }
    open.leaderlessSinceMs = this.#o.clock.monotonicMs();
    this.#follow(home, leader, term);
  }

  #follow(home: LogMembers, leader: NodeId, term: number): void {
    home.leader = leader;
    home.term = term;
    const nowMs = this.#o.clock.monotonicMs();
    for (const open of this.#open.values()) {
      // A forwarded ask waits at the former leader, even if its forwarder leads now.
      if (open.home !== home || (open.target === leader && !open.needsForwarding)) continue;
      this.#unanswered(open);
      open.hops = 0;
      this.#attempt(open, nowMs);
    }
  }

  /** The route gives up on the last attempt. */
  #unanswered({ ask, runner }: OpenAsk): void {
    if (runner !== undefined) this.#hanging.unanswered(ask, runner);
  }

  #confinedTo(ask: Ask): readonly NodeId[] | undefined {
    return ask.mayHang === true ? this.#hanging.confinedTo(ask) : undefined;
  }

  #spoke(from: NodeId): void {
    this.#hanging.spoke(from);
    if (this.#withSilent.size === 0) return;
    for (const home of this.#withSilent) if (!home.heard(from)) this.#withSilent.delete(home);
  }

  #pause(open: OpenAsk, from: NodeId, pauseMs: number): void {
    if (open.target !== from) return;
    open.target = undefined;
    const nowMs = this.#o.clock.monotonicMs();
    open.againAtMs = nowMs + pauseMs;
    this.#planSweep(open, nowMs);
  }

  #attempt(open: OpenAsk, nowMs: number, needsForwarding: boolean = false): void {
    const { ask, home } = open;
    const confined = this.#confinedTo(ask);
    const target =
      confined === undefined
        ? (preferredOf(open) ?? home.choose(open.needsPrimary))
        : confined.find((member) => home.isUsable(member));
    open.runner = undefined;
    open.needsForwarding = needsForwarding;
    if (target !== undefined && this.#o.sender.send(target, this.#frameOf(open, target))) {
      // A query that was lost has changed nothing: it counts as one that never left.
      if (open.ask.mode === 'command') open.unsettled += 1;
      if (ask.mayHang === true && mayRun(open, target)) open.runner = target;
      open.target = target;
      open.sentAtMs = nowMs;
      open.againAtMs = nextTickMs(nowMs, LOOK_MS);
    } else {
      open.target = undefined;
      open.againAtMs = nowMs + NO_LEADER_PAUSE_MS;
    }
    this.#planSweep(open, nowMs);
  }

  #frameOf(open: OpenAsk, target: NodeId): Uint8Array {
    const { ask, number, needsForwarding } = open;
    const needsTimeLimit = ask.mayHang === true && this.#needsTimeLimit(open, target);
    if (!needsTimeLimit && !needsForwarding) return open.frame;
    const { group, mode, body, level, bound } = ask;
    return encodePeerMessage({ kind: 'ask', number, group, mode, body, level, bound, needsTimeLimit, needsForwarding });
  }

  #needsTimeLimit({ ask, home, needsForwarding }: OpenAsk, target: NodeId): boolean {
    // The route wouldn't notice that a forwarded query has stopped the leader.
    if (needsForwarding) return true;
    // Only the primary runs this query. If it hangs, its link falls silent seconds before it has a successor.
    if (home.isRegion && !isForAny(ask, home) && home.areAllConnected) return false;
    return home.cannotSpare(target) || this.#hanging.isSuspected(ask, target);
  }

  #end(open: OpenAsk, answer: RouteAnswer): void {
    this.#open.delete(open.number);
    handBack(open.ask, open.turn, answer);
  }

  /** One timer serves all asks. Most have their answer by the next tick, and then cost no wake-up of their own. */
  #planSweep({ target, againAtMs, endsAtMs }: OpenAsk, nowMs: number): void {
    const dueMs = target === undefined ? nowMs : Math.min(againAtMs, endsAtMs, nextTickMs(nowMs, LOOK_MS));
    const atMs = Math.max(dueMs, nowMs + SWEEP_MS);
    if (this.#nextSweep !== undefined && this.#nextSweep.atMs <= atMs) return;
    this.#nextSweep?.cancel();
    this.#nextSweep = { atMs, cancel: this.#o.clock.wakeAt(atMs, () => this.#sweep(this.#o.clock.monotonicMs())) };
  }

  #sweep(nowMs: number): void {
    this.#nextSweep = undefined;
    this.#open = renewedMap(this.#open);
    this.#open.forEach((open) => {
      if (nowMs >= open.endsAtMs || isHopeless(open, nowMs)) return this.#expire(open);
      if (nowMs >= open.againAtMs) this.#again(open, nowMs);
      this.#planSweep(open, nowMs);
    });
  }

  #expire(open: OpenAsk): void {
    this.#unanswered(open);
    const surelyNothing = open.unsettled === 0;
    const retryAfterMs = this.#confinedTo(open.ask) === undefined ? BUSY_RETRY_MS : SUSPECT_RETRY_MS;
    this.#end(open, surelyNothing ? { kind: 'unavailable', retryAfterMs } : { kind: 'uncertain' });
  }

  #again(open: OpenAsk, nowMs: number): void {
    const { home, target } = open;
    if (target !== undefined) {
      // A member's time begins once its link stands. A dial that fails is reported as a broken link.
      if (this.#o.peers.linked?.(target) === false && this.#o.peers.connected(target)) open.sentAtMs = nowMs;
      const { sentAtMs } = open;
      const leftMs = home.awaitedSinceMs(target, sentAtMs) + home.patienceMs(target) - nowMs;
      if (leftMs > 0 && this.#o.peers.connected(target)) {
        open.againAtMs = Math.min(nowMs + leftMs, nextTickMs(nowMs, LOOK_MS));
        return;
      }
      if (open.overdue?.node !== target) open.overdue = { node: target, sentAtMs };
      this.#unanswered(open);
      home.isSilent(target);
      this.#withSilent.add(home);
    }
    open.hops = 0;
    this.#attempt(open, nowMs);
  }
}

function handBack(ask: Ask, turn: OpenAsk['turn'], answer: RouteAnswer): void {
  if (turn === undefined) ask.answer(withoutLoad(answer));
  else turn.window.ended(turn, answer);
}

/** Callers hand answers on to players, who need only the time. */
function withoutLoad(answer: RouteAnswer): RouteAnswer {
  return answer.kind === 'unavailable' ? { kind: 'unavailable', retryAfterMs: answer.retryAfterMs } : answer;
}

/** Of the first attempt alone. */
function preferredOf(open: OpenAsk): NodeId | undefined {
  const { home, prefer } = open;
  open.prefer = undefined;
  return prefer !== undefined && home.isUsable(prefer) ? prefer : undefined;
}

/** A query of a group whose members answer all of them. */
function isSpread({ mode }: Ask, { isReadAnywhere }: LogMembers): boolean {
  return mode === 'query' && isReadAnywhere;
}

/** Also one of a region's copies that is new enough: its answer doesn't tell who leads. */
function isForAny(ask: Ask, home: LogMembers): boolean {
  const { mode, bound } = ask;
  const isBounded = mode === 'query' && bound !== undefined && bound.kind !== 'primary';
  return isBounded || isSpread(ask, home);
}

/** Other members would only name the leader. Without a known leader, any of them may lead. */
function mayRun({ home, needsPrimary }: OpenAsk, member: NodeId): boolean {
  return !needsPrimary || (home.leader ?? member) === member;
}

/** Nothing is under way, nothing may have happened, and nobody has led for long enough. */
function isHopeless({ target, unsettled, leaderlessSinceMs }: OpenAsk, nowMs: number): boolean {
  return target === undefined && unsettled === 0 && nowMs - leaderlessSinceMs >= LEADERLESS_MS_MAX;
}

/** The way from a node to every log of the world; both roles of nodes open one. */
export function openRoute(
  { topology, ports }: { readonly topology: Topology; readonly ports: RoutePorts },
  sender: BatchedSender,
  isDoubted?: (node: NodeId) => boolean,
): Route {
  const { clock, entropy, peers } = ports;
  return new Route({
    clock,
    peers,
    sender,
    isDoubted,
    groups: routedLogs(topology),
    firstNumber: randomNumber(entropy.bytes(6)),
  });
}

/** All that can be asked, with those who hold it. */
export function routedLogs(topology: Topology): readonly (GroupPlan & RoutedLog)[] {
  return [
    ...topology.groups.map((plan) => ({ ...plan, members: holdersOf(plan) })),
    ...topology.regions.map((plan) => ({ ...plan, members: holdersOf(plan), isRegion: true })),
    { number: STORE, name: STORE_NAME, members: servingCopies(topology), features: [] },
  ];
}

/**
 * A 48-bit number out of six random bytes. Routes count their asks from it, so that an answer to a process that is gone fits
 * no ask of the next one.
 */
export function randomNumber(bytes: Uint8Array): number {
  const reader = new ByteReader(bytes);
  return reader.u32() * 2 ** 16 + reader.u16();
}
