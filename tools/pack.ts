// Builds the published package: JavaScript and types in `dist`, and the documents, in one archive.
//
// `npm run pack` puts the archive into the root; `bluemarble new` and the test of the package put it elsewhere. The private
// root stays as it is: what is published is staged in a folder of its own, with a manifest of its own.
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { buildAll } from './build.ts';
import { publishedSources, unlinkUnpublished } from './published-documents.ts';
import { type Manifest, publishedManifest } from './published-manifest.ts';

const ROOT: string = join(import.meta.dirname, '..');
const { runNpm } = createRequire(import.meta.url)('../bin/find-node.cjs') as {
  readonly runNpm: (words: readonly string[], folder: string) => string | undefined;
};

/** Returns the path of the archive, which it leaves in `folder`. Throws when a step fails. */
export async function packInto(folder: string): Promise<string> {
  const stage = mkdtempSync(join(tmpdir(), 'bluemarble-pack-'));
  try {
    const manifest = stageSources(stage);
    await buildAll(join(stage, 'dist'));
    const hindrance = runNpm(['pack', '--pack-destination', folder], stage);
    if (hindrance !== undefined) throw new Error(`npm pack failed: ${hindrance}`);
    return join(folder, `${manifest.name}-${manifest.version}.tgz`);
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
}

/** Fills `stage` with all of the package that needs no build. */
export function stageSources(stage: string): Manifest {
  const manifest = publishedManifest();
  for (const path of publishedSources(manifest)) cpSync(join(ROOT, path), join(stage, path), { recursive: true });
  writeFileSync(join(stage, 'package.json'), JSON.stringify(manifest, undefined, 2));
  unlinkUnpublished(stage, manifest);
  return manifest;
}

if (import.meta.main) console.log(await packInto(resolve(process.argv[2] ?? ROOT)));
