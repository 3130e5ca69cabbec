// Tracks which players are online, so that features learn when a player joins or leaves.
//
// `world()` adds this feature if another one uses `.joined` or `.left`. Gateways report their players to it
// (`wire/accounts/visit-calls.ts`). Those features share its log. They run in the entry that brought the report, or soon after.
// 1. For each player, a feature gets `joined` and `left` in turn, each once.
// 2. A player is online while any gateway has them, also on another device or after a change of gateway.
// 3. A silent gateway is dead only if it stays silent while the log runs. An outage of the log silences all gateways,
//    so it makes nobody leave.
// 4. If a `joined` may use holdings, a new player's `joined` waits for their `holdings.open`. Only that command can
//    open them, because its session tells whether the player may give goods away (`system/restrictions.ts`).
// 5. With realms, each home hears of its own players. `world/homes/online-marks.ts` keeps a traveller's rules in turn.
// This feature is written by hand. A studio's feature can't call others' rules, or continue its work in later entries.
import { done } from '../../base/errors.ts';
import { firstOf } from '../../base/slices.ts';
import { boolean, integer, list, oneOf } from '../../wire/schema.ts';
import { JOINED, LEFT, tellVisits, VISITS, type VisitNews } from '../../wire/accounts/visit-calls.ts';
import { command, type EntryContext, type Feature } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { createTable, ofTables, withLaterTables } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { Ledger } from '../../world/ledger/ledger.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { type AwaitingHoldings, callHandler } from '../../world/core/visit-handler.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import type { MarkingVisits } from '../../world/homes/online-marks.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { createMarks, type Marks, marksInSlots } from './marks-table.ts';

/** A gateway has missed three heartbeats after this time. */
export const SILENT_MS = 15_000;
/** A silent gateway has this much longer to report. By then, clients of a dead gateway have moved to another. */
export const DOUBT_MS = 10_000;
/** The gateway or the client opens holdings at the log-in. This covers a failover. Then `joined` runs without them. */
export const OPENING_MS = 10_000;
/** After this time, no command from an ended gateway run can still be in flight. */
const FORGOTTEN_MS = 3_600_000;
/** One entry makes at most this many feature calls. Each takes one of the entry's 256 call numbers. */
const TOLD_PER_ENTRY_MAX = 250;
/** One entry removes at most this many players of a dead gateway. */
const ENDED_PER_ENTRY_MAX = 500;
/** A player can be on this many gateways at once, which is more than anyone has devices. */
const STAYS_MAX = 64;

const HOLDINGS = 'holdings';
const count = integer(0, Number.MAX_SAFE_INTEGER);

/** A stay is one run of a gateway, from start to end. Its row holds the number of its last report. */
const stayColumns = {
  stay: count,
  node: count,
  run: count,
  number: count,
  state: oneOf(['alive', 'doubted', 'over'] as const),
  /** `state` changes at this time, unless the gateway reports first. */
  untilMs: count,
};
type Stay = RowOf<typeof stayColumns>;

function create() {
  const undoLog = new UndoLog();
  const stays = createTable(
    {
      name: 'stays',
      columns: stayColumns,
      key: 'stay',
      timer: { column: 'untilMs', of: 'stay', isInRow: true },
      told: [],
      isFrozen: false,
    },
    undoLog,
  );
  const players = createTable(
    {
      name: 'players',
      columns: { player: count, stays: list(count, STAYS_MAX), isTold: boolean() },
      key: 'player',
      many: { stay: ({ stays: of }) => of },
      told: [],
      isFrozen: false,
    },
    undoLog,
  );
  /** Features still need a `joined` or `left` for these players, oldest first. */
  const owed = createTable(
    { name: 'owed', columns: { player: count }, key: 'player', told: [], isFrozen: false },
    undoLog,
  );
  /** The `joined` of these players waits for their holdings. If one leaves meanwhile, `left` follows it. */
  const opening = createTable(
    {
      name: 'opening',
      columns: { player: count, untilMs: count },
      key: 'player',
      timer: { column: 'untilMs', of: 'player', isInRow: true },
      told: [],
      isFrozen: false,
    },
    undoLog,
  );
  const tables = [stays, players, owed] as readonly unknown[] as readonly Table[];
  const marking: MarkingVisits & Marks = {
    ...createMarks(undoLog),
    isTold: (player) => players.get(player)?.isTold === true,
    noteHoldings: (player) => void (opening.has(player) && opening.update(player, { untilMs: 0 })),
  };
  const welcome: AwaitingHoldings['endWait'] = (player, context) => {
    if (!opening.has(player)) return;
    opening.delete(player);
    players.update(player, { isTold: true });
    if (players.get(player)?.stays.length === 0) owed.insert({ player });
    for (const call of callsOf(JOINED, context)) handle(context, call, player);
  };
  // Inside `holdings.open`, a rule would run without a look at the marks.
  const endWait: AwaitingHoldings['endWait'] = (player, context) =>
    marking.online.has(player) ? marking.noteHoldings(player) : welcome(player, context);
  return { ...marking, undoLog, tables, stays, players, owed, opening, welcome, endWait };
}
type State = ReturnType<typeof create>;

const released = withLaterTables(ofTables<State>(create), ({ opening }) => [opening]);
const stored = withLaterTables(released, ({ online }) => [online], 2);

export const visits: Feature<State> = visitsBy(SILENT_MS);
/** A part in the slots changes the letters between shards, so only a world with `realms: true` gets it. */
export const realmVisits: Feature<State> = { ...visits, slots: marksInSlots };

/** Builds the feature. The log suspects a gateway that has sent nothing for `silentMs`. */
export function visitsBy(silentMs: number): Feature<State> {
  return vouched<Feature<State>>({
    ...stored,
    name: VISITS,
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {
      tell: command('service', tellVisits, (state: State, news, context) => {
        const { node, run, number } = news;
        const last = latestOf(state, node);
        const isNew = number === 1 && (last === undefined || run > last.run);
        const stay = isNew ? beginStay(state, news, context.nowMs, silentMs) : last;
        if (stay === undefined || stay.run !== run || stay.state === 'over')
          return done({ isKnown: false, run: last?.run ?? run });
        if (number <= stay.number) return done({ isKnown: true, run });
        state.stays.update(stay.stay, { number, state: 'alive', untilMs: context.nowMs + silentMs });
        for (const { player, isHere } of news.changes) change(state, stay.stay, player, isHere);
        notifyFeatures(state, context);
        return done({ isKnown: true, run });
      }),
    },
    queries: {},
    tables: ({ tables }) => tables,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(state, nowMs, _tell, _here, context) {
      for (;;) {
        const stay = state.stays.first('untilMs');
        if (stay === undefined || stay.untilMs > nowMs || !advanceStay(state, stay, nowMs)) break;
      }
      if (context !== undefined) notifyFeatures(state, context);
    },
    due(state) {
      if (state.owed.size > 0) return 0;
      const [stayMs, openingMs] = [state.stays.dueMs, state.opening.dueMs];
      return openingMs === undefined ? stayMs : Math.min(openingMs, stayMs ?? Infinity);
    },
    [isIdle]: () => true,
  });
}

function latestOf({ stays }: State, node: number): Stay | undefined {
  let latest: Stay | undefined;
  for (const stay of stays) if (stay.node === node && (latest === undefined || stay.run > latest.run)) latest = stay;
  return latest;
}

/** Records a new run of a gateway. The previous run is dead, and its players get a moment to reconnect. */
function beginStay({ stays }: State, { node, run }: VisitNews, nowMs: number, silentMs: number): Stay {
  let stay = 1;
  for (const other of stays) {
    stay = Math.max(stay, other.stay + 1);
    if (other.node === node && other.state === 'alive')
      stays.update(other.stay, { state: 'doubted', untilMs: nowMs + DOUBT_MS });
  }
  return stays.insert({ stay, node, run, number: 0, state: 'alive', untilMs: nowMs + silentMs });
}

/** Moves a stay that is due to its next state. Returns false if one entry can't do all the work. */
function advanceStay(state: State, { stay, state: of }: Stay, nowMs: number): boolean {
  if (of === 'alive') {
    state.stays.update(stay, { state: 'doubted', untilMs: nowMs + DOUBT_MS });
    return true;
  }
  const left = state.players.by('stay', stay);
  for (const { player } of left.slice(0, ENDED_PER_ENTRY_MAX)) change(state, stay, player, false);
  if (left.length > ENDED_PER_ENTRY_MAX) {
    state.stays.update(stay, { state: 'over' });
    return false;
  }
  if (of === 'over' && left.length === 0) state.stays.delete(stay);
  else state.stays.update(stay, { state: 'over', untilMs: nowMs + FORGOTTEN_MS });
  return true;
}

function change({ players, owed, opening }: State, stay: number, player: number, isHere: boolean): void {
  const known = players.get(player) ?? { player, stays: [], isTold: false };
  const others = known.stays.filter((other) => other !== stay);
  // The player counts as online already, so the extra gateway can be ignored.
  if (isHere && others.length === STAYS_MAX) return;
  const stays = isHere ? [...others, stay] : others;
  if (stays.length === 0 && !known.isTold && !opening.has(player)) players.delete(player);
  else if (players.has(player)) players.update(player, { stays });
  else players.insert({ ...known, stays });
  const isOwed = stays.length > 0 !== known.isTold && !opening.has(player);
  if (isOwed && !owed.has(player)) owed.insert({ player });
  else if (!isOwed) owed.delete(player);
}

/** Calls `joined` or `left` for as many players as one entry allows. */
function notifyFeatures({ players, owed, opening, welcome }: State, context: EntryContext): void {
  const { nowMs } = context;
  if (owed.size === 0 && (opening.dueMs ?? Infinity) > nowMs) return;
  const ledger = awaitedLedger(context);
  const hearers = { joined: callsOf(JOINED, context), left: callsOf(LEFT, context) };
  const most = Math.max(1, hearers.joined.length, hearers.left.length);
  let room = Math.ceil(TOLD_PER_ENTRY_MAX / most);
  for (; room > 0; room--) {
    const first = opening.first('untilMs');
    if (first === undefined || first.untilMs > nowMs) break;
    welcome(first.player, context);
  }
  // Copy the rows, because the loop changes the table.
  for (const { player } of [...firstOf(owed, room)]) {
    const isHere = (players.get(player)?.stays.length ?? 0) > 0;
    owed.delete(player);
    if (isHere && ledger !== undefined && !(homeHooksOf(context)?.hasHoldings(player) ?? ledger.holder(player))) {
      opening.insert({ player, untilMs: nowMs + OPENING_MS });
      continue;
    }
    if (isHere) players.update(player, { isTold: true });
    else players.delete(player);
    for (const call of isHere ? hearers.joined : hearers.left) handle(context, call, player);
  }
}

/** With realms, a feature that has only one of the two rules needs the marks of both. */
function callsOf(rule: string, context: EntryContext): readonly string[] {
  if (realmsIn(context.here).length === 0) return nestedContextOf(context).commandsNamed(rule);
  return runningFeaturesOf(context).flatMap(({ feature }) =>
    feature.needs.includes(VISITS) ? `${feature.name}.${rule}` : [],
  );
}

/** With homes, the rule may run a little later, when the slots that it needs have arrived. */
function handle(context: EntryContext, call: string, player: number): void {
  if (homeHooksOf(context)?.handles(call, player) === true) return;
  const within = nestedContextOf(context);
  const exists =
    realmsIn(context.here).length === 0 || [JOINED, LEFT].some((rule) => within.commandsNamed(rule).includes(call));
  if (exists) callHandler(within, call, player);
}

/** Returns the ledger, if a feature with `joined` has `holdings`. */
function awaitedLedger(context: EntryContext): Ledger | undefined {
  const parts = runningFeaturesOf(context);
  const isUsed = parts.some(
    ({ feature }) => Object.hasOwn(feature.commands, JOINED) && feature.needs.includes(HOLDINGS),
  );
  const ledger = parts.find(({ feature }) => feature.name === HOLDINGS)?.state;
  return isUsed && ledger instanceof Ledger ? ledger : undefined;
}
