// A studio's module as it was when it was kept, with all that it imports: loadable for ever after.
//
// A log that was begun under some code is replayed by that code, whatever the studio's files say by then.
// The host keeps them in the world's folder, one folder for each digest; the nodes load them.
// Imports of this package are not kept: they lead to the one that runs, whose face therefore only grows.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { API_LEVEL, atApiLevel, FIRST_API_LEVEL } from '../../base/api-level.ts';
import { decodeText, encodingOf, makeWithParents, removeFolder, setAside } from './process-files.ts';
import { guardRules, type ModuleSource, OURS } from './module-file.ts';
import { publishFile, syncFolder } from './publish.ts';
import { StartError } from './start-error.ts';

const CONTENTS = 'module.json';
/** Says more of the module, and may come later than it, or anew. */
export const DESCRIPTION = 'calls.json';
const load: (path: string) => unknown = createRequire(import.meta.url);

/** Each file by the name that it was kept under; the first one is the module itself. */
interface Contents {
  /** Absent in code that was kept before there were levels. */
  readonly apiLevel?: number;
  readonly files: readonly {
    readonly name: string;
    readonly format: string | undefined;
    /** By what the import says: a kept file, or one of this package's by its path. */
    readonly imports: Readonly<Record<string, { readonly kept: string } | { readonly ours: string }>>;
  }[];
}

/** A kept module on its way to another machine. */
export interface PackedModule {
  readonly digest: string;
  /** In Base64, by name. */
  readonly files: Readonly<Record<string, string>>;
}

/** Keeps a module under its digest, whole or not at all; does nothing where it is kept already. */
export function keepModule(folder: string, digest: string, sources: readonly ModuleSource[]): void {
  if (keptModules(folder).includes(digest)) return;
  const nameOf = new Map(sources.map(({ url }, place) => [url, `${place}${extname(fileURLToPath(url))}`]));
  const files = sources.map(({ url, format, imports }) => ({
    name: nameOf.get(url) ?? '',
    format,
    imports: Object.fromEntries(
      [...imports].map(([specifier, target]) => {
        const kept = nameOf.get(target);
        return [specifier, kept === undefined ? { ours: target.slice(OURS.length) } : { kept }];
      }),
    ),
  }));
  const texts = sources.map(({ url, text }) => {
    return [nameOf.get(url) ?? '', encodingOf(text) === 'utf-8' ? text : decodeText(text)] as const;
  });
  keepWhole(folder, digest, [...texts, [CONTENTS, `${JSON.stringify({ apiLevel: API_LEVEL, files }, null, 2)}\n`]]);
}

/** All files that are kept under a digest, in Base64, for another machine to keep. */
export function packKept(folder: string, digest: string): PackedModule {
  const home = join(folder, digest);
  const files = readdirSync(home).map((name) => [name, readFileSync(join(home, name)).toString('base64')]);
  return { digest, files: Object.fromEntries(files) as PackedModule['files'] };
}

/** A mark of the description that lies beside a kept module: another one has another mark. `undefined` if there is none. */
export function descriptionMark(folder: string, digest: string): string | undefined {
  const path = join(folder, digest, DESCRIPTION);
  return existsSync(path) ? createHash('sha256').update(readFileSync(path)).digest('hex') : undefined;
}

/** Keeps what another machine has packed, whole or not at all; of a module that is here, its description. Throws `StartError` for names that no module is kept by. */
export function unpackKept(folder: string, { digest, files }: PackedModule): void {
  const strange = [digest, ...Object.keys(files)].find((name) => !/^\w[\w.-]*$/.test(name));
  if (strange !== undefined)
    throw new StartError(`Another machine has sent code under the name ${JSON.stringify(strange)}: it is not kept.`);
  if (keptModules(folder).includes(digest)) {
    const description = files[DESCRIPTION];
    if (description !== undefined)
      publishFile(join(folder, digest, DESCRIPTION), [Buffer.from(description, 'base64')], 0o600);
    return;
  }
  keepWhole(
    folder,
    digest,
    Object.entries(files).map(([name, bytes]) => [name, Buffer.from(bytes, 'base64')]),
  );
}

function keepWhole(folder: string, digest: string, files: readonly (readonly [string, string | Uint8Array])[]): void {
  const draft = `${digest}.draft`;
  removeFolder(join(folder, draft));
  makeWithParents(join(folder, draft));
  for (const [name, content] of files) publishFile(join(folder, draft, name), [content], 0o600);
  setAside(folder, draft, digest);
  syncFolder(folder);
}

/** The digests of all that is kept there. */
export function keptModules(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => !name.includes('.'));
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return [];
    throw cause;
  }
}

/**
 * What the module exports, at once: a log may need it in the middle of its replay. Throws `StartError` when it
 * is not kept there, or can't be loaded so; a module that awaits something on its top level can't.
 */
export function loadKept(folder: string, digest: string): Readonly<Record<string, unknown>> {
  const home = join(folder, digest);
  const { apiLevel = FIRST_API_LEVEL, files } = contentsOf(home);
  const hrefOf = (name: string): string => pathToFileURL(join(home, name)).href;
  const byUrl = new Map(files.map((file) => [hrefOf(file.name), file]));
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const target = byUrl.get(context.parentURL ?? '')?.imports[specifier];
      if (target === undefined) return next(specifier, context);
      const url = 'kept' in target ? hrefOf(target.kept) : new URL(asHere(target.ours), OURS).href;
      return { url, shortCircuit: true };
    },
    load(url, context, next) {
      const format = byUrl.get(url)?.format;
      return next(url, format === undefined ? context : { ...context, format });
    },
  });
  guardRules();
  try {
    return atApiLevel(apiLevel, () => load(join(home, files[0]?.name ?? ''))) as Readonly<Record<string, unknown>>;
  } catch (cause) {
    throw new StartError(`The code kept in ${home} can't be loaded: ${String(cause)}`, { cause });
  } finally {
    hooks.deregister();
  }
}

/** A module of this package has the same place in the sources and as it is built, with the ending of either. */
function asHere(place: string): string {
  return place.replace(/\.[jt]s$/, extname(import.meta.url));
}

function contentsOf(home: string): Contents {
  try {
    return JSON.parse(readFileSync(join(home, CONTENTS), 'utf8')) as Contents;
  } catch (cause) {
    throw new StartError(
      `${join(home, CONTENTS)} can't be read, and logs of this world need that code: restore the folder.`,
      { cause },
    );
  }
}
