// Moves a tile from one log to another: the source seals it, a letter carries its rows, and the target opens it.
//
// 1. At most one log serves a place. The source stops in the entry that sends the rows, and the target starts in the
//    entry that takes the last of them.
// 2. A move never times out or turns back. Only a new move brings a tile back.
// 3. Only its own seals and openings change which tiles a log serves.
import { type Decision, done, InvalidInputError, rejected, invariant } from '../../base/errors.ts';
import {
  isInside,
  quartersOf,
  tileName,
  type TileOwner,
  type TileOwners,
  type ZoneTile,
} from '../../base/zone-tiles.ts';
import type { LetterBody, MovingRow } from '../../wire/zones/zone-letters.ts';
import { afterOpening, beforeSeal } from './copied-news.ts';
import { isBehind, post } from './letters.ts';
import { movesInPortions, PORTION } from './moving-maps.ts';
import { putPlaced, sendAhead, takeRows } from './moving-rows.ts';
import { sendAlong } from './player-moves.ts';
import { point } from './pointers.ts';
import { isFull } from '../partitions/table-zoning.ts';
import type { Zone } from './zone.ts';

/** The target puts all rows of a tile in one entry, which may change 100,000 rows. */
export const TILE_ROWS_MAX = 20_000;
/** About half of an outbox. A larger tile may never find room, however long it waits. */
const TILE_BYTES_MAX = 4_000_000;

type SealRefusal = 'not-served' | 'outbox-full' | 'too-many-rows' | 'no-such-zone';

/** Returns the largest tiles that make up `tile` and have one owner each. Generation 0 is the region's log. */
export function piecesOf(owners: TileOwners, tile: ZoneTile): readonly TileOwner[] {
  const around = owners.newestAround(tile);
  const generation = around?.generation ?? 0;
  const isDivided = owners.all.some((owner) => owner.generation > generation && isInside(owner, tile));
  if (isDivided) return quartersOf(tile).flatMap((quarter) => piecesOf(owners, quarter));
  return [{ shift: tile.shift, x: tile.x, y: tile.y, log: around?.log ?? owners.region, generation }];
}

/** Returns the tiles that a zone serves, as far as `owners` knows. A merge seals each of them. */
export function tilesOf(owners: TileOwners, zone: number): readonly TileOwner[] {
  return owners.all
    .filter(({ log }) => log === zone)
    .flatMap((owner) => piecesOf(owners, owner).filter(({ generation }) => generation === owner.generation));
}

export function seal(
  zone: Zone,
  { to, players, ...tile }: ZoneTile & { readonly to: number; readonly players: readonly number[] },
): Decision<{ readonly generation: number }, SealRefusal> {
  if (to === zone.number) return rejected('no-such-zone');
  const pieces = piecesOf(zone.owners, tile);
  const newest = Math.max(...pieces.map(({ generation }) => generation));
  // A repeat finds the tile sealed, and gets the same answer.
  if (pieces.length === 1 && pieces[0]?.log === to) return done({ generation: newest });
  if (pieces.some(({ log }) => log !== zone.number)) return rejected('not-served');
  const owner = { ...tile, log: to, generation: newest + 1 };
  const takeBack = zone.means.mark();
  const refusal = movesInPortions(zone, tile) ? sendMap(zone, owner) : send(zone, owner);
  if (refusal !== undefined) {
    takeBack();
    return rejected(refusal);
  }
  zone.learn(owner);
  invariant(
    piecesOf(zone.owners, tile).every(({ log }) => log === to),
    'a log serves no part of a tile that it has sealed',
  );
  sendAlong(zone, players, to);
  return done({ generation: owner.generation });
}

function send(zone: Zone, owner: TileOwner): SealRefusal | undefined {
  const rows = rowsIn(zone, owner);
  if (rows === undefined || rows.length > TILE_ROWS_MAX || bytesOf(rows) > TILE_BYTES_MAX) return 'too-many-rows';
  beforeSeal(zone, owner, owner.log);
  sendLast(zone, owner, rows);
  return isBehind(zone, owner.log) ? 'outbox-full' : undefined;
}

function sendMap(zone: Zone, owner: TileOwner): SealRefusal | undefined {
  // A thing and the rows that belong to it travel in one portion.
  const max = { rows: TILE_ROWS_MAX, bytes: TILE_BYTES_MAX };
  if (zone.zoned.some(({ feature, state }) => feature.zoning?.hasLargeThing?.(state, owner, max)))
    return 'too-many-rows';
  // A portion may overflow into the backlog. Otherwise a large first one would never find room.
  if (isBehind(zone, owner.log)) return 'outbox-full';
  beforeSeal(zone, owner, owner.log);
  sendPortion(zone, owner);
  return undefined;
}

/** Sends the next portion of each map whose target has confirmed the last one. */
export function sendPortions(zone: Zone): void {
  for (const { owner, stamp } of [...zone.state.moving])
    if (owner.log !== zone.number && zone.peer(owner.log).confirmed >= stamp) sendPortion(zone, owner);
}

function sendPortion(zone: Zone, owner: TileOwner): void {
  const [id, room] = [tileName(owner), { ...PORTION }];
  const rows = takeRows(zone, { kind: 'tile', tile: owner, room });
  if (!isFull(room)) {
    zone.state.moving.delete(id);
    return sendLast(zone, owner, rows);
  }
  sendAhead(zone, owner.log, rows, true);
  const stamp = post(zone, owner.log, 'portion', { owner, rows });
  zone.state.moving.put({ id, owner, stamp });
  point(zone, rows, owner.log, stamp);
}

function sendLast(zone: Zone, owner: TileOwner, rows: readonly MovingRow[]): void {
  invariant(owner.log !== zone.number, 'a tile leaves for another log');
  sendAhead(zone, owner.log, rows, true);
  const stamp = post(zone, owner.log, 'tile', { owner, rows });
  zone.setPeer(owner.log, { tile: stamp });
  point(zone, rows, owner.log, stamp);
}

function bytesOf(rows: readonly MovingRow[]): number {
  return rows.reduce(
    (sum, { feature, table, key, anchor, bytes }) =>
      sum + feature.length + table.length + key.length + anchor.length + bytes.length,
    0,
  );
}

/** Returns `undefined` if one entry can't change so many rows. */
function rowsIn(zone: Zone, tile: ZoneTile): readonly MovingRow[] | undefined {
  try {
    return takeRows(zone, { kind: 'tile', tile });
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

export function takePortion(zone: Zone, { owner, rows }: LetterBody<'portion'>): void {
  invariant(owner.log === zone.number, "only a map's next owner gets its portions");
  zone.state.moving.put({ id: tileName(owner), owner, stamp: 0 });
  putPlaced(zone, rows);
}

export function open(zone: Zone, { owner, rows }: LetterBody<'tile'>): void {
  invariant(owner.log === zone.number, 'a tile opens only in the log for which it was sealed');
  zone.set({ isSpare: false });
  zone.state.moving.delete(tileName(owner));
  zone.learn(owner);
  putPlaced(zone, rows);
  afterOpening(zone, owner);
}

/** Takes news from the map. It passes over news that would give or take a tile here. */
export function learnOwners(zone: Zone, news: readonly TileOwner[]): void {
  for (const owner of news.toSorted((one, other) => other.generation - one.generation)) {
    const isOutdating = ({ log, generation }: TileOwner): boolean =>
      log === zone.number && generation < owner.generation;
    if (owner.log !== zone.number && !piecesOf(zone.owners, owner).some(isOutdating)) zone.learn(owner);
  }
}
