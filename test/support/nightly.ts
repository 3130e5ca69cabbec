// What `npm run nightly` tries and `npm test` leaves out, since worlds of real processes are dear.
//
// Such a test shows once more, or at length, what the simulator or another test shows every time.

/** For `skip` of a test: why it does not run now; `false` in `npm test -- --nightly`. */
export const untilNight: string | false = process.env['NIGHTLY'] !== 'yes' && '`npm run nightly` runs it';

/** Counts the days since 1970, so that each day takes another share of a long campaign. */
export const DAY: number = Math.floor(Date.now() / 86_400_000);

/** Returns today's share of the cases: one of so many parts. The night gets all cases. */
export function todaysOf<Case>(cases: readonly Case[], parts: number = cases.length): readonly Case[] {
  return untilNight === false ? cases : cases.filter((_, place) => place % parts === DAY % parts);
}

/** For `skip` of a test that takes long: `npm test` runs it on one of five days, and the night always does. */
export function everyFifthDay(turn: 0 | 1 | 2 | 3 | 4): string | false {
  return untilNight !== false && DAY % 5 !== turn && 'it runs every fifth day, and in `npm run nightly`';
}
