// Writes or checks the file with a world's types.
//
// `write-types.ts` and `dev/dev-types.ts` call it.
// 1. It replaces the file atomically, and only if it generated that file.
// 2. It doesn't touch a file that is up to date, so a game engine's editor doesn't recompile.
import { makeWithParents } from '../../adapters/node/files/process-files.ts';
import { publishFile } from '../../adapters/node/files/publish.ts';
import { readTextFile } from '../../adapters/node/files/text-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { readDescription } from '../../codegen/read-description.ts';
import type { ShownFeature } from '../../wire/calls/world-description.ts';
import { type Language, languageOf } from './languages.ts';

export interface TypesFile {
  /** The absolute paths of the file and its folder. */
  readonly file: string;
  readonly folder: string;
  /** The option that has named the file, for messages. */
  readonly option: string;
  /** The namespace in C#, or the class in GDScript. By default the file keeps its own. */
  readonly name?: string | undefined;
}

export interface Updated {
  readonly state: 'unchanged' | 'written' | 'outdated' | 'missing';
  readonly wasMissing: boolean;
}

/** With `isCheck`, it writes nothing. Throws `StartError` if the file can't be replaced. */
export function updateTypes(out: TypesFile, features: ReadonlyMap<string, ShownFeature>, isCheck: boolean): Updated {
  const language = languageOf(out.file);
  const before = textOf(out, language);
  const text = language.source(features, out.name ?? language.nameIn(before ?? '') ?? language.defaultName);
  const wasMissing = before === undefined;
  if (before === text) return { state: 'unchanged', wasMissing };
  if (isCheck) return { state: wasMissing ? 'missing' : 'outdated', wasMissing };
  if (!wasMissing && before.trim() !== '' && !before.includes(language.mark)) {
    throw new StartError(
      `${out.file} wasn't written by this command, so it stays as it is. Name another file with ${out.option}, or delete this one.`,
    );
  }
  replaceFile(out, text);
  return { state: 'written', wasMissing };
}

/** Writes all features of a description that this release has made. Returns whether the file has changed. */
export function refreshTypes(out: TypesFile, description: unknown): boolean {
  return updateTypes(out, readDescription(description).features, false).state === 'written';
}

function textOf({ file }: TypesFile, { formerMark, mark }: Language): string | undefined {
  // Git on Windows changes line endings, and some editors add a byte order mark.
  const text = readTextFile(file)?.replaceAll('\r\n', '\n');
  return formerMark === undefined ? text : text?.replace(formerMark, mark);
}

function replaceFile({ file, folder, option }: TypesFile, text: string): void {
  try {
    makeWithParents(folder);
    publishFile(file, [text]);
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause)) throw cause;
    throw new StartError(`${file} can't be written (${String(cause.code)}). Name another file with ${option}.`, {
      cause,
    });
  }
}

/** Whether the game's client library lies beside the file. */
export function hasClient({ file, folder }: TypesFile): boolean {
  const { clientFile } = languageOf(file);
  return clientFile !== undefined && readTextFile(`${folder}/${clientFile}`) !== undefined;
}
