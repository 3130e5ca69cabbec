// Checks a change of rules in a log that has `$zones` or gets it, and prepares `$zones` for the new rules.
//
// `log-division.ts` asks in the entry that changes the rules. So no move can come between the check and the change.
// 1. All zoned features can be zoned, and their rules can be undone.
// 2. While a region is divided, no feature with a state becomes zoned or unzoned, and no zoned table changes its
//    partition or name. A studio's table or feature without rows may go, so that a publish can be rolled back.
import { TileOwners } from '../../base/zone-tiles.ts';
import type { SessionMachine } from '../../protocols/sessions.ts';
import type { OutdatedVersion } from '../../wire/zones/zone-letters.ts';
import { ZONES } from '../../wire/zones/zones.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { hasMaps } from '../maps/plots.ts';
import { isRevised } from '../core/revision.ts';
import { type RunningFeature, type RunningFeatures, RulesRefused } from '../core/running-features.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { shareAnswers } from './answers.ts';
import { versionName } from './moving-rows.ts';
import { rowId } from './pointers.ts';
import { tilesOf } from './tile-moves.ts';
import type { ZoneState } from './zone-state.ts';
import { zonedFeatures } from './zoned-features.ts';

/** The log remembers this many replaced versions of features. Rows of older ones are long since converted. */
const OUTDATED_MAX = 256;

type HeldState = Pick<RunningFeature, 'feature' | 'state'>;
export type OwnSessions = Pick<SessionMachine, 'learn' | 'all'>;

const MERGE_FIRST = "while the region has zones, because its rows would be stranded. Merge the region's zones first";
const MAPS_COME =
  "the world can't get maps while zones have tiles, because an edge could cut a map. " +
  'Run `bluemarble region zone merge ZONE` for each zone first';

export function zoneStateIn({ all }: { readonly all: readonly HeldState[] }): ZoneState | undefined {
  return all.find(({ feature }) => feature.name === ZONES)?.state as ZoneState | undefined;
}

export function withOutdated(
  known: readonly OutdatedVersion[],
  more: readonly OutdatedVersion[],
): readonly OutdatedVersion[] {
  const inOrder = [...known, ...more].toSorted((one, other) => one.untilMs - other.untilMs);
  return [...new Map(inOrder.map((each) => [each.name, each])).values()].slice(-OUTDATED_MAX);
}

/** Throws `RulesRefused` with all reasons why the log can't change from `before` to `next`. */
export function checkZonedChange(before: RunningFeatures, next: RunningFeatures, here: Surroundings): void {
  if (zoneStateIn(next) === undefined) return;
  const features = featuresOf(next);
  const state = zoneStateIn(before);
  const hadState = [...featuresOf(before), ...before.disabled.map(({ featureVersion }) => featureVersion)];
  const isEmpty: IsEmpty = (name, table) => lacksRows([before, next], name, table);
  const reasons = [
    ...(here.holds === undefined && here.zoneOf === undefined
      ? ["only a region's log can have zones"]
      : zoningFaults(features)),
    ...(state !== undefined && isDivided(state, here)
      ? strandings(featuresOf(before), features, hadState, isEmpty)
      : []),
  ];
  if (reasons.length === 0) return;
  const text = reasons.join('. ');
  throw new RulesRefused(isRevised(here, 'named-partitions') ? text : text.replaceAll(' no partition', ' no slot'));
}

/** Says whether a table has no rows. Without a table, it speaks of the whole feature. */
type IsEmpty = (feature: string, table?: string) => boolean;

/** A feature that returns has its state only in `next`. */
function lacksRows([before, next]: readonly [RunningFeatures, RunningFeatures], name: string, table?: string): boolean {
  const part = [...before.all, ...next.all].find(({ feature }) => feature.name === name);
  const zoning = part?.feature.zoning;
  if (
    before.all.some((each) => each === part) &&
    knowsOfRows(before, table === undefined ? `${name}.` : rowId(table, ''))
  )
    return false;
  return table === undefined ? zoning?.isEmpty(part?.state) === true : zoning?.hasRows?.(part?.state, table) === false;
}

/** Whether the log keeps rows aside, or has sent rows away, whose IDs begin like this. No table may have them now. */
function knowsOfRows(features: RunningFeatures, start: string): boolean {
  const { kept = [], pointers = [] } = zoneStateIn(features) ?? {};
  return (
    [...pointers].some(({ id }) => id.startsWith(start)) ||
    [...kept].some(({ rows }) => rows.some(({ table, key }) => rowId(table, key).startsWith(start)))
  );
}

interface ChangeOfRules {
  readonly here: Surroundings;
  readonly order: number;
  readonly atMs: number;
  readonly sessions: OwnSessions;
}

/** Runs once the log has changed to `next`. `sessions` are the log's own. */
export function prepareZones(
  before: RunningFeatures,
  next: RunningFeatures,
  { here, order, atMs, sessions }: ChangeOfRules,
): void {
  const state = zoneStateIn(next);
  if (state === undefined) return;
  const [was, is] = [zonedFeatures(featuresOf(before)).zoned, zonedFeatures(featuresOf(next)).zoned];
  const names = (features: readonly Feature[]): string => features.map(({ name }) => name).join();
  const isRezoned = zoneStateIn(before) === undefined || names(was) !== names(is);
  if (isRezoned && here.zoneOf === undefined && !isDivided(state, here)) shareAnswers(state, sessions);
  // The primary learns from this notice that the log has tiles.
  if (zoneStateIn(before) === undefined) state.head.update({ ownersAt: order });
  const current = is.map(versionName);
  const replaced = was.map(versionName).filter((each) => !current.includes(each));
  if (replaced.length > 0)
    state.head.update({
      outdated: withOutdated(
        state.head.get().outdated,
        replaced.map((name) => ({ name, untilMs: atMs })),
      ),
      rulesSinceMs: atMs,
      isOutdatedSent: false,
      lettersMs: 0,
    });
  state.undoLog.commit();
}

function featuresOf({ all }: RunningFeatures): readonly Feature[] {
  return all.map(({ feature }) => feature);
}

/** A region's log is divided while a zone has a tile or a player. A zone is divided while it has one. */
export function isDivided({ head, away, held, moving }: ZoneState, { number, zoneOf }: Surroundings): boolean {
  const owners = new TileOwners(zoneOf ?? number, head.get().owners);
  if (zoneOf !== undefined) return held.size + moving.size > 0 || tilesOf(owners, number).length > 0;
  return away.size > 0 || owners.all.some(({ log }) => log !== number && tilesOf(owners, log).length > 0);
}

/** Returns what keeps a region with these features from having zones. */
export function zoningFaults(features: readonly Feature[]): readonly string[] {
  const { zoned, faults } = zonedFeatures(features);
  return faults.length > 0 ? faults : zoned.flatMap((feature) => undoFault(feature, features));
}

function undoFault(feature: Feature, all: readonly Feature[]): readonly string[] {
  const isUndone = ({ undoLog, faultUndoLog, needs }: Feature): boolean =>
    (undoLog ?? faultUndoLog) !== undefined && all.every((other) => !needs.includes(other.name) || isUndone(other));
  return isUndone(feature) ? [] : [`"${feature.name}" can't be zoned, because it changes a state that has no undo log`];
}

/** Returns why a divided region can't change its features. `hadState` also lists removed features whose state is kept. */
export function strandings(
  before: readonly Feature[],
  next: readonly Feature[],
  hadState: readonly Pick<Feature, 'name'>[],
  isEmpty: IsEmpty,
): readonly string[] {
  const [was, is] = [zonedFeatures(before).zoned, zonedFeatures(next).zoned];
  const isEmptyAndAbsent = (feature: Feature, others: readonly Feature[]): boolean =>
    isStudios(feature) &&
    !others.some(({ name, formerly }) => [name, formerly].includes(feature.name) || name === feature.formerly) &&
    isEmpty(feature.name);
  const gone = was.flatMap((feature) => {
    const { name, zoning } = feature;
    if (isEmptyAndAbsent(feature, next)) return [];
    const successor = is.find((each) => each.name === name);
    if (successor === undefined) return [`"${name}" can't be removed, renamed or stop using places ${MERGE_FIRST}`];
    return [...(zoning?.homes ?? [])].flatMap(([table, home]) =>
      successor.zoning?.homes?.get(table) === home || (isLeftOut(table, feature, successor) && isEmpty(name, table))
        ? []
        : [`${table} can't be removed, renamed or zoned anew ${MERGE_FIRST}`],
    );
  });
  const come = is.filter(
    ({ name, formerly }) =>
      !was.some((each) => each.name === name || each.name === formerly) &&
      hadState.some((each) => each.name === name || each.name === formerly),
  );
  const getsMaps = hasMaps(is) && !hasMaps(was);
  return [
    ...(getsMaps ? [MAPS_COME] : []),
    ...gone,
    ...come
      .filter((feature) => !isEmptyAndAbsent(feature, before))
      .map(({ name }) => `"${name}" can't become zoned ${MERGE_FIRST}`),
  ];
}

/** Whether the successor just lacks the table. Renamed and `removed` tables usually have rows in some log. */
function isLeftOut(table: string, former: Feature, { zoning, removed = [] }: Feature): boolean {
  const remaining = [...(zoning?.homes?.keys() ?? [])];
  return (
    isStudios(former) &&
    !removed.includes(table) &&
    remaining.every((name) => name !== table && former.zoning?.homes?.has(name) === true)
  );
}

/** The engine's features have work under way outside their zoned tables. */
export function isStudios(feature: Feature): boolean {
  return isOwnFeature(feature) && !feature.name.startsWith('$');
}
