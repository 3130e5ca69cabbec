// Prepares a command line for the parser: the default command, `help`, and mistyped commands.
//
// `main.ts` calls it. The parser alone would suggest only a command of the same group.
import type { Command } from 'commander';
import { commandAt, commandsBelow, spellingOf, wordsAfter } from './command-tree.ts';

const PROGRAM_OPTIONS = ['-h', '--help', '-V', '--version'];
/** A word that needs more edits is another word. */
const EDITS_MAX = 3;
/** Other programs have these commands. */
const USUAL_WORDS: readonly Candidate[] = [
  { name: 'start', spelling: 'up' },
  { name: 'stop', spelling: 'down' },
  { name: 'init', spelling: 'new' },
  { name: 'version', spelling: '--version' },
];

/** Returns the words to parse. For a mistyped command, it reports the nearest spelling and throws `CommanderError`. */
export function wordsToParse(program: Command, typed: readonly string[]): readonly string[] {
  const [first, ...others] = typed;
  // Without a command, `up` runs, also when its options follow.
  if (first === undefined || first.startsWith('-'))
    return PROGRAM_OPTIONS.includes(first ?? '') ? typed : wordsToParse(program, ['up', ...typed]);
  const isHelp = first === 'help';
  const words = isHelp ? others : typed;
  const { command, rest } = commandAt(program, words);
  const named = words.slice(0, words.length - rest.length);
  if (!isHelp && isGroup(command) && rest[0] === 'help')
    return wordsToParse(program, ['help', ...named, ...rest.slice(1)]);
  refuseMistyped(program, command, rest[0], command === program ? meantByPair(program, words) : []);
  // `node` also runs a node, so the parser would ask for its options.
  if (!isHelp && command !== program && isGroup(command) && rest.length === 0) command.help({ error: true });
  if (first === 'up') refuseFormerOptions(command, rest);
  if (!isHelp) return words;
  // The parser's `help` takes only one word. `test` would pass `--help` on, so the top level keeps that command.
  return named.length > 1 ? [...named, '--help'] : ['help', ...named];
}

function isGroup(command: Command): boolean {
  return command.commands.length > 0 && command.registeredArguments.length === 0;
}

function refuseMistyped(program: Command, command: Command, word: string | undefined, meant: readonly string[]): void {
  const expected = wordsAfter(command);
  if (word === undefined || word === 'help' || word.startsWith('-') || expected.includes(word)) return;
  const own = expected.map((name) => ({ name, spelling: `${spellingOf(command)} ${name}`.trimStart() }));
  const near = nearestSpellings(word, own, isGroup(command) ? candidatesIn(program, word) : []);
  // The parser deals with a free argument, and lists the choices for a word that is near none of them.
  if (near.length === 0 && !isGroup(command)) return;
  const nearest = meant.length > 0 ? meant : near;
  const unknown = `${spellingOf(command)} ${word}`.trimStart();
  const hint = nearest.length === 0 ? '' : `\n${hintFor(nearest)}`;
  command.error(`error: unknown command '${unknown}'${hint}`, { code: 'commander.unknownCommand' });
}

/** 0.4.0 accepted these options of `up`. The parser finds no spelling near them. */
function refuseFormerOptions(up: Command, words: readonly string[]): void {
  const refuse = (former: string, today: string): never =>
    up.error(`error: unknown option '${former}'\n${hintFor([today])}`, { code: 'commander.unknownOption' });
  for (const [at, word] of words.entries()) {
    if (word === '--allow-plaintext') refuse(word, '--open-links');
    // Without a value, `--service` is still an option. The value may have a password, so the message omits it.
    if (word.startsWith('--service=') || (word === '--service' && /^[^-].*=/.test(words[at + 1] ?? '')))
      refuse('--service SLOT=ADDRESS', '--engine SLOT=ADDRESS');
  }
}

function hintFor(spellings: readonly string[]): string {
  return `(Did you mean ${spellings.length > 1 ? 'one of ' : ''}${spellings.join(', ')}?)`;
}

/** Finds the commands whose noun and verb are the first two words, in either order and with one typo at most in each. */
function meantByPair(program: Command, [a = '', b = '']: readonly string[]): readonly string[] {
  const isNear = (word: string, command: Command | null): boolean =>
    command !== null && editsBetween(word.toLowerCase(), command.name()) <= 1;
  return commandsBelow(program)
    .filter((each) => (isNear(a, each.parent) && isNear(b, each)) || (isNear(b, each.parent) && isNear(a, each)))
    .map(spellingOf);
}

interface Candidate {
  /** The word that the user may have meant. */
  readonly name: string;
  readonly spelling: string;
}

/** Returns the commands of the whole tree: first by their names, then by the other words that may mean them. */
function candidatesIn(program: Command, word: string): readonly (readonly Candidate[])[] {
  const commands = commandsBelow(program);
  const byName = commands.map((each) => ({ name: each.name(), spelling: spellingOf(each) }));
  // A typo in a part of a name would fit too many words: `logs` doesn't mean `move-log`.
  const byWord = commands
    .filter((each) => wordsFor(each).includes(word.toLowerCase()))
    .map((each) => ({ name: word.toLowerCase(), spelling: spellingOf(each) }));
  return [[...USUAL_WORDS, ...byName], byWord];
}

/** `reset` may mean `player reset-password`, and `realms` may mean `realm list`. */
function wordsFor(command: Command): readonly string[] {
  return command.name() === 'list' ? [`${command.parent?.name()}s`] : command.name().split('-');
}

/** If candidates are equally near, those of the typed group win, and then those of the earlier list. */
function nearestSpellings(
  word: string,
  own: readonly Candidate[],
  others: readonly (readonly Candidate[])[],
): readonly string[] {
  const typed = word.toLowerCase();
  for (let edits = 0; edits <= Math.min(EDITS_MAX, (typed.length + 1) / 3); edits++) {
    for (const candidates of [own, ...others]) {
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
