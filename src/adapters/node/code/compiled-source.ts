// Compiles a studio's module if Node.js can't run it as written: it has an enum, for example, or a bundler's imports.
//
// The load hooks and the game's page call it. A world keeps the result, and counts it in the digest. So a newer compiler
// can't change a replay. All other modules stay as they are, and keep their digests.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire, isBuiltin, stripTypeScriptTypes } from 'node:module';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TsconfigCompilerOptions } from 'oxc-resolver';
import type * as Transformer from 'oxc-transform';
import { InvalidInputError } from '../../../base/errors.ts';
import { isLoadingFormerCode } from '../../../base/former-code.ts';
import type { BundlerImports } from './bundler-imports.ts';
import { plainText } from './code-digest.ts';
import { importsIn, treeOf } from './syntax-tree.ts';
import { withoutWarnings } from './without-warnings.ts';
import { originComment } from './written-source.ts';

/** It also matches in comments and strings, but spares most files the parser. */
const QUOTED_IMPORT = /(?<=\b(?:from|import)\s*['"])[^'"\n]+/g;
/** For these targets, tsc assigns a class's fields in its constructor. */
const OLD_TARGET = /^es(?:\d|201\d|202[01])$/i;
const CLASS = /\bclass\b/;
let library: typeof Transformer | undefined;

/** Returns an ES module, or `undefined` if Node.js runs the file itself. Throws `InvalidInputError`. */
export function compiledSource(url: string, imports: BundlerImports): string | undefined {
  if (!/^file:[^?]*\.m?[jt]s(?:\?|$)/.test(url) || url.includes('/node_modules/')) return undefined;
  const path = fileURLToPath(url);
  if (!existsSync(path)) return undefined;
  const written = textOf(path);
  if (!needsCompiler(written, url) && !hasAssignedFields(path, written, imports)) return undefined;
  const { code, mappings } = compile(path, written, imports.optionsFor(path));
  // The digest must change if tsconfig.json leads an import to another file.
  const targets = bundlersImports(code, url)
    .flatMap((specifier) => imports.targetOf(specifier, path) ?? [])
    .map((target) => relative(dirname(path), target).replaceAll(sep, '/'));
  return `${code}// ${JSON.stringify(targets)}${originComment({ text: written, mappings })}`;
}

/** Returns the JavaScript that Node.js makes of TypeScript. Throws where it can't. */
export function strippedTypes(written: string): string {
  return withoutWarnings(() => stripTypeScriptTypes(written));
}

function needsCompiler(written: string, url: string): boolean {
  // V8 would call a decorator an invalid token, and name no file.
  if (/^\s*@\w/m.test(written) && treeOf(written, true) === undefined) return true;
  try {
    return bundlersImports(fileURLToPath(url).endsWith('ts') ? strippedTypes(written) : written, url).length > 0;
  } catch (cause) {
    if (Object(cause).code === 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX') return true;
    // Node.js reports a syntax error itself, with its place.
    if (Object(cause).code === 'ERR_INVALID_TYPESCRIPT_SYNTAX') return false;
    throw cause;
  }
}

/** Node.js always defines a class's fields. A stored world that ran so keeps its digest. */
function hasAssignedFields(path: string, written: string, imports: BundlerImports): boolean {
  const hasClass = path.endsWith('ts') && CLASS.test(written);
  return hasClass && !isLoadingFormerCode() && assignsFieldsWith(imports.optionsFor(path));
}

function assignsFieldsWith({ useDefineForClassFields, target = '' }: TsconfigCompilerOptions): boolean {
  return !(useDefineForClassFields ?? !OLD_TARGET.test(target));
}

function compile(path: string, written: string, options: TsconfigCompilerOptions): { code: string; mappings: string } {
  library ??= createRequire(import.meta.url)('oxc-transform') as typeof Transformer;
  const assignsFields = path.endsWith('ts') && assignsFieldsWith(options);
  const { code, map, errors, helpersUsed } = library.transformSync(path, written, {
    sourceType: 'module',
    sourcemap: true,
    assumptions: { setPublicClassFields: assignsFields },
    decorator: { legacy: true },
    typescript: {
      onlyRemoveTypeImports: options.verbatimModuleSyntax === true,
      removeClassFieldsWithoutInitializer: assignsFields,
    },
  });
  const [error] = errors;
  if (error !== undefined) {
    const line = Buffer.from(written)
      .subarray(0, error.labels[0]?.start ?? 0)
      .toString()
      .split('\n').length;
    throw new InvalidInputError(`${path}:${line}: ${error.message} ${error.helpMessage ?? ''}`.trim());
  }
  if (Object.keys(helpersUsed).length > 0)
    throw new InvalidInputError(`${path} uses a decorator, which servers can't run. Call its function instead.`);
  return { code, mappings: map?.mappings ?? '' };
}

/** Lists the imports that Node.js can't resolve. */
function bundlersImports(script: string, url: string): readonly string[] {
  const needsBundler = (specifier: string): boolean => !isNodesImport(specifier, url);
  return script.match(QUOTED_IMPORT)?.some(needsBundler) ? importsIn(script).filter(needsBundler) : [];
}

function isNodesImport(specifier: string, url: string): boolean {
  if (isBuiltin(specifier) || /^(?:#|\/|\w+:|bluemarble(?:\/|$))/.test(specifier)) return true;
  if (specifier.startsWith('.')) {
    const target = new URL(specifier, url);
    return existsSync(target) && statSync(target).isFile();
  }
  if (packagePlaces(specifier, url).some((folder) => existsSync(folder))) return true;
  // A package may import itself by its name.
  return ownPackage(dirname(fileURLToPath(url))) === packageOf(specifier);
}

function ownPackage(folder: string): unknown {
  const manifest = join(folder, 'package.json');
  if (existsSync(manifest)) return JSON.parse(textOf(manifest)).name;
  return dirname(folder) === folder ? undefined : ownPackage(dirname(folder));
}

function textOf(path: string): string {
  return Buffer.from(plainText(readFileSync(path))).toString();
}

/** Lists the folders in which Node.js looks for an imported package. */
export function packagePlaces(specifier: string, parentUrl: string): readonly string[] {
  return (createRequire(parentUrl).resolve.paths(specifier) ?? []).map((folder) => join(folder, packageOf(specifier)));
}

function packageOf(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}
