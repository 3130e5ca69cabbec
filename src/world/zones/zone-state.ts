// The replicated state of `$zones` in one log: who has which tile and player, and what is under way.
//
// All of it is in tables with one undo log. So a rule that is undone takes back its letters and pointers, too.
import {
  anyBytes,
  anyText,
  count,
  counts,
  eventFields,
  movingRows,
  ruleFields,
  sessionFields,
  outdatedVersions,
} from '../../wire/zones/zone-letters.ts';
import { boolean, list, nullable } from '../../wire/schema.ts';
import { tileOwner } from '../../wire/zones/zones.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Fields, Plan, RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';

const ANY: number = Number.MAX_SAFE_INTEGER;
const time = nullable(count);

const headColumns = {
  owners: list(tileOwner, ANY),
  /** The entry that last changed `owners`. */
  ownersAt: count,
  /** A logical clock. A letter's stamp is higher than that of each letter that led to it. */
  clock: count,
  /** Numbers the rows of the queues. */
  serial: count,
  /** The last entry that sent or took a piece of a letter. */
  movedAt: count,
  /** The latest time that another log has reported. A session that has ended there has ended here. */
  othersMs: count,
  /** Only sessions that end by this time can have answers from before the region had zones. */
  earlierUntilMs: count,
  answerBytes: count,
  /** A spare zone has no tiles, and keeps no player for long. */
  isSpare: boolean(),
  /** The versions of features that a publish has replaced, here or in another log. */
  outdated: outdatedVersions,
  rulesSinceMs: count,
  isOutdatedSent: boolean(),
  /** When the log next looks at its backlog and letters, its queue of claims, and its waiting events. */
  lettersMs: time,
  claimsMs: time,
  eventsMs: time,
};

const FIRST_HEAD: RowOf<typeof headColumns> = {
  owners: [],
  ownersAt: 0,
  clock: 0,
  serial: 0,
  movedAt: 0,
  othersMs: 0,
  earlierUntilMs: 0,
  answerBytes: 0,
  isSpare: false,
  outdated: [],
  rulesSinceMs: 0,
  isOutdatedSent: true,
  lettersMs: 0,
  claimsMs: null,
  eventsMs: null,
};

/** `sent`, `confirmed` and `taken` are stamps of letters with rows. `tile` is that of the last tile that was sent. */
const stamps = { sent: count, confirmed: count, tile: count, taken: count };
/** The counts of pieces show whether one of two logs has lost entries that the other knows of. */
const counted = { piecesSent: count, piecesTaken: count };
const peer = { log: count, ...stamps, ...counted, isOwed: boolean(), isIntroduced: boolean() };
export type Peer = RowOf<typeof peer>;
const NO_LETTERS = { sent: 0, confirmed: 0, tile: 0, taken: 0, piecesSent: 0, piecesTaken: 0 };

export function peerIn({ peers }: Pick<ZoneState, 'peers'>, log: number): Peer {
  return peers.get(log) ?? { log, ...NO_LETTERS, isOwed: false, isIntroduced: false };
}

/** `id` names a row that has left. `stamp` is that of the letter that carried it. */
const pointer = { id: anyText, anchor: anyText, to: count, stamp: count, dueMs: time };
export type Pointer = RowOf<typeof pointer>;

const waiting = { id: count, ...eventFields, players: counts };
export type WaitingEvent = RowOf<typeof waiting>;

const claim = { id: count, log: count, key: anyText, players: counts };
export type Claim = RowOf<typeof claim>;

/** `awaits` is the ID of the timer that held up the last try, or is empty. */
const rule = { ...ruleFields, awaits: anyText, serial: count, dueMs: time };
export type WaitingRule = RowOf<typeof rule>;
/** The index `hold` lists all waiting timers under this value. */
export const ANY_HOLD = '';

/** A stored state may lack these tables. */
function laterTablesWith(undoLog: UndoLog) {
  const own = { told: [], isFrozen: false } as const;
  const many = { hold: ({ holds }: WaitingRule) => (holds.length === 0 ? holds : [ANY_HOLD, ...holds]) };
  const secret = { log: count, bytes: anyBytes, untilMs: count };
  return {
    rules: createTable(
      { ...own, name: '$zones.rules', columns: rule, key: 'id', by: ['subject'], ordered: ['dueMs'], many },
      undoLog,
    ),
    /** Each log has a row for itself. The region's log also notes the secret that it has sent to each zone. */
    secrets: createTable({ ...own, name: '$zones.secrets', columns: secret, key: 'log' }, undoLog),
    /** Lists the maps that leave or arrive in portions. `stamp` is that of the last portion that this log has sent. */
    moving: createTable(
      { ...own, name: '$zones.moving', columns: { id: anyText, owner: tileOwner, stamp: count }, key: 'id' },
      undoLog,
    ),
  };
}

function tablesWith(undoLog: UndoLog) {
  const table = <Columns extends Fields, Key extends keyof Columns>(
    name: string,
    columns: Columns,
    key: Key,
    more: Partial<Plan<Columns, Key>> = {},
  ) => createTable<Columns, Key>({ name: `$zones.${name}`, columns, key, told: [], isFrozen: false, ...more }, undoLog);
  const ordered = ['dueMs'] as const;
  const byPlayer = { many: { player: ({ players }: { readonly players: readonly number[] }) => players } };
  return {
    peers: table('peers', peer, 'log'),
    /** Pieces of letters for which the outbox had no room. */
    backlog: table('backlog', { id: count, to: count, body: anyBytes }, 'id', { by: ['to'] }),
    /** Pieces that wait for the last one, and whole letters that wait to be read. */
    pieces: table('pieces', { id: count, origin: count, bytes: anyBytes }, 'id', { by: ['origin'] }),
    letters: table('letters', { id: count, origin: count, bytes: anyBytes }, 'id'),
    pointers: table('pointers', pointer, 'id', { by: ['anchor'], ordered }),
    /**
     * Rows that fit no table yet, or, without a `why`, a portion of a large partition. `player` is 0 for rows with a
     * place.
     */
    kept: table('kept', { id: count, player: count, rows: movingRows, why: anyText, dueMs: count }, 'id', {
      by: ['player'],
      ordered,
    }),
    /** A zone lists the players whom it has. The region's log lists only those whom it must not give away yet. */
    held: table('held', { player: count, untilMs: count, isLeaving: boolean(), bound: count, dueMs: count }, 'player', {
      ordered,
    }),
    /** The directory: the region's log lists the players whom a zone has. */
    away: table('away', { player: count, at: count, stamp: count, isRecalled: boolean() }, 'player', { by: ['at'] }),
    /** The region's log serves these claims in their order. */
    claims: table('claims', claim, 'id', byPlayer),
    /** What this log has asked of the region's log, and waits for. */
    asked: table('asked', { key: anyText, players: counts, atMs: count }, 'key', byPlayer),
    sessions: table('sessions', { id: anyText, player: count, ...sessionFields }, 'id', {
      by: ['player'],
      ordered: ['expiresAtMs'],
    }),
    /** What the region's log had answered before it got zones. */
    earlier: table('earlier', sessionFields, 'session', { ordered: ['expiresAtMs'] }),
    waiting: table('waiting', waiting, 'id', byPlayer),
    /** How often this log has turned a command away because of a thing. */
    bounces: table('bounces', { id: anyText, count }, 'id'),
    /** Rows that other logs have made, and that no longer exist. */
    ended: table('ended', { id: anyText, untilMs: count }, 'id'),
    /** `from` says as JSON where the last search for the player's rows goes on. */
    erased: table('erased', { player: count, from: anyText, dueMs: time }, 'player', { ordered }),
  };
}

function create() {
  const undoLog = new UndoLog();
  const head = new SingleRow({ name: '$zones.head', columns: headColumns, first: FIRST_HEAD }, undoLog);
  const named = tablesWith(undoLog);
  return {
    undoLog,
    head,
    singles: [head],
    tables: Object.values(named) as readonly unknown[] as readonly Table[],
    ...named,
    ...laterTablesWith(undoLog),
  };
}

export type ZoneState = ReturnType<typeof create>;
export const createZoneState: () => ZoneState = create;
export type ZoneHead = RowOf<typeof headColumns>;

/** Returns when the first row of a table is due. */
export function firstDueMs(table: Pick<Table, 'least'>): number {
  return (table.least('dueMs') as number | undefined) ?? Infinity;
}
