// Prepares a command line for the parser: the default command, released spellings, `help`, and mistyped commands.
//
// `main.ts` calls it. The parser alone would suggest only a command of the same group, and no released one.
import type { Command } from 'commander';
import { commandAt, commandsBelow, spellingOf, wordsAfter } from './command-tree.ts';
import { inCurrentSpelling, RELEASED_SPELLINGS } from './released-spellings.ts';

const PROGRAM_OPTIONS = ['-h', '--help', '-V', '--version'];
/** A word that needs more edits is another word. */
const EDITS_MAX = 3;

/** Returns the words to parse. For a mistyped command, it reports the nearest spelling and throws `CommanderError`. */
export function wordsToParse(program: Command, typed: readonly string[]): readonly string[] {
  const [first, ...others] = typed;
  // Without a command, `up` runs, also when its options follow.
  if (first === undefined || first.startsWith('-'))
    return PROGRAM_OPTIONS.includes(first ?? '') ? typed : ['up', ...typed];
  const isHelp = first === 'help';
  const words = inCurrentSpelling(isHelp ? others : typed);
  const { command, rest } = commandAt(program, words);
  refuseMistyped(program, command, rest[0]);
  if (!isHelp) return words;
  // The parser's `help` takes only one word. `test` would pass `--help` on, so the top level keeps that command.
  const named = words.slice(0, words.length - rest.length);
  return named.length > 1 ? [...named, '--help'] : ['help', ...named];
}

function refuseMistyped(program: Command, command: Command, word: string | undefined): void {
  const expected = wordsAfter(command);
  if (word === undefined || word === 'help' || word.startsWith('-') || expected.includes(word)) return;
  const isGroup = command.commands.length > 0 && command.registeredArguments.length === 0;
  const own = expected.map((name) => ({ name, spelling: `${spellingOf(command)} ${name}`.trimStart() }));
  const nearest = nearestSpellings(word, own, isGroup ? allSpellings(program) : []);
  // The parser deals with a free argument, and lists the choices for a word that is near none of them.
  if (nearest.length === 0 && !isGroup) return;
  const hint =
    nearest.length === 0 ? '' : `\n(Did you mean ${nearest.length > 1 ? 'one of ' : ''}${nearest.join(', ')}?)`;
  const unknown = `${spellingOf(command)} ${word}`.trimStart();
  command.error(`error: unknown command '${unknown}'${hint}`, { code: 'commander.unknownCommand' });
}

interface Candidate {
  /** The word that the user may have meant. */
  readonly name: string;
  readonly spelling: string;
}

function allSpellings(program: Command): readonly Candidate[] {
  return [
    ...commandsBelow(program).map((each) => ({ name: each.name(), spelling: spellingOf(each) })),
    ...[...RELEASED_SPELLINGS].map(([name, words]) => ({ name, spelling: words.join(' ') })),
  ];
}

/** If candidates are equally near, those of the typed group win. */
function nearestSpellings(word: string, own: readonly Candidate[], others: readonly Candidate[]): readonly string[] {
  const typed = word.toLowerCase();
  for (let edits = 0; edits <= Math.min(EDITS_MAX, typed.length / 2); edits++) {
    for (const candidates of [own, others]) {
      const near = candidates.filter(({ name }) => editsBetween(typed, name) === edits);
      if (near.length > 0) return [...new Set(near.map(({ spelling }) => spelling))];
    }
  }
  return own.filter(({ name }) => name.startsWith(typed)).map(({ spelling }) => spelling);
}

/** Counts added, dropped, changed and swapped letters: the optimal string alignment distance. */
function editsBetween(a: string, b: string): number {
  const rows: number[][] = [];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Infinity;
  for (let i = 0; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const changed = at(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? at(i - 2, j - 2) + 1 : Infinity;
      row.push(Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, changed, swapped));
    }
  }
  return at(a.length, b.length);
}
