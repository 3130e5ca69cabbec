// Sends letters to the other logs of a region as events, and joins the pieces that arrive.
//
// 1. Letters to one log arrive once and in order, because events do. They leave only once their entry is committed.
// 2. Sending never fails. Pieces for which the outbox has no room wait in the backlog.
// 3. Taking a piece only stores it, so it can't fail, and no piece ends among the skipped events.
import { invariant } from '../../base/errors.ts';
import { joined } from '../../base/bytes.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import {
  encodeLetter,
  type LetterBody,
  type LetterKind,
  letterPiece,
  PIECE_BYTES_MAX,
} from '../../wire/zones/zone-letters.ts';
import type { EventContext } from '../core/feature.ts';
import { ALWAYS_EVENTS_MAX } from '../core/outboxes.ts';
import { peerIn, type ZoneState } from './zone-state.ts';
import { AGAIN_MS, type Zone } from './zone.ts';

/** About 32 MB. From then on the log's zoned rules pause, so that they add no more. */
const BACKLOG_MAX = 16_384;

/** The receiver confirms these letters. */
const CARRYING: readonly LetterKind[] = ['tile', 'portion', 'rows', 'granted', 'returned', 'event', 'seededEvent'];

export function carries(kind: LetterKind): boolean {
  return CARRYING.includes(kind);
}

/**
 * Whether the log's zoned rules must wait. A new zone waits until its region's log knows it, because events find the
 * things that a zone has made by way of that log.
 */
export function isPaused(zone: Zone): boolean {
  return zone.state.backlog.size >= BACKLOG_MAX || (!zone.isRegion && zone.peer(zone.region).confirmed === 0);
}

/** Whether pieces for this log wait in the backlog. */
export function isBehind({ state }: Zone, to: number): boolean {
  return state.backlog.size > 0 && state.backlog.count('to', to) > 0;
}

/** Returns the letter's stamp. */
export function post<Kind extends LetterKind>(zone: Zone, to: number, kind: Kind, body: LetterBody<Kind>): number {
  const { clock, othersMs, earlierUntilMs } = zone.head;
  const stamp = clock + 1;
  invariant(stamp > zone.peer(to).sent, 'a letter has a higher stamp than each earlier one');
  zone.set({ clock: stamp });
  zone.setPeer(to, carries(kind) ? { sent: stamp } : {});
  const letter = encodeLetter({ kind, stamp, nowMs: Math.max(zone.nowMs, othersMs), earlierUntilMs }, body);
  for (let from = 0; from < letter.length; from += PIECE_BYTES_MAX) {
    const end = from + PIECE_BYTES_MAX;
    const piece = encodeEvent(letterPiece, { isLast: end >= letter.length, bytes: letter.subarray(from, end) });
    if (!isBehind(zone, to) && emit(zone, to, piece)) continue;
    zone.state.backlog.insert({ id: zone.nextId(), to, body: piece });
    zone.wake('lettersMs', zone.nowMs + AGAIN_MS);
  }
  return stamp;
}

/** Moves as many pieces into the outboxes as these have room for. */
export function sendBacklog(zone: Zone): void {
  const { backlog, peers } = zone.state;
  for (const { log } of backlog.size === 0 ? [] : peers) {
    if (!zone.events.outboxes.hasRoom(log, ALWAYS_EVENTS_MAX)) continue;
    let lastId = 0;
    for (const { id, body } of backlog.by('to', log)) {
      invariant(id > lastId, 'the pieces of letters leave in order');
      lastId = id;
      if (!emit(zone, log, body)) break;
      backlog.delete(id);
    }
  }
  if (backlog.size > 0) zone.wake('lettersMs', zone.nowMs + AGAIN_MS);
}

function emit(zone: Zone, to: number, piece: Uint8Array): boolean {
  if (!zone.events.outboxes.emit(to, piece, { keep: 'always', order: zone.index, nowMs: zone.nowMs })) return false;
  zone.set({ movedAt: zone.index });
  zone.setPeer(to, { piecesSent: zone.peer(to).piecesSent + 1 });
  return true;
}

/** With the last piece, the whole letter waits to be read at the end of the entry. */
export function takePiece(
  { head, peers, pieces, letters }: ZoneState,
  { isLast, bytes }: { readonly isLast: boolean; readonly bytes: Uint8Array },
  { origin, nowMs, order: movedAt }: Pick<EventContext, 'origin' | 'nowMs' | 'order'>,
): void {
  const id = head.get().serial + 1;
  head.update(isLast ? { serial: id, movedAt, lettersMs: nowMs } : { serial: id, movedAt });
  const peer = peerIn({ peers }, origin);
  peers.put({ ...peer, piecesTaken: peer.piecesTaken + 1 });
  if (!isLast) return void pieces.insert({ id, origin, bytes });
  const before = pieces.by('origin', origin);
  for (const piece of before) pieces.delete(piece.id);
  letters.insert({ id, origin, bytes: joined([...before.map((piece) => piece.bytes), bytes]) });
}
