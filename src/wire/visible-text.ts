// Text that is shown to others: something can be seen in it, and nothing in it disturbs what stands beside it.
//
// `regional-calls` describes what players say with it, studios describe their own texts. What is ordinary in
// some script is kept: joiners, soft hyphens, spaces without width, marks and isolates of direction. Only
// the gateway applies the rule, to what a player sends. A log takes what a gateway let through, whatever the
// rule or the tables of the engine were on that day, so that all copies agree for ever.
// Source: Unicode, Default_Ignorable_Code_Point and White_Space; UAX 9, BD9 and BD11; UTS 39, 5.4; UTS 55.
import { InvalidInputError } from '../base/errors.ts';
import { type Form, type Schema, text } from './schema.ts';

/** Tabs and the ends of lines and paragraphs. */
const BREAKS = /[\t-\r\u0085\u2028\u2029]+/g;
/** Other controls, deprecated formats, and annotations, which few programs show as what they are. */
const HARMFUL = /[\p{Cc}\u2065\u206a-\u206f\ufff9-\ufffb]/u;
const SPACES = ' \\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000';
/** Fillers of Hangul, the empty Braille cell, and vowels that are never drawn. */
const LOOK_BLANK = '\\u115f\\u1160\\u17b4\\u17b5\\u2800\\u3164\\uffa0';
/** Joiners, variation selectors, tags, hyphens and breaks that may be, marks of direction. */
const UNSEEN =
  '\\u00ad\\u034f\\u061c\\u180b-\\u180f\\u200b-\\u200f\\u202a-\\u202e\\u2060-\\u2069\\ufe00-\\ufe0f\\ufeff' +
  '\\u{e0000}-\\u{e0fff}';
const SEEN = new RegExp(`[^${SPACES}${LOOK_BLANK}${UNSEEN}]`, 'u');
/** The tallest letters of Tibetan have eight; more of them reach into the lines above and below. */
const MARKS_MAX = 8;
const TOO_MANY_MARKS = new RegExp(`(?:[\\p{Mn}\\p{Me}]\\p{Cf}*){${MARKS_MAX + 1}}`, 'u');

const TURNS = /[\u202a-\u202e\u2066-\u2069]/;
const ISOLATES = '\u2066\u2067\u2068';
const OVERRIDES = '\u202d\u202e';
const END_OF_EMBEDDING = '\u202c';
const END_OF_ISOLATE = '\u2069';

/**
 * Returns the schema of a text that other players see. The text has 1 to `max` UTF-16 units, and at least one must be
 * visible. Tabs and line breaks become spaces, and unmatched marks of text direction are removed. Control characters
 * are refused.
 */
export function visibleText(max: number): Schema<string> {
  const any = text(1, max);
  return {
    ...any,
    form: { kind: 'text', min: 1, max, isShown: true },
    parse(input, path) {
      const given = any.parse(input, path).replace(BREAKS, ' ');
      const [harmful] = HARMFUL.exec(given) ?? [];
      if (harmful !== undefined) throw refusal(path, harmful, 'which is no text: leave it out');
      const shown = TURNS.test(given) ? balanced(given, path) : given;
      const [marks] = TOO_MANY_MARKS.exec(shown) ?? [];
      if (marks !== undefined) {
        throw refusal(path, marks, `among more than ${MARKS_MAX} marks on one letter: use fewer`);
      }
      if (!SEEN.test(shown)) throw new InvalidInputError(`${path} must have something that can be seen`);
      return shown;
    },
  };
}

/** Whether there is text in a value that other players see. Muted players send none. */
export function showsText(form: Form, value: unknown): boolean {
  switch (form.kind) {
    case 'text':
      return form.isShown === true;
    case 'optional':
      return value !== null && showsText(form.of, value);
    case 'list':
      return (value as readonly unknown[]).some((each) => showsText(form.of, each));
    case 'object':
      return Object.entries(form.fields).some(([name, field]) =>
        showsText(field, (value as Readonly<Record<string, unknown>>)[name]),
      );
    case 'integer':
    case 'decimal':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'any':
      return false;
  }
}

/** A text that turns nothing beside it, wherever it is put: each beginning has its end, and each end its beginning. */
function balanced(given: string, path: string): string {
  const units = given.split('');
  const open: number[] = [];
  const loose = new Set<number>();
  const isIsolate = (place: number): boolean => ISOLATES.includes(given.charAt(place));
  units.forEach((unit, place) => {
    if (!TURNS.test(unit)) return;
    if (unit === END_OF_EMBEDDING) {
      const last = open.at(-1);
      if (last === undefined || isIsolate(last)) loose.add(place);
      else open.pop();
    } else if (unit === END_OF_ISOLATE) {
      // It ends what was begun within the isolate as well.
      const last = open.findLastIndex(isIsolate);
      if (last < 0) loose.add(place);
      else open.length = last;
    } else open.push(place);
  });
  for (const place of open) {
    const unit = given.charAt(place);
    if (OVERRIDES.includes(unit)) {
      throw refusal(path, unit, 'which turns all that follows: end it with U+202C');
    }
    loose.add(place);
  }
  return units.filter((_, place) => !loose.has(place)).join('');
}

function refusal(path: string, found: string, why: string): InvalidInputError {
  const number = (found.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  return new InvalidInputError(`${path} has the character U+${number}, ${why}`);
}
