// Assembles a `linearizable` or `regional` feature from its plan and all subjects, as the `Feature` that logs run.
import type { Fact } from '../wire/staff/audit-log.ts';
import type { Correctable } from '../world/rows/corrections.ts';
import type { Feature, NeededStates } from '../world/core/feature.ts';
import type { HasFindings } from '../world/findings/findings.ts';
import type { HasFormerLayout } from '../world/core/former-layouts.ts';
import { isIdle, vouched } from '../world/core/idle-promise.ts';
import { PLOTS } from '../world/terrain/terrain.ts';
import type { KnowsItsSpending } from '../world/shards/older/missing-spends.ts';
import { SHOWN_PUSH } from '../world/hooks/shown-rows.ts';
import { factsOf, ofTables } from '../world/tables/of-tables.ts';
import { type FeatureState, createState } from './core/feature-state.ts';
import { TablePlans } from './core/table-plans.ts';
import { renamingOf } from './core/hidden-names.ts';
import { beginQuery, commandOf, queryOf, takerOf, type Assembled } from './logged-calls.ts';
import { dueRules, dueWork, waitingWork } from './timers/due-work.ts';
import { type Described, optionsOf } from './core/described.ts';
import { withGates } from './maps/rule-doors.ts';
import { pushesOf } from './core/push.ts';
import { querySight } from './queries/query-sight.ts';
import { sightHooks } from './audiences/sight-rule.ts';
import { asRequest } from './requests/requests-feature.ts';
import { correctable } from './staff/row-edits.ts';
import { rowKeeping } from './staff/row-keeping.ts';
import { rulesWithoutSpends, uncheckedRules } from './goods/rules-without-spends.ts';
import { poseSchemaOf } from './places/pose.ts';
import { reachOf, ShownParts } from './places/shown-parts.ts';
import { shownTables, tablesShown } from './staff/shown-tables.ts';
import { hasTradeRules, tradeHooks } from './goods/trade-rules.ts';
import { HOLDINGS } from '../wire/economy/goods.ts';
import { lookingRules, turnCommands } from './places/turns.ts';
import { forVisitors, hearing, outsideTest, visitNeeds, regionVisitors } from './visits/visits.ts';
import { watchedQueries } from './queries/watched.ts';
import { homeHooksOf } from '../world/division/home-hooks.ts';
import { zonedRulesOf } from './zones/zoned-rules.ts';
import { rowTimers } from './homes/row-timers.ts';
import { tableSlots } from './homes/table-slots.ts';
import { endLateRows } from './bags/late-rows.ts';
import { mapsCanEnd } from './bags/stranding-risks.ts';
import { bagHooks } from './bags/bag-hooks.ts';
import { goneOwnerQueries } from './bags/gone-owners.ts';
import { forgetDeleted, ZoningWithBags } from './region-goods/copied-bags.ts';
import { hasBags, listsGoods } from './region-goods/region-part.ts';
import { CORRECT, RESTORE } from '../wire/staff/row-search.ts';
import { correctCommand } from './staff/correct-row.ts';
import { restoreFaults } from './staff/restore-faults.ts';
import { restoreCommand } from './staff/restore-rows.ts';
import { playerId } from '../base/id.ts';
import { kindOf } from './core/part-kind.ts';
import { rewoundSight } from './places/as-seen.ts';
import { tablesOnMaps, type WithPlots, withPlotIndexes } from './maps/world-maps.ts';
import { ownedTables } from './homes/owner-watch.ts';
import { economyLedger, goodsRecordOf } from './goods/held-record.ts';
import { bagColumns } from './goods/row-bags.ts';
import { regionOrders } from './region-goods/orders-state.ts';
import type { StateExtension } from './core/state-extension.ts';
import { pendingWork } from './pending/pending-work.ts';
import { departingHook, hasTravelRules, travelledCommands } from './travel/travel-rules.ts';
import { debtHook } from './goods/debt-rule.ts';
import { payingTables } from './goods/paying-timers.ts';

const NONE: readonly Fact[] = [];

/** The simulator reads these facts. */
interface Authored {
  /** No call or event names these rules. */
  readonly uncalledRules: readonly string[];
}

export function loggedFeature(o: Assembled): Feature<FeatureState> & Correctable {
  const { name, plan } = o;
  const { guarantee, parts, queries, taken } = plan;
  const tables = tablePlansOf(o);
  const zoning = guarantee === 'regional' ? new ZoningWithBags(name, plan, tables.planned) : undefined;
  const shown = new ShownParts(name, parts);
  const entryEnd: ReturnType<typeof showing> = followingBags(plan, shown.isEmpty ? {} : showing(shown));
  const removed = Object.keys(parts).flatMap((part) => (parts[part]?.kind === 'removed' ? [`${name}.${part}`] : []));
  const [looking, staff] = [lookingRules(o), forStaff(o, tables)];
  const feature = vouched<Feature<FeatureState> & Correctable & KnowsItsSpending & Authored>({
    ...ofTables(stateMaker(o, tables, zoning)),
    name,
    ...(plan.formerly === undefined ? {} : { formerly: plan.formerly }),
    promise: guarantee,
    uncalledRules: uncalledRules(o),
    version: tables.version,
    drawsChance: true,
    ...goodsReached(o),
    ...placesSeen(plan),
    ...posing(plan),
    ...entryEnd,
    ...(looking === undefined ? {} : { looking }),
    ...(zoning === undefined ? {} : { zoning }),
    needs: needsOf(o),
    commands: {
      ...writtenCommands(o),
      ...staff.commands,
      ...travelledCommands(o),
      ...(looking === undefined ? {} : turnCommands(o)),
      ...hearing(plan, (at) => optionsOf(o, `${name} ${at}`)),
    },
    queries: {
      ...Object.fromEntries(Object.entries(queries).map(([call, run]) => [call, queryOf(o, call, run)])),
      ...staff.queries,
      ...watchingQueries(o),
    },
    ...(hasEvents(plan) ? { events: taken.map((each) => takerOf(o, each)) } : {}),
    tables: (state) => state.tables,
    keeping: rowKeeping,
    ...(plan.isStock ? {} : { ...ofStudios(o, tables), ...tradeHooks(o), ...departingHook(o), ...debtHook(o) }),
    rulesWithoutSpends: () => rulesWithoutSpends(name, plan),
    uncheckedRules: () => uncheckedRules(name, plan),
    pushes: pushesOf(parts),
    shownTables: tablesShown(parts, 'operator', (table) => shown.columnsOf(`${name}.${table}`)),
    ...staff.rules,
    removed,
    ...timedWork(o),
    ...(guarantee === 'linearizable' ? { slots: tableSlots(o, tables, removed) } : {}),
    due: ({ due: rows }) => rows.nextMs,
    [isIdle]: () => true,
    ...sightHooks(name, plan, entryEnd.after),
    facts({ undoLog, tables: all, deletedRows }) {
      if (!undoLog.hasFollowed) return NONE;
      // Nobody else writes into its undo log, so all that has changed is its own.
      const [facts, ofDeleted] = [factsOf(undoLog.take(), all), deletedRows.take()];
      return ofDeleted.length === 0 ? facts : [...facts, ...ofDeleted];
    },
  });
  return tables.recordsGoods ? Object.assign(feature, withoutRecord(feature, o)) : feature;
}

function tablePlansOf({ name, plan }: Described): TablePlans {
  return new TablePlans(name, plan, (each, table) => withPlotIndexes(each, table, plan.maps));
}

/** Code of 0.1.0 has saved its tables without a record of held goods. */
function withoutRecord({ goods: _record, ...feature }: Feature<FeatureState>, o: Assembled): HasFormerLayout {
  return {
    '~formerLayout'() {
      const tables = tablePlansOf({ ...o, plan: { ...o.plan, lacksRecord: true } });
      const { create, load } = ofTables(stateMaker(o, tables));
      return { ...feature, version: tables.version, create, load } as Feature;
    },
  };
}

function stateMaker(
  o: Assembled,
  plans: TablePlans,
  zoning: StateExtension = {},
): (needed: NeededStates) => FeatureState {
  // Maps need the guard that the zoning makes, so they follow it.
  const extensions = [
    ownedTables,
    zoning,
    tablesOnMaps,
    rewoundSight,
    regionVisitors,
    economyLedger,
    bagColumns,
    regionOrders,
  ];
  return (needed) => {
    const state = createState(o, needed, { plans, reach: reachOf(o.plan), extensions });
    return Object.assign(state, pendingWork(o, state), o.methods?.(state.reading as never));
  };
}

/** Staff change only a studio's tables. Stock features throw at rows that they could not have written. */
function forStaff(o: Assembled, { byPart }: TablePlans) {
  const common = correctable(o.plan.parts, byPart);
  if (o.plan.isStock === true || o.name.startsWith('$')) return { rules: common, commands: {}, queries: shownTables };
  const rules = { ...common, ...restoreFaults(o, o.requests !== undefined) };
  const options = (call: string) => ({ ...optionsOf(o, `${o.name}.${call}`), findings: undefined });
  const commands: Feature<FeatureState>['commands'] = {
    [CORRECT]: correctCommand(rules, options(CORRECT)),
    [RESTORE]: restoreCommand(o, rules, options(RESTORE)),
  };
  const queries = { ...shownTables, ...goneOwnerQueries(o.name, o.plan) };
  return { rules, commands: byPart.size === 0 ? {} : commands, queries };
}

function timedWork(o: Described): Pick<Feature<FeatureState>, 'advance' | 'timers'> {
  const [catchUp, workOff, { submit, ...timers }] = [waitingWork(o), dueWork(o), rowTimers(o)];
  // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
  const advance: Feature<FeatureState>['advance'] = (state, nowMs, _tell, _here, context) => {
    if (context === undefined || (state.due.nextMs ?? Infinity) > nowMs) return;
    const homes = homeHooksOf(context);
    if (homes?.watches(o.name) === true) return submit(state, context, homes);
    catchUp(state, context);
    workOff(state, context);
  };
  return { advance, timers: { ...timers, advance } };
}

function hasEvents({ taken, parts }: Described['plan']): boolean {
  return taken.length > 0 || Object.values(parts).some(({ kind }) => kind === 'event');
}

function goodsReached({ name, plan }: Described): Pick<Feature, 'payingTables' | 'isSelfContained'> {
  const hasOnlyOwnParts = Object.values(plan.parts).every(({ kind }) =>
    ['table', 'push', 'removed', 'settings'].includes(kind),
  );
  // A regional command may ask another log without a part for that.
  const isSelfContained = plan.guarantee === 'linearizable' && hasOnlyOwnParts && !hasBags(plan);
  return { payingTables: payingTables(name, plan), isSelfContained };
}

function placesSeen(plan: Described['plan']): Pick<Feature, 'seesPlaces' | 'placesNothing'> {
  const reach = plan.guarantee === 'regional' ? reachOf(plan) : 'none';
  return reach === 'caller' ? { seesPlaces: true, placesNothing: true } : { seesPlaces: reach === 'all' };
}

/** Returns the queries by which gateways watch those of the author. */
function watchingQueries({ name, plan }: Described): Feature<FeatureState>['queries'] {
  return watchedQueries<FeatureState>({
    name,
    plan,
    reading: (state) => state.reading,
    partsOf: (state) => state.watched,
    guardOf: (state, context) => zonedRulesOf(state.call)?.follow(context),
    begin: (state, context, call) =>
      beginQuery({ at: `${name}.${call}`, findings: plan.findings, hasCaller: true }, state, context),
    isOutside: outsideTest(name, plan),
    sight: querySight(plan),
  });
}

/** Returns the commands and requests that the author wrote. */
function writtenCommands(o: Described): Feature<FeatureState>['commands'] {
  const { commands, requests = {} } = o.plan;
  return Object.fromEntries([
    ...Object.entries(commands).map(([call, run]) => [call, forVisitors(o.name, o.plan, commandOf(o, call, run))]),
    ...Object.entries(requests).map(([call, run]) => [call, asRequest(`${o.name}.${call}`, commandOf(o, call, run))]),
  ]);
}

/** A log uses these parts to change or remove a studio's feature. A node reports its findings. */
function ofStudios(
  { name, plan }: Described,
  tables: TablePlans,
): Pick<Feature<FeatureState>, 'renaming' | 'goods' | 'bags'> & Pick<HasFindings, '~findings'> {
  const goods = goodsRecordOf(tables);
  return {
    '~findings': plan.findings,
    renaming: renamingOf(),
    ...(goods === undefined ? {} : { goods }),
    ...(tables.authored.some(({ bags }) => bags !== undefined) ? { bags: bagHooks(name, plan) } : {}),
  };
}

/** Poses travel as things, and a primary shows things only if a feature has `shown`. */
function posing({ parts }: Described['plan']): Pick<Feature, 'pose' | 'shown'> {
  const pose = poseSchemaOf(parts);
  return pose === undefined ? {} : { pose, shown: () => [] };
}

/** Returns the hooks of a feature whose rows players see. */
function showing(shown: ShownParts): Pick<Feature<FeatureState & WithPlots>, 'shown' | 'playerTables' | 'after'> {
  return {
    playerTables: shown.playerTables,
    shown: ({ tables, plots }) => withGates(shown.all(tables), plots),
    after({ undoLog, tables, plots }, { tell }) {
      const rows = shown.changed(undoLog.changed(), tables);
      // Player 0 stands for the node, which works out who sees each row.
      if (rows.length > 0) tell(playerId(0), SHOWN_PUSH, { isAll: false, rows: withGates(rows, plots) });
    },
  };
}

/** A closing map or a staff edit deletes rows without a rule, so the end of each entry looks for their bags. */
function followingBags<Hooks extends Pick<Feature<FeatureState>, 'after'>>(
  plan: Described['plan'],
  hooks: Hooks,
): Hooks {
  const mayBeLate = hasBags(plan) && mapsCanEnd(plan);
  const after: Feature<FeatureState>['after'] = (state, context) => {
    forgetDeleted(state, plan.parts);
    if (mayBeLate) endLateRows(state, context);
    hooks.after?.(state, context);
  };
  return listsGoods(plan) ? { ...hooks, after } : hooks;
}

function needsOf(o: Described): readonly string[] {
  const { plan } = o;
  const needed = Object.values(plan.parts).flatMap((part) => kindOf(plan, part).needs?.(part, o) ?? []);
  if (plan.maps !== undefined) needed.push(PLOTS);
  if (hasTradeRules(plan) || hasTravelRules(plan)) needed.push(HOLDINGS);
  return [...new Set(needed), ...visitNeeds(plan)];
}

function uncalledRules(o: Described): readonly string[] {
  const timers = Array.from(dueRules(o).keys(), (at) => `${o.name}.${at}`);
  return [...timers, ...(o.plan.reported ?? []).map(({ name }) => `${o.name} reported ${name}`)];
}
