// The languages in which BlueMarble writes a world's types.
//
// `types-file.ts` and `write-types.ts` treat them alike. A file's ending says which language it has.
import { GENERATED_MARK, namespaceIn, worldSource } from '../../codegen/csharp/world-source.ts';
import { classNameIn, GDSCRIPT_MARK, gdscriptSource } from '../../codegen/gdscript/world-script.ts';
import type { ShownFeature } from '../../wire/calls/world-description.ts';

export interface Language {
  /** The command that writes it from a world file, for messages. */
  readonly command: string;
  /** A generated file has this text. */
  readonly mark: string;
  /** Files that 0.4.0 and earlier releases wrote have this mark. It alone doesn't make such a file outdated. */
  readonly formerMark?: RegExp;
  /** The namespace or class of a new file. */
  readonly defaultName: string;
  /** Returns the namespace or class of a generated file. */
  nameIn(text: string): string | undefined;
  source(features: ReadonlyMap<string, ShownFeature>, name: string): string;
  /** Says how a game gets the client library that lies in this folder. */
  advice(folder: string): string;
  /** A game that has this file beside its types needs no advice. */
  readonly clientFile?: string;
}

const CSHARP: Language = {
  command: '`bluemarble feature types --csharp world.ts`',
  mark: GENERATED_MARK,
  formerMark: /\/\/ Written by .bluemarble types --csharp.\./,
  defaultName: 'Game',
  nameIn: namespaceIn,
  source: worldSource,
  advice: (folder) => `It needs the C# client. Add this folder to your game: ${folder}`,
};

const GDSCRIPT: Language = {
  command: '`bluemarble feature types --gdscript world.ts`',
  mark: GDSCRIPT_MARK,
  defaultName: 'GameWorld',
  nameIn: classNameIn,
  source: gdscriptSource,
  advice: (folder) => `It needs the Godot add-on. Copy this folder to addons/bluemarble in your game: ${folder}`,
  clientFile: 'addons/bluemarble/client.gd',
};

/** `file` must end in `.gd` or `.cs`. */
export function languageOf(file: string): Language {
  return /\.gd$/i.test(file) ? GDSCRIPT : CSHARP;
}
