// What placement remembers: each region's primary and the search for the next, and what witnesses said.
//
// `features/placement` changes it by commands, `succession` decides by it. Replicated: maps keep the order of
// insertion, which every replica shares, and so do the bytes.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import {
  type NodeStanding,
  type NodeOpinion,
  type PlacedRegion,
  type PlacementView,
  placementState,
  type SoughtRegion,
  type Statement,
} from '../../wire/topology/placement.ts';
import {
  groupState,
  type GroupState,
  type HandedRegion,
  type Panel,
  type Panels,
  type PlacementChanges,
  REGIONS_PER_PAGE_MAX,
  type StampedRegion,
} from '../../wire/topology/placement-groups.ts';
import { StampedRegions } from './stamps.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';

/** Added to the saved version if a group's state follows. Other features' bytes may follow too, so the length can't tell. */
const WITH_GROUP: number = 2 ** 40;

/** `panels.ts` changes it. */
interface PanelHistory {
  /** The number of the current panel. */
  number: number;
  /** The version of the topology that named it. */
  version: number;
  former: Panel[];
  /** The witnesses of panel 0 that have enlisted, while that panel is the current one. */
  enlisted: NodeId[];
}

export class Placement {
  /** The current entry's rows for the audit log. They aren't saved. */
  readonly noted: Fact[] = [];
  readonly regions: StampedRegions = new StampedRegions();
  /** The regions that go to a site, or have gone. They stay here, because a deposed primary may ask years later. */
  readonly handed: Map<number, HandedRegion> = new Map();
  readonly panels: PanelHistory = { number: 0, version: 0, former: [], enlisted: [] };
  #version = 0;
  #witnesses: readonly NodeId[] = [];
  /** The latest of each witness. */
  readonly #statements = new Map<NodeId, Statement>();
  /** The stamp of the last change of witnesses or statements. */
  #statedAt = 0;
  /** The opinions in the statements, by node. It's built on demand. */
  #words: Map<NodeId, Word[]> | undefined;

  /** The version of the topology that was founded last. */
  get version(): number {
    return this.#version;
  }

  /** No world reaches the limit. It keeps an ill-formed entry from setting the flag in the saved version. */
  set version(version: number) {
    this.#version = Math.min(version, WITH_GROUP - 1);
  }

  get witnesses(): readonly NodeId[] {
    return this.#witnesses;
  }

  /** Whether the world has panels. Until then, they take no saved bytes. */
  get hasEnlisted(): boolean {
    return this.panels.number > 0 || this.panels.enlisted.length > 0;
  }

  /** Whether the node is in the current panel, or in a former one whose leases may still run. */
  isWitness(node: NodeId): boolean {
    return this.#witnesses.includes(node) || this.panels.former.some(({ witnesses }) => witnesses.includes(node));
  }

  /** These are the witnesses from now on. The statements of nodes in no panel are forgotten. */
  setWitnesses(witnesses: readonly NodeId[]): void {
    this.#witnesses = witnesses;
    for (const witness of this.#statements.keys()) {
      if (!this.isWitness(witness)) this.#statements.delete(witness);
    }
    this.#restated();
  }

  /** Takes in a statement unless a later one by the same witness is known. Returns the latest's number. */
  hear(statement: Statement): number {
    const known = this.#statements.get(statement.witness);
    if (known !== undefined && known.number >= statement.number) return known.number;
    this.#statements.set(statement.witness, statement);
    this.#restated();
    return statement.number;
  }

  /** Whether a majority of each panel says that the node's newest process failed. */
  hasFailed(node: NodeId): boolean {
    const isAgreed = (witnesses: readonly NodeId[]): boolean =>
      this.standingOf(node, witnesses).failedBy >= majority(witnesses.length);
    return isAgreed(this.#witnesses) && this.panels.former.every(({ witnesses }) => isAgreed(witnesses));
  }

  /**
   * What witnesses say of a node's newest process. Words about an older one count no more; those of
   * a witness that never heard any do.
   */
  standingOf(node: NodeId, witnesses: readonly NodeId[] = this.#witnesses): NodeStanding {
    const words = this.#wordsByNode().get(node) ?? [];
    const incarnation = words.reduce((newest, word) => Math.max(newest, word.incarnation), 0);
    const current = words.filter(
      (word) => (word.incarnation === incarnation || word.incarnation === 0) && witnesses.includes(word.witness),
    );
    return {
      node,
      incarnation,
      suspectedBy: current.filter(({ opinion }) => opinion !== 'trusted').length,
      failedBy: current.filter(({ opinion }) => opinion === 'failed').length,
    };
  }

  map(): PlacementView {
    return {
      witnesses: this.#witnesses,
      nodes: this.#standings(),
      regions: [...this.regions.values()].map(placedRegion),
    };
  }

  allPanels(): Panels {
    const { number, version, former } = this.panels;
    return { version, current: { number, witnesses: this.#witnesses }, former };
  }

  /** Returns one page of the changes after a stamp. A stamp from the future is that of a log which lost entries. */
  changesAfter(known: number): PlacementChanges {
    const { last, stamps } = this.regions;
    const after = known > last ? 0 : known;
    const changed = after === last ? [] : [...stamps].filter(([, stamp]) => stamp > after);
    const page = changed.slice(0, REGIONS_PER_PAGE_MAX);
    const isLast = page.length === changed.length;
    return {
      upTo: isLast ? last : (page.at(-1)?.[1] ?? after),
      isLast,
      panel: this.allPanels().current,
      nodes: this.#statedAt > after ? this.#standings() : null,
      regions: page.flatMap(([number]) => this.stamped(number) ?? []),
    };
  }

  stamped(number: number): StampedRegion | undefined {
    const [own, handed] = [this.regions.get(number), this.handed.get(number)];
    const region = own ?? handed?.region ?? undefined;
    const handedTo = own === undefined ? (handed?.to ?? null) : null;
    return region && { stamp: this.regions.stamps.get(number) ?? 0, handedTo, region: placedRegion(region) };
  }

  /** Gives all copies of the log the same stamps. */
  beginStamps(): void {
    this.regions.stampAll();
    this.#restated();
  }

  save(writer: ByteWriter): void {
    placementState.encode(writer, {
      version: this.version + (this.hasEnlisted ? WITH_GROUP : 0),
      witnesses: this.#witnesses,
      statements: [...this.#statements.values()],
      regions: [...this.regions.values()],
    });
    if (this.hasEnlisted) groupState.encode(writer, this.#groupState());
  }

  static load(reader: ByteReader): Placement {
    const saved = placementState.decode(reader);
    const state = new Placement();
    state.version = saved.version % WITH_GROUP;
    state.#witnesses = saved.witnesses;
    for (const statement of saved.statements) state.#statements.set(statement.witness, statement);
    for (const region of saved.regions) state.regions.set(region.number, region);
    if (state.regions.size !== saved.regions.length) throw new CorruptionError('a region is saved twice');
    if (saved.version >= WITH_GROUP) state.#loadGroup(groupState.decode(reader));
    return state;
  }

  #groupState(): GroupState {
    const { number: panel, version, former, enlisted } = this.panels;
    const stamps = Array.from(this.regions.stamps, ([number, stamp]) => ({ number, stamp }));
    const handed = [...this.handed.values()];
    return { version, panel, former, enlisted, handed, stamp: this.regions.last, statedAt: this.#statedAt, stamps };
  }

  #loadGroup({ version, panel, former, enlisted, handed, stamp, statedAt, stamps }: GroupState): void {
    Object.assign(this.panels, { number: panel, version, former: [...former], enlisted: [...enlisted] });
    for (const region of handed) this.handed.set(region.number, region);
    this.regions.stamps.clear();
    for (const each of stamps) this.regions.stamps.set(each.number, each.stamp);
    this.regions.last = stamp;
    this.#statedAt = statedAt;
  }

  #restated(): void {
    this.#words = undefined;
    this.#statedAt = ++this.regions.last;
  }

  #standings(): readonly NodeStanding[] {
    return [...this.#wordsByNode().keys()].sort((a, b) => a - b).map((node) => this.standingOf(node));
  }

  #wordsByNode(): ReadonlyMap<NodeId, readonly Word[]> {
    if (this.#words !== undefined) return this.#words;
    const words = new Map<NodeId, Word[]>();
    for (const { witness, opinions } of this.#statements.values()) {
      for (const opinion of opinions)
        words.set(opinion.node, [...(words.get(opinion.node) ?? []), { ...opinion, witness }]);
    }
    this.#words = words;
    return words;
  }
}

interface Word extends NodeOpinion {
  readonly witness: NodeId;
}

/** A region as everybody may know it. */
export function placedRegion({ search, ...region }: SoughtRegion): PlacedRegion {
  if (search === null) return { ...region, fence: null };
  const { epoch, cause, to, promises } = search;
  return { ...region, fence: { epoch, cause, to, promised: promises.map(({ node }) => node) } };
}
