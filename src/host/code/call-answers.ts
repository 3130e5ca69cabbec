// Asks the TypeScript compiler for the result types and refusal reasons of a world file's calls.
//
// `bluemarble feature describe` calls it. Features that aren't built with `feature()` describe their own calls.
import { declaredTypes, type Project, projectOf } from '../../adapters/node/code/studio-project.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { describedWorld } from '../../services/calls/described-world.ts';
import { withAllFeatures } from '../../presets/world-topology.ts';
import { seedTopology } from '../../services/topology/topology.ts';
import { InvalidInputError } from '../../base/errors.ts';
import {
  ANSWER_CHARACTERS_MAX,
  type CallAnswer,
  type CallAnswers,
  type ShownForm,
  type WorldDescription,
} from '../../wire/calls/world-description.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { type DescribedFile, writeDescription } from '../core/kept-code.ts';
import type { WorldFile } from '../core/world-file.ts';

const ANSWERS = 'answers: ';

/**
 * Returns source code that makes the compiler expand the types from `wire/calls/offer.ts` to plain data. Calls return JSON.
 *
 * The code imports nothing from this package, so the project may have another copy of it. In a recursive type, the
 * inner occurrence becomes `unknown`.
 *
 * For an optional field, the compiler would copy the declared type's name, such as a place's `Way`. `& PropertyKey`
 * prevents that, but loses the order of fields. So only objects with optional fields use it.
 *
 * A `Place` is described by `lat` and `lon` alone. Generators know it by these two, and their `Place` keeps an `up`.
 */
const questionAbout = (file: string): string => `import type given from ${JSON.stringify(file.replaceAll('\\', '/'))};
type World = typeof given extends { readonly default: infer Inner } ? Inner : typeof given;
type Offer = 0 extends 1 & World ? never : Exclude<NonNullable<World[Exclude<keyof World, keyof readonly unknown[]>]>, readonly unknown[]>;
type IsSame<One, Other> = (<T>() => T extends One ? 1 : 2) extends <T>() => T extends Other ? 1 : 2 ? true : false;
type IsWithin<Value, Outer extends unknown[]> = Outer extends [infer Nearest, ...infer Rest]
  ? IsSame<Value, Nearest> extends true ? true : IsWithin<Value, Rest>
  : false;
type IsPlace<Value> = IsSame<keyof Value, 'lat' | 'lon' | 'up'> extends true ? ({ lat: number; lon: number } extends Value ? true : false) : false;
type Plain<Value, Outer extends unknown[] = []> = Outer['length'] extends 16 ? unknown
  : unknown extends Value ? unknown
  : Value extends string ? (string extends Value ? string : \`\${Value}\`)
  : Value extends boolean | null ? Value
  : Value extends number ? number
  : Value extends void ? null
  : Value extends readonly (infer Item)[] ? Plain<Item, Outer>[]
  : Value extends Iterable<infer Item> ? Plain<Item, Outer>[]
  : IsWithin<Value, Outer> extends true ? unknown
  : IsPlace<Value> extends true ? { lat: number; lon: number }
  : Value extends Required<Value>
  ? { [Name in keyof Value as Value[Name] extends (...given: never) => unknown ? never : Name]: Plain<Value[Name], [Value, ...Outer]> }
  : { [Name in keyof Value & PropertyKey as Value[Name] extends (...given: never) => unknown ? never : Name]: Plain<Value[Name], [Value, ...Outer]> };
interface Refusal { readonly kind: 'rejected'; readonly reason: string }
type Answer<Made> = Made extends { readonly args: infer Args; readonly result: infer Result }
  ? { args: Plain<Args>; value: Plain<Exclude<Result, Refusal>>; refusals: Result extends Refusal ? Result['reason'] : never }
  : never;
declare function ask(): {
  [Name in keyof Offer]: Offer[Name] extends { readonly commands: infer Commands; readonly queries: infer Queries }
    ? { [Call in keyof (Commands & Queries)]: Answer<(Commands & Queries)[Call]> }
    : never;
};
export const answers = ask();
`;

/** Writes the description beside the world file, and returns its path. Throws `StartError` if it can't. */
export async function describeFile(world: WorldFile): Promise<string> {
  return writeDescription(world.file, await fileDescription(world));
}

/** Returns the description that `describeFile` writes. Throws `StartError` with what the project lacks. */
export async function fileDescription(
  { file, features, digest: code }: WorldFile,
  signal?: AbortSignal,
): Promise<DescribedFile> {
  const project = projectOf(file);
  if (project === undefined) {
    throw new StartError(
      `${file} lies in no project with TypeScript: add a tsconfig.json, and run \`npm install --save-dev typescript\`.`,
    );
  }
  const answers = await callAnswers(file, project, signal).catch((cause: unknown) => {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new StartError(`${file} can't be described, because ${cause.message}`, { cause });
  });
  if (answers === undefined) throw new StartError(`TypeScript couldn't read ${file}: run \`npx tsc\` to see why.`);
  const topology = withAllFeatures(seedTopology({ world: 'described' }), features);
  const text = describedWorld({ topology, features: worldFeatures(features), answers: () => answers });
  if (text === undefined) throw new StartError(`${file} has too many calls: gateways couldn't describe them either.`);
  const { format, version, ...rest } = JSON.parse(text) as WorldDescription;
  return { format, version, code, ...rest };
}

/**
 * Returns the call types of the world file at this absolute path. Returns `undefined` if the compiler was stopped, or
 * couldn't read the file. Rejects with `InvalidInputError` if a type isn't plain data.
 */
export async function callAnswers(
  file: string,
  project: Project,
  signal?: AbortSignal,
): Promise<CallAnswers | undefined> {
  const text = await declaredTypes(project, questionAbout(file), signal);
  return text === undefined ? undefined : answersIn(text);
}

function answersIn(text: string): CallAnswers {
  const at = text.indexOf(ANSWERS) + ANSWERS.length;
  // A list of features in the older format has no types.
  if (text[at] !== '{') return {};
  const reader = new TypeReader(text, at);
  return Object.fromEntries(reader.fields(() => Object.fromEntries(reader.fields(() => answerIn(reader)))));
}

function answerIn(reader: TypeReader): CallAnswer {
  const parts = reader.fields(() => reader.form());
  const [args = ANY, value = ANY, refusals = ANY] = ['args', 'value', 'refusals'].map((part) => parts.get(part));
  return {
    args,
    value,
    refusals: refusals.kind === 'word' ? refusals.words : refusals.kind === 'nothing' ? [] : undefined,
  };
}

// The code below parses the compiler's output into the forms of a world's description. The compiler has expanded each
// type, so only objects, lists, unions and JSON types occur. Equal types give equal forms, in whatever order the
// compiler prints them.

const ANY: ShownForm = { kind: 'any' };
const NOTHING: ShownForm = { kind: 'nothing' };
/** The most characters in an answer, and so also the most items in a list. */
const max = ANSWER_CHARACTERS_MAX;
const words: Readonly<Record<string, ShownForm>> = {
  string: { kind: 'text', min: 0, max },
  number: { kind: 'number' },
  boolean: { kind: 'flag' },
  true: { kind: 'flag' },
  false: { kind: 'flag' },
  null: NOTHING,
  undefined: NOTHING,
};
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/y;
const WORD = /[\w$]+/y;
const PATTERN = /`(?:[^`\\]|\\.)*`/y;
const BLANK = /(?:\s|\/\*[^]*?\*\/)*/y;

export class TypeReader {
  readonly #text: string;
  #at: number;

  constructor(text: string, at: number) {
    this.#text = text;
    this.#at = at;
  }

  /** Parses an object's fields, and calls `read` for the type of each. */
  fields<Field>(read: (isOptional: boolean) => Field): Map<string, Field> {
    const found = new Map<string, Field>();
    this.#must('{');
    while (!this.#takes('}')) {
      this.#takes('readonly ');
      const name = this.#name();
      const isOptional = this.#takes('?');
      this.#must(':');
      found.set(name, read(isOptional));
      this.#takes(';');
    }
    return found;
  }

  /** Parses a type. Throws `InvalidInputError` if it isn't plain data. */
  form(): ShownForm {
    const all: ShownForm[] = [];
    this.#takes('|');
    do all.push(...this.#one());
    while (this.#takes('|'));
    return eitherOf(all);
  }

  /** Parses one member of a union. Returns an empty list for `never`. */
  #one(): readonly ShownForm[] {
    this.#takes('readonly ');
    let forms = this.#begun();
    while (this.#takes('[]')) forms = [{ kind: 'list', of: eitherOf(forms), max }];
    return forms;
  }

  #begun(): readonly ShownForm[] {
    if (this.#takes('(')) {
      const form = this.form();
      this.#must(')');
      return [form];
    }
    if (this.#text[this.#at] === '{') return [this.#object()];
    const quoted = this.#match(QUOTED);
    if (quoted !== undefined) return [{ kind: 'word', words: [unquoted(quoted)] }];
    if (this.#match(PATTERN) !== undefined) return [words['string'] ?? ANY];
    const word = this.#match(WORD);
    if (word === undefined) throw this.#fault();
    return word === 'never' ? [] : [Object.hasOwn(words, word) ? (words[word] ?? ANY) : ANY];
  }

  #object(): ShownForm {
    const fields = this.fields((isOptional) => (isOptional ? eitherOf([this.form(), NOTHING]) : this.form()));
    const any = fields.get(ANY_NAME);
    return any === undefined ? { kind: 'object', fields: Object.fromEntries(fields) } : { kind: 'record', of: any };
  }

  #name(): string {
    if (this.#takes('[')) {
      this.#at = this.#text.indexOf(']', this.#at) + 1;
      return ANY_NAME;
    }
    const name = this.#match(QUOTED);
    return name === undefined ? (this.#match(WORD) ?? this.#failed()) : unquoted(name);
  }

  #takes(sign: string): boolean {
    this.#match(BLANK);
    const isThere = this.#text.startsWith(sign, this.#at);
    if (isThere) this.#at += sign.length;
    this.#match(BLANK);
    return isThere;
  }

  #must(sign: string): void {
    if (!this.#takes(sign)) throw this.#fault();
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const [found] = pattern.exec(this.#text) ?? [];
    this.#at += found?.length ?? 0;
    return found;
  }

  #failed(): never {
    throw this.#fault();
  }

  #fault(): InvalidInputError {
    return new InvalidInputError(`a type has more than plain data: ${this.#text.slice(this.#at, this.#at + 60)}`);
  }
}

/** Stands for the key of an index signature. The compiler would quote a real field of this name. */
const ANY_NAME = '[]';

function unquoted(text: string): string {
  const inner = text.slice(1, -1);
  return text.startsWith('"') ? (JSON.parse(text) as string) : inner.replaceAll(/\\(.)/g, '$1');
}

/** Returns the union of these forms. */
function eitherOf(forms: readonly ShownForm[]): ShownForm {
  const all = forms.flatMap((form) =>
    form.kind === 'either' ? form.of : form.kind === 'optional' ? [form.of, NOTHING] : [form],
  );
  if (all.some(({ kind }) => kind === 'any')) return ANY;
  const rest = all.filter(({ kind }) => kind !== 'nothing' && kind !== 'word');
  const said = [...new Set(all.flatMap((form) => (form.kind === 'word' ? form.words : [])))].sort();
  const texts = new Map(
    [...rest, ...(said.length === 0 ? [] : [{ kind: 'word', words: said } as const])].map((form) => [
      JSON.stringify(form),
      form,
    ]),
  );
  const different = [...texts.keys()].sort().map((text) => texts.get(text) ?? ANY);
  const [first = NOTHING] = different;
  const one: ShownForm = different.length > 1 ? { kind: 'either', of: different } : first;
  return different.length === 0 || all.every(({ kind }) => kind !== 'nothing') ? one : { kind: 'optional', of: one };
}
