// Makes TypeScript declarations of a world out of its description alone, as a program for another language would.
//
// It shows that `GET /v1/calls` is enough for a typed client. Studios that write TypeScript need none: they have the types of
// their world file.
import type { ShownCall, ShownFeature, ShownForm, WorldDescription } from '../../src/wire/calls/world-description.ts';

const ANSWER = `type Answer<Value, Reason extends string> = Promise<
  { kind: 'done'; value: Value } | { kind: 'rejected'; reason: Reason } | { kind: 'unavailable' } | { kind: 'uncertain' }>;
`;

/** One interface for the world, and one for the rows of each table. */
export function clientTypes({ format, features }: WorldDescription): string {
  if (format !== 1) throw new Error(`a description of format ${format}`);
  const rows = Object.entries(features).flatMap(([feature, { tables = {} }]) =>
    Object.entries(tables).map(
      ([table, { columns }]) => `export interface ${rowName(feature, table)} ${fieldsOf(feature, columns)}\n`,
    ),
  );
  const faces = Object.entries(features).map(
    ([name, feature]) => `  ${JSON.stringify(name)}: ${faceOf(name, feature)};\n`,
  );
  return `${ANSWER}${rows.join('')}export interface World {\n${faces.join('')}}\n`;
}

/** One name can be a call and a push, as `guilds.invited` is. */
function faceOf(feature: string, { calls, pushes = {} }: ShownFeature): string {
  const made = Object.entries(calls).map(
    ([name, call]) => [name, `((${argsOf(feature, call)}) => ${answerOf(feature, call)})`] as const,
  );
  const heard = Object.entries(pushes).map(
    ([name, form]) => [name, `{ on(listener: (value: ${typeOf(feature, form)}) => void): void }`] as const,
  );
  const faces = new Map<string, string>();
  for (const [name, face] of [...made, ...heard])
    faces.set(name, faces.has(name) ? `${faces.get(name)} & ${face}` : face);
  return `{ ${Array.from(faces, ([name, face]) => `${JSON.stringify(name)}: ${face}`).join('; ')} }`;
}

function argsOf(feature: string, { args }: ShownCall): string {
  if (args.kind === 'nothing') return '';
  if (args.kind !== 'object') return `args: ${typeOf(feature, args)}`;
  const { fields, defaults = {} } = args;
  const said = Object.entries(fields).map(([name, form]) => {
    return `${JSON.stringify(name)}${form.kind === 'optional' || Object.hasOwn(defaults, name) ? '?' : ''}: ${typeOf(feature, form)}`;
  });
  return `args: { ${said.join('; ')} }`;
}

function answerOf(feature: string, { value, refusals }: ShownCall): string {
  return `Answer<${typeOf(feature, value)}, ${refusals === undefined ? 'string' : wordsOf(refusals)}>`;
}

function typeOf(feature: string, form: ShownForm): string {
  switch (form.kind) {
    case 'integer':
    case 'number':
      return 'number';
    case 'text':
      return 'string';
    case 'flag':
      return 'boolean';
    case 'nothing':
      return 'null';
    case 'word':
      return wordsOf(form.words);
    case 'list':
      return `(${typeOf(feature, form.of)})[]`;
    case 'optional':
      return `${typeOf(feature, form.of)} | null`;
    case 'record':
      return `Record<string, ${typeOf(feature, form.of)}>`;
    case 'either':
      return form.of.map((each) => typeOf(feature, each)).join(' | ');
    case 'object':
      return form.row === undefined ? fieldsOf(feature, form.fields) : rowName(feature, form.row);
    default:
      return 'unknown';
  }
}

function fieldsOf(feature: string, fields: Readonly<Record<string, ShownForm>>): string {
  return `{ ${Object.entries(fields)
    .map(([name, form]) => `${JSON.stringify(name)}: ${typeOf(feature, form)}`)
    .join('; ')} }`;
}

function wordsOf(words: readonly string[]): string {
  return words.length === 0 ? 'never' : words.map((word) => JSON.stringify(word)).join(' | ');
}

function rowName(feature: string, table: string): string {
  return `${feature}_${table}`;
}
