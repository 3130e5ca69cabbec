// Every command that the manual or a message names is one that the program takes, with these options and arguments.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { type Command, CommanderError } from 'commander';
import { makeProgram } from '../../src/cli/commands.ts';
import { readTree } from '../../tools/tree.ts';
import { wordsOf } from '../support/advised-commands.ts';
import { FORMER_SPELLINGS } from '../support/former-spellings.ts';

const ROOT = join(import.meta.dirname, '../..');
const MANUAL =
  /^(?:README|CHANGELOG|CONTRIBUTING|ARCHITECTURE)\.md$|^docs\/.*\.md$|^bin\/new-game\/.*\.md$|^llms\.txt$/;
/** What a shell runs as one of our commands, up to whatever ends it there. */
const IN_SHELL =
  /(?:^|[|;&] *|\$\()(?:sudo )?(?:(?:npx |npm run (?:-s )?)?bluemarble(?: --)?|npm start --|npm run (?=sim))((?: (?:[^ '"#|;&>)\n]+|'[^']*'|"[^"]*"))*)/gm;
/** After a slash, it's a pattern that searches messages. */
const IN_TEXT = /(?<!\/)\\?`(?:npx |npm run )?bluemarble(?: --)? ([a-z-]+[^`\\&]*)&?\\?`/g;
/** A page may leave out the program's name. `node` is also the command of Node.js. */
const BARE = /`((?!node (?:--|bin))[a-z-]+ (?:[^`\n]* )?--[a-z][^`\n]*)`/g;
const LONE_OPTION = /`(--[a-z-]+)` is (?:the|an) option of `(?:bluemarble )?([a-z -]+)`/g;
const COMMANDS = [...makeProgram('').commands.map((each) => each.name()), ...FORMER_SPELLINGS.keys()];
/** This page lists the former spellings. */
const UPGRADE_PAGE = /^docs\/upgrade\/\d/;
/** A former word with arguments, or one that can only mean a command. */
const FORMER_SPELLING = new RegExp(
  `(?<=^|[ (\\[])\`(?!export const|kill -9)(?:(?:${[...FORMER_SPELLINGS.keys()].join('|')}) [^\`]+|sim|chaos|certs|move-log|replace-key|end-sessions|remove-guests|sign-out)\``,
  'gm',
);

interface Named {
  readonly where: string;
  readonly isMessage?: boolean;
  readonly words: readonly string[];
}

function namedIn(path: string, text: string): readonly Named[] {
  const blocks = [...text.matchAll(/^ *```sh\n([^]*?)^ *```$/gm)].map(([, block = '']) =>
    block.replaceAll('\\\n', ' '),
  );
  const typed = blocks.flatMap((block) =>
    [...block.replace(/^ +/gm, '').matchAll(IN_SHELL)].map(([whole, words = '']) =>
      /npm start/.test(whole) ? `up${words}` : /npm run sim/.test(whole) ? `fault${words}` : words,
    ),
  );
  const mentioned = [...text.replace(/^ *```[^]*?^ *```$/gm, '').matchAll(IN_TEXT)].map(([, words = '']) => words);
  const bare = [...text.matchAll(BARE)]
    .map(([, words = '']) => words)
    .filter((words) => COMMANDS.includes(wordsOf(words)[0] ?? ''));
  const lone = [...text.matchAll(LONE_OPTION)].map(([, option, command]) => `${command} ${option}`);
  return [...typed, ...mentioned, ...bare, ...lone]
    .map(wordsOf)
    .filter((words) => words.length > 0)
    .map((words) => ({ where: path, words }));
}

/** What is wrong with it; `undefined` where the program takes it. People paste the commands of messages. */
function faultOf(program: Command, [name = '', ...words]: readonly string[], isMessage = false): string | undefined {
  if (name.startsWith('-')) return undefined;
  const command = program.commands.find((each) => each.name() === name);
  if (command === undefined) return `there is no command ${name}`;
  if (command.commands.some((each) => each.name() === words[0])) return faultOf(command, words, isMessage);
  // What follows these belongs to another program.
  if (['run', 'test'].includes(name)) return undefined;
  try {
    const { operands, unknown } = command.parseOptions([...words]);
    if (unknown.length > 0) return `${name} has no option ${unknown[0]}`;
    const missing = command.options.find(
      (each) => each.mandatory && command.getOptionValue(each.attributeName()) === undefined,
    );
    if (isMessage && operands.length > 0 && missing !== undefined) return `${name} needs ${missing.long}`;
    const most = command.registeredArguments.some(({ variadic }) => variadic)
      ? Infinity
      : command.registeredArguments.length;
    return operands.length > most ? `${name} takes ${most} arguments` : undefined;
  } catch (cause) {
    // A sentence may name an option without a value.
    const isNamedAlone = cause instanceof CommanderError && cause.code === 'commander.optionMissingArgument';
    return isNamedAlone ? undefined : String(cause);
  }
}

test('each command of the manual and of messages is one that the program takes', () => {
  const named = [...readTree(ROOT)].flatMap(([path, text]) => {
    if (MANUAL.test(path)) return namedIn(path, text);
    if (!/^src\/.*\.tsx?$/.test(path)) return [];
    return [...text.matchAll(IN_TEXT)].map(({ 1: words = '', index }) => ({
      isMessage: !/^\s*(?:\/\/|\/?\*)/.test(text.slice(text.lastIndexOf('\n', index) + 1, index)),
      where: path,
      words: wordsOf(
        words
          .replace('${option}', '')
          .replace('access ${command}', 'access keys')
          .replace('--kind ${kind} --host ${where}', '--kind region --host 127.0.0.1')
          .replaceAll(/\$\{[^}]*\}/g, '1'),
      ),
    }));
  });
  assert.ok(named.length > 200, `${named.length} commands are named`);
  const faults = named.flatMap(({ where, words, isMessage }) => {
    const fault = faultOf(makeProgram(''), words, isMessage);
    return fault === undefined ? [] : [`${where}: bluemarble ${words.join(' ')}: ${fault}`];
  });
  assert.deepEqual(faults, []);
});

test('the manual names no former spelling, also without the name of the program', () => {
  assert.equal('Run `ban ada`, `sim` or `player ban ada`.'.match(FORMER_SPELLING)?.length, 2);
  const pages = [...readTree(ROOT)].filter(([path]) => MANUAL.test(path) && !UPGRADE_PAGE.test(path));
  assert.deepEqual(
    pages.flatMap(([path, text]) => text.match(FORMER_SPELLING)?.map((found) => `${path}: ${found}`) ?? []),
    [],
  );
});

test('an unknown option is found also without the name of the program, and so is a missing one', () => {
  const named = namedIn('page.md', 'Run `feature call --like 7`. `--for` is the option of `bluemarble player who`.');
  const faults = named.flatMap(({ words }) => faultOf(makeProgram(''), words) ?? []);
  assert.deepEqual(faults, ['call has no option --like', 'who has no option --for']);
  assert.equal(faultOf(makeProgram(''), ['access', 'decline', '7'], true), 'decline needs --why');
});

test('messages that the runbook quotes are what the program says', () => {
  const tree = readTree(ROOT);
  const sources = [...tree].filter(([path]) => /^src\/.*\.tsx?$/.test(path)).map(([, text]) => text);
  // A sentence may go on in the next line of the source.
  const said = sources
    .join('\n')
    .replaceAll(/['"`] \+\n\s*['"`]/g, '')
    .replaceAll(/\$\{(?:[^{}]|\{[^}]*\})*\}/g, '\0')
    .replaceAll('\\', '');
  const quoted = [
    ...(tree.get('docs/operate/runbook.md') ?? '').replaceAll(/^ *```[^]*?^ *```$/gm, '').matchAll(/`([^`]+)`/g),
  ].map(([, text = '']) => text);
  // Names and numbers are examples.
  const phrases = quoted.filter(
    (text) =>
      / \w+ /.test(text) &&
      !/^(?:npx )?(?:bluemarble|node promote|region restore|rate|sum|max|delta|changes|up|--)\b/.test(text),
  );
  const parts = phrases
    .flatMap((text) => text.split(/\.{3}|\b\d[\d.:]*\b(?: s ahead)?|global-\d|\beu\b|nodes\.\S+|[\w./]+\.(?:key|crt)/))
    .map((part) => part.trim());
  const gone = parts.filter((part) => / /.test(part) && !said.includes(part));
  assert.ok(phrases.length > 10, `${phrases.length} messages are quoted`);
  assert.deepEqual(gone, []);
});
