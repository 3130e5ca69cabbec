// Picks some cases of a long list by the commit's hash, so that one commit always runs the same tests.
//
// `tools/test.ts` finds the hash, prints it, and passes it on as `TEST_SAMPLE`.
// Every case of such a list must pass. After you change their subject, run them all with `--sample all`.
import assert from 'node:assert/strict';
import { crc32 } from 'node:zlib';
import { untilNight } from './nightly.ts';

const name = process.env['TEST_SAMPLE'] ?? '';

/** The commit's hash as a number. */
export const SAMPLE: number = crc32(name);

/** Whether this run takes all cases of each list. */
export const isSampleWhole: boolean = name === 'all' || untilNight === false;

/** Returns one of the cases, or all of them if `isSampleWhole`. Throws if there is none. */
export function sampleOf<Case>(cases: readonly Case[]): readonly Case[] {
  assert.ok(cases.length > 0, 'the sample is empty, so this test would show nothing');
  return isSampleWhole ? cases : cases.filter((_, place) => place === SAMPLE % cases.length);
}
