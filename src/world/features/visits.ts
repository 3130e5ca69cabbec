// Who is in the world, kept in the log so that its features hear of each player who comes and goes.
//
// `world()` adds it where a feature says `.joined` or `.left`, and gateways tell it of their players (`wire/visit-calls.ts`).
// Such features stand in the same log and are told in the entry that brought the news, or in one of the next ones.
// 1. A feature hears of a player by turns that he has come and that he has left, each once.
// 2. A player is there as long as any gateway has him: by another device, or because he changed gateways.
// 3. A gateway that falls silent is dead only if it stays silent while the log goes on. After an outage of the log itself
//    all gateways have been silent, and nobody leaves.
// By hand, since no feature of a studio calls the rules of others, or goes on with its work in the next entries.
import { done } from '../../base/errors.ts';
import { firstOf } from '../../base/slices.ts';
import { boolean, encodeWith, integer, list, oneOf } from '../../wire/schema.ts';
import { JOINED, LEFT, tellVisits, VISITS, type VisitNews, visitor } from '../../wire/visit-calls.ts';
import { command, type EntryContext, type Feature } from '../feature.ts';
import { isIdle, vouched } from '../idle-promise.ts';
import { createTable, ofTables } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { type NestedCommandContext, nestedContextOf } from '../nested-context.ts';

/** Three signs of life are missing by then. */
export const SILENT_MS = 15_000;
/** And so long it may still speak up. Clients whose gateway died are at another one by then. */
export const DOUBT_MS = 10_000;
/** Afterwards no command of the run can be on its way any more. */
const FORGOTTEN_MS = 3_600_000;
/** Calls of features that one entry makes: each has a number within it, of which there are 256. */
const TOLD_PER_ENTRY_MAX = 250;
/** Players whose gateway died and whom one entry counts out. */
const ENDED_PER_ENTRY_MAX = 500;
/** More gateways than a player has devices. */
const STAYS_MAX = 64;

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** A gateway from its start to its end, with what it said last. */
const stayColumns = {
  stay: count,
  node: count,
  run: count,
  number: count,
  state: oneOf(['alive', 'doubted', 'over'] as const),
  /** When `state` changes, unless the gateway speaks before. */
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
  /** Of whom features may have to hear, the first one first. */
  const owed = createTable(
    { name: 'owed', columns: { player: count }, key: 'player', told: [], isFrozen: false },
    undoLog,
  );
  return { undoLog, tables: [stays, players, owed] as readonly unknown[] as readonly Table[], stays, players, owed };
}
type State = ReturnType<typeof create>;

export const visits: Feature<State> = visitsBy(SILENT_MS);

/** `silentMs`: the log takes a gateway for dead that has said nothing for so long. */
export function visitsBy(silentMs: number): Feature<State> {
  return vouched<Feature<State>>({
    ...ofTables<State>(create),
    name: VISITS,
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {
      tell: command('service', tellVisits, (state: State, news, context) => {
        const { node, run, number } = news;
        const last = latestOf(state, node);
        const isNew = number === 1 && (last === undefined || run > last.run);
        const stay = isNew ? begun(state, news, context.nowMs, silentMs) : last;
        if (stay === undefined || stay.run !== run || stay.state === 'over')
          return done({ isKnown: false, run: last?.run ?? run });
        if (number <= stay.number) return done({ isKnown: true, run });
        state.stays.update(stay.stay, { number, state: 'alive', untilMs: context.nowMs + silentMs });
        for (const { player, isHere } of news.changes) change(state, stay.stay, player, isHere);
        tellSome(state, context);
        return done({ isKnown: true, run });
      }),
    },
    queries: {},
    tables: ({ tables }) => tables,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(state, nowMs, _tell, _here, context) {
      for (;;) {
        const stay = state.stays.first('untilMs');
        if (stay === undefined || stay.untilMs > nowMs || !isOver(state, stay, nowMs)) break;
      }
      if (context !== undefined) tellSome(state, context);
    },
    due(state) {
      return state.owed.size > 0 ? 0 : state.stays.dueMs;
    },
    [isIdle]: () => true,
  });
}

function latestOf({ stays }: State, node: number): Stay | undefined {
  let latest: Stay | undefined;
  for (const stay of stays) if (stay.node === node && (latest === undefined || stay.run > latest.run)) latest = stay;
  return latest;
}

/** A new run of a gateway: the one before is dead, and its players have a moment to come back. */
function begun({ stays }: State, { node, run }: VisitNews, nowMs: number, silentMs: number): Stay {
  let stay = 1;
  for (const other of stays) {
    stay = Math.max(stay, other.stay + 1);
    if (other.node === node && other.state === 'alive')
      stays.update(other.stay, { state: 'doubted', untilMs: nowMs + DOUBT_MS });
  }
  return stays.insert({ stay, node, run, number: 0, state: 'alive', untilMs: nowMs + silentMs });
}

/** Its time has come. False when there is more to do for it than one entry may. */
function isOver(state: State, { stay, state: of }: Stay, nowMs: number): boolean {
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

function change({ players, owed }: State, stay: number, player: number, isHere: boolean): void {
  const known = players.get(player) ?? { player, stays: [], isTold: false };
  const others = known.stays.filter((other) => other !== stay);
  // He is there, wherever else he is.
  if (isHere && others.length === STAYS_MAX) return;
  const stays = isHere ? [...others, stay] : others;
  if (stays.length === 0 && !known.isTold) players.delete(player);
  else if (players.has(player)) players.update(player, { stays });
  else players.insert({ ...known, stays });
  const isOwed = stays.length > 0 !== known.isTold;
  if (isOwed && !owed.has(player)) owed.insert({ player });
  else if (!isOwed) owed.delete(player);
}

/** Has features hear of as many players as one entry may. */
function tellSome({ players, owed }: State, context: EntryContext): void {
  if (owed.size === 0) return;
  const within = nestedContextOf(context);
  const hearers = { joined: within.commandsNamed(JOINED), left: within.commandsNamed(LEFT) };
  const most = Math.max(1, hearers.joined.length, hearers.left.length);
  // It changes while they hear.
  for (const { player } of [...firstOf(owed, Math.ceil(TOLD_PER_ENTRY_MAX / most))]) {
    const isHere = (players.get(player)?.stays.length ?? 0) > 0;
    owed.delete(player);
    if (isHere) players.update(player, { isTold: true });
    else players.delete(player);
    for (const call of isHere ? hearers.joined : hearers.left) hear(within, call, player);
  }
}

/** What a feature throws at, it has not heard; all others have, and the log goes on. */
function hear(within: NestedCommandContext, call: string, player: number): void {
  const takeBack = within.mark();
  try {
    within.decide({ session: 0, number: 0, player: 0, call, args: encodeWith(visitor, { player }) });
  } catch (cause) {
    takeBack();
    within.failed(call, cause);
  }
}
