// Keeps each finished day's counts of players beside the studio's code, so that every backup has them.
//
// The world forgets a day's players after 30 days, and nothing can count them again. `chart-reader.ts` writes the files.
// Each day is one file that never changes. So machines and backups merge their days by copying files, as with skips.
import { makeWithParents, namesIn, publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { integer, nullable, object, type Schema } from '../../wire/schema.ts';
import type { PlayerDay } from '../../wire/staff/daily-sums.ts';

const FILE = /^players-(\d+)\.json$/;
const count = integer(0, Number.MAX_SAFE_INTEGER);

const playerDay: Schema<PlayerDay> = object({
  day: count,
  players: count,
  newPlayers: nullable(count),
  highest: count,
  back1: nullable(count),
  back7: nullable(count),
  back30: nullable(count),
});

/** It leaves a damaged file out, which must not stop a backup. */
export function keptPlayerDays(codeFolder: string): readonly PlayerDay[] {
  return [...daysIn(codeFolder)].flatMap((day) => {
    const found = readJson(codeFolder, nameOf(day));
    return found.kind === 'json' ? dayUnlessDamaged(() => found.value) : [];
  });
}

/** Returns a list with the day in the JSON that `read` parses, or an empty one. */
export function dayUnlessDamaged(read: () => unknown): readonly PlayerDay[] {
  try {
    return [playerDay.parse(read(), 'day')];
  } catch (cause) {
    if (cause instanceof InvalidInputError || cause instanceof SyntaxError) return [];
    throw cause;
  }
}

/** Throws `StartError` if the disk refuses a day. */
export function keepPlayerDays(codeFolder: string, days: readonly PlayerDay[]): void {
  const kept = daysIn(codeFolder);
  for (const each of days.filter(({ day }) => !kept.has(day))) {
    makeWithParents(codeFolder);
    publishJson(codeFolder, nameOf(each.day), each);
  }
}

function daysIn(codeFolder: string): ReadonlySet<number> {
  return new Set(namesIn(codeFolder).flatMap((name) => (FILE.test(name) ? Number(FILE.exec(name)?.[1]) : [])));
}

function nameOf(day: number): string {
  return `players-${day}.json`;
}
