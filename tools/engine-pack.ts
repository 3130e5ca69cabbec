// Packs a build's state machine into one file, which `src/adapters/node/code/engine-thread.ts` loads.
//
// `build-program.ts` packs this release's engine, and `former-engine.ts` that of 0.4.0. Packages stay imports.
import { brotliCompressSync, constants } from 'node:zlib';
import type { OutputChunk } from 'rolldown';

export const DECIDER = 'host/decider';
/** No rule can use these exports, and they would double the pack. */
const NOT_FOR_RULES = /^(?:sim|vite|react)\/|register$/;
/** Each build packs once, so it takes a fast level. */
const QUALITY = 4;

/** `modules` has the text of each chunk, by its file's name. `exported` lists the package's entries. */
export function packEngine(
  modules: ReadonlyMap<string, string>,
  chunks: readonly Pick<OutputChunk, 'fileName' | 'imports'>[],
  exported: readonly string[],
): Uint8Array {
  const imports = new Map(chunks.map(({ fileName, imports }) => [fileName, imports]));
  // Kept code imports the package's exports, and must get them from the engine that runs it.
  const entries = [DECIDER, ...exported.filter((name) => !NOT_FOR_RULES.test(name))];
  const needed = new Set(entries.map((name) => `${name}.js`));
  for (const name of needed) for (const other of imports.get(name) ?? []) needed.add(other);
  return packOf(new Map(modules.entries().filter(([name]) => needed.has(name))), QUALITY);
}

export function packOf(modules: ReadonlyMap<string, string>, quality: number): Uint8Array {
  const texts = Object.fromEntries([...modules.keys()].toSorted().map((name) => [name, modules.get(name)]));
  return brotliCompressSync(JSON.stringify(texts), { params: { [constants.BROTLI_PARAM_QUALITY]: quality } });
}
