// Packs the sources of a release, and the tool that builds its program: `pack-node.ts CHECKOUT COMMIT`. See README.md.
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pack } from './archive.ts';

const [checkout = '', commit = ''] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'bm-node-'));
for (const path of ['package.json', 'src', 'tools/build-program.ts']) {
  cpSync(join(checkout, path), join(folder, path), { recursive: true });
}
pack(folder, `../nodes/${commit}`);
rmSync(folder, { recursive: true });
