// Marks the tests that only the whole suite runs: `npm test -- --nightly`. `npm run nightly` runs it.
//
// Such a test repeats, at length or with real processes, what another test shows for every commit.

export const ONLY_AT_NIGHT = '`npm test -- --nightly` runs it';

/** For `skip` of a test: why it doesn't run now. It's `false` in the whole suite. */
export const untilNight: string | false = process.env['NIGHTLY'] !== 'yes' && ONLY_AT_NIGHT;
