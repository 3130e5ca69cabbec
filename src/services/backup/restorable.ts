// Works out which moments a timeline can restore, and which realms are silent at them.
//
// `catalog.ts` calls it. A moment is whole if the bucket has all its logs. Otherwise each silent realm stands at its own
// last whole moment, and all other realms must have the moment itself. The first realm has the hub, and so the topology.
// Invariant: all logs of one realm stand at one moment.
import type { NodeId } from '../../base/id.ts';
import { MOMENT_EVERY_MS, timeOfMoment } from '../../base/moment.ts';
import { majority } from '../../base/quorum.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { realmHolding, realmOfNode } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';
import { coveredBy, hasMoment, type MomentSpan, sharedBy, type Spans } from './moment-spans.ts';
import { paceOf } from './pace.ts';
import { type Era, erasOf, type LinkedLogs, logKey, spanOf } from './stretch-links.ts';

/** The uploads of healthy realms end within this time of each other. A restore then takes their shared moment. */
const LAG_MS_MAX = 6_000;

/** The bucket lacks a realm at these moments. */
export interface Silence extends MomentSpan {
  readonly realm: string;
  /** The realm's last whole moment before them. */
  readonly standsAt: number;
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
}

interface RealmMoments extends Pick<Silence, 'realm' | 'keys'> {
  readonly whole: Spans;
}

type Served = (log: number, node?: NodeId) => Spans;

/** `topologyOf` returns a topology with all logs of an era, or `undefined` if the world counts as one realm then. */
export function restorable(
  logs: LinkedLogs,
  { first, horizon }: KeptMoments,
  topologyOf: (era: Era) => Topology | undefined,
): Restorable {
  const own = new Map(
    [...logs].map(([key, stretches]) => [key, sharedBy(coveredBy(1, stretches.map(spanOf)), [since(first)])]),
  );
  const served: Served = (log, node) => own.get(logKey(log, node)) ?? [];
  const eras = erasOf(logs);
  const whole = coveredBy(
    1,
    eras.flatMap((era) => sharedBy([era], ...era.logs.map((log) => served(log)), storeSpans(era.store, served))),
  );
  const parted = eras.flatMap((era) => {
    const topology = topologyOf(era);
    const [hub, ...others] = topology === undefined ? [] : realmsIn(era, topology, served);
    return topology && hub ? [{ topology, hub: { ...hub, whole: sharedBy(hub.whole, [era]) }, others }] : [];
  });
  const ofHub = coveredBy(1, [...whole, ...parted.flatMap(({ hub }) => hub.whole)]);
  const open = outside(whole, horizon);
  const silences = parted.flatMap(({ topology, hub, others }) => {
    const newest = Math.max(...[ofHub, ...others.map((each) => each.whole)].map((spans) => spans.at(-1)?.to ?? 0));
    const holesOf = (realm: RealmMoments): readonly Silence[] => holesIn(realm, newest, lagMsOf(topology));
    const holes = [
      holesOf({ ...hub, whole: ofHub }).filter(({ standsAt }) => hasMoment(hub.whole, standsAt)),
      ...others.map(holesOf),
    ];
    const realms = [hub, ...others];
    const someWhole = coveredBy(
      1,
      realms.flatMap((each) => each.whole),
    );
    const spans = sharedBy(open, someWhole, ...realms.map((each, at) => [...each.whole, ...(holes[at] ?? [])]));
    return holes.flat().flatMap((hole) => sharedBy([hole], spans).map((span) => ({ ...hole, ...span })));
  });
  return {
    spans: coveredBy(1, [...sharedBy(whole, [since(horizon)]), ...silences]),
    silences: silences.toSorted((a, b) => a.from - b.from),
  };
}

/** Returns the realms that are silent at a moment. */
export function silentAt({ silences }: Pick<Restorable, 'silences'>, moment: number): readonly Silence[] {
  const found = silences.filter((silence) => hasMoment([silence], moment));
  return [...new Map(found.map((silence) => [silence.realm, silence])).values()];
}

/** Returns the moment at which a cut has the log with this `logKey`. */
export function standOf(silent: readonly Silence[], key: string, moment: number): number {
  return silent.find(({ keys }) => keys.includes(key))?.standsAt ?? moment;
}

/** A realm counts as silent once it's further behind than this. */
export function lagMsOf({ backup }: Pick<Topology, 'backup'>): number {
  return LAG_MS_MAX + (backup === undefined ? 0 : paceOf(backup).bundleMs - MOMENT_EVERY_MS);
}

function since(from: number): MomentSpan {
  return { from, to: Number.MAX_SAFE_INTEGER - 1 };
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
