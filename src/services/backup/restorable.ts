// Works out which moments a timeline can restore, and which realms are silent at them.
//
// `catalog.ts` calls it. A moment is whole if the bucket has all its logs. Otherwise each silent realm stands at its own
// last whole moment, and all other realms must have the moment itself. The first realm has the hub, and so the topology.
// Until another realm has its first moment in a timeline, it stands in one that this timeline continues.
// Invariant: all logs of one realm stand at one moment of one timeline.
import type { NodeId } from '../../base/id.ts';
import { MOMENT_EVERY_MS, timeOfMoment } from '../../base/moment.ts';
import { majority } from '../../base/quorum.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { realmHolding, realmOfNode } from '../topology/realms.ts';
import type { ContinuedTimeline } from '../topology/timeline-plan.ts';
import { findNode, type Topology } from '../topology/topology.ts';
import { coveredBy, hasMoment, type MomentSpan, sharedBy, type Spans } from './moment-spans.ts';
import { paceOf } from './pace.ts';
import { type Era, erasOf, type LinkedLogs, logKey, spanOf } from './stretch-links.ts';
import { firstMomentOf } from './timeline.ts';

/** The uploads of healthy realms end within this time of each other. A restore then takes their shared moment. */
const LAG_MS_MAX = 6_000;

/** The bucket lacks a realm at these moments. */
export interface Silence extends MomentSpan {
  readonly realm: string;
  /** The realm's last whole moment before them. In an earlier timeline, it may lie among them or after them. */
  readonly standsAt: number;
  /** This earlier timeline has that moment. A realm that is cut off never learns of a later one, and may still upload. */
  readonly timeline?: string;
  /** Lists the realm's logs and its copies of the store, by `logKey`. */
  readonly keys: readonly string[];
}

export interface Restorable {
  /** These moments can be restored. */
  readonly spans: Spans;
  /** They lie within the spans, the oldest first. */
  readonly silences: readonly Silence[];
}

export interface KeptMoments {
  /** The timeline begins with this moment. */
  readonly first: number;
  /** Retention keeps the moments from this one on. It also keeps the last moment of a realm that is silent then. */
  readonly horizon: number;
  /** A later timeline continues this one from this moment on, and has the realms that seem silent here. */
  readonly continuedAt?: number | undefined;
}

export interface TimelineSource {
  /** Returns a topology with all logs of an era, or `undefined` if the world counts as one realm then. */
  topologyOf(era: Era): Topology | undefined;
  /** Returns the logs of another timeline, if the bucket has it. */
  logsIn(timeline: string): LinkedLogs | undefined;
}

interface RealmMoments extends Pick<Silence, 'realm' | 'keys'> {
  readonly whole: Spans;
}

interface Parted {
  readonly era: Era;
  readonly topology: Topology;
  readonly hub: RealmMoments;
  readonly others: readonly RealmMoments[];
}

/** An earlier timeline has a realm at these moments. */
interface EarlierSpan extends MomentSpan, Required<Pick<Silence, 'realm' | 'timeline'>> {}

type Served = (log: number, node?: NodeId) => Spans;

export function restorable(logs: LinkedLogs, kept: KeptMoments, source: TimelineSource): Restorable {
  const { first, horizon, continuedAt = Number.MAX_SAFE_INTEGER } = kept;
  const served = servedIn(logs, since(first));
  const eras = erasOf(logs);
  const whole = coveredBy(
    1,
    eras.flatMap((era) => sharedBy([era], ...era.logs.map((log) => served(log)), storeSpans(era.store, served))),
  );
  const parted = eras.flatMap((era): readonly Parted[] => {
    const topology = source.topologyOf(era);
    const [hub, ...others] = topology === undefined ? [] : realmsIn(era, topology, served);
    return topology && hub ? [{ era, topology, hub: { ...hub, whole: sharedBy(hub.whole, [era]) }, others }] : [];
  });
  const ofHub = coveredBy(1, [...whole, ...parted.flatMap(({ hub }) => hub.whole)]);
  const open = sharedBy(outside(whole, horizon), [{ from: 0, to: continuedAt - 1 }]);
  const beginOf = (realm: string): number =>
    Math.min(...parted.map(({ others }) => others.find((each) => each.realm === realm)?.whole[0]?.from ?? Infinity));
  const silences = parted.flatMap((part) => {
    const { topology, hub, others } = part;
    const [begin, lagMs] = [ofHub[0]?.from ?? Infinity, lagMsOf(topology)];
    const late = others.flatMap(({ realm }) => (timeOfMoment(beginOf(realm) - begin) > lagMs ? realm : []));
    const earlier = earlierSpans(part, late, source).filter(({ realm, from }) => from < beginOf(realm));
    const realms = [hub, ...others];
    const someWhole = coveredBy(1, [...realms.flatMap((each) => each.whole), ...earlier]);
    const newest = Math.max(ofHub.at(-1)?.to ?? 0, someWhole.at(-1)?.to ?? 0);
    const holesOf = (realm: RealmMoments): readonly Silence[] => holesIn(realm, newest, lagMs);
    const beforeBegin = (realm: RealmMoments): readonly Silence[] =>
      timeOfMoment(newest - begin) > lagMs ? standsIn(earlier, realm, Math.min(newest, beginOf(realm.realm) - 1)) : [];
    const holes = [
      holesOf({ ...hub, whole: ofHub }).filter(({ standsAt }) => hasMoment(hub.whole, standsAt)),
      ...others.map((each) => [...beforeBegin(each), ...holesOf(each)]),
    ];
    const spans = sharedBy(open, someWhole, ...realms.map((each, at) => [...each.whole, ...(holes[at] ?? [])]));
    return holes.flat().flatMap((hole) => sharedBy([hole], spans).map((span) => ({ ...hole, ...span })));
  });
  return {
    spans: coveredBy(1, [...sharedBy(whole, [since(horizon)]), ...silences]),
    silences: silences.toSorted((a, b) => a.from - b.from),
  };
}

/** Returns the realms that are silent at a moment. None stands at a later one. */
export function silentAt({ silences }: Pick<Restorable, 'silences'>, moment: number): readonly Silence[] {
  const found = silences.filter((silence) => hasMoment([silence], moment));
  const standing = found.map((silence) => ({ ...silence, standsAt: Math.min(silence.standsAt, moment) }));
  return [...new Map(standing.map((silence) => [silence.realm, silence])).values()];
}

/** A realm counts as silent once it's further behind than this. */
export function lagMsOf({ backup }: Pick<Topology, 'backup'>): number {
  return LAG_MS_MAX + (backup === undefined ? 0 : paceOf(backup).bundleMs - MOMENT_EVERY_MS);
}

function since(from: number): MomentSpan {
  return { from, to: Number.MAX_SAFE_INTEGER - 1 };
}

function servedIn(logs: LinkedLogs, within: MomentSpan): Served {
  const own = new Map([...logs].map(([key, all]) => [key, sharedBy(coveredBy(1, all.map(spanOf)), [within])]));
  return (log, node) => own.get(logKey(log, node)) ?? [];
}

function storeSpans(copies: readonly NodeId[], served: Served, needed: number = majority(copies.length)): Spans {
  if (copies.length === 0) return [since(0)];
  return coveredBy(
    needed,
    copies.flatMap((node) => served(STORE, node)),
  );
}

/** The first realm comes first. */
function realmsIn({ logs, store }: Era, topology: Topology, served: Served): readonly RealmMoments[] {
  // A zone that a realm never began to fill must not hide the realm's last moment.
  const unborn = topology.regions.flatMap(({ number, takes }) => (takes && served(number).length === 0 ? number : []));
  return (topology.realms ?? []).flatMap((realm) => {
    const own = logs.filter((log) => realmHolding(topology, log) === realm);
    if (own.length === 0) return [];
    const copies = store.filter((node) => realmOfNode(topology, node) === realm);
    // Half of a realm's copies share one with each majority of them.
    const ofStore = [...storeSpans(store, served), ...storeSpans(copies, served, Math.ceil(copies.length / 2))];
    const needed = own.filter((log) => !unborn.includes(log));
    return {
      realm: realm.name,
      keys: [...own.map((log) => logKey(log)), ...copies.map((node) => logKey(STORE, node))],
      whole: sharedBy(coveredBy(1, ofStore), ...needed.map((log) => served(log))),
    };
  });
}

/** Returns the moments that these realms have in the timelines that the era's own continues, the oldest first. */
function earlierSpans({ era, topology }: Parted, realms: readonly string[], source: TimelineSource): EarlierSpan[] {
  const spansIn = ({ id: timeline, untilMs }: ContinuedTimeline): readonly EarlierSpan[] => {
    const logs = source.logsIn(timeline);
    if (logs === undefined) return [];
    const until = untilMs === null ? {} : { to: Math.floor(untilMs / timeOfMoment(1)) };
    const own = servedIn(logs, { ...since(firstMomentOf(timeline)), ...until });
    // A restored realm's nodes have other IDs in the timeline that they were fetched from.
    const idsOf = (node: NodeId): readonly NodeId[] => [node, ...(findNode(topology, node)?.replaces ?? [])];
    const served: Served = (log, node) =>
      coveredBy(1, node === undefined ? own(log) : idsOf(node).flatMap((id) => own(log, id)));
    return realmsIn(era, topology, served).flatMap(({ realm, whole }) =>
      realms.includes(realm) ? whole.map((span) => ({ ...span, realm, timeline })) : [],
    );
  };
  const continued = realms.length === 0 ? [] : (topology.timeline?.continues ?? []);
  return continued.flatMap(spansIn).toSorted((a, b) => a.from - b.from);
}

/** Each of a realm's earlier spans serves until its next one begins, and the last one up to the moment `end`. */
function standsIn(earlier: readonly EarlierSpan[], { realm, keys }: RealmMoments, end: number): readonly Silence[] {
  const own = earlier.filter((span) => span.realm === realm);
  return own.map(({ timeline, from, to: standsAt }, at) => {
    const to = Math.min(end, (own[at + 1]?.from ?? Infinity) - 1);
    return { realm, keys, timeline, standsAt, from, to };
  });
}

/** Returns the moments from `first` on that these spans lack. */
function outside(spans: Spans, first: number): Spans {
  const starts = [0, ...spans.map(({ to }) => to + 1)];
  const holes = starts.map((from, at) => ({ from, to: (spans[at]?.from ?? Infinity) - 1 }));
  return sharedBy(holes, [since(first)]);
}

/** A short hole stays a gap, since the whole moments beside it are better than a loss. */
function holesIn({ whole, ...realm }: RealmMoments, newest: number, lagMs: number): readonly Silence[] {
  return whole.flatMap(({ to: standsAt }, at) => {
    const to = (whole[at + 1]?.from ?? newest + 1) - 1;
    return timeOfMoment(to - standsAt) > lagMs ? [{ ...realm, standsAt, from: standsAt + 1, to }] : [];
  });
}
