// Answers `$find-rows`: asks each log that may have rows of a table, and merges their pages by key.
//
// `outside-calls.ts` checks the caller's role, and records whom they have looked at.
// Invariant: the answer names each log whose rows it lacks.
import { done, InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { SHOWN_ROWS } from '../../wire/calls/world-description.ts';
import { STORE_AS_LOG } from '../../wire/personal.ts';
import { formOf } from '../../wire/schema.ts';
import {
  compareKeys,
  type FoundRow,
  type FoundRows,
  type LogRows,
  type RowSearch,
} from '../../wire/staff/row-search.ts';
import type { Correctable } from '../../world/rows/corrections.ts';
import type { Feature } from '../../world/core/feature.ts';
import { holdsFraction, holdsText, RowFilter } from '../../world/rows/row-filter.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { isOfStore } from '../calls/group-calls.ts';
import { openHomes } from '../topology/homes.ts';
import type { Topology } from '../topology/topology.ts';
import { refused } from './refusals.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';

/** While rows move, a search looks this often at least, and at most. */
const ROUNDS_MIN = 3;
const ROUNDS_MAX = 8;
/** Each further look waits this much longer. All pauses add up to 0.7 s. */
const PAUSE_MS = 25;

export interface TableLog extends Pick<FoundRow, 'log' | 'region'> {
  readonly number: number;
}

export interface TableSearchOptions {
  readonly topology: Pick<Topology, 'groups' | 'regions'>;
  readonly feature: Feature | undefined;
  /** Keeps the search to one region and its zones. */
  readonly region: string | undefined;
  readonly clock: Pick<Clock, 'monotonicMs' | 'wakeAt'>;
  ask(log: number): Promise<Outcome<LogRows>>;
}

type Answered = TableLog & LogRows;
export type LogTraffic = Pick<Answered, 'number' | 'traffic'>;
/** `players` has the first player of each row. */
type Searched = FoundRows & { readonly players: readonly number[] };

/** Lists the logs that may have rows of a table. `of` is `feature.table`. Without it, they may have any of the feature's. */
export function logsOfTable(
  topology: TableSearchOptions['topology'],
  feature: Pick<Feature, 'name' | 'promise' | 'slots'>,
  of?: string,
): readonly TableLog[] {
  if (isOfStore({ feature })) return [{ number: STORE, log: STORE_AS_LOG, region: null }];
  const { groups, regions } = topology;
  const holds = ({ features }: { readonly features: readonly string[] }): boolean => features.includes(feature.name);
  const [first = 0, homes] = [groups.find(holds)?.number, openHomes(topology)];
  const isSpread = homes.includes(first) && (of === undefined || feature.slots?.owned.includes(of) === true);
  const numbers = isSpread ? homes : [first];
  // Regions have only copies of a group's feature, such as the sanctions.
  const holders = feature.promise === 'regional' ? regions.filter(holds) : [];
  return [
    ...groups.flatMap(({ number, name }) => (numbers.includes(number) ? { number, log: name, region: null } : [])),
    ...holders.map(({ number, name, zoneOf }) => {
      return { number, log: name, region: regions.find((each) => each.number === zoneOf)?.name ?? name };
    }),
  ];
}

export async function searchTable(search: RowSearch, o: TableSearchOptions): Promise<Outcome<Searched>> {
  const { feature, region } = o;
  const plan = searchedPlans(feature).get(search.of.slice(search.of.indexOf('.') + 1));
  const all = feature === undefined ? [] : logsOfTable(o.topology, feature, search.of);
  if (plan === undefined || all.length === 0) return refused('bad-arguments', whyNoTable(search.of, feature));
  const logs = all.filter((each) => region === undefined || each.region === null || each.region === region);
  if (logs.length === 0) return refused('bad-arguments', `there is no region "${region}"`);
  try {
    void new RowFilter(plan, search);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return refused('bad-arguments', cause.message);
    throw cause;
  }
  const byRegion = Map.groupBy(logs, (each) => each.region);
  const looks = await Promise.all(Array.from(byRegion.values(), (some) => lookAt(some, o)));
  const pages = looks.flatMap((each) => each.pages);
  const columnsThat = (holds: typeof holdsText): readonly string[] =>
    Object.entries(plan.columns).flatMap(([name, schema]) => (holds(formOf(schema)) ? name : []));
  return done({
    ...merged(pages, search.max ?? SHOWN_ROWS),
    absent: looks.flatMap(({ absent }) => absent),
    isMoving: looks.some(({ isMoving }) => isMoving),
    texts: columnsThat(holdsText),
    fractions: columnsThat(holdsFraction),
  });
}

/** Accounts and proofs show no tables, because their rows would help a thief. */
function searchedPlans(feature: (Feature & Partial<Correctable>) | undefined): Correctable['plans'] {
  return new Map([...(feature?.plans ?? [])].filter(([table]) => Object.hasOwn(feature?.shownTables ?? {}, table)));
}

function whyNoTable(of: string, feature: Feature | undefined): string {
  if (feature === undefined) return `this world has no table ${of}. Name it as feature.table`;
  const tables = [...searchedPlans(feature).keys()];
  if (tables.length > 0) return `this world has no table ${of}. Its feature has ${tables.join(', ')}`;
  const help = isOwnFeature(feature)
    ? 'Ask its queries with `bluemarble feature call`'
    : 'Use `bluemarble player who` or `player export` for a player, and `world audit item` for an item';
  return `${feature.name} has no tables that staff can search. ${help}`;
}

/** Asks logs that share rows. It looks again until no row is under way, or those of its first look have arrived. */
export async function lookAt(
  logs: readonly TableLog[],
  { ask, clock }: Pick<TableSearchOptions, 'ask' | 'clock'>,
): Promise<Pick<FoundRows, 'absent' | 'isMoving'> & { readonly pages: readonly Answered[] }> {
  const pages: Answered[] = [];
  const absent: FoundRows['absent'][number][] = [];
  const answerOf = async ({ number, log, region }: TableLog): Promise<readonly Answered[]> => {
    const outcome = await ask(number);
    if (outcome.kind === 'done') return [{ number, log, region, ...outcome.value }];
    absent.push({ log, why: whyAbsent(outcome) });
    return [];
  };
  let [asked, first, awaited]: [readonly TableLog[], readonly Answered[], readonly Answered[]] = [logs, [], []];
  for (let round = 1; ; round++) {
    const latest = (await Promise.all(asked.map(answerOf))).flat();
    if (logs.length === 1 || !latest.some((each) => awaitsRows(each, latest)))
      return { pages: latest, absent, isMoving: false };
    if (round === 1) [first, awaited] = [latest, latest];
    const [senders, behind] = [first, new Set(awaited.map(({ number }) => number))];
    awaited = latest.filter((each) => behind.has(each.number) && awaitsRows(each, senders));
    asked = latest;
    pages.push(...latest);
    if (round >= (awaited.length === 0 ? ROUNDS_MIN : ROUNDS_MAX)) break;
    await pauseFor(clock, round * PAUSE_MS);
  }
  absent.push(...awaited.map(({ log }) => ({ log, why: "rows that are on their way to it haven't arrived" })));
  return { pages, absent, isMoving: true };
}

/** Returns whether a log lacks rows that the senders have sent to it. */
export function awaitsRows({ number, traffic }: LogTraffic, senders: readonly LogTraffic[]): boolean {
  return (
    traffic?.isUnpacking === true ||
    senders.some((from) => (from.traffic?.sent[number] ?? 0) > (traffic?.taken[from.number] ?? 0))
  );
}

function whyAbsent(outcome: Outcome<unknown>): string {
  if (outcome.kind !== 'rejected') return "it doesn't answer";
  if (outcome.reason === 'unknown-call') return 'it still runs other code';
  return `it has refused the search: ${outcome.detail ?? outcome.reason}`;
}

/** The page ends where the first log has stopped looking. Rows of several regions with one key stay on one page. */
function merged(pages: readonly Answered[], max: number): Pick<Searched, 'rows' | 'next' | 'players'> {
  const [end = null] = pages.flatMap(({ next }) => next ?? []).sort(compareKeys);
  const named = pages.flatMap(({ rows, log, region }) =>
    rows.map((each) => [`${region} ${String(each.key)}`, { ...each, log, region }] as const),
  );
  const sorted = [...new Map(named).values()]
    .filter(({ key }) => end === null || compareKeys(key, end) <= 0)
    .sort((one, other) => compareKeys(one.key, other.key));
  const last = sorted[max - 1]?.key;
  const rows = sorted.filter(({ key }, at) => at < max || key === last);
  return {
    rows: rows.map(({ key, row, log, region }) => ({ key, row, log, region })),
    next: rows.length < sorted.length ? (last ?? null) : end,
    players: [...new Set(rows.flatMap(({ player }) => player ?? []))].filter((player) => player > 0),
  };
}
