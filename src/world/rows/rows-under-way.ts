// Accounts for the rows that are between two shards or zones, and so in no table.
//
// A search learns here whether it may have missed some. The restore of a table reads them from the logs of a moment.
import { joined } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import * as homeLetters from '../../wire/economy/home-letters.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { type EventShape, openEvent } from '../../wire/events/events.ts';
import type { RowTraffic } from '../../wire/staff/row-traffic.ts';
import { decodeLetter, type LetterBody, letterPiece, type MovingRow } from '../../wire/zones/zone-letters.ts';
import { ZONES } from '../../wire/zones/zones.ts';
import { eventStateIn } from '../core/events.ts';
import type { HomeState } from '../homes/home-state.ts';
import type { HeldFeature } from '../personal/declared-rows.ts';
import type { ZoneState } from '../zones/zone-state.ts';

export interface OpenedLog {
  readonly number: number;
  readonly parts: readonly HeldFeature[];
}

type Piece = EventShape<{ readonly isLast: boolean; readonly bytes: Uint8Array }>;

function statesIn(parts: readonly HeldFeature[]) {
  const named = (name: string): unknown => parts.find(({ feature }) => feature.name === name)?.state;
  const [zones, homes] = [named(ZONES) as ZoneState | undefined, named(HOMES) as HomeState | undefined];
  return { zones, homes, mover: zones ?? homes, events: eventStateIn(parts) };
}

/** Returns `undefined` for a log whose rows never move. */
export function trafficOf(parts: readonly HeldFeature[]): RowTraffic | undefined {
  const { zones, homes, mover, events } = statesIn(parts);
  if (mover === undefined || events === undefined) return undefined;
  return {
    sent: Object.fromEntries([...mover.peers].map(({ log }) => [log, events.outboxes.lastNumber(log)])),
    taken: Object.fromEntries([...events.cursors].map(({ origin, upTo }) => [origin, upTo])),
    isUnpacking: [mover.letters, zones?.kept, zones?.backlog, homes?.unfit].some((each) => (each?.size ?? 0) > 0),
  };
}

/** Returns whether another zone has a player's rows, or whether they wait here outside the tables. */
export function hasRowsUnderWay(parts: readonly HeldFeature[], player: number): boolean {
  const { zones } = statesIn(parts);
  return zones !== undefined && (zones.away.has(player) || zones.kept.count('player', player) > 0);
}

/**
 * Puts a feature's travelling rows into the tables of their receivers. The logs must fit together, and be copies that
 * take no further entry. Throws `InvalidInputError` for a row that doesn't fit, as during a publish.
 */
export function landRows(logs: readonly OpenedLog[], name: string): void {
  for (const log of logs) {
    const { zones, homes } = statesIn(log.parts);
    // A log that has just been founded may still lack the feature.
    const part = [log, ...logs].flatMap(({ parts }) => parts).find(({ feature }) => feature.name === name);
    if (part === undefined) return;
    const { feature, state } = part;
    if (feature.promise === 'regional') {
      const kept = [...(zones?.kept ?? [])].flatMap(({ rows }) => rows);
      for (const { feature: of, table, key, bytes } of [
        ...kept,
        ...lettersTo(log, logs, letterPiece).flatMap(rowsIn),
      ]) {
        const why = of === name ? feature.zoning?.put(state, { table, key, bytes }) : undefined;
        if (why !== undefined) throw new InvalidInputError(why);
        feature.undoLog?.(state).commit();
      }
      continue;
    }
    const unfit = [...(homes?.unfit ?? [])].map(({ slot }) => slot);
    const letters = lettersTo(log, logs, homeLetters.homePiece).map(homeLetters.decodeLetter);
    // The rows of a returning stake replace those that have stayed at home.
    const stakes = letters
      .flatMap(({ kind, body }) => (kind === 'redeem' ? body.stake.slot : []))
      .filter(({ player }) => homes?.pledged.get(player)?.features.includes(name));
    for (const { player } of stakes) feature.slots?.take?.(state, player);
    for (const { player, parts } of [...unfit, ...stakes, ...letters.flatMap(slotsIn)]) {
      const own = parts.find((each) => each.feature === name || each.feature === feature.formerly);
      feature.slots?.put?.(state, player, own?.bytes);
      feature.undoLog?.(state).commit();
    }
  }
}

/** A letter's first pieces may have arrived, while the others wait in the sender's outbox or backlog. */
function lettersTo({ number, parts }: OpenedLog, logs: readonly OpenedLog[], piece: Piece): readonly Uint8Array[] {
  const { mover, events } = statesIn(parts);
  const letters = [...(mover?.letters ?? [])].map(({ bytes }) => bytes);
  for (const sender of logs) {
    const from = statesIn(sender.parts);
    const sent = from.events?.outboxes.after(number, events?.cursors.get(sender.number)?.upTo ?? 0) ?? [];
    const backlog = from.zones?.backlog.by('to', number).map(({ body }) => body) ?? [];
    const pieces = mover?.pieces.by('origin', sender.number).map(({ bytes }) => bytes) ?? [];
    for (const { name, args } of [...sent, ...backlog].map(openEvent)) {
      if (name !== piece.name) continue;
      const { isLast, bytes } = piece.args.decode(args);
      pieces.push(bytes);
      if (isLast) letters.push(joined(pieces.splice(0)));
    }
  }
  return letters;
}

function rowsIn(letter: Uint8Array): readonly MovingRow[] {
  const { head, body } = decodeLetter(letter);
  if (head.kind === 'tile') return (body as LetterBody<'tile'>).rows;
  if (head.kind === 'granted') return (body as LetterBody<'granted'>).slots.flatMap(({ rows }) => rows);
  if (head.kind === 'returned') return (body as LetterBody<'returned'>).flatMap(({ slot }) => slot.rows);
  return head.kind === 'rows' ? (body as LetterBody<'rows'>) : [];
}

function slotsIn({ kind, body }: homeLetters.Letter): readonly homeLetters.Slot[] {
  const counted = kind === 'slot' ? body : kind === 'job' ? body.guest : null;
  return counted === null ? [] : [counted.slot];
}
