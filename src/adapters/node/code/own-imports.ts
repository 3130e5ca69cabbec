// Records a studio's imports of this package by the export's name, so that kept code doesn't depend on our folders.
//
// `kept-module.ts` calls it. Only `package.json` says which file an export has today.
import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { StartError } from '../start-error.ts';
import { exportOfKeptPath } from './frozen/kept-paths.ts';
import { type ModuleSource, OURS } from './import-trace.ts';

export interface OwnImport {
  /** Such as `bluemarble/stock`. Releases up to 0.3.0 don't write it, and only a clone can import a file without one. */
  readonly export?: string;
  /** The module's path in the package. */
  readonly ours: string;
}

interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

let urlsByExport: ReadonlyMap<string, string> | undefined;

/** `url` is the address of one of this package's modules. */
export function ownImportOf(url: string): OwnImport {
  const path = url.slice(OURS.length);
  const [name] = exportedUrls()
    .entries()
    .find(([, each]) => each === url) ?? [undefined];
  return name === undefined ? { ours: path } : { export: name, ours: path };
}

/** Throws `StartError` for an export that this release lacks. */
export function urlOfOwnImport({ ours, export: name = exportOfKeptPath(ours) }: OwnImport): string {
  const url = name === undefined ? urlOf(ours) : exportedUrls().get(name);
  if (url !== undefined) return url;
  throw new StartError(
    `This world's code imports ${name}, which this release lacks. Start it with a newer BlueMarble.`,
  );
}

/** Returns the path of a module that the code imports from another copy of this package, if there is one. */
export function secondCopyIn(sources: readonly ModuleSource[]): string | undefined {
  const imports = sources.flatMap((source) => [...source.imports]);
  const [, url] = imports.find(([name, url]) => /^bluemarble(\/|$)/.test(name) && !url.startsWith(OURS)) ?? [];
  return url && fileURLToPath(url);
}

function exportedUrls(): ReadonlyMap<string, string> {
  if (urlsByExport !== undefined) return urlsByExport;
  const { exports } = JSON.parse(readFileSync(new URL('../package.json', OURS), 'utf8')) as Manifest;
  const urls = Object.entries(exports).flatMap(([entry, files]) =>
    typeof files === 'string'
      ? []
      : [[`bluemarble${entry.slice(1)}`, urlOf(files.default.replace('./dist/', ''))] as const],
  );
  return (urlsByExport = new Map(urls));
}

/** Sources and builds use the same paths, with different endings. */
function urlOf(path: string): string {
  return new URL(path.replace(/\.[jt]s$/, extname(import.meta.url)), OURS).href;
}
