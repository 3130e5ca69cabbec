// Packs the sources of a release's node, with all that they import: `pack-node.ts CHECKOUT COMMIT`. See README.md.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pack } from './archive.ts';

const START = `// One node of this release: \`run-node.ts TOPOLOGY NAME FOLDER\`.
import { runNode } from './src/cli/node.ts';

const [topologyFile = '', name = '', data = ''] = process.argv.slice(2);
await runNode({ topologyFile, name, data, worldFile: undefined, code: undefined, tap: undefined, letsOpenLinks: false });
`;
const [checkout = '', commit = ''] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'bm-node-'));
writeFileSync(join(folder, 'run-node.ts'), START);
for (const file of ['package.json', ...importedBy('src/cli/node.ts')]) cpSync(join(checkout, file), join(folder, file));
pack(folder, `../nodes/${commit}`);
rmSync(folder, { recursive: true });

/** The file itself, and all that it leads to. */
function importedBy(first: string): ReadonlySet<string> {
  const files = new Set([first]);
  for (const file of files) {
    const text = readFileSync(join(checkout, file), 'utf8');
    for (const [, path = ''] of text.matchAll(/(?:from |import\(|import |URL\()'(\.[^']+\.\w+)'/g))
      files.add(join(dirname(file), path));
  }
  return files;
}
