// Divides the test files into the quick set, the long set, and the files that run only for their subject.
//
// `npm test -- --unit --times` measures the pure files, and lists the slow ones in `slow-files.txt`.
// The quick set may need only Node.js, because CI installs Debian's packages while it runs.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

export type TestSet = 'quick' | 'long' | 'subject';

export const ROOT: string = join(import.meta.dirname, '..');
export const PROCESSES = 'test/processes/';

/** The checks of the whole tree. Each has a process of its own. */
export const CHECKS: readonly string[] = ['test/types.test.ts', 'test/checks.test.ts', 'test/page-types.test.ts'];

/** The quick set has these whatever they cost: a real world through a kill, and a simulated game. */
export const ALWAYS_QUICK: readonly string[] = [
  'test/processes/client/typed-client.test.ts',
  'examples/auction.test.ts',
];

/** The long set has these files with real processes. They cover what every world needs. */
export const LONG_PROCESSES: readonly string[] = [
  'accounts/accounts',
  'client/browser-bundle',
  'cli/cli',
  'client/client',
  'client/live-typescript',
  'client/vectors-typescript',
  'code/kept-reads',
  'code/rule-guard',
  'engines/log-etcd',
  'features/mistakes',
  'gateway/http',
  'gateway/http-calls',
  'gateway/players',
  'godot/vectors-godot',
  'manual/traces',
  'node/built-threads',
  'node/children',
  'node/control',
  'node/data-folder',
  'node/disk',
  'node/node',
  'node/small-world',
  'node/up',
  'peers/peers',
  'restore/restore',
  'sim/planted',
  'upgrade/released',
  'upgrade/world-life',
].map((name) => `${PROCESSES}${name}.test.ts`);

/** The long set has the slow pure files, and each other file whose path begins with one of these. */
export const ALWAYS_LONG: readonly string[] = [
  ...LONG_PROCESSES,
  'test/page-types.test.ts',
  'examples/homestead/',
  // It needs Mono.
  'test/host/catalogue-calls.test.ts',
  // The commit's hash picks their cases, so their times vary.
  'test/sim/backup/',
  'test/sim/every-part/',
  'test/sim/failed-plans.test.ts',
];

/** These pure files would make the long set too slow, so they run only for their subject. */
export const TOO_SLOW: readonly string[] = [
  'examples/godot/',
  'test/authoring/action/impulses.test.ts',
  'test/authoring/maps/channels.test.ts',
  'test/authoring/maps/heights.test.ts',
  'test/authoring/maps/level-simulated.test.ts',
  'test/authoring/pending/all-rules-wait.test.ts',
  'test/authoring/region-goods/drawn-orders.test.ts',
  'test/authoring/settings/calendar.test.ts',
  'test/authoring/settings/faults.test.ts',
  'test/authoring/settings/realms.test.ts',
  'test/client/level-figures.test.ts',
  'test/client/levels.test.ts',
  'test/manual/template-realms.test.ts',
  'test/manual/where-rules-run.test.ts',
  'test/services/gateway/home-calls.test.ts',
  'test/sim/agreement.test.ts',
  'test/sim/play/chosen-stock.test.ts',
  'test/sim/realms/',
  'test/sim/simulate/large-map.test.ts',
  'test/sim/steps/',
  'test/sim/twin/',
  'test/stock/purchases/faults.test.ts',
  'test/stock/purchases/losses.test.ts',
  'test/stock/purchases/orders.test.ts',
  'test/stock/seasons/losses.test.ts',
  'test/stock/seasons/realms.test.ts',
  'test/stock/seasons/seeds.test.ts',
];

export const SLOW_LIST: string = join(import.meta.dirname, 'slow-files.txt');
export const SLOW_FILES: ReadonlySet<string> = new Set(readFileSync(SLOW_LIST, 'utf8').match(/\S+/g));

/** Returns the files of a folder and its subfolders. Like all paths here, they begin at `ROOT` and have slashes. */
export function filesIn(folder: string): readonly string[] {
  if (!existsSync(join(ROOT, folder))) return [];
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === 'node_modules') return [];
    return entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : [`${folder}/${entry.name}`];
  });
}

export const TEST_FILES: readonly string[] = ['test', 'examples']
  .flatMap(filesIn)
  .filter((path) => path.endsWith('.test.ts'))
  .sort();

export function isPure(path: string): boolean {
  return !CHECKS.includes(path) && !path.startsWith(PROCESSES);
}

export function setOf(path: string): TestSet {
  const isIn = (starts: readonly string[]): boolean => starts.some((start) => path.startsWith(start));
  if (ALWAYS_QUICK.includes(path)) return 'quick';
  if (isIn(ALWAYS_LONG)) return 'long';
  if (SLOW_FILES.has(path)) return isIn(TOO_SLOW) ? 'subject' : 'long';
  return path.startsWith(PROCESSES) ? 'subject' : 'quick';
}

export function filesOf(set: TestSet): readonly string[] {
  return TEST_FILES.filter((path) => setOf(path) === set);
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
