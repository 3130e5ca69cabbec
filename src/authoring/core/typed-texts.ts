// Knows whose texts the running rule has got or read, so that an erasure finds their copies in any row.
//
// Rules note their arguments, events and timers' rows here, `rows.ts` notes reads, and `written-texts.ts` asks at each write.
// 1. A written text belongs to the authors of each source that it contains, or whose beginning it is.
// 2. A filter may have changed it. So it also belongs to a single source of which it has half the letters.
// 3. A plain `t.text` that no caller has typed may be a studio's word, such as a team. It counts only for rows without players.
import { whenAbandoned } from '../../base/rule-guard.ts';
import { hasTexts, type MarkedText, type PersonalMarks, textsIn } from '../../wire/personal-marks.ts';
import { hiddenIn } from '../../world/tables/hidden-values.ts';
import { writersOf } from '../../world/tables/text-writers.ts';
import type { Run } from './plan.ts';

type Row = Readonly<Record<string, unknown>>;

/** A write is compared with this many of the rows that its rule has read last. */
export const READ_ROWS_MAX = 256;
/** Shorter texts occur in others by chance. So they count only if they're equal, or if they came with the call. */
const PART_LENGTH_MIN = 3;
/** A shorter plain text begins a player's text by chance, as "wolf" begins "Wolfgang". */
const CUT_LENGTH_MIN = 8;
/** Only Latin letters count, because some scripts have no spaces between words. */
const LETTER = /[a-z]/;

/** Spaces and punctuation. It names no Unicode property, because those differ between versions of Node.js. */
const WORD_GAP = /[\s!-/:-@[-`{-~…]+/;

interface Source {
  readonly marks: PersonalMarks;
  readonly rows: readonly Row[];
  /** This caller has typed all the texts. */
  readonly typist?: number | undefined;
  readonly earlier: Source | null;
  /** The first write fills it, because a rule may write thousands of texts. */
  texts?: readonly SourceText[];
}

interface SourceText extends MarkedText {
  readonly row: Row;
  /** The row's place in its source. */
  readonly at: number;
  readonly folded: string;
}

/** Says where a rule writes a text. */
export interface TextPlace {
  readonly isPlain: boolean;
  /** Whether its row or object names an author. */
  readonly isOwned: boolean;
}

let given: Source | null = null;
/** It's `undefined` between rules, so that no query decides an entry. */
let read: Source | null | undefined;
// Otherwise all later rules would count as parts of the one that was cut off.
whenAbandoned(() => endSources(undefined));

/** Call it before a rule, and pass its result to `endSources` afterwards. */
export function beginSources(): typeof read {
  const outer = read;
  read ??= null;
  return outer;
}

export function endSources(outer: typeof read): void {
  read = outer;
  if (outer === undefined) given = null;
}

/** Returns the marks if they have texts. */
export function textMarks(marks: PersonalMarks = {}): PersonalMarks | undefined {
  return hasTexts({ kind: 'fields', of: marks }) ? marks : undefined;
}

export function noteRead(marks: PersonalMarks, rows: readonly Row[]): void {
  if (read !== undefined) read = { marks, rows, earlier: read };
}

/** Notes what the rule runs for. Without a typist, the values name their authors. */
export function noteGiven(marks: PersonalMarks | undefined, values: unknown, typist?: number): void {
  if (marks !== undefined && read !== undefined)
    given = { marks, rows: [Object(values) as Row], typist, earlier: given };
}

/** `marks` are those of the command's arguments. Its caller has typed their texts. */
export function typedByCaller(run: Run, marks: PersonalMarks | undefined): Run {
  if (marks === undefined) return run;
  const wrapped = (context: object, args: unknown): unknown => {
    noteGiven(marks, args, Number((context as Row)['player'] ?? 0));
    return run(context, args);
  };
  return Object.assign(wrapped, run, { written: run.written ?? run });
}

/** An event's text belongs to its player, or to the one that `.writtenBy` names. */
export function typedByAuthors<Value>(
  run: (context: object, value: Value) => unknown,
  marks: PersonalMarks | undefined,
): typeof run {
  if (marks === undefined) return run;
  return (context, value) => {
    noteGiven(marks, value);
    return run(context, value);
  };
}

/** Returns the players whose text this is, or contains. A rule may have trimmed it, cut it, filtered it, or changed its case. */
export function authorsOfText(text: string, place: TextPlace): readonly number[] {
  const [written, authors] = [folded(text), new Set<number>()];
  let isTyped = false;
  for (const [first, lengthMin] of [
    [given, place.isPlain ? PART_LENGTH_MIN : 1],
    [read, PART_LENGTH_MIN],
  ] as const) {
    for (let source = first, left = READ_ROWS_MAX; source && left > 0; source = source.earlier) {
      for (const each of (source.texts ??= textsOf(source))) {
        if (each.at >= left) break;
        // The lines of a chat resemble each other by chance, and so may what the caller has typed.
        const mayBeChanged = first === given || (source.rows.length === 1 && !isTyped);
        const isFound = isCopy(written, each.folded, lengthMin, place);
        if (!isFound && !(mayBeChanged && isChangedCopy(written, each.folded))) continue;
        isTyped ||= source.typist !== undefined;
        // Two players may type the same words.
        if (each.folded === written && source.typist) return [source.typist];
        for (const author of authorsOf(each, source, place)) authors.add(author);
      }
      left -= Math.max(1, source.rows.length);
    }
  }
  return [...authors].filter((author) => author > 0);
}

function authorsOf(
  { text, author = 0, isPlain, row }: SourceText,
  source: Source,
  place: TextPlace,
): readonly number[] {
  if (source.typist !== undefined) return [source.typist];
  return isPlain && place.isOwned ? [] : [author, ...writersOf(text, hiddenIn(row))];
}

function textsOf({ marks, rows }: Source): readonly SourceText[] {
  return rows.flatMap((row, at) =>
    textsIn(marks, row).map((each) => ({ ...each, row, at, folded: folded(each.text) })),
  );
}

function isCopy(written: string, source: string, lengthMin: number, { isPlain }: TextPlace): boolean {
  if (Math.min(written.length, source.length) < lengthMin) return written === source;
  if (!isPlain) return written.includes(source) || source.startsWith(written);
  return hasWords(written, source) || (written.length >= CUT_LENGTH_MIN && source.startsWith(written));
}

/** A short source counts only as whole words, so "flash" doesn't contain the name "Ash". */
function hasWords(written: string, source: string): boolean {
  if (source.length >= CUT_LENGTH_MIN) return written.includes(source);
  for (let at = written.indexOf(source); at >= 0; at = written.indexOf(source, at + 1))
    if (!LETTER.test(written.charAt(at - 1) + written.charAt(at + source.length))) return true;
  return false;
}

function isChangedCopy(written: string, source: string): boolean {
  const words = new Set(written.split(WORD_GAP));
  const parts = source.split(WORD_GAP);
  // A cut word counts, and so does a piece of a script without spaces.
  const isKept = (word: string): boolean =>
    word.length < PART_LENGTH_MIN ? parts.includes(word) : source.includes(word);
  const kept = [...words].filter(isKept).join('').length;
  const keptMin = LETTER.test(source) ? CUT_LENGTH_MIN : PART_LENGTH_MIN;
  return kept >= keptMin && 2 * kept >= [...new Set(parts)].join('').length;
}

function folded(text: string): string {
  return text.trim().toLowerCase();
}
