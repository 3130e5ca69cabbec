// By which rules each node of the world can decide: no log changes its rules before every node knows the new ones.
//
// `node.ts` has one where machines are upgraded one after the other; nodes that one supervisor starts together need none. Over
// each new link a node says what every log is to have here. One of an earlier release says nothing, and drops what it does
// not know. Until the last node is linked and says the same, whoever leads a log leaves its rules as they are, and every copy
// decides by them. Nothing that was said over a link before counts: a node may come back as an older one. Where code is published,
// each node says so as soon as it has taken it.
import { InvalidInputError } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import type { Peers } from '../runtime/ports.ts';
import { encodePeerMessage, type PeerMessage } from '../wire/peer.ts';
import { STORE } from '../wire/levels.ts';
import { sameCallsAs } from '../system/released-features.ts';
import { isOwnFeature } from '../world/stock-mark.ts';
import {
  areSameVersions,
  type FeatureRegistry,
  type FeatureVersions,
  featureVersions,
  isAskedAlike,
  LOG_RULES,
  versionOfFeature,
} from '../world/feature-versions.ts';
import { storeFeatures } from './store/store-plan.ts';
import { featuresNow, logRules, type WorldCode } from './topology/log-rules.ts';
import type { GroupPlan, NodePlan, Topology } from './topology/topology.ts';

export interface ReleasesOptions extends WorldCode {
  /** Of this program. */
  readonly release: string;
  /** As it is at each moment. */
  readonly topology: Topology;
  readonly self: NodeId;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected'>;
}

interface AnnouncedRules {
  readonly release: string;
  readonly rules: string;
  /** By the number of the log; empty where they can't be read. */
  readonly versionsByLog: ReadonlyMap<number, FeatureVersions>;
}

export class Releases {
  readonly #o: ReleasesOptions;
  #rules: string;
  readonly #said = new Map<NodeId, AnnouncedRules>();
  readonly #changed: (() => void)[] = [];
  /** By call, since somebody last came, went or spoke. */
  readonly #misread = new Map<string, boolean>();

  constructor(options: ReleasesOptions) {
    this.#o = options;
    this.#rules = rulesOf(options);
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

  /** Nodes were replaced: others are waited for. */
  adopt(): void {
    this.#notify();
  }

  lost(node: NodeId): void {
    this.#said.delete(node);
    this.#notify();
  }

  received(from: NodeId, { release, rules }: Extract<PeerMessage, { kind: 'release' }>): void {
    this.#said.set(from, { release, rules, versionsByLog: versionsIn(rules) });
    this.#notify();
  }

  /**
   * Whether a linked node would read the call as another one, or has no such call yet. Who says nothing has the calls of
   * the stock features, which never change under one name.
   */
  isMisread(call: string, log: number): boolean {
    const known = this.#misread.get(call);
    if (known !== undefined) return known;
    const plan = holdersOf(this.#o).find(({ number }) => number === log);
    const others = [...this.#said.values()].filter(({ rules }) => rules !== this.#rules);
    const isMisread =
      plan !== undefined &&
      others.some(({ versionsByLog }) => {
        // Former releases say nothing of the store.
        if (log === STORE && !versionsByLog.has(STORE)) return false;
        const { find, wanted = [] } = logRules(plan, this.#o);
        const theirs = versionsByLog.get(-log) ?? versionsByLog.get(log) ?? [];
        return !isKeptCall(call, theirs, { find }) && !isAskedAlike(call, [wanted, theirs], { find });
      });
    this.#misread.set(call, isMisread);
    return isMisread;
  }

  /** The logs are to have other rules from now on. */
  #renew(): void {
    this.#rules = rulesOf(this.#o);
    this.#sayTo(this.#others.map(({ id }) => id).filter((id) => this.#o.peers.connected(id)));
    this.#notify();
  }

  #sayTo(nodes: readonly NodeId[]): void {
    const { peers, release } = this.#o;
    const said = encodePeerMessage({ kind: 'release', release, rules: this.#rules });
    for (const node of nodes) peers.send(node, said);
    peers.flush();
  }

  #difference({ id, name }: NodePlan): string | undefined {
    const said = this.#said.get(id);
    if (!this.#o.peers.connected(id)) return `${name} (unreachable)`;
    if (said === undefined) return `${name} (older release)`;
    if (said.rules === this.#rules) return undefined;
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

/** What a log may ask for by itself. Under a number that no log has, where the former release reads it and passes it over. */
const OF_ANY_LOG: readonly [number, FeatureVersions] = [
  0,
  LOG_RULES.map((name) => versionOfFeature({ name, version: 1 })),
];

/** All logs, and the store, of which a studio's features are told: no copy of it can be asked what only others know. */
function holdersOf({
  topology: { groups, regions },
  ...code
}: ReleasesOptions): readonly Pick<GroupPlan, 'number' | 'features'>[] {
  const inStore = storeFeatures(featuresNow(code))
    .filter(isOwnFeature)
    .map(({ name }) => name);
  return [...groups, ...regions, ...(inStore.length === 0 ? [] : [{ number: STORE, features: inStore }])];
}

/** The same text wherever the same logs are to have the same rules. */
function rulesOf(options: ReleasesOptions): string {
  const holders = holdersOf(options).toSorted((a, b) => a.number - b.number);
  const versionsByLog = holders.flatMap((plan) => announced(plan.number, logRules(plan, options).wanted ?? []));
  return JSON.stringify([...versionsByLog, OF_ANY_LOG]);
}

/**
 * An earlier release refuses all calls of a feature whose version it doesn't know, log-ins too. So it hears the version that
 * has the same calls. The true versions follow under the log's negative number, which that release passes over.
 */
function announced(log: number, wanted: FeatureVersions): readonly (readonly [number, FeatureVersions])[] {
  const known = wanted.map((rule) =>
    rule.code === '' ? { ...rule, version: sameCallsAs[rule.name] ?? rule.version } : rule,
  );
  return areSameVersions(known, wanted)
    ? [[log, wanted]]
    : [
        [log, known],
        [-log, wanted],
      ];
}

function versionsIn(rules: string): ReadonlyMap<number, FeatureVersions> {
  try {
    const logs = JSON.parse(rules) as readonly (readonly [number, unknown])[];
    return new Map(logs.map(([number, each]) => [number, featureVersions.parse(each, 'edition')]));
  } catch (cause) {
    // A later release may say it otherwise: it is not ours then, and all that counts.
    if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError || cause instanceof TypeError))
      throw cause;
    return new Map();
  }
}
