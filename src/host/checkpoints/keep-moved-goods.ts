// Brings a restored state in line with the goods that have moved to or from other logs since.
//
// `restoring.ts` calls it before it saves the state. All copies get the result, so no entry records it.
// 1. Rows that record an exchange get their newest state: `tied-rows.ts` finds a studio's, and stock features name theirs.
// 2. Events that were on their way keep their numbers, and the log remembers what it has taken. So each arrives once.
// 3. No row number is given out again, and a repeated command gets its first answer.
import { isEqual } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { AppliedEntry } from '../../protocols/state-machine.ts';
import { decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import { openEvent } from '../../wire/events/events.ts';
import { areSameVersions, changeRules, type FeatureVersions, RULES_CHANGE } from '../../world/core/feature-versions.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { type RunningFeature } from '../../world/core/running-features.ts';
import { isOwnFeature, studioFeatures, traitsOf } from '../../world/core/stock-mark.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { shareAnswers } from '../../world/zones/answers.ts';
import { continueZone } from '../../world/zones/restored-zone.ts';
import { zoneStateIn } from '../../world/zones/zoned-rule-changes.ts';
import { eventStateIn } from '../../world/core/events.ts';
import { keepVisits } from './kept-visits.ts';
import { nameOfEvent } from './later-exchanges.ts';
import type { Replayed } from './later-history.ts';
import { plotsIn } from './later-plots.ts';
import { formerOf, movedPaths } from './later-renames.ts';
import {
  droppedOnTheWay,
  handWrittenFeature,
  refusedRules,
  reloadedFeature,
  replacedRules,
  type RestoreRisk,
  unkeptTable,
} from './restore-risks.ts';
import { tiedTablesOf } from './tied-rows.ts';
import { savedWhole } from '../../world/core/hand-written-bytes.ts';
import { withoutStaffValues } from '../../world/rewinds/region-rewinds.ts';

/** Counts by table the rows that didn't go back. A row that stays deleted counts, too. */
export type KeptRows = Readonly<Record<string, number>>;

export interface KeepOptions {
  readonly log: number;
  /** The first new position, with the time of the restored state. At a later time, timers would run before rows are kept. */
  readonly place: Pick<AppliedEntry, 'index' | 'timeMs'>;
  /** The digest of the studio's code that the world wants now. */
  readonly digest: string | undefined;
}

interface PartTable {
  readonly part: RunningFeature;
  readonly table: Table;
}

/** Changes the state of `restored`. */
export function keepMovedGoods(
  restored: VersionedMachine,
  replayed: Replayed,
  options: KeepOptions,
): { readonly kept: KeptRows; readonly risks: readonly RestoreRisk[] } {
  const { newest, exchanges, rows, renames } = replayed;
  const risks: RestoreRisk[] = [];
  if (exchanges.hasOwn)
    risks.push(...handWritten(restored.parts(), newest.parts()), ...Array.from(rows.reloaded, reloadedFeature));
  // A publish may have added a stock feature that holds goods by now.
  const restoredTables = tablesIn(restored.parts());
  const lacksStock = [...tablesIn(newest.parts())].some(
    ([name, { part }]) => !isOwnFeature(part.feature) && !restoredTables.has(name),
  );
  for (const stop of renames.stops) risks.push(...(takeRules(restored, stop, options) ?? []));
  risks.push(...renames.dropped().map(droppedOnTheWay));
  if (exchanges.hasOwn || lacksStock) risks.push(...takeNewestRules(restored, newest, options));
  const [old, now] = [tablesIn(restored.parts()), tablesIn(newest.parts())];
  const kept: Record<string, number> = {};
  for (const [name, keys] of [...(exchanges.hasOwn ? rows.staying() : []), ...stockRows(old, now, replayed)]) {
    const outcome = keepRows(old.get(name), now.get(name), keys);
    if (typeof outcome === 'string') risks.push(unkeptTable(name, outcome));
    else if (outcome > 0) kept[name] = outcome;
  }
  if (exchanges.hasOwn) keepVisits(restored.parts(), newest.parts(), rows.stayingVisitors());
  continueNumbers(restored.parts(), newest.parts());
  // Without an exchange, the log's events to itself go back, and so do its retries of skipped events.
  const isKept = (origin: number): boolean => exchanges.hasOwn || origin !== options.log;
  keepEvents(restored.parts(), replayed, isKept);
  keepAnswers(restored, newest, isKept);
  // The machine didn't see these changes, so it must work out again what is due.
  restored.machine.restore(restored.machine.snapshot());
  return { kept, risks };
}

/** Names the changed features whose state isn't in tables, unless they neither exchange nor share anything. */
function handWritten(old: readonly RunningFeature[], now: readonly RunningFeature[]): readonly RestoreRisk[] {
  const features = [...old, ...now].map(({ feature }) => feature);
  const names = studioFeatures(features)
    .filter(({ keeping, isCache }) => keeping === undefined && isCache !== true)
    .filter(({ name, events, needs }) => events ?? (needs.length > 0 || features.some((f) => f.needs.includes(name))))
    .map(({ name }) => name);
  const isChanged = (name: string): boolean => {
    const [before, after] = [old, now].map((parts) => parts.find(({ feature }) => feature.name === name));
    return before === undefined || after === undefined || !isEqual(savedWhole(before), savedWhole(after));
  };
  return [...new Set(names)].filter(isChanged).map(handWrittenFeature);
}

/** The newest rows have the newest columns. One change leads there, so a column that a publish has put back keeps its values. */
function takeNewestRules(
  restored: VersionedMachine,
  newest: VersionedMachine,
  options: KeepOptions,
): readonly RestoreRisk[] {
  const wanted = newest.featureVersions();
  const refusals = takeRules(restored, wanted, options);
  const isReplaced = wanted.some(({ code, isAsleep }) => !isAsleep && code !== '' && code !== options.digest);
  return refusals?.length === 0 && isReplaced ? [replacedRules()] : (refusals ?? []);
}

/** Returns `undefined` if the state has these rules already. */
function takeRules(
  restored: VersionedMachine,
  versions: FeatureVersions,
  { place }: KeepOptions,
): readonly RestoreRisk[] | undefined {
  const known = restored.featureVersions();
  const wanted = versions.filter(({ name, isAsleep }) => !isAsleep || known.some((f) => f.name === name));
  if (areSameVersions(wanted, known)) return undefined;
  const command = serviceCommand({ name: RULES_CHANGE, shape: changeRules }, wanted);
  const reply = decodeReply(restored.machine.apply({ ...place, command }).reply);
  return reply.kind === 'rejected' ? [refusedRules(reply.detail ?? reply.reason)] : [];
}

function continueNumbers(old: readonly RunningFeature[], now: readonly RunningFeature[]): void {
  const formerPaths = new Map(Array.from(movedPaths(old, now), ([from, to]) => [to, from]));
  for (const later of now) {
    const part = later.feature.keeping && formerOf(later, old);
    part?.feature.keeping?.continueNumbers(
      part.state,
      later.state,
      (table) => formerPaths.get(`${later.feature.name}.${table}`)?.slice(part.feature.name.length + 1) ?? table,
    );
  }
  const plots = plotsIn(now);
  if (plots !== undefined) plotsIn(old)?.register.continueNumbers(plots.register);
}

function tablesIn(parts: readonly RunningFeature[]): ReadonlyMap<string, PartTable> {
  const all = parts.flatMap((part) => {
    const name = traitsOf(part.feature).outlivesRestore?.table;
    const declared = part.feature.tables?.(part.state).filter((table) => table.name === name) ?? [];
    return [...tiedTablesOf(part), ...declared].map((table) => [table.name, { part, table }] as const);
  });
  return new Map(all);
}

function stockRows(
  old: ReadonlyMap<string, PartTable>,
  now: ReadonlyMap<string, PartTable>,
  { exchanges }: Replayed,
): readonly (readonly [string, ReadonlySet<Value>])[] {
  const byName = Map.groupBy(exchanges.stockBodies, nameOfEvent);
  return [...now].flatMap(([name, { part, table }]) => {
    const [{ outlivesRestore }, before] = [traitsOf(part.feature), old.get(name)?.table];
    const keys =
      before &&
      outlivesRestore?.keys(before, table, ({ name: event, args }) =>
        (byName.get(event) ?? []).map((body) => args.decode(openEvent(body).args)),
      );
    return keys === undefined || keys.length === 0 ? [] : [[name, new Set(keys)] as const];
  });
}

/** Returns how many rows differ from the restored state, or why they can't stay. */
function keepRows(old: PartTable | undefined, now: PartTable | undefined, keys: ReadonlySet<Value>): number | string {
  if (old === undefined || now === undefined) return 'a publish has changed which tables exist';
  const [to, from] = [old.table as Table<AnyRow>, now.table as Table<AnyRow>];
  const [timers, laterTimers] = [old, now].map(({ part }) => part.feature.keeping?.timers(part.state));
  // The undo log holds only one entry's rows, so each row is committed at once.
  const undoLog = old.part.feature.undoLog?.(old.part.state);
  const count = [...keys].filter((key) => JSON.stringify(to.get(key)) !== JSON.stringify(from.get(key))).length;
  for (const key of keys) {
    const [before, after] = [to.get(key), from.get(key)];
    if (before === undefined) continue;
    // Another row may need its unique value. The remaining rows keep their place in the table's order.
    if (after === undefined || to.plan.unique?.some((column) => before[column] !== after[column])) {
      timers?.leave(to, before);
      to.delete(key);
    }
    undoLog?.commit();
  }
  let fault: string | undefined;
  for (const row of from) {
    if (!keys.has(from.keyOf(row))) continue;
    const before = to.get(from.keyOf(row));
    try {
      if (before !== undefined) timers?.leave(to, before);
      const written = to.put(row);
      timers?.arrive(to, written, laterTimers?.leave(from, row) ?? {});
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      fault ??= cause.message;
    }
    undoLog?.commit();
    now.part.feature.undoLog?.(now.part.state).commit();
  }
  return fault ?? count;
}

function keepEvents(
  parts: readonly RunningFeature[],
  { newest, exchanges }: Replayed,
  isKept: (origin: number) => boolean,
): void {
  const [old, now] = [eventStateIn(parts), eventStateIn(newest.parts())];
  if (old === undefined || now === undefined) return;
  const carriers = parts.flatMap(({ feature }) => traitsOf(feature).outlivesRestore?.events ?? []);
  const names = new Set([...carriers.map(({ name }) => name), ...(exchanges.hasOwn ? exchanges.ownNames : [])]);
  old.outboxes.takeOver(now.outboxes, (body) => names.has(nameOfEvent(body)));
  for (const cursor of now.cursors) if (isKept(cursor.origin)) old.cursors.put(cursor);
  if (exchanges.hasOwn) old.skipped.takeOver(now.skipped);
}

function keepAnswers(restored: VersionedMachine, newest: VersionedMachine, isKept: (origin: number) => boolean): void {
  // A reply has replaced the first answer of a command that asked another log.
  restored.machine.forgetAll();
  for (const session of newest.machine.all()) restored.machine.learn(withoutStaffValues(session));
  const [old, now] = [restored, newest].map((each) => zoneStateIn({ all: each.parts() }));
  if (now === undefined) return;
  if (old === undefined) shareAnswers(now, restored.machine);
  else continueZone(old, now, isKept);
}
