// A feature whose copies are changed apart, `convergent` or `tunable`, over the convergent types.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { type AnyKind, type Fields, type Struct, structOf } from '../../protocols/crdt/index.ts';
import type { State } from '../../protocols/crdt/state.ts';
import {
  type ConvergentFeature,
  type ConvergentPromise,
  convergentFeature,
  update,
  updateBy,
  type UpdateContext,
} from '../../world/convergent/feature.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { ERASE_PLAYER, erasePlayer, FIND_PERSONAL, findMerged } from '../../wire/personal.ts';
import { type Command, type EventTaker, type Query, query, type QueryContext } from '../../world/core/feature.ts';
import { answerOf, asDescribed, shapeOf } from '../core/arguments.ts';
import { mustAllowIndexes } from '../core/compound-indexes.ts';
import type { Crdt, PersonalCopy } from './crdt.ts';
import { FollowedKeys } from './followed-keys.ts';
import { FollowedTables } from './followed-tables.ts';
import { mustBeMergeable } from './merged-columns.ts';
import { type Changer, MergedTable, mergedType } from './merged-table.ts';
import type { FeaturePlan, Run, TakenRun } from '../core/plan.ts';
import { decide } from '../core/rule.ts';
import { EntryStandIn, readingStandIn } from '../core/rule-stand-ins.ts';
import { pushesOf, type SentPushes, sentPushes } from '../core/push.ts';
import { tablesShown } from '../staff/shown-tables.ts';
import { type Table, isTable } from '../core/table.ts';
import type { PartsByName } from '../../world/watched/watched-parts.ts';
import { type WatchedOptions, watchedQueries } from '../queries/watched.ts';
import { sanctionsLentTo } from '../../world/core/player-status.ts';
import {
  CORRECT,
  correctRow,
  FIND_ROWS,
  findRows,
  type RowCorrection,
  type RowSearch,
} from '../../wire/staff/row-search.ts';
import { correctMerged, searchMerged } from './merged-staff.ts';
import { tableFieldsOf } from './table-fields.ts';
import { type Capability, isCapability } from '../core/capability.ts';
import { tablePlan, withTimelessIndexes } from '../core/table-plans.ts';
import { correctable } from '../staff/row-edits.ts';

/** What changes or reads a copy: the view of its type. */
interface View {
  readonly state: State;
}

/** A stock feature passes `basisOf`, because its queries may read more than the store. */
export function mergingFeature(
  name: string,
  promise: ConvergentPromise,
  plan: FeaturePlan,
  basisOf?: WatchedOptions<View>['basisOf'],
): ConvergentFeature<View> {
  const { type, opened, personal, tableFields, observerOf } = keptBy(name, plan);
  const capabilities = Object.entries(plan.parts).flatMap(([part, each]) =>
    isCapability(each) && each.openInCopy !== undefined ? [[part, each] as const] : [],
  );
  const place = { name, plan, opened, capabilities, pushes: sentPushes(name, plan.parts) };
  const commands = Object.entries(plan.commands).map(([call, run]) => [call, commandOf(place, call, run)]);
  const queries = Object.entries(plan.queries).map(([call, run]) => [call, queryOf(place, call, run)]);
  const watched = watchedQueries<View>({
    name,
    plan,
    reading: (view) => opened(view),
    partsOf: (view) => watchedParts(Object.keys(opened(view)), view),
    basisOf,
  });
  const staff = forStaff(place);
  const feature = convergentFeature<View>({
    name,
    promise,
    version: 1,
    type,
    commands: {
      ...(Object.fromEntries(commands) as Record<string, Command<View>>),
      [ERASE_PLAYER]: erasing(personal),
      ...staff.commands,
    },
    queries: {
      ...(Object.fromEntries(queries) as Record<string, Query<View>>),
      ...watched,
      ...staff.queries,
      [FIND_PERSONAL]: finding(name, personal),
    },
    events: plan.taken.map((taken) => takerOf(place, taken)),
  });
  return {
    ...feature,
    ...staff.rules,
    tableFields,
    observerOf,
    pushes: pushesOf(plan.parts),
    shownTables: tablesShown(plan.parts, 'nobody'),
    rowsIn: (view, table) => (opened(view)[table] as MergedTable).all(),
  };
}

function watchedParts(names: readonly string[], { state: { observer } }: View): PartsByName {
  const undoLog = observer instanceof FollowedTables || observer instanceof FollowedKeys ? observer : undefined;
  return new Map(names.map((name) => [name, { undoLog, readsTables: true }]));
}

/** Returns the calls by which staff find and correct the rows of merged tables. */
function forStaff({ name, plan: { parts, isStock }, opened }: OpenedFeature) {
  const plans = new Map(
    Object.entries(parts).flatMap(([part, each]) =>
      isTable(each) ? [[part, tablePlan(`${name}.${part}`, each)] as const] : [],
    ),
  );
  const rules = correctable(parts, plans);
  const correct = (view: View, edit: RowCorrection, context: UpdateContext) =>
    correctMerged({ ...rules, parts }, opened(view, context)[edit.table] as MergedTable, edit, context.nowMs);
  const find = (view: View, search: RowSearch) => {
    const part = search.of.slice(name.length + 1);
    const plan = plans.get(part);
    return plan === undefined
      ? rejected('unknown-call')
      : searchMerged(plan, opened(view)[part] as MergedTable, search);
  };
  const [commands, queries]: [Record<string, Command<View>>, Record<string, Query<View>>] = [{}, {}];
  if (plans.size > 0) queries[FIND_ROWS] = query('service', findRows, find as never);
  if (plans.size > 0 && isStock !== true) commands[CORRECT] = update('operator', correctRow, correct as never);
  return { rules, commands, queries };
}

/** Nobody else's copy has to come to the same by itself: what was changed travels. */
function erasing(personal: PersonalCopy<View>): Command<View> {
  return update('service', erasePlayer, (view: View, { player }, { replica }) => {
    personal.erase(view, player, replica);
    return done(null);
  }) as Command<View>;
}

/** Players may see what is theirs, and staff with them. */
function finding(name: string, personal: PersonalCopy<View>): Query<View> {
  const read = (view: View, _none: object, { player }: QueryContext) =>
    done(personal.rows(view, player).map((row) => ({ of: name, key: player, row })));
  return query('player', findMerged, read) as Query<View>;
}

interface Kept extends Pick<ConvergentFeature, 'tableFields'> {
  readonly observerOf: NonNullable<ConvergentFeature['observerOf']>;
  readonly personal: PersonalCopy<View>;
  readonly type: AnyKind<View>;
  opened(view: View, changer?: Changer): Readonly<Record<string, unknown>>;
}

/** A convergent type of the author's, or else a struct of merged tables. */
function keptBy(feature: string, plan: FeaturePlan): Kept {
  const { parts, guarantee, isStock } = plan;
  const named = Object.entries(parts);
  const own = named.find((each): each is [string, Crdt<View>] => each[1].kind === 'crdt');
  const tables = named.flatMap(([part, each]) =>
    isTable(each) ? [[part, withTimelessIndexes(each, plan)] as const] : [],
  );
  for (const [part, table] of tables) mustAllowIndexes(`${feature}.${part}`, table, guarantee);
  if (own === undefined) {
    for (const [part, { columns }] of tables) mustBeMergeable(`${feature}.${part}`, columns);
    const type = structOf(Object.fromEntries(tables.map(([part, { columns }]) => [part, mergedType(columns)])));
    const open: Kept['opened'] = (view, changer) => openTables(tables, view as Struct<Fields>, { changer, isStock });
    return {
      type,
      opened: open,
      observerOf: (state) => new FollowedTables(tables, type, state),
      personal: personalTables(open),
      tableFields: isStock === true ? undefined : tableFieldsOf(parts, tables),
    };
  }
  const [name, { type, personal = { rows: () => [], erase() {} } }] = own;
  const [beside] = named.filter(([part, { kind }]) => part !== name && (kind === 'crdt' || kind === 'table'));
  if (beside !== undefined)
    throw new InvalidInputError(`"${name}" is all that its feature keeps: put "${beside[0]}" into it with structOf`);
  return { type, opened: (view) => ({ [name]: view }), personal, observerOf: ({ shape }) => new FollowedKeys(shape) };
}

function personalTables(open: Kept['opened']): PersonalCopy<View> {
  const tablesIn = (view: View, changer?: Changer): readonly MergedTable[] =>
    Object.values(open(view, changer)) as readonly MergedTable[];
  return {
    rows: (view, player) => tablesIn(view).flatMap((table) => table.rowsAbout(player)),
    // Whatever time another copy has written: nothing that it knows of counts any more.
    erase: (view, player, replica) => tablesIn(view, { replica, nowMs: 0 }).forEach((table) => table.erase(player)),
  };
}

function openTables(
  tables: readonly (readonly [string, Table])[],
  state: Struct<Fields>,
  how: { readonly changer: Changer | undefined; readonly isStock: boolean | undefined },
): Readonly<Record<string, unknown>> {
  const { observer } = state.state;
  // An export or an erasure may open the state with former code, whose columns the indexes don't have.
  const followed = observer instanceof FollowedTables && observer.declared === tables ? observer : undefined;
  return Object.fromEntries(
    tables.map(([name, { columns, found }]) => [
      name,
      new MergedTable({ name, columns, found, rows: state.at(name), followed: followed?.named(name), ...how }),
    ]),
  );
}

interface OpenedFeature extends Pick<Kept, 'opened'> {
  readonly name: string;
  readonly plan: FeaturePlan;
  readonly pushes: SentPushes;
  readonly capabilities: readonly (readonly [string, Capability<unknown, string>])[];
}

function commandOf(place: OpenedFeature, call: string, run: Run): Command<View> {
  const at = `${place.name}.${call}`;
  const apply = (view: View, args: unknown, context: UpdateContext): Decision<unknown> => {
    const given = { ...contextOf(place, view, context), player: context.player, ...sanctionsLentTo(context) };
    return answerOf(
      run,
      decide(at, () => run(given, args), undefined, new EntryStandIn(at, context)),
    );
  };
  return asDescribed(run, update('player', shapeOf(run), apply as never) as Command<View>);
}

function takerOf(place: OpenedFeature, { event: name, shape, run }: TakenRun): EventTaker<View> {
  const at = `${place.name} on ${name}`;
  return updateBy(shape as EventShape<unknown>, (view: View, value, context) => {
    const given = { ...contextOf(place, view, context), origin: context.origin };
    decide(at, () => run(given, value), undefined, new EntryStandIn(at, context));
  });
}

function contextOf(place: OpenedFeature, view: View, context: Omit<UpdateContext, 'player'>): object {
  const { opened, pushes } = place;
  const { nowMs, order, replica, errand } = context;
  return {
    replica,
    order,
    errand,
    ...opened(view, context),
    ...openCapabilities(place, context),
    now: nowMs,
    random: context.chance,
    tell(to: number, push: string, value: unknown) {
      const sent = pushes(push);
      context.tell(playerId(to), sent.name, sent.valueOf(value));
    },
  };
}

function openCapabilities({ capabilities }: OpenedFeature, context: Omit<UpdateContext, 'player'>): object | undefined {
  if (capabilities.length === 0) return undefined;
  return Object.fromEntries(capabilities.map(([name, part]) => [name, part.openInCopy?.(context)]));
}

function queryOf({ name, opened }: OpenedFeature, call: string, run: Run): Query<View> {
  const read = (view: View, args: unknown, asked: QueryContext): Decision<unknown> =>
    decide(
      `${name}.${call}`,
      () =>
        answerOf(
          run,
          run({ ...opened(view), player: asked.player, now: asked.nowMs, ...sanctionsLentTo(asked) }, args),
        ),
      undefined,
      readingStandIn(`${name}.${call}`, { now: asked.nowMs }),
    ) as Decision<unknown>;
  return asDescribed(run, query('player', shapeOf(run), read as never) as Query<View>);
}
