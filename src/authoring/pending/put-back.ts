// Takes one change of a refused rule back, in a later entry.
//
// Timers may have changed the row meanwhile, and a publish may have changed its table. So only the columns that the
// rule has changed go back, and a counter goes back by its difference. Each change is a rule of its own, so timers,
// bags and zones follow it as usual.
import { hiddenIn } from '../../world/tables/hidden-values.ts';
import { isWriterNote } from '../../world/tables/text-writers.ts';
import { InvalidInputError, invariant } from '../../base/errors.ts';
import { isSameValue } from '../../wire/staff/row-search.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { converted, fieldsOf } from '../../world/partitions/carried-values.ts';
import type { ZoneGuard } from '../../world/partitions/zoning.ts';
import type { Tile } from '../../world/layers/tile-form.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { type RuleOptions, runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { partNamed } from '../core/part-named.ts';
import { type Row, WrittenRows } from '../core/rows.ts';
import type { Tiles } from '../layers/layer-api.ts';
import type { WithPlots } from '../maps/world-maps.ts';
import { AGAIN_MS } from '../timers/due-work.ts';
import type { Change, RowChange, TileChange } from './changes.ts';
import { namesOf } from './rule-writes.ts';

const sendsNothing = (): never => invariant(false, 'rows go back without a message') as never;
const OPTIONS: RuleOptions = { at: '', pushes: sendsNothing, events: sendsNothing, isStock: true, heedsOwners: false };

interface Target {
  readonly state: FeatureState & WithPlots;
  readonly stored: Table<Row>;
}

/** Returns `undefined` if a publish has removed the table. */
export function targetOf({ feature, part }: Change, context: EntryContext): Target | undefined {
  const state = partNamed(feature, context)?.state as Partial<FeatureState> | undefined;
  const named = (nameOf: (table: Table) => string) =>
    state?.tables?.find((each) => namesOf(nameOf(each)).part === part);
  const stored = named(({ name }) => name) ?? named(({ plan }) => plan.wasNamed ?? '');
  return stored && state?.call && { state: state as FeatureState, stored: stored as Table<Row> };
}

/** Returns `false` if the change may need another zone. A rule can fetch players, but it can follow only one thing. */
export function isHere(change: Change, guard: ZoneGuard | undefined, context: EntryContext): boolean {
  if (guard === undefined || change.owner > 0 || change.stage === 'redone') return true;
  if (change.kind === 'tile') return guard.serves(change.spawn);
  return targetOf(change, context)?.stored.has(change.key) !== false;
}

/** Returns why a part of the change stays, or `undefined`. `rule` names the refused rule. */
export function putBack(change: Change, rule: string, context: EntryContext): string | undefined {
  const target = targetOf(change, context);
  if (target === undefined || !isMapOpen(change, target)) return undefined;
  const { part } = namesOf(target.stored.name);
  const takeBack = nestedContextOf(context).mark();
  // Only the report says where a redone change is needed.
  const options = {
    ...OPTIONS,
    at: `${rule} taken back`,
    ...(change.stage === 'redone' && { staysHere: true as const }),
  };
  try {
    const decision = runRule(target.state, context, options, (given) => {
      const view = (given as Readonly<Record<string, unknown>>)[part];
      return change.kind === 'row' ? rowBack(view as WrittenRows, target, change) : tileBack(view as never, change);
    });
    if (decision.kind === 'rejected') return `that ends with "${decision.reason}"`;
    if (change.kind === 'row') restTimers(target, change, context.nowMs);
    if (change.kind === 'row') hiddenBack(target, change);
    return typeof decision.value === 'string' ? decision.value : undefined;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    takeBack();
    return cause.message;
  }
}

/** Makes a change again that has gone back, because the report of its refusal expects it. Returns its new stage. */
export function redo(change: Change, rule: string, guard: ZoneGuard | undefined, context: EntryContext): Change {
  if (change.owner > 0) guard?.touches(change.owner);
  const redone = { ...change, stage: 'redone' } as const;
  const reverse = (from: Row | null): Change =>
    ({ ...redone, before: change.after, after: from, ran: [], hidden: [] }) as Change;
  if (change.kind === 'tile')
    return isHere(change, guard, context) && putBack(reverse(change.before), rule, context) === undefined
      ? redone
      : change;
  const now = targetOf(change, context)?.stored.get(change.key);
  if (change.before === null || (change.isTally === true && now === undefined))
    return now === undefined && putBack(reverse(null), rule, context) === undefined ? redone : change;
  if (now === undefined) return change;
  // Another report may have changed the row. A deleted row must return as that one has left it.
  if (change.after === null)
    return putBack(reverse(now), rule, context) === undefined ? { ...redone, before: now } : change;
  putBack(reverse(change.before), rule, context);
  return redone;
}

/** Another instance may lie on the same plot by now. */
function isMapOpen(change: Change, { state: { plots } }: Target): boolean {
  return change.kind === 'tile' || change.on === undefined || plots?.mapAt(change.on.place)?.id === change.on.map;
}

function rowBack(rows: WrittenRows, { stored: { plan } }: Target, change: RowChange): string | undefined {
  const fields = fieldsOf(plan);
  const [before, after] = [change.before, change.after].map((row) => row && converted({ row }, fields).row);
  const key = Object.fromEntries(keysOf(plan).map((name) => [name, (after ?? before)?.[name]]));
  rows.watch?.writes(after ?? before ?? {});
  if (!after) return void (before && WrittenRows.insertAsIs(rows, before));
  const now = rows.get(key);
  if (now === undefined) return undefined;
  if (!before) return void rows.delete(key);
  const counters = WrittenRows.countersOf(rows);
  // A row keeps a bag that it has got meanwhile.
  const changed = Object.keys(after).filter((name) => !isSameValue(before[name], after[name]));
  const own = changed.filter((name) => plan.bags?.includes(name) !== true);
  const lost = own.filter((name) => !counters.has(name) && !isAmong(now[name], after[name], before[name]));
  const valueOf = (name: string): unknown =>
    counters.has(name) ? Number(now[name]) - Number(after[name]) + Number(before[name]) : before[name];
  const back = own.filter((name) => !lost.includes(name)).map((name) => [name, valueOf(name)]);
  const row = rows.update(key, Object.fromEntries(back));
  const isBlank = (name: string): boolean => name in key || isSameValue(row[name], plan.defaults?.[name] ?? null);
  if (change.isTally === true && Object.keys(row).every(isBlank)) rows.delete(key);
  return lost.length === 0 ? undefined : `another rule has changed ${lost.join(' and ')} since`;
}

/** A deleted row returns with its hidden values, and a former text with the note of its writer. */
function hiddenBack({ stored }: Target, { key, after, hidden = [] }: RowChange): void {
  const row = hidden.length === 0 ? undefined : stored.get(key);
  if (row === undefined) return;
  const lost = hidden.filter((each) => (after === null || isWriterNote(each)) && !isAmong(each, ...hiddenIn(row)));
  if (lost.length > 0) stored.setHidden(key, [...hiddenIn(row), ...lost]);
}

function isAmong(value: unknown, ...values: readonly unknown[]): boolean {
  return values.some((each) => isSameValue(value, each));
}

function tileBack(tiles: Tiles<Tile>, { at, before, after }: TileChange): string | undefined {
  const now = tiles.get(at);
  if (now === undefined) return undefined;
  const isKept = Object.entries(after ?? {}).every(([name, value]) => (now[name] ?? value) === value);
  if (!isKept) return 'another rule has changed the tile since';
  if (before === null) tiles.reset(at);
  else tiles.set(at, Object.fromEntries(Object.entries(before as Tile).filter(([name]) => name in now)));
  return undefined;
}

/** A time that returns must not run its timer a second time. Only the refused timer itself runs again, later. */
function restTimers({ state: { timers }, stored }: Target, change: RowChange, nowMs: number): void {
  const { key, before, after, ran, due } = change;
  const row = ran.length === 0 ? undefined : stored.get(key);
  const returned = ran.filter(
    (name) => row?.[name] === before?.[name] && (before?.[name] !== after?.[name] || name === due),
  );
  if (row === undefined || timers === undefined || returned.length === 0) return;
  const rested = returned.map((name) => [name, name === due ? nowMs + AGAIN_MS : null]);
  timers.arrive(stored, row, { ...timers.leave(stored, row), ...Object.fromEntries(rested) });
}
