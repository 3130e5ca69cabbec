// Keeps a node's topology in step with the log of the group `world`, and changes it there.
//
// `node.ts` has one. Any part of a node may change the topology, for an operator or to record that a step is finished.
// 1. The leader of `world` writes the first revision. Until then, the topology is in files.
// 2. A change is made from the latest revision, or not at all. The log refuses it if another change came first.
// 3. A node adopts only what the log has committed, and the edits of its own file, which it then records.
// 4. If the log has lost revisions, the node writes its own topology back.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { type Clock, isLinked, type Logger, type Peers } from '../../runtime/ports.ts';
import type { ServiceCall } from '../../wire/calls/command.ts';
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
import { JOIN } from '../../world/core/feature-versions.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { askService } from '../calls/ask-service.ts';
import { withAdditionsOf } from '../topology/file-edits.ts';
import { withHistory } from '../topology/lineage.ts';
import { type LastFile, StartFile } from '../topology/start-file.ts';
import { storeCopies } from '../topology/store-plan.ts';
import { highestOf, spreadPollMs } from '../topology/growth.ts';
import { worldGroupOf, placementGroups } from '../topology/sites.ts';
import { findNode, type Topology } from '../topology/topology.ts';
import { changedParts, withOthersRemoved, withParts } from './topology-parts.ts';
import type { TopologyEdit, ChangeAuthor, EditResult, TopologyEditor } from '../core/topology-edits.ts';
import { reparseTopology } from '../topology/reparse.ts';

/** Hints bring a change at once. The poll only makes up for a lost hint. */
const POLL_MS = 5_000;
/** Until the first revision, a node looks this often whether it must write it. */
const FIRST_POLL_MS = 200;
/** A change that loses to others so often gives up, and its caller tries again later. */
const ATTEMPTS_MAX = 8;
const CHANGES_WAITING_MAX = 256;

const FILE_AUTHOR: ChangeAuthor = { by: 'operator', change: 'topology-file' };
const KEPT_IN_FILES = 'This simulated world keeps its topology in files.';
const TOO_LARGE = 'This change is too large for one step. Make it in smaller steps.';
const NOT_RECORDED = "The log rejects the edits of this node's topology file. Make the change with a command.";
export const WRITE = { name: `${TOPOLOGY_FEATURE}.write`, shape: writeTopology };
export const SINCE = { name: `${TOPOLOGY_FEATURE}.since`, shape: topologySince };

export interface TopologyLogOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected' | 'linked'>;
  fail(cause: unknown): void;
  /** The topology with which the node was started. */
  readonly file: Topology;
  readonly lastFile?: LastFile | undefined;
  route(): AskingRoute;
  topology(): Topology;
  /** Switches the node to a later topology. Returns false if the node refuses it. */
  adopt(later: Topology): boolean;
  /** Returns one sentence for each promise that a topology can't keep. */
  faultsOf(topology: Topology): readonly string[];
  /** Returns `false` only in a simulated world that keeps its topology in files. */
  mayFound(): boolean;
  /** Whether this node leads the group `world`. */
  leads(): boolean;
}

export class TopologyLog implements TopologyEditor {
  readonly #o: TopologyLogOptions;
  readonly #file: StartFile;
  readonly #watchers: (() => void)[] = [];
  #changes: Promise<unknown> = Promise.resolve();
  #changesWaiting = 0;
  /** A topology from outside the log, until the log is known to have its edits. */
  #unrecorded: Topology | undefined;
  /** Only a start brings edited settings. A topology that is given later may just have outdated ones. */
  #isStartRecorded = false;
  /** The revision from which the log has last rejected the file's edits. */
  #rejectedFrom: number | undefined;
  #isFollowing = false;
  /** The highest revision that another node has named. */
  #hinted = 0;
  #cancelPoll: (() => void) | undefined;
  /** When a poll last asked the log, or when the node started. */
  #polledMs = 0;
  #isStopped = false;

  constructor(options: TopologyLogOptions) {
    this.#o = options;
    this.#file = new StartFile(options.self, options.file, options.topology(), options.lastFile);
    this.#noteEdits(options.file);
  }

  start(): void {
    this.#polledMs = this.#o.clock.monotonicMs();
    this.#pollAt(this.#polledMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPoll?.();
  }

  watch(changed: () => void): void {
    this.#watchers.push(changed);
  }

  /** The node has a later topology now, from the log or from its supervisor. */
  adopted(): void {
    const topology = this.#o.topology();
    // Every node is linked to the members of its placement group, and those hear from the group `world`.
    if (placementGroups(topology).some(({ members }) => members.includes(this.#o.self))) this.#hintAll();
    for (const changed of this.#watchers) changed();
  }

  /** The node has adopted a topology from its supervisor or program. The log may lack some of it. */
  given(topology: Topology): void {
    this.#noteEdits(topology);
    if (this.#hasRevision) this.#follow();
  }

  /** A node that was added as a gateway has no right to write. */
  #noteEdits(topology: Topology): void {
    if (findNode(topology, this.#o.self)?.isGateway !== true) this.#unrecorded = topology;
  }

  /** Whether this node knows that the log has, or once had, a topology. */
  get #hasRevision(): boolean {
    return Math.max(this.#hinted, this.#o.topology().revision ?? 0) > 0;
  }

  up(node: NodeId): void {
    this.#hint([node]);
  }

  /** Another node has this revision. */
  hinted(revision: number): void {
    this.#hinted = Math.max(this.#hinted, revision);
    if (revision > (this.#o.topology().revision ?? 0)) this.#follow();
  }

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
      if (!this.#hasRevision && !this.#o.mayFound()) return { kind: 'refused', sentence: KEPT_IN_FILES };
      if (from === 0 || from < (now.revision ?? 0)) {
        await this.#writeWhole(from, now);
        continue;
      }
      const next = this.#edited(now, edit);
      if (typeof next === 'string') return { kind: 'refused', sentence: next };
      const parts = changedParts(next, withFounding(now));
      if (parts.length === 0) return { kind: 'done', topology: now, isChanged: hasWritten };
      const signed = withAuthor(parts, author);
      if (firstPage(signed).length < signed.length) return { kind: 'refused', sentence: TOO_LARGE };
      const { kind } = await this.#write({ from, to: from + 1, isWhole: false, isLast: true, parts: signed });
      hasWritten ||= kind === 'done' || kind === 'uncertain';
      if (kind !== 'done') continue;
      this.#adopt(withParts(now, parts, from + 1));
      this.#hintAll();
      return { kind: 'done', topology: this.#o.topology(), isChanged: true };
    }
    return { kind: 'unavailable' };
  }

  #edited(now: Topology, edit: TopologyEdit): Topology | string {
    const next = edit(withFounding(now));
    if (typeof next === 'string') return next;
    try {
      const parsed = reparseTopology({ ...next, highest: highestOf(next) });
      const found = this.#o.faultsOf(parsed);
      // A fault that the world has already must not block the change that may cure it.
      const known = found.length === 0 ? [] : this.#o.faultsOf(now);
      const faults = found.filter((fault) => !known.includes(fault));
      return faults.length === 0 ? parsed : faults.join(' ');
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return `${cause.message}.`;
    }
  }

  get #isFounder(): boolean {
    return this.#o.mayFound() && this.#o.leads();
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
      if (latest < before || (latest === 0 && this.#isFounder)) await this.#writeWhole(latest, this.#o.topology());
      else if (hinted === this.#hinted) return;
    }
  }

  /** Adopts what the log has beyond this node's revision. Returns the log's revision, or `undefined` without an answer. */
  async #catchUp(): Promise<number | undefined> {
    const now = this.#o.topology();
    const revision = now.revision ?? 0;
    const file = this.#unrecorded;
    let parts: readonly TopologyPart[] = [];
    let latest: number | undefined;
    for (;;) {
      const outcome = await this.#ask('query', SINCE, {
        revision: file ? 0 : revision,
        after: parts.at(-1)?.key ?? '',
      });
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
    if (file !== this.#unrecorded) return this.#catchUp();
    if (latest === 0 || latest < revision) return latest;
    if (latest === revision && file === undefined) return latest;
    const logged = this.#read(now, parts, latest);
    if (logged === undefined) return undefined;
    if (file !== undefined) return this.#record(file, logged);
    return this.#adopt(logged) ? latest : undefined;
  }

  /** Returns the parts that the file changes, or a sentence that says why the log can't take them. */
  #editsOf(file: Topology, logged: Topology): readonly TopologyPart[] | string {
    const { revision = 0 } = logged;
    // The log doesn't follow the features of known logs.
    const base = withHistory(logged, { ...this.#o.topology(), revision });
    const edited = this.#edited(base, (now) =>
      withAdditionsOf(file, this.#isStartRecorded ? now : this.#file.withEdits(now)),
    );
    if (typeof edited === 'string') return edited;
    const parts = changedParts(edited, withFounding(base));
    if (parts.length === 0) return parts;
    // No other change came first, so the log would reject the same write for ever.
    if (this.#rejectedFrom === revision) return NOT_RECORDED;
    const signed = withAuthor(parts, FILE_AUTHOR);
    return firstPage(signed).length < signed.length ? TOO_LARGE : signed;
  }

  /** Writes the file's edits into the log, and adopts the result. Returns like `#catchUp`. */
  async #record(file: Topology, logged: Topology): Promise<number | undefined> {
    const { logger } = this.#o;
    const from = logged.revision ?? 0;
    const parts = this.#editsOf(file, logged);
    if (typeof parts === 'string') logger.log('error', 'topology-file-differs', { text: parts });
    else if (parts.length > 0) {
      const { kind } = await this.#write({ from, to: from + 1, isWhole: false, isLast: true, parts });
      // Settings are written once. Otherwise, two nodes with different files could undo each other without end.
      if (kind === 'done') this.#recordedStart(logged);
      else if (kind === 'rejected') this.#rejectedFrom = from;
      else return undefined;
      const latest = await this.#catchUp();
      this.#hintAll();
      return latest;
    } else this.#recordedStart(logged);
    if (!this.#adopt(logged)) return undefined;
    this.#unrecorded = undefined;
    this.#isStartRecorded = true;
    for (const text of file.revision === undefined ? this.#file.contradictionsOf(file, this.#o.topology()) : [])
      logger.log('warn', 'topology-file-differs', { text });
    return from;
  }

  #recordedStart(logged: Topology): void {
    if (!this.#isStartRecorded && !this.#isStopped) this.#file.recorded(logged);
    this.#isStartRecorded = true;
  }

  #read(base: Topology, parts: readonly TopologyPart[], revision: number): Topology | undefined {
    try {
      return withParts(base, parts, revision);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError)) throw cause;
      this.#o.logger.log('error', 'unreadable-map', { revision, cause: cause.message });
      return undefined;
    }
  }

  /** Returns whether the node has this revision or a later one afterwards. */
  #adopt(logged: Topology): boolean {
    const { revision = 0 } = logged;
    if (this.#isStopped) return false;
    if ((this.#o.topology().revision ?? 0) >= revision) return true;
    // Other nodes may not have recorded their new addresses yet.
    if (this.#o.adopt(this.#file.withAddresses(logged))) return true;
    this.#o.logger.log('warn', 'map-not-adopted', { revision });
    return false;
  }

  /** Writes the whole topology: the first time, or after the log has lost revisions. */
  async #writeWhole(from: number, topology: Topology): Promise<void> {
    if ((await this.#ask('command', JOIN, TOPOLOGY_FEATURE)).kind !== 'done') return;
    // The topology keeps its revision. Another node may have a later topology, which must then still be the later one.
    const to = topology.revision || 1;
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
    const { revision = 0 } = this.#o.topology();
    if (revision === 0) return;
    const frame = encodePeerMessage({ kind: 'map', revision });
    for (const node of nodes) this.#o.peers.send(node, frame);
    this.#o.peers.flush();
  }

  #pollLater(): void {
    const everyMs = spreadPollMs(this.#hasRevision ? POLL_MS : FIRST_POLL_MS, this.#o.topology());
    this.#pollAt(nextTickMs(this.#o.clock.monotonicMs(), everyMs));
  }

  #pollAt(atMs: number): void {
    if (this.#isStopped) return;
    this.#cancelPoll = this.#o.clock.wakeAt(atMs, () => {
      if (this.#hasRevision || this.#isFounder || this.#mayHaveMissedFirst(atMs)) {
        this.#polledMs = atMs;
        this.#follow();
      }
      this.#pollLater();
    });
  }

  /** The hint of the first revision can get lost like any other, for example while this node pauses. */
  #mayHaveMissedFirst(nowMs: number): boolean {
    return nowMs - this.#polledMs >= spreadPollMs(POLL_MS, this.#o.topology()) && this.#o.mayFound();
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
  return askService(way.route(), { group, mode }, call, args);
}

/** Adds what a world records when its topology enters the log. */
function withFounding(topology: Topology): Topology {
  return { ...topology, highest: highestOf(topology), store: storeCopies(topology) };
}

function withAuthor(parts: readonly TopologyPart[], author: ChangeAuthor | undefined): readonly TopologyPart[] {
  return author === undefined ? parts : [...parts, { key: AUTHOR_PART, json: JSON.stringify(author) }];
}
