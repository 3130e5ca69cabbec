// Resolves imports as Vite and tsc do: without an ending, with `.js` for `.ts`, and by the `paths` of tsconfig.json.
//
// The resolve hooks ask it only after Node.js has failed, so an import that Node.js understands keeps its meaning.
// Kept code records where each import led, so nodes need neither the resolver nor tsconfig.json.
import { createRequire, type ResolveHookSync } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Resolver from 'oxc-resolver';
import { InvalidInputError } from '../../../base/errors.ts';
import { refuseNewCode } from '../../../base/former-code.ts';
import { missingBase } from './tsconfig-bases.ts';

const ENDINGS = ['.ts', '.mts', '.js', '.mjs', '.json'];
const WRITTEN_ENDINGS = { '.js': ['.js', '.ts'], '.mjs': ['.mjs', '.mts'], '.cjs': ['.cjs', '.cts'] };
const NOT_FOUND: readonly unknown[] = [
  'ERR_MODULE_NOT_FOUND',
  'ERR_UNSUPPORTED_DIR_IMPORT',
  'ERR_INVALID_MODULE_SPECIFIER',
  'ERR_PACKAGE_IMPORT_NOT_DEFINED',
];
let library: typeof Resolver | undefined;

/** It remembers what it has read, so each load of a world file makes its own. */
export class BundlerImports {
  readonly #found: (path: string) => void;
  #made: Resolver.ResolverFactory | undefined;

  /** `found` gets each tsconfig.json that counts. */
  constructor(found: (path: string) => void = () => {}) {
    this.#found = found;
  }

  get #resolver(): Resolver.ResolverFactory {
    library ??= createRequire(import.meta.url)('oxc-resolver') as typeof Resolver;
    return (this.#made ??= new library.ResolverFactory({
      tsconfig: 'auto',
      extensions: ENDINGS,
      extensionAlias: WRITTEN_ENDINGS,
      conditionNames: ['node', 'import'],
      nodePath: false,
    }));
  }

  readonly resolve: ResolveHookSync = (specifier, context, next) => {
    try {
      return next(specifier, context);
    } catch (cause) {
      if (!NOT_FOUND.includes(Object(cause).code) || context.parentURL?.startsWith('file:') !== true) throw cause;
      const importer = fileURLToPath(context.parentURL);
      // A damaged tsconfig.json explains the failure better than a missing package does.
      this.optionsFor(importer);
      const path = this.targetOf(specifier, importer);
      if (path === undefined) throw cause;
      return next(pathToFileURL(path).href, context);
    }
  };

  /** Returns the path of the imported file, or `undefined` if there is none. */
  targetOf(specifier: string, importer: string): string | undefined {
    return this.#resolver.resolveFileSync(importer, specifier).path ?? undefined;
  }

  /** Returns the compiler's options for a file. Throws `InvalidInputError` if its tsconfig.json is damaged. */
  optionsFor(path: string): Resolver.TsconfigCompilerOptions {
    const { tsconfigFilePaths: files = [], tsconfig } = this.#settingsFor(path) ?? {};
    for (const file of files) this.#found(file);
    const missing = missingBase(files);
    if (missing !== undefined)
      refuseNewCode(`${missing.file} extends "${missing.base}", which is missing. Install it, or correct "extends".`);
    return tsconfig?.compilerOptions ?? {};
  }

  #settingsFor(path: string): ReturnType<Resolver.ResolverFactory['findTsconfigSync']> {
    const resolver = this.#resolver;
    try {
      return resolver.findTsconfigSync(path);
    } catch (cause) {
      throw new InvalidInputError(`The tsconfig.json of ${path} can't be read. Correct it: ${Object(cause).message}`);
    }
  }
}

/** Lists the files that an import of this path may mean. */
export function withEndings(path: string): readonly string[] {
  const longer = ENDINGS.flatMap((ending) => [path + ending, `${path}/index${ending}`]);
  return [...new Set([path, path.replace(/js$/, 'ts'), ...longer])];
}
