// Sends the rows of one source to the regions that mirror them.
//
// `mirror-features.ts` adds one for each source, in the source's log. `copies-feature.ts` subscribes to it.
// 1. It reads rows at the end of an entry, and events leave after the commit. So a mirror shows a committed state.
// 2. It only marks changed players while an outbox has no spare room. So an absent region never blocks the source.
// 3. Versions grow with the log's time, and beyond each version that a subscriber names. So they survive a restore,
//    and a player's move to another shard.
// 4. With homes, subscriptions to owned rows travel in their player's slot. Only the log with the slot sends rows.
import { ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { inBatches } from '../../base/in-batches.ts';
import { savedTogether } from '../../base/slices.ts';
import {
  type MirroredContent,
  digestOf,
  MIRRORED_BYTES_MAX,
  MIRRORED_PLAYERS_MAX,
  rowsSent,
  UNKNOWN_DIGEST,
  type Watch,
  watchEvent,
} from '../../wire/events/mirrors.ts';
import { decodeWith, encodeWith, integer, list, object } from '../../wire/schema.ts';
import { type EntryContext, type Feature, type NeededStates, taker } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { hasSpareRoom } from '../../world/visits/spare-room.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import type { Sender } from './mirror-source.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import type { SlotPart } from '../../world/partitions/slot-part.ts';
import { serialAfter } from '../../world/core/serials.ts';

/** A player who can't be sent now waits this long. An absent region thus costs few entries. */
const WAIT_MS = 3_000;
/** An event spends this much on each player besides their JSON. */
const PLAYER_BYTES = 12;
/** No world has more logs. */
const REGIONS_MAX = 1_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const OWN = { told: [], isFrozen: false } as const;
/** A region may need news of a player at `atMs`. `digest` describes the rows that it has. */
const owedColumns = { region: count, player: count, digest: count, atMs: count };
type Owed = RowOf<typeof owedColumns>;
type Watcher = Pick<Owed, 'region' | 'player'>;

const carried = object({
  version: count,
  regions: list(count, REGIONS_MAX),
  owed: list(object({ region: count, digest: count }), REGIONS_MAX),
});
const inSlots: SlotPart<State> = {
  owned: [],
  watch() {},
  take: (state, player) => state.rows.undoLog.moving(() => takeWatches(state, player)),
  put: (state, player, bytes) => state.rows.undoLog.moving(() => putWatches(state, player, bytes)),
  resume(state, player, hasChanged) {
    putWatches(state, player, undefined);
    if (hasChanged) mark(state, player, 0);
  },
};

/** The tables share the source's undo log, so each change of the source wakes this feature. */
function create({ name, open, isOwned }: Sender, needed: NeededStates) {
  const rows = open(needed);
  const { undoLog } = rows;
  const watches = createTable(
    { ...OWN, name: 'watches', columns: { player: count, regions: list(count, REGIONS_MAX) }, key: 'player' },
    undoLog,
  );
  const owed = createTable(
    { ...OWN, name: 'owed', columns: owedColumns, key: ['region', 'player'], by: ['player'], ordered: ['atMs'] },
    undoLog,
  );
  /** Its only row has the highest version so far. */
  const versions = createTable({ ...OWN, name: 'versions', columns: { id: count, last: count }, key: 'id' }, undoLog);
  const tables = [watches, owed, versions] as readonly unknown[] as readonly Table[];
  return { name, isOwned, rows, watches, owed, versions, tables };
}
type State = ReturnType<typeof create>;

export function senderFeature(sender: Sender): Feature<State> {
  const { name, needs, isSharded = false } = sender;
  return vouched<Feature<State>>({
    name,
    promise: 'linearizable',
    version: 1,
    isSharded,
    isCache: true,
    ...(sender.isOwned === true ? { slots: inSlots } : {}),
    needs,
    commands: {},
    queries: {},
    events: [taker(watchEvent(name), (state: State, watch, { nowMs }) => subscribe(state, watch, nowMs))],
    create: (needed) => create(sender, needed),
    advance() {},
    after(state, context) {
      if (state.watches.size > 0) markChanged(state, context);
      if (state.owed.size > 0) sendOwed(state, context);
    },
    due: ({ owed }) => owed.least('atMs') as number | undefined,
    [isIdle]: () => true,
    undoLog: ({ rows }) => rows.undoLog,
    tables: ({ tables }) => tables,
    save: ({ tables }, writer) => tables.forEach((table) => table.save(writer)),
    slices: ({ tables }) => savedTogether(tables.map((table) => table.slices())),
    *load(reader, needed) {
      const state = create(sender, needed);
      for (const table of state.tables) yield* table.load(reader);
      return state;
    },
  });
}

function subscribe(state: State, { region, version, players }: Watch, nowMs: number): void {
  const { owed, versions } = state;
  if (version > lastVersion(state)) versions.put({ id: 0, last: version });
  for (const { player, digest, isWanted } of players) {
    const row = { region, player, digest, atMs: nowMs };
    setWatched(state, row, isWanted);
    // A change stays marked. Rows that are under way may replace those that the digest describes.
    const isChanged = owed.get(owed.keyOf(row))?.digest === UNKNOWN_DIGEST;
    owed.put(isChanged ? { ...row, digest: UNKNOWN_DIGEST } : row);
  }
}

function markChanged(state: State, { here, nowMs }: EntryContext): void {
  for (const player of state.rows.changed()) mark(state, player, nowMs);
  if (homeHooksOf({ here }) === undefined)
    for (const player of state.rows.moved?.(here) ?? []) mark(state, player, nowMs);
}

function mark({ watches, owed }: State, player: number, atMs: number): void {
  for (const region of watches.get(player)?.regions ?? []) owed.put({ region, player, digest: UNKNOWN_DIGEST, atMs });
}

/** A slot leaves before `after` runs. So the next log sends the changes of this entry. */
function takeWatches(state: State, player: number): Uint8Array | undefined {
  const regions = state.watches.get(player)?.regions;
  if (regions === undefined) return undefined;
  if ([...state.rows.changed()].includes(player)) mark(state, player, 0);
  const owed = state.owed.by('player', player);
  for (const row of owed) state.owed.delete(state.owed.keyOf(row));
  state.watches.delete(player);
  return encodeWith(carried, { version: lastVersion(state), regions, owed });
}

function putWatches(state: State, player: number, bytes: Uint8Array | undefined): void {
  const waiting = state.owed.by('player', player);
  for (const row of waiting) state.owed.put({ ...row, atMs: 0 });
  if (bytes === undefined) return;
  const { version, regions, owed } = decodeWith(carried, bytes);
  if (version > lastVersion(state)) state.versions.put({ id: 0, last: version });
  // A region's event that has waited here is newer than the slot's subscription.
  const isNews = (region: number): boolean => waiting.every((row) => row.region !== region);
  for (const region of regions.filter(isNews)) setWatched(state, { region, player }, true);
  for (const { region, digest } of owed)
    state.owed.put({ region, player, digest: isNews(region) ? digest : UNKNOWN_DIGEST, atMs: 0 });
}

/** Handles as many marked players as one event can name. The rest is due at once. */
function sendOwed(state: State, context: EntryContext): void {
  const { here, nowMs } = context;
  const { rows, owed } = state;
  const homes = state.isOwned === true ? homeHooksOf(context) : undefined;
  const due = owed.inOrder('atMs', { below: nowMs + 1, max: MIRRORED_PLAYERS_MAX });
  for (const [region, ofRegion] of Map.groupBy(due, (row) => row.region)) {
    const byHome = Map.groupBy(ofRegion, ({ player }) =>
      homes === undefined ? (rows.homeOf?.(player, here) ?? here.number) : homes.seek(player),
    );
    for (const [home, marked] of byHome) {
      const isDone =
        home === here.number
          ? sendRows(state, region, marked, context)
          : home !== undefined && passOn(state, { region, home }, marked, context);
      for (const row of marked) {
        if (isDone) owed.delete(owed.keyOf(row));
        else owed.put({ ...row, atMs: nowMs + WAIT_MS });
      }
    }
  }
}

/** Sends the rows that the region lacks. Returns `false` if its outbox has no room. */
function sendRows(state: State, region: number, marked: readonly Owed[], context: EntryContext): boolean {
  if (!hasSpareRoom(context, region)) return false;
  const news = marked.flatMap((row) => {
    const content = isWatched(state, row) ? contentOf(state, row.player) : undefined;
    return content === undefined || digestOf(content) === row.digest ? [] : [{ player: row.player, ...content }];
  });
  if (news.length === 0) return true;
  const version = serialAfter(lastVersion(state), context.nowMs);
  state.versions.put({ id: 0, last: version });
  for (const { player, isTooLarge } of news)
    if (isTooLarge) nestedContextOf(context).failed(state.name, tooLarge(player));
  const limits = { bytesMax: MIRRORED_BYTES_MAX, bytesOf: ({ json }: MirroredContent) => PLAYER_BYTES + bytesIn(json) };
  return inBatches(news, limits).every((players) =>
    context.emit(rowsSent, { sender: state.name, version, players }, { to: region, keep: 'always' }),
  );
}

/** Hands subscriptions to the log that has the rows. Returns `false` if its outbox has no room. */
function passOn(
  state: State,
  { region, home }: { readonly region: number; readonly home: number },
  marked: readonly Owed[],
  context: EntryContext,
): boolean {
  if (!hasSpareRoom(context, home)) return false;
  const players = marked.map((row) => ({ player: row.player, digest: row.digest, isWanted: isWatched(state, row) }));
  for (const row of marked) setWatched(state, row, false);
  const watch = { region, version: lastVersion(state), players };
  return context.emit(watchEvent(state.name), watch, { to: home, keep: 'always' });
}

function contentOf({ rows }: State, player: number): MirroredContent {
  const data = rows.of(player);
  const json = data === undefined ? '' : JSON.stringify(data);
  return bytesIn(json) > MIRRORED_BYTES_MAX ? { json: '', isTooLarge: true } : { json, isTooLarge: false };
}

function tooLarge(player: number): InvalidInputError {
  return new InvalidInputError(
    `the rows of player ${player} have over ${MIRRORED_BYTES_MAX} bytes, so the mirror shows none: ` +
      'move large columns to another table',
  );
}

function isWatched({ watches }: State, { region, player }: Watcher): boolean {
  return watches.get(player)?.regions.includes(region) === true;
}

function setWatched(state: State, row: Watcher, isWanted: boolean): void {
  if (isWatched(state, row) === isWanted) return;
  const { region, player } = row;
  const before = state.watches.get(player)?.regions ?? [];
  const regions = isWanted ? [...before, region] : before.filter((each) => each !== region);
  if (regions.length === 0) state.watches.delete(player);
  else state.watches.put({ player, regions });
}

function lastVersion({ versions }: State): number {
  return versions.get(0)?.last ?? 0;
}

function bytesIn(text: string): number {
  return new ByteWriter().text(text).length;
}
