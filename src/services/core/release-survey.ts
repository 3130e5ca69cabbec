// Finds out whether all nodes have the same rules, in a world whose nodes aren't all linked to each other.
//
// `releases.ts` has one. While a log waits to change its rules, its nodes ask one member of the group `world`. Only
// that member, the surveyor, links to every node, and only for as long as somebody asks.
// A realm that can't reach that group asks its own, because the code may have come by the supervisors.
// Invariant: an answer counts only while it's fresh, and only for the rules that the surveyor has last announced.
import type { NodeId } from '../../base/id.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import type { LinkNews } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { realmOfNode } from '../topology/realms.ts';
import { homeGroupOf, worldGroupOf } from '../topology/sites.ts';
import { Timers } from './timers.ts';
import type { Topology } from '../topology/topology.ts';

const ASK_EVERY_MS = 250;
/** An answer counts for this long. */
const FRESH_MS = 1_000;
/** Nodes go on asking, and the surveyor keeps its links, for this long after the last need. */
const WANTED_MS = 2_000;
const UNANSWERED = 'an answer from the group world';

export interface ReleaseSurveyOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected'>;
  topology(): Topology;
  /** Names the nodes that aren't linked to this one with the same rules. */
  awaitedHere(): string;
  /** Names the node if it isn't linked to this one with the same rules. */
  differenceOf(node: NodeId): string | undefined;
  /** Called when `awaited` may have changed. */
  changed(): void;
}

export class ReleaseSurvey {
  readonly #o: ReleaseSurveyOptions;
  readonly #timers: Timers;
  #answer: { readonly from: NodeId; readonly awaited: string; readonly atMs: number } | undefined;
  #wantedMs: number | undefined;
  /** At the surveyor: its answer of this round, and when it last asked all nodes to stay linked. */
  #found: { readonly awaited: string; readonly atMs: number } | undefined;
  #gatheredMs = -Infinity;

  constructor(options: ReleaseSurveyOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  /** Names who is waited for, and starts or prolongs a survey. It's empty if all nodes have this node's rules. */
  get awaited(): string {
    const isNew = this.#wantedMs === undefined;
    this.#wantedMs = this.#nowMs;
    if (isNew) this.#ask();
    const answer = this.#answer;
    if (answer === undefined || this.#nowMs - answer.atMs >= FRESH_MS) return UNANSWERED;
    return (answer.from === this.#o.self ? undefined : this.#o.differenceOf(answer.from)) ?? answer.awaited;
  }

  received(from: NodeId, news: LinkNews): void {
    if (news.kind === 'survey') return this.#heard(from, news.awaited);
    if (news.kind !== 'survey-asked') return;
    this.#o.peers.send(from, linkFrame({ kind: 'survey', awaited: this.#survey() }));
    this.#o.peers.flush();
  }

  /** The node has other rules or another link now, so its answers count no more. It may be this node itself. */
  forget(node: NodeId): void {
    this.#found = undefined;
    if (this.#answer?.from === node || this.#answer?.from === this.#o.self) this.#answer = undefined;
  }

  stop(): void {
    this.#timers.stop();
  }

  #ask(): void {
    const { peers, self } = this.#o;
    const topology = this.#o.topology();
    const groups = [
      worldGroupOf(topology),
      realmOfNode(topology, self)?.site ? homeGroupOf(topology, self) : undefined,
    ];
    const surveyor = groups.flatMap((group) => group?.members ?? []).find((id) => id === self || peers.connected(id));
    if (surveyor !== undefined) peers.send(surveyor, linkFrame({ kind: 'survey-asked' }));
    peers.flush();
    this.#timers.after(ASK_EVERY_MS, () => {
      if (this.#nowMs - (this.#wantedMs ?? 0) < WANTED_MS) return this.#ask();
      this.#wantedMs = undefined;
      // A log that still waits asks again.
      this.#o.changed();
    });
  }

  #heard(from: NodeId, awaited: string): void {
    const isNews = this.#answer?.awaited !== awaited;
    this.#answer = { from, awaited, atMs: this.#nowMs };
    if (isNews) this.#o.changed();
  }

  #survey(): string {
    const { peers, self } = this.#o;
    const atMs = this.#nowMs;
    if (atMs - this.#gatheredMs >= WANTED_MS) {
      this.#gatheredMs = atMs;
      const frame = linkFrame({ kind: 'stay' });
      for (const { id } of this.#o.topology().nodes) if (id !== self) peers.send(id, frame);
    }
    if (this.#found === undefined || atMs - this.#found.atMs >= ASK_EVERY_MS) {
      this.#found = { awaited: this.#o.awaitedHere(), atMs };
    }
    return this.#found.awaited;
  }

  get #nowMs(): number {
    return this.#o.clock.monotonicMs();
  }
}
