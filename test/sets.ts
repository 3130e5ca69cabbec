// Divides the test files into the quick set of `npm test` and the long set of `npm test -- --long`. CI runs both.
//
// `npm test -- --unit --times` measures the pure files, and lists the slow ones in `slow-files.txt`.
// The quick set may need only Node.js, because CI installs Debian's packages while it runs.
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { crc32 } from 'node:zlib';

export type TestSet = 'quick' | 'long';

export const PROCESSES = 'test/processes/';

/** The checks of the whole tree. Each has a process of its own. */
export const CHECKS: readonly string[] = ['test/types.test.ts', 'test/checks.test.ts', 'test/page-types.test.ts'];

/** The quick set has these whatever they cost: a real world through a kill, and a simulated game. */
export const ALWAYS_QUICK: readonly string[] = [
  'test/processes/client/typed-client.test.ts',
  'examples/auction.test.ts',
];

/** The long set has each other file whose path begins with one of these. */
export const ALWAYS_LONG: readonly string[] = [
  PROCESSES,
  'test/page-types.test.ts',
  'examples/homestead/',
  // It needs Mono.
  'test/host/catalogue-calls.test.ts',
  // The commit's hash picks their cases, so their times vary.
  'test/sim/backup/',
  'test/sim/every-part/',
  'test/sim/failed-plans.test.ts',
];

export const SLOW_LIST: string = join(import.meta.dirname, 'slow-files.txt');
export const SLOW_FILES: ReadonlySet<string> = new Set(readFileSync(SLOW_LIST, 'utf8').match(/\S+/g));

/** Each of these takes up to three minutes on a slow machine. So the long set runs only one of them for a commit. */
export const SAMPLED_FILES: readonly string[] = [
  'test/processes/sanctions/bans.test.ts',
  'test/processes/sanctions/erasing.test.ts',
  'test/processes/machines/gateway-folder.test.ts',
  'test/processes/code/hanging-rules.test.ts',
  'test/processes/machines/machines.test.ts',
  'test/processes/history/newest-lines.test.ts',
  'test/processes/upgrade/old-history.test.ts',
  'test/processes/staff/outside-calls.test.ts',
  'test/processes/realms/realm-life.test.ts',
  'test/processes/sim/sim.test.ts',
  'test/processes/dev/twin.test.ts',
  'test/processes/undo/undo.test.ts',
];

/** These take over half a minute of a slow core, and each pair about the same. A commit runs one file of each pair. */
export const PAIRED_FILES: readonly (readonly string[])[] = [
  ['test/processes/manual/learning-path.test.ts', 'test/processes/templates/pack.test.ts'],
  ['test/processes/features/agreement.test.ts', 'test/sim/agreement.test.ts'],
  ['test/processes/upgrade/released.test.ts', 'test/processes/csharp/csharp.test.ts'],
  ['test/processes/repair/advice.test.ts', 'test/sim/play/chosen-stock.test.ts'],
  ['test/processes/realms/channels.test.ts', 'test/authoring/maps/channels.test.ts'],
  ['test/processes/growth/sharded-examples.test.ts', 'test/services/gateway/home-calls.test.ts'],
  ['test/processes/code/sealed-code.test.ts', 'test/processes/dev/dev.test.ts'],
  ['test/processes/quest/quest-cut-off.test.ts', 'test/sim/realms/cut-off.test.ts'],
  ['test/processes/publish/publish-absent.test.ts', 'test/processes/zones/zoned-rollback.test.ts'],
  ['test/processes/csharp/csharp-engines.test.ts', 'test/processes/csharp/vectors-csharp.test.ts'],
  ['test/processes/quest/quest-town.test.ts', 'test/sim/simulate/large-map.test.ts'],
  ['test/sim/realms/door.test.ts', 'test/sim/realms/travel.test.ts'],
  ['test/authoring/region-goods/drawn-orders.test.ts', 'test/authoring/action/impulses.test.ts'],
];

/** Returns the files that the long set skips. `sample` is a commit's hash, or `all`. */
export function skippedFiles(sample: string): readonly string[] {
  if (sample === 'all') return [];
  return [SAMPLED_FILES, ...PAIRED_FILES].flatMap((files) => files.toSpliced(crc32(sample) % files.length, 1));
}

/** `path` begins at the project's root, and has slashes. */
export function setOf(path: string): TestSet {
  if (ALWAYS_QUICK.includes(path)) return 'quick';
  return SLOW_FILES.has(path) || ALWAYS_LONG.some((start) => path.startsWith(start)) ? 'long' : 'quick';
}

/** Returns the test file or the folder of tests that `--changed` adds for a changed file. */
export function testsOf(changed: string): string {
  if (changed.endsWith('.test.ts')) return changed;
  if (changed.startsWith('docs/')) return 'test/manual/';
  const folders = posix.dirname(changed).split('/');
  if (folders[0] === 'examples') return `${folders.slice(0, 2).join('/')}/`;
  if (folders[0] !== 'src' || folders.length === 1) return changed;
  // Not every subfolder has a folder of tests.
  while (folders.length > 2 && !existsSync(join(import.meta.dirname, ...folders.slice(1)))) folders.pop();
  return `test/${folders.slice(1).join('/')}/`;
}

/** Whether a run has this file. `chosen` has names of sets, and results of `testsOf`. */
export function isChosen(path: string, chosen: readonly string[]): boolean {
  return chosen.some((each) => each === setOf(path) || path.startsWith(each));
}

/** `--part` divides the chosen files further. Parts count from 1. */
export type Part = readonly [part: number, parts: number];

export function partOf(text: string): Part {
  const [, part = 0, parts = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (part < 1 || part > parts) throw new Error('--part takes a part and the number of parts, such as 2/12');
  return [part, parts];
}

/** A file keeps its part when others come or go. Otherwise a fix could move a failed file into a part that has passed. */
export function isInPart(path: string, [part, parts]: Part): boolean {
  return crc32(path) % parts === part - 1;
}
