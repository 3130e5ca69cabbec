// By which rules each node of the world can decide: no log changes its rules before every node knows the new ones.
//
// `node.ts` has one where machines are upgraded one after the other; nodes that one supervisor starts together need none. Over
// each new link a node says what every log is to have here. One of an earlier release says nothing, and drops what it does
// not know. Until the last node is linked and says the same, whoever leads a log leaves its rules as they are, and every copy
// decides by them. Nothing that was said over a link before counts: a node may come back as an older one. Where code is published,
// each node says so as soon as it has taken it.
import type { NodeId } from '../base/id.ts';
import type { Peers } from '../runtime/ports.ts';
import { encodePeerMessage, type PeerMessage } from '../wire/peer.ts';
import { STORE } from '../wire/levels.ts';
import { sameCallsAs } from '../system/released-features.ts';
import { type FeatureRegistry, type FeatureVersions, isAskedAlike } from '../world/feature-versions.ts';
import { AnnouncedRules, listedLogFor } from './announced-rules.ts';
import { logRules, type WorldCode } from './topology/log-rules.ts';
import type { NodePlan, Topology } from './topology/topology.ts';

export interface ReleasesOptions extends WorldCode {
  /** Of this program. */
  readonly release: string;
  /** As it is at each moment. */
  readonly topology: Topology;
  readonly self: NodeId;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected'>;
}

interface Announcement {
  readonly release: string;
  readonly rules: AnnouncedRules;
}

export class Releases {
  readonly #o: ReleasesOptions;
  #rules: AnnouncedRules;
  readonly #said = new Map<NodeId, Announcement>();
  readonly #changed: (() => void)[] = [];
  /** By call, since somebody last came, went or spoke. */
  readonly #misread = new Map<string, boolean>();

  constructor(options: ReleasesOptions) {
    this.#o = options;
    this.#rules = AnnouncedRules.of(options);
    options.studio?.live?.watch(() => this.#renew());
  }

  get #others(): readonly NodePlan[] {
    return this.#o.topology.nodes.filter(({ id }) => id !== this.#o.self);
  }

  /** Whether a node is linked and decides by the same rules. */
  isLike(node: NodeId): boolean {
    const plan = this.#others.find(({ id }) => id === node);
    return plan !== undefined && this.#difference(plan) === undefined;
  }

  /** Whether all nodes are linked and decide alike. */
  get areAlike(): boolean {
    return this.#others.every((node) => this.#difference(node) === undefined);
  }

  /** The clause that says who is waited for, and why; empty where nobody is. */
  get awaited(): string {
    return this.#others.flatMap((node) => this.#difference(node) ?? []).join(', ');
  }

  /** `changed` is called whenever `awaited` may have. */
  watch(changed: () => void): void {
    this.#changed.push(changed);
  }

  up(node: NodeId): void {
    this.#said.delete(node);
    this.#sayTo([node]);
    this.#notify();
  }

  /** The world has other nodes or logs. */
  adopt(): void {
    if (AnnouncedRules.of(this.#o).text === this.#rules.text) this.#notify();
    else this.#renew();
  }

  lost(node: NodeId): void {
    this.#said.delete(node);
    this.#notify();
  }

  received(from: NodeId, { release, rules }: Extract<PeerMessage, { kind: 'release' }>): void {
    this.#said.set(from, { release, rules: new AnnouncedRules(rules) });
    this.#notify();
  }

  /**
   * Whether a linked node would read the call as another one, or has no such call yet. Who says nothing has the calls of
   * the stock features, which never change under one name.
   */
  isMisread(call: string, log: number): boolean {
    const known = this.#misread.get(call);
    if (known !== undefined) return known;
    const isMisread = [...this.#said.values()].some(({ rules }) => this.#readsOtherwise(rules, call, log));
    this.#misread.set(call, isMisread);
    return isMisread;
  }

  #readsOtherwise(rules: AnnouncedRules, call: string, log: number): boolean {
    const plan = rules.isLike(this.#rules) ? undefined : listedLogFor(log, this.#o);
    if (plan === undefined) return false;
    const theirs = rules.versionsOf(plan.number);
    // Former releases say nothing of the store, and a node with an older map says nothing of a new log.
    if (theirs === undefined && (log === STORE || rules.isShortened)) return false;
    const { find, wanted = [] } = logRules(plan, this.#o);
    return !isKeptCall(call, theirs ?? [], { find }) && !isAskedAlike(call, [wanted, theirs ?? []], { find });
  }

  /** The logs are to have other rules from now on. */
  #renew(): void {
    this.#rules = AnnouncedRules.of(this.#o);
    this.#sayTo(this.#others.map(({ id }) => id).filter((id) => this.#o.peers.connected(id)));
    this.#notify();
  }

  #sayTo(nodes: readonly NodeId[]): void {
    const { peers, release } = this.#o;
    const said = encodePeerMessage({ kind: 'release', release, rules: this.#rules.text });
    for (const node of nodes) peers.send(node, said);
    peers.flush();
  }

  #difference({ id, name }: NodePlan): string | undefined {
    const said = this.#said.get(id);
    if (!this.#o.peers.connected(id)) return `${name} (unreachable)`;
    if (said === undefined) return `${name} (older release)`;
    if (said.rules.isLike(this.#rules)) return undefined;
    return said.release === this.#o.release ? `${name} (other features)` : `${name} (release ${said.release})`;
  }

  #notify(): void {
    this.#misread.clear();
    for (const changed of this.#changed) changed();
  }
}

/**
 * Whether the other node has this call in a version that `sameCallsAs` lists. Comparing descriptions isn't enough: they
 * can't show that two fields of raw bytes are alike, and `staff.record` returns one.
 */
function isKeptCall(call: string, theirs: FeatureVersions, { find }: Pick<FeatureRegistry, 'find'>): boolean {
  const [feature = '', name = ''] = call.split('.');
  const rule = theirs.find(
    (each) => each.name === feature && each.code === '' && each.version === sameCallsAs[feature],
  );
  const former = rule && find(rule);
  return former !== undefined && (Object.hasOwn(former.commands, name) || Object.hasOwn(former.queries, name));
}
