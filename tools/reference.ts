// Writes the reference pages whose facts stand in the sources: commands, exports, metrics, limits and stock calls.
//
// `npm run reference` writes them, and test/checks.test.ts compares. A page that also has sentences by hand marks the
// generated parts: `<!-- metrics -->` up to `<!-- end -->`.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandsPage } from './reference/commands.ts';
import { exportsPage } from './reference/exports.ts';
import { sourcesIn, withLimits } from './reference/limits.ts';
import { metricsTable } from './reference/metrics.ts';
import { rolesTable } from './reference/staff-roles.ts';
import { callTables } from './reference/stock-calls.ts';

const ROOT: string = join(import.meta.dirname, '..');
const LIMITS = ['docs/reference/limits.md', 'docs/reference/limit-reached.md'];
const PART = /^(<!-- ([\w ]+) -->\n)[^]*?^(<!-- end -->)$/gm;

/** Each page as it must be, by its path. */
export function referencePages(): ReadonlyMap<string, string> {
  const parts = new Map([['metrics', metricsTable()], ['staff roles', rolesTable()], ...callTables()]);
  const sources = sourcesIn(ROOT);
  return new Map([
    ['docs/reference/cli.md', commandsPage()],
    ['docs/reference/feature-api.md', exportsPage(ROOT)],
    ...LIMITS.map((path) => [path, withLimits(readFileSync(join(ROOT, path), 'utf8'), sources)] as const),
    ...['monitoring', 'protocol', 'staff-roles', 'stock-features'].map((name) =>
      filled(`docs/reference/${name}.md`, parts),
    ),
  ]);
}

function filled(path: string, parts: ReadonlyMap<string, string>): [string, string] {
  const text = readFileSync(join(ROOT, path), 'utf8').replace(
    PART,
    (_all, begin: string, name: string, end: string) => {
      const part = parts.get(name);
      if (part === undefined)
        throw new Error(`${path} wants a part "${name}", and there are ${[...parts.keys()].join(', ')}`);
      return `${begin}\n${part}\n${end}`;
    },
  );
  return [path, text];
}

if (process.argv[1] === import.meta.filename) {
  for (const [path, text] of referencePages()) writeFileSync(join(ROOT, path), text);
}
