// Finds the guests who have played in a log: a row of some feature names them.
//
// `feature-reads.ts` asks here for the query `$played`. It goes through the same places as an export, for many guests at once.
import { done, InvalidInputError } from '../../base/errors.ts';
import type { QueryEnvelope } from '../../wire/calls/command.ts';
import { playersNamedIn } from '../../wire/personal-marks.ts';
import type { PersonalPlace, RowValues } from '../../wire/personal.ts';
import { findPlayed, type PlayedPage } from '../../wire/accounts/played.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { argsOf, mayAsk, refusal, valueReply } from '../core/replies.ts';
import {
  type HeldFeature,
  type MarkedTable,
  markedTablesOf,
  personalRulesOf,
  unmarkedRowsIn,
} from './declared-rows.ts';
import { READ_MAX, rowsBehind, rowsBy } from './find-rows.ts';
import { isScanned, namingColumns } from './naming-columns.ts';
import { openedSkipped, SKIPPED_ROWS } from './skipped-rows.ts';

interface Place {
  readonly of: string;
  /** Returns the players that the rows behind `after` name. `next` is `null` at the end. */
  read(after: unknown): { readonly named: readonly number[]; readonly next: unknown };
}

export function playedReply(
  { player, args: bytes }: Pick<QueryEnvelope, 'player' | 'args'>,
  parts: readonly HeldFeature[],
  index: number,
  isUnderWay: (player: number) => boolean,
): Uint8Array {
  if (!mayAsk('service', player > 0)) return refusal('not-allowed', index);
  const args = argsOf(findPlayed.args, bytes);
  if (args instanceof InvalidInputError) return refusal('invalid-input', index, args.message);
  return valueReply(findPlayed.value, done(playedPage(parts, args.guests, args.from, isUnderWay)), index);
}

function playedPage(
  parts: readonly HeldFeature[],
  guests: readonly number[],
  from: PersonalPlace | null,
  isUnderWay: (player: number) => boolean,
): PlayedPage {
  const inEvents = (): readonly number[] =>
    openedSkipped(parts).flatMap(({ opened }) => playersNamedIn(opened.marks, opened.values));
  const places = [...parts.flatMap((part) => placesOf(part, guests)), wholePlace(SKIPPED_ROWS, inEvents)];
  const first = places.findIndex(({ of }) => of === from?.of);
  // The rows of a player in a zone may be under way while both logs are searched.
  const named = new Set(guests.filter(isUnderWay));
  const page = (next: PersonalPlace | null): PlayedPage => ({ played: guests.filter((each) => named.has(each)), next });
  for (const place of places.slice(Math.max(0, first))) {
    const found = place.read(place.of === from?.of ? from.after : null);
    for (const player of found.named) named.add(player);
    if (found.next !== null) return page({ of: place.of, after: found.next });
  }
  return page(null);
}

function placesOf(part: HeldFeature, guests: readonly number[]): readonly Place[] {
  if (personalRulesOf(part).showsNoPlay === true) return [];
  const inTables = markedTablesOf(part).map((table) => placeIn(table, guests));
  if (isOwnFeature(part.feature)) return inTables;
  const rowsOf = unmarkedRowsIn(part);
  return [wholePlace(`${part.feature.name}.`, () => guests.filter((guest) => rowsOf(guest).length > 0)), ...inTables];
}

function placeIn({ table, marks }: MarkedTable, guests: readonly number[]): Place {
  if (!isScanned(table.plan, marks)) {
    const naming = namingColumns(marks);
    const hasRows = (guest: number): boolean => naming.some((name) => rowsBy(table, name, guest).length > 0);
    return wholePlace(table.name, () => guests.filter(hasRows));
  }
  return {
    of: table.name,
    read(after) {
      const rows: readonly RowValues[] = rowsBehind(table, after);
      const last = rows.at(READ_MAX - 1);
      return {
        named: rows.flatMap((row) => playersNamedIn(marks, row)),
        next: last === undefined ? null : table.keyOf(last),
      };
    },
  };
}

function wholePlace(of: string, named: () => readonly number[]): Place {
  return { of, read: () => ({ named: named(), next: null }) };
}
