// Keeps a node's topology in step with the log, and writes changes to that log.
//
// `node.ts` has one. Any part of a node may change the topology, for an operator or to record that a step is finished.
// 1. Until the topology is in the log, this sends no message and sets no timer.
// 2. A change is made from the latest topology, or not at all. The log refuses it if another change came first.
// 3. A node adopts only what the log has committed. If the log has lost revisions, the node writes its own topology
//    back.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { type Clock, isLinked, type Logger, type Peers } from '../../runtime/ports.ts';
import { type ServiceCall, serviceRequest } from '../../wire/calls/command.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import {
  AUTHOR_PART,
  firstPage,
  TOPOLOGY_FEATURE,
  type TopologyPart,
  topologySince,
  type TopologyWrite,
  writeTopology,
} from '../../wire/topology/topology-calls.ts';
import { joinRules, RULES_JOIN } from '../../world/joined-features.ts';
import { type AskingRoute, outcomeOf } from '../calls/group-calls.ts';
import { ASK_DEADLINE_MS } from '../calls/route.ts';
import { storeCopies } from '../topology/store-plan.ts';
import { isInLog, highestOf, spreadPollMs } from '../topology/growth.ts';
import { worldGroupOf, placementGroups } from '../topology/sites.ts';
import { parseTopology, type Topology } from '../topology/topology.ts';
import { changedParts, withOthersRemoved, withParts } from './topology-parts.ts';

/** Hints bring a change at once. The poll only makes up for a lost hint. */
const POLL_MS = 5_000;
/** A change that loses to others so often gives up, and its caller tries again later. */
const ATTEMPTS_MAX = 8;
const CHANGES_WAITING_MAX = 256;

const WRITE = { name: `${TOPOLOGY_FEATURE}.write`, shape: writeTopology };
const SINCE = { name: `${TOPOLOGY_FEATURE}.since`, shape: topologySince };
const JOIN = { name: RULES_JOIN, shape: joinRules };

/**
 * Returns the next topology, or a sentence that says why there is none. It may run several times, also after its own
 * change has been made. It must then return a topology without differences.
 */
export type TopologyEdit = (now: Topology) => Topology | string;

/** Names a change's author and kind for the audit log. A step that the nodes take by themselves has no author. */
export interface ChangeAuthor {
  readonly by: string;
  readonly change: string;
}

export type EditResult =
  | { readonly kind: 'done'; readonly topology: Topology; readonly isChanged: boolean }
  | { readonly kind: 'refused'; readonly sentence: string }
  /** The group `world` didn't answer, so the change may have been made or not. Asking again is safe. */
  | { readonly kind: 'unavailable' };

export interface TopologyLogOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected' | 'linked'>;
  fail(cause: unknown): void;
  route(): AskingRoute;
  topology(): Topology;
  /** Switches the node to a later topology. Returns false if the node refuses it. */
  adopt(later: Topology): boolean;
  /** Returns one sentence for each promise that a topology can't keep. */
  faultsOf(topology: Topology): readonly string[];
  /** Names the nodes that may run another release. It's empty if there are none. */
  awaited(): string;
}

export class TopologyLog {
  readonly #o: TopologyLogOptions;
  readonly #watchers: (() => void)[] = [];
  #changes: Promise<unknown> = Promise.resolve();
  #changesWaiting = 0;
  #isFollowing = false;
  /** The highest revision that another node has named. */
  #hinted = 0;
  #cancelPoll: (() => void) | undefined;
  #isStopped = false;

  constructor(options: TopologyLogOptions) {
    this.#o = options;
  }

  start(): void {
    if (isInLog(this.#o.topology())) this.#pollAt(this.#o.clock.monotonicMs());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPoll?.();
  }

  /** Calls `changed` after all parts of the node have adopted a later topology. */
  watch(changed: () => void): void {
    this.#watchers.push(changed);
  }

  /** The node has a later topology now, from the log or from its supervisor. */
  adopted(): void {
    const topology = this.#o.topology();
    if (isInLog(topology) && this.#cancelPoll === undefined) this.#pollLater(POLL_MS);
    // Every node is linked to the members of its placement group, and those hear from the group `world`.
    if (placementGroups(topology).some(({ members }) => members.includes(this.#o.self))) this.#hintAll();
    for (const changed of this.#watchers) changed();
  }

  up(node: NodeId): void {
    this.#hint([node]);
  }

  /** Another node has this revision. */
  hinted(revision: number): void {
    this.#hinted = Math.max(this.#hinted, revision);
    if (revision > (this.#o.topology().revision ?? 0)) this.#follow();
  }

  /**
   * Changes the topology. A world's first change puts it into the log. This node has the new topology when it resolves.
   */
  change(edit: TopologyEdit, author?: ChangeAuthor): Promise<EditResult> {
    if (this.#changesWaiting >= CHANGES_WAITING_MAX) return Promise.resolve({ kind: 'unavailable' });
    this.#changesWaiting += 1;
    const result = this.#changes.then(() => this.#change(edit, author)).finally(() => (this.#changesWaiting -= 1));
    this.#changes = result.catch(() => undefined);
    return result;
  }

  async #change(edit: TopologyEdit, author: ChangeAuthor | undefined): Promise<EditResult> {
    let hasWritten = false;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const from = await this.#catchUp();
      if (from === undefined) break;
      const now = this.#o.topology();
      const next = this.#edited(now, edit);
      if (typeof next === 'string') return { kind: 'refused', sentence: next };
      const parts = changedParts(next, withFounding(now));
      if (parts.length === 0) return { kind: 'done', topology: now, isChanged: hasWritten };
      const signed = author === undefined ? parts : [...parts, { key: AUTHOR_PART, json: JSON.stringify(author) }];
      const refusal = this.#refusalOf(now, signed);
      if (refusal !== undefined) return { kind: 'refused', sentence: refusal };
      if (from !== now.revision) {
        await this.#writeWhole(from, now);
        continue;
      }
      const { kind } = await this.#write({ from, to: from + 1, isWhole: false, isLast: true, parts: signed });
      hasWritten ||= kind === 'done' || kind === 'uncertain';
      if (kind !== 'done') continue;
      this.#adopt(now, parts, from + 1);
      this.#hintAll();
      return { kind: 'done', topology: this.#o.topology(), isChanged: true };
    }
    return { kind: 'unavailable' };
  }

  #edited(now: Topology, edit: TopologyEdit): Topology | string {
    const next = edit(withFounding(now));
    if (typeof next === 'string') return next;
    try {
      const parsed = parseTopology({ ...next, highest: highestOf(next) });
      // A fault that the world has already must not block the change that may cure it.
      const known = this.#o.faultsOf(now);
      const faults = this.#o.faultsOf(parsed).filter((fault) => !known.includes(fault));
      return faults.length === 0 ? parsed : faults.join(' ');
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return `${cause.message}.`;
    }
  }

  #refusalOf(now: Topology, parts: readonly TopologyPart[]): string | undefined {
    if (firstPage(parts).length < parts.length)
      return 'This change is too large for one step. Make it in smaller steps.';
    const awaited = isInLog(now) ? '' : this.#o.awaited();
    if (awaited === '') return undefined;
    return `A world's first change needs all nodes running this release, but it's waiting for ${awaited}. See \`bluemarble status\`.`;
  }

  #follow(): void {
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    void this.#followOnce()
      .catch((cause: unknown) => this.#o.fail(cause))
      .finally(() => (this.#isFollowing = false));
  }

  async #followOnce(): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const hinted = this.#hinted;
      const before = this.#o.topology().revision ?? 0;
      const latest = await this.#catchUp();
      if (latest === undefined) return;
      if (latest < before) await this.#writeWhole(latest, this.#o.topology());
      else if (hinted === this.#hinted) return;
    }
  }

  /** Adopts what the log has beyond this node's revision. Returns the log's revision, or `undefined` without an answer. */
  async #catchUp(): Promise<number | undefined> {
    const now = this.#o.topology();
    const revision = now.revision ?? 0;
    let parts: readonly TopologyPart[] = [];
    let latest: number | undefined;
    for (;;) {
      const outcome = await this.#ask('query', SINCE, { revision, after: parts.at(-1)?.key ?? '' });
      // The feature hasn't joined the log yet.
      if (outcome.kind === 'rejected') return 0;
      if (outcome.kind !== 'done') return undefined;
      const page = outcome.value;
      if (latest !== undefined && latest !== page.latest) return this.#catchUp();
      [latest, parts] = [page.latest, [...parts, ...page.parts]];
      if (!page.isLast) continue;
      if (page.isWhole) parts = withOthersRemoved(parts, now);
      break;
    }
    // The topology has changed while the answer was under way.
    if ((this.#o.topology().revision ?? 0) > Math.max(latest, revision)) return this.#catchUp();
    if (latest <= revision) return latest;
    return this.#adopt(now, parts, latest) ? latest : undefined;
  }

  /** Returns whether the node has this revision or a later one afterwards. */
  #adopt(base: Topology, parts: readonly TopologyPart[], revision: number): boolean {
    if (this.#isStopped) return false;
    if ((this.#o.topology().revision ?? 0) >= revision) return true;
    try {
      if (this.#o.adopt(withParts(base, parts, revision))) return true;
      this.#o.logger.log('warn', 'map-not-adopted', { revision });
    } catch (cause) {
      if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError)) throw cause;
      this.#o.logger.log('error', 'unreadable-map', { revision, cause: cause.message });
    }
    return false;
  }

  /** Writes the whole topology: the first time, or after the log has lost revisions. */
  async #writeWhole(from: number, topology: Topology): Promise<void> {
    if ((await this.#ask('command', JOIN, TOPOLOGY_FEATURE)).kind !== 'done') return;
    // The topology keeps its revision. Another node may have a later topology, which must then still be the later one.
    const to = topology.revision ?? 1;
    let rest = changedParts(withFounding(topology));
    while (rest.length > 0) {
      const parts = firstPage(rest);
      rest = rest.slice(parts.length);
      const { kind } = await this.#write({ from, to, isWhole: true, isLast: rest.length === 0, parts });
      if (kind !== 'done') return;
    }
    await this.#catchUp();
    this.#hintAll();
  }

  #write(write: TopologyWrite): Promise<Outcome<null>> {
    return this.#ask('command', WRITE, write);
  }

  #ask<Args, Value>(mode: 'command' | 'query', call: ServiceCall<Args, Value>, args: Args): Promise<Outcome<Value>> {
    return this.#isStopped ? Promise.resolve({ kind: 'uncertain' }) : askWorldGroup(this.#o, mode, call, args);
  }

  #hintAll(): void {
    const { self, peers } = this.#o;
    const topology = this.#o.topology();
    const isInWorld = worldGroupOf(topology)?.members.includes(self) === true;
    const inSites = new Set(topology.groups.flatMap(({ site, members }) => (isInWorld && site ? members : [])));
    const others = topology.nodes.map(({ id }) => id);
    this.#hint(others.filter((id) => id !== self && (isLinked(peers, id) || inSites.has(id))));
  }

  #hint(nodes: readonly NodeId[]): void {
    const { revision } = this.#o.topology();
    if (revision === undefined) return;
    const frame = encodePeerMessage({ kind: 'map', revision });
    for (const node of nodes) this.#o.peers.send(node, frame);
    this.#o.peers.flush();
  }

  #pollLater(everyMs: number = spreadPollMs(POLL_MS, this.#o.topology())): void {
    this.#pollAt(nextTickMs(this.#o.clock.monotonicMs(), everyMs));
  }

  #pollAt(atMs: number): void {
    if (this.#isStopped) return;
    this.#cancelPoll = this.#o.clock.wakeAt(atMs, () => {
      this.#follow();
      this.#pollLater();
    });
  }
}

/** Makes a service's call in the log that keeps the topology. */
export function askWorldGroup<Args, Value>(
  way: Pick<TopologyLogOptions, 'topology' | 'route'>,
  mode: 'command' | 'query',
  call: ServiceCall<Args, Value>,
  args: Args,
): Promise<Outcome<Value>> {
  const group = worldGroupOf(way.topology())?.number;
  if (group === undefined) return Promise.resolve({ kind: 'uncertain' });
  const body = serviceRequest(mode, call, args);
  return new Promise((resolve) => {
    way.route().ask({
      group,
      mode,
      body,
      deadlineMs: ASK_DEADLINE_MS,
      answer: (answer) => resolve(outcomeOf(answer, call.shape.value)),
    });
  });
}

/** Adds what a world records when its topology enters the log. */
function withFounding(topology: Topology): Topology {
  return isInLog(topology) ? topology : { ...topology, highest: highestOf(topology), store: storeCopies(topology) };
}
