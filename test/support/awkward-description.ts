// A description that makes it hard for a generator: names that C# or GDScript can't take as they are, texts that look like code, and every form.
import type { ShownForm } from '../../src/wire/calls/world-description.ts';

/** It would end a string literal, a comment or a line if it were written as it is. */
export const AWKWARD_TEXT = '"; } \\ </summary> & */ \n#error\r\u2028\u0085\0 \ud800 🐉';

const NAMES = [
  ...'class int await operator value value__ null true var dynamic global nameof args _args json _json _item0 client _client word'.split(
    ' ',
  ),
  ...'cancel options listener none other equals to-string get-type from-json to-json to-place table world place outcome call'.split(
    ' ',
  ),
  ...'not-yours notYours not_yours NotYours not-yours2 1st 2 größe 金 🐉 ß system blue-marble game camera constructor __proto__ - @'.split(
    ' ',
  ),
  '',
  'long'.repeat(200),
  `${'long'.repeat(200)}er`,
  AWKWARD_TEXT,
];

const integer: ShownForm = { kind: 'integer', min: 0, max: 9 };
const text: ShownForm = { kind: 'text', min: 0, max: 9 };
const mood: ShownForm = { kind: 'word', words: ['calm', 'angry'] };
const place: ShownForm = { kind: 'object', fields: { lat: integer, lon: integer } };
const object = (fields: object, defaults: object = {}) => ({ kind: 'object', fields, defaults });
const list = (of: object) => ({ kind: 'list', of, max: 9 });
const optional = (of: object) => ({ kind: 'optional', of });
const word = (only: string) => ({ kind: 'word', words: [only] });
const named = (each: (name: string) => unknown) => Object.fromEntries(NAMES.map((name) => [name, each(name)]));
const query = (args: object, value: object, refusals: readonly string[] = []) => ({
  kind: 'query',
  args,
  value,
  refusals,
  isWatchable: true,
});

const columns = {
  count: integer,
  title: text,
  mood,
  tags: list(text),
  maybe: optional(integer),
  at: optional(place),
  inner: object({ deep: list(list({ kind: 'number' })) }),
  byName: { kind: 'record', of: mood },
  shape: optional({
    kind: 'either',
    of: [object({ kind: word('circle'), radius: integer }), object({ kind: word('box'), width: integer })],
  }),
  later: { kind: 'tensor', rank: 3 },
};
const more = {
  nothing: { kind: 'nothing' },
  flag: { kind: 'flag' },
  number: { kind: 'number' },
  place,
  empty: object({}),
  noWords: { kind: 'word', words: [] },
};
const forms = Object.entries({ ...columns, ...more, mixed: { kind: 'either', of: [integer, text] } });
const wrapped = (wrap: (form: object) => object) => Object.fromEntries(forms.map(([name, form]) => [name, wrap(form)]));
const defaults = {
  count: -3,
  title: 'a',
  mood: 'angry',
  tags: ['a'],
  maybe: 2,
  at: { lat: 1, lon: 2 },
  nothing: null,
  flag: true,
  number: 1e21,
  place: {},
  later: 1,
};
const words = { kind: 'word', words: NAMES };

export const awkwardDescription = {
  format: 1,
  unheardOf: true,
  features: {
    ...named((name) => ({
      guarantee: 'linearizable',
      calls: { [name]: query(object({ [name]: integer }), object({ [name]: mood })) },
    })),
    class: {
      guarantee: 'regional',
      tables: { ...named(() => ({ columns: {} })), plain: { columns: { ...named(() => integer), text }, seen: NAMES } },
      calls: {
        ...named(() => ({ kind: 'command', args: { kind: 'nothing' }, value: { kind: 'nothing' } })),
        all: query(object(named(() => list(integer))), words, NAMES),
        texts: query(
          object(
            { said: text, own: object({ said: text }, { said: AWKWARD_TEXT }), words },
            { said: AWKWARD_TEXT, words: AWKWARD_TEXT },
          ),
          text,
        ),
        to: query(object({ json: object({}), string: object({}) }), text),
      },
      pushes: named(() => integer),
      pose: object(named(() => optional(mood))),
    },
    forms: {
      guarantee: 'tunable',
      tables: { all: { columns } },
      calls: {
        ...wrapped((form) => query(form, form)),
        presets: query(
          object(
            wrapped((form) => form),
            defaults,
          ),
          object(
            wrapped((form) => form),
            defaults,
          ),
        ),
        optionals: query(object(wrapped(optional), defaults), object(wrapped(optional))),
        lists: query(
          object(wrapped((form) => list(optional(form)))),
          object(wrapped((form) => ({ kind: 'record', of: optional(form) }))),
        ),
        stream: { kind: 'stream' },
      },
      pushes: wrapped(optional),
      pose: object(
        wrapped((form) => form),
        defaults,
      ),
    },
    quiet: { guarantee: 'convergent', calls: {} },
    still: { guarantee: 'regional', calls: {}, pose: object({}) },
    future: { guarantee: 'causal', calls: {} },
  },
};
