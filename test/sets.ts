// Divides the test files into the quick set of `npm test` and the long set of `npm test -- --long`. CI runs both.
//
// To move a file, add or remove its line here. `npm test -- --times PATTERN` prints what it costs.
// The quick set may need only Node.js, because CI installs Debian's packages while it runs.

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
