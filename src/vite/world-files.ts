// Decides which files Vitest must leave to Node.js: data files, this package, and a world's modules.
//
// `test-plugin.ts` lists it among Vitest's external files. That list takes only patterns, so the class extends `RegExp`.
// A test and a world then share one copy of each such module.
import { readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Maps, levels, tile sets and sheets, as a glob. */
export const DATA_FILES = '**/*.{csv,tsv,tmj,tmx,tsj,ldtk,glb,gltf}';
const DATA_FILE = /\.(?:[ct]sv|tm[jx]|ldtk)$/i;
const MODEL_FILE = /\.gl(?:b|tf)$/i;
const CODE_FILE = /\.m?[jt]s$/;
const TEST_FILE = /[.-](?:test|spec)\.[cm]?[jt]s$/;
const IMPORT = /^\s*(?:import|export)\b(?!\s+type\b)(?:[^'";=]*?\bfrom)?\s*['"]([^'"\n]+)['"]/gm;
const FOR_FEATURES: readonly string[] = ['bluemarble', 'bluemarble/feature'];
/** A linked package lies outside of `node_modules`, and Vitest would load a second copy of it. */
const OURS = fileURLToPath(new URL('..', import.meta.url)).replaceAll('\\', '/');

/** Resolves an import as Vite does. */
export type Resolver = (specifier: string, importer?: string) => Promise<{ readonly id: string } | null>;

export class WorldFiles extends RegExp {
  /** Gets each file of the studio's world once. */
  found: (file: string) => void = () => {};
  /** Whether the studio's config makes a file an asset. A page's model then stays a URL. */
  isAsset: (file: string) => boolean = () => false;
  readonly #files = new Set<string>();
  #resolve: Resolver = () => Promise.resolve(null);

  constructor() {
    super(DATA_FILE);
  }

  override test(file: string): boolean {
    if (MODEL_FILE.test(file)) return !this.isAsset(file);
    if (DATA_FILE.test(file) || file.startsWith(OURS)) return true;
    // A test may build a world of its own from a feature that the world file doesn't import.
    if (!TEST_FILE.test(file) && importsOf(file).some((each) => FOR_FEATURES.includes(each))) void this.#add(file);
    return this.#files.has(file) && CODE_FILE.test(file);
  }

  /** Adds the world file, if it exists, and all that it imports. */
  async follow(world: string, resolve: Resolver): Promise<void> {
    this.#resolve = resolve;
    await this.#addImport(world);
  }

  async #addImport(specifier: string, importer?: string): Promise<void> {
    // Node.js reports a broken import when a test loads it.
    const found = await this.#resolve(specifier, importer).catch(() => null);
    if (found !== null && isStudios(found.id)) await this.#add(found.id);
  }

  async #add(file: string): Promise<void> {
    if (this.#files.has(file)) return;
    this.#files.add(file);
    this.found(file);
    await Promise.all(importsOf(file).map((specifier) => this.#addImport(specifier, file)));
  }
}

function isStudios(file: string): boolean {
  if (file.includes('/node_modules/') || file.startsWith(OURS) || file.includes('\0')) return false;
  return statSync(file, { throwIfNoEntry: false })?.isFile() === true;
}

function importsOf(file: string): readonly string[] {
  if (!CODE_FILE.test(file) || !isStudios(file)) return [];
  return Array.from(readFileSync(file, 'utf8').matchAll(IMPORT), ([, specifier = '']) => specifier);
}
