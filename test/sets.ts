// Divides the test files into the quick set of `npm test` and the long set of `npm test -- --long`. CI runs both.
//
// To move a file, add or remove its line here. `npm test -- --times PATTERN` prints what it costs.
// The quick set may need only Node.js, because CI installs Debian's packages while it runs.
import { crc32 } from 'node:zlib';

export type TestSet = 'quick' | 'long';

export const PROCESSES = 'test/processes/';

/** Files with real processes are in the long set, except these. */
export const QUICK_PROCESSES: readonly string[] = [
  'test/processes/client.test.ts',
  'test/processes/disk.test.ts',
  'test/processes/planted.test.ts',
  'test/processes/traces.test.ts',
  'test/processes/typed-client.test.ts',
];

/** All other files are in the quick set, except those whose path begins with one of these. */
export const LONG_PURE: readonly string[] = [
  'examples/homestead/',
  // It needs Mono.
  'test/host/catalogue-calls.test.ts',
  'test/services/gateway/home-calls.test.ts',
  'test/sim/agreement.test.ts',
  'test/sim/backup/',
  'test/sim/every-part/',
  'test/sim/failed-plans.test.ts',
];

/** Each of these takes up to three minutes on a slow machine. So the long set runs only one of them for a commit. */
export const SAMPLED_FILES: readonly string[] = [
  'test/processes/bans.test.ts',
  'test/processes/erasing.test.ts',
  'test/processes/gateway-folder.test.ts',
  'test/processes/hanging-rules.test.ts',
  'test/processes/machines.test.ts',
  'test/processes/newest-lines.test.ts',
  'test/processes/old-history.test.ts',
  'test/processes/outside-calls.test.ts',
  'test/processes/sim.test.ts',
  'test/processes/twin.test.ts',
  'test/processes/undo.test.ts',
];

/** Returns the files that the long set skips. `sample` is a commit's hash, or `all`. */
export function skippedFiles(sample: string): readonly string[] {
  return sample === 'all' ? [] : SAMPLED_FILES.toSpliced(crc32(sample) % SAMPLED_FILES.length, 1);
}

/** `path` begins at the project's root, and has slashes. */
export function setOf(path: string): TestSet {
  if (path.startsWith(PROCESSES)) return QUICK_PROCESSES.includes(path) ? 'quick' : 'long';
  return LONG_PURE.some((start) => path.startsWith(start)) ? 'long' : 'quick';
}

/** `--part` divides the chosen files further. Parts count from 1. */
export type Part = readonly [part: number, parts: number];

export function partOf(text: string): Part {
  const [, part = 0, parts = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (part < 1 || part > parts) throw new Error('--part takes a part and the number of parts, such as 2/12');
  return [part, parts];
}

export function isInPart(fileIndex: number, [part, parts]: Part): boolean {
  return fileIndex % parts === part - 1;
}
