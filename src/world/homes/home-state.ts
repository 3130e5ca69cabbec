// The tables of `$homes`: where slots are, which work waits, and which letters are unread.
//
// The hub's directory of homes is the table `homes` of `shards`, because older worlds have it there.
import { type Deal, dealSchema, type Slot, slotSchema, workSchema } from '../../wire/economy/home-letters.ts';
import { boolean, integer, list, nullable, object, octets, text } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { RowChanges } from '../tables/row-changes.ts';
import { drains } from '../../wire/economy/home-changes.ts';
import { lostTimeColumns } from '../../wire/economy/homes.ts';
import { serialAfter } from '../core/serials.ts';
import { keeperColumns } from '../../wire/economy/realm-bags.ts';
import { linesOfOrder } from './order-lines.ts';

const MANY = Number.MAX_SAFE_INTEGER;
const count = integer(0, MANY);
const name = text(0, MANY);
const bytes = octets(MANY);
const dueMs = nullable(count);
const OWN = { told: [], isFrozen: false } as const;
const OF_PLAYERS = { ...OWN, key: 'player' } as const;
const TIMED = { ordered: ['dueMs'] } as const;

const headColumns = {
  isOn: boolean(),
  /** Holds the last number that a job or a piece got. */
  serial: count,
  /** Names the code that the log has last told its peers of. */
  rules: count,
  /** Names that code's owned tables, and counts how often they have changed. */
  layout: count,
  layouts: count,
  nearby: list(count, MANY),
  /** No further line of the audit log has an earlier time. */
  bookedMs: count,
  /** The log then looks for overdue slots and jobs. */
  searchMs: dueMs,
};

const switchColumns = {
  /** A paused log takes only the events of these logs. The list is empty unless the log is paused. */
  senders: list(count, MANY),
  /** A further shard keeps the numbers of its last events to them. Only the hub uses the other columns. */
  lastSent: list(count, MANY),
  round: count,
  /** Counts the reports that this round still lacks. */
  awaited: count,
  quietRounds: count,
  /** The attempt is given up at this time. */
  endMs: count,
  dueMs,
};

const sweepColumns = {
  /** The hub has last begun a walk for this layout. `isOfAll` is set until all slots have it. */
  layout: count,
  isOfAll: boolean(),
  drains,
  /** The walk has passed this player, and ends with `highest`. It waits for the slots of `batch`. */
  passed: count,
  highest: count,
  batch: list(count, MANY),
  dueMs,
};

const lossColumns = {
  /** The log knows of the loss that an operator accepted at this time. It's 0 before the first one. */
  atMs: count,
  /** The log has yet to compare its deals with these shards. Its work waits for that, until `pauseEndMs` at most. */
  awaited: list(count, MANY),
  /** It's 0 if only another site has gone back. */
  pauseEndMs: count,
  /** Counts the lost deals that have raised no doubt, and has the time of the last one. */
  unnamed: count,
  unnamedMs: count,
  /** The log last had an old copy of a slot at this time (`moved-slots.ts`). */
  oldCopyMs: count,
};

const doubtColumns = { id: count, atMs: count, player: count, partners: list(count, MANY), what: name };
/** A doubt says why a player and their partners may have lost or gained goods. */
export type Doubt = RowOf<typeof doubtColumns>;

const jobColumns = {
  id: count,
  work: workSchema,
  /** Jobs of one line are decided in the order of their IDs. It's empty for a job outside any line. */
  line: name,
  /** Sorts the job into its line. */
  place: nullable(name),
  /** The hub answers this home's job. Both are 0 for the log's own work. */
  sender: count,
  sendersJob: count,
  /** The work came with this entry. */
  index: count,
  sinceMs: count,
  dueMs,
  /** The log keeps these players' slots for the job, and wakes it when one arrives. */
  needs: list(count, MANY),
  /** The job wakes when this log answers, or when this timer's job ends. */
  awaitedLog: nullable(count),
  awaitedJob: nullable(count),
  /** This log has the work now. It's 0 while the work is here. */
  sentTo: count,
  /** The job may visit this often yet. The job of a hook has 0 once its slots are here. */
  triesLeft: count,
  /** The job has left its first line, and waits without a limit. */
  isLate: boolean(),
  /** The job of a timer or a hook has these. They name its feature, and its row or hook. */
  timerOf: nullable(name),
  row: nullable(name),
  /** Names the rule and player of a call or request that has drawn. No outage ends such a job (`draws.ts`). */
  draw: nullable(name),
  /** Names the arguments and the answer of a call that has drawn. It's 0 if they have no description. */
  form: count,
};
/** A job is work that couldn't be decided at once. */
export type Job = RowOf<typeof jobColumns>;

/** `pingedMs` is the time of the unanswered ping, and `dueMs` that at which the log reads the peer's letters. */
const peerColumns = { log: count, rules: count, heardMs: count, pingedMs: nullable(count), dueMs };
export type Peer = RowOf<typeof peerColumns>;

/** The log has just made or read these values, so they need no check. */
const ownSlot = { ...slotSchema, parse: (slot: unknown) => slot as Slot };
const ownDeal = { ...dealSchema, parse: (deal: unknown) => deal as Deal };

/** The hub has the slot if `isHere`, and has asked for it otherwise. It keeps the slot at least until `dueMs`. */
const loanColumns = {
  player: count,
  isHere: boolean(),
  sinceMs: count,
  /** The hub last asked for the slot then. Once the slot is here, it waits for the hub's own events up to this time. */
  askedMs: count,
  keepMs: count,
  ticket: count,
  /** Holds the slot as it came, unless it will leave for a new home. */
  arrived: nullable(ownSlot),
  partners: list(count, MANY),
  dueMs,
};
export type Loan = RowOf<typeof loanColumns>;

const awayColumns = { player: count, log: count, sinceMs: count, copy: ownSlot };
const movedColumns = { player: count, copy: ownSlot, madeMs: count, dueMs };

function slotTables(undoLog: UndoLog) {
  return {
    /** A home lists its players. A player from before the switch has no row until their slot has passed the hub. */
    residents: createTable(
      { ...OF_PLAYERS, name: 'residents', columns: { player: count, layout: count, ticket: count } },
      undoLog,
    ),
    /** A home lists the slots that it has sent to the hub, or on a visit. Only `losses.ts` brings a copy back. */
    away: createTable({ ...OF_PLAYERS, name: 'away', columns: awayColumns }, undoLog),
    /** A log keeps copies of the slots that have lately left it for new homes (`moved-slots.ts`). */
    moved: createTable({ ...OF_PLAYERS, ...TIMED, name: 'moved', columns: movedColumns }, undoLog),
    /** A home owes the hub these slots. */
    wanted: createTable({ ...OF_PLAYERS, ...TIMED, name: 'wanted', columns: { player: count, dueMs } }, undoLog),
    loans: createTable({ ...OF_PLAYERS, ...TIMED, name: 'loans', columns: loanColumns }, undoLog),
    /** The hub lists the absent players who have no holdings. */
    unopened: createTable({ ...OF_PLAYERS, name: 'unopened', columns: { player: count } }, undoLog),
    repaired: createTable({ ...OF_PLAYERS, name: 'repaired', columns: { player: count, atMs: count } }, undoLog),
    erased: createTable(
      { ...OF_PLAYERS, ...TIMED, name: 'erased', columns: { player: count, from: name, dueMs } },
      undoLog,
    ),
    /** These slots have arrived, but their rows don't fit the log's tables. */
    unfit: createTable(
      { ...OF_PLAYERS, ...TIMED, name: 'unfit', columns: { player: count, slot: slotSchema, origin: count, dueMs } },
      undoLog,
    ),
  };
}

const features = list(name, MANY);
const pledgedColumns = {
  player: count,
  /** Holds the stake as it left, or as it has returned if `isBack`. */
  stake: ownSlot,
  /** The hub may change the rows of these features. */
  features,
  sinceMs: count,
  /** The hub is away, so rules use the rest of the slot. */
  isFreed: boolean(),
  isBack: boolean(),
  dueMs,
};
export type Pledged = RowOf<typeof pledgedColumns>;

const pledgeColumns = {
  player: count,
  home: count,
  /** Only the work with this seed uses the pledge. */
  seed: name,
  asks: count,
  askedMs: count,
  arrived: nullable(object({ view: ownSlot, stake: ownSlot, features })),
  dueMs,
};
export type Pledge = RowOf<typeof pledgeColumns>;

/** They take no saved bytes while they're empty. */
function pledgeTables(undoLog: UndoLog) {
  return {
    /** A home lists the stakes that it has sent to the hub. */
    pledged: createTable({ ...OF_PLAYERS, ...TIMED, name: 'pledged', columns: pledgedColumns }, undoLog),
    /** The hub lists the pledges that it has, or has asked for. */
    pledges: createTable({ ...OF_PLAYERS, ...TIMED, name: 'pledges', columns: pledgeColumns, by: ['seed'] }, undoLog),
    /** A home sends a pledge along with these rules, and stakes the rows that they have changed before. */
    stakedRules: createTable({ ...OWN, name: 'stakedRules', columns: { rule: name, features }, key: 'rule' }, undoLog),
  };
}

function workTables(undoLog: UndoLog) {
  const seed = { timer: name, seed: name, secret: nullable(bytes), dueMs };
  const letter = { place: name, rules: count, sentMs: count, bytes };
  return {
    jobs: createTable(
      {
        ...OWN,
        name: 'jobs',
        columns: jobColumns,
        key: 'id',
        by: ['awaitedLog', 'awaitedJob', 'isLate', 'timerOf', 'row', 'draw'],
        ordered: ['place', 'dueMs'],
        many: { needing: ({ needs }) => needs, ordering: ({ line }) => linesOfOrder(line) },
        manyOf: ['needs', 'line'],
      },
      undoLog,
    ),
    /** These timers rest, because a shard is away. */
    seeds: createTable({ ...OWN, ...TIMED, name: 'seeds', columns: seed, key: 'timer' }, undoLog),
    peers: createTable({ ...OWN, ...TIMED, name: 'peers', columns: peerColumns, key: 'log' }, undoLog),
    pieces: createTable(
      { ...OWN, name: 'pieces', columns: { id: count, origin: count, bytes }, key: 'id', by: ['origin'] },
      undoLog,
    ),
    letters: createTable({ ...OWN, name: 'letters', columns: letter, key: 'place', isOrdered: true }, undoLog),
    /** A home sends the caller's slot along with these rules, because the hub has needed it for them. */
    needCaller: createTable({ ...OWN, name: 'needCaller', columns: { rule: name }, key: 'rule' }, undoLog),
    inHub: createTable({ ...OWN, name: 'inHub', columns: { rule: name, cause: name, count }, key: 'rule' }, undoLog),
  };
}

function dealTables(undoLog: UndoLog) {
  const counts = { log: count, made: count, taken: count };
  return {
    deals: createTable({ ...OWN, name: 'deals', columns: { place: count, deal: ownDeal }, key: 'place' }, undoLog),
    dealCounts: createTable({ ...OWN, name: 'dealCounts', columns: counts, key: 'log' }, undoLog),
    doubts: createTable(
      {
        ...OWN,
        name: 'doubts',
        columns: doubtColumns,
        key: 'id',
        many: { naming: ({ player, partners }) => [player, ...partners] },
        manyOf: ['player', 'partners'],
      },
      undoLog,
    ),
  };
}

const receiptColumns = {
  place: name,
  log: count,
  atMs: count,
  rule: name,
  isSent: boolean(),
  players: list(count, MANY),
};
/** A receipt names the players of work that came from another realm's log, or was sent there. */
export type Receipt = RowOf<typeof receiptColumns>;

/** They take no saved bytes while they're empty. */
function lossTables(undoLog: UndoLog) {
  return {
    /** A home lists its claims, and the hub the highest of each player (`lost-moves.ts`). */
    claims: createTable({ ...OF_PLAYERS, name: 'claims', columns: { player: count, ticket: count } }, undoLog),
    receipts: createTable(
      { ...OWN, name: 'receipts', columns: receiptColumns, key: 'place', isOrdered: true, by: ['log'] },
      undoLog,
    ),
    lostTimes: createTable(
      { ...OWN, name: 'lostTimes', columns: { id: count, ...lostTimeColumns }, key: 'id' },
      undoLog,
    ),
  };
}

function create() {
  const undoLog = new UndoLog();
  const first = { isOn: false, serial: 0, rules: 0, layout: 0, layouts: 0, nearby: [], bookedMs: 0, searchMs: null };
  const head = new SingleRow({ name: 'head', columns: headColumns, first }, undoLog);
  const unpaused = { senders: [], lastSent: [], round: 0, awaited: 0, quietRounds: 0, endMs: 0, dueMs: null };
  const switching = new SingleRow({ name: 'switching', columns: switchColumns, first: unpaused }, undoLog);
  const unswept = { layout: 0, isOfAll: false, drains: [], passed: 0, highest: 0, batch: [], dueMs: null };
  const sweep = new SingleRow({ name: 'sweep', columns: sweepColumns, first: unswept }, undoLog);
  const lossless = { atMs: 0, awaited: [], pauseEndMs: 0, unnamed: 0, unnamedMs: 0, oldCopyMs: 0 };
  const loss = new SingleRow({ name: 'loss', columns: lossColumns, first: lossless }, undoLog);
  const named = { ...slotTables(undoLog), ...workTables(undoLog), ...dealTables(undoLog) };
  const tables = Object.values(named) as readonly unknown[] as readonly Table[];
  // `rulesInForce` follows from the log's features, so it's saved nowhere.
  return {
    undoLog,
    head,
    switching,
    sweep,
    loss,
    ...named,
    /** It takes no saved bytes while it's empty (`kept-bags.ts`). */
    keepers: createTable({ ...OWN, name: 'keepers', columns: keeperColumns, key: 'log' }, undoLog),
    ...pledgeTables(undoLog),
    ...lossTables(undoLog),
    singles: [head, switching, sweep, loss],
    tables,
    facts: new RowChanges(undoLog),
    rulesInForce: -1,
  };
}
export type HomeState = ReturnType<typeof create>;
export const createHomeState: () => HomeState = create;

export function nextSerial({ head }: HomeState, nowMs: number): number {
  const serial = serialAfter(head.get().serial, nowMs);
  head.update({ serial });
  return serial;
}

/** Returns a text that sorts by the line first, and then by the number. */
export function placeIn(line: string | number, serial: number): string {
  return `${line}\n${String(serial).padStart(16, '0')}`;
}

/** Returns the first row of a line. */
export function firstIn<Row extends object>(
  table: Pick<Table<Row>, 'inOrder'>,
  line: string | number,
): Row | undefined {
  return frontOf(table, line, 1)[0];
}

/** Returns the first `max` rows of a line. */
export function frontOf<Row extends object>(
  table: Pick<Table<Row>, 'inOrder'>,
  line: string | number,
  max: number,
): readonly Row[] {
  return table.inOrder('place', { from: `${line}\n`, below: `${line}\v`, max });
}

/** Returns the row that is due first, if its time has come. */
export function firstDue<Row extends { readonly dueMs: number | null }>(
  table: Pick<Table<Row>, 'first'>,
  nowMs: number,
): Row | undefined {
  const row = table.first('dueMs');
  return row !== undefined && (row.dueMs ?? Infinity) <= nowMs ? row : undefined;
}

/** Returns when the log next has work of `$homes`. */
export function dueOf(state: HomeState): number | undefined {
  const { head, switching, sweep, rulesInForce, jobs, peers, loans, wanted, unfit, erased, moved, seeds } = state;
  const { isOn, rules, searchMs } = head.get();
  if (!isOn) return switching.get().dueMs ?? undefined;
  if (rules !== rulesInForce) return 0;
  let earliestMs = Math.min(searchMs ?? Infinity, sweep.get().dueMs ?? Infinity);
  for (const table of [jobs, peers, loans, wanted, unfit, erased, moved, seeds, state.pledged, state.pledges])
    earliestMs = Math.min(earliestMs, (table.least('dueMs') as number | undefined) ?? Infinity);
  return earliestMs === Infinity ? undefined : earliestMs;
}
