// Checks that each command which a message or a page advises exists, with its options.
//
// `npm test` runs it on the whole tree. It reads code spans, and lines of examples that begin with the program's name.
import type { Command } from 'commander';
import type { Tree, Violation } from './tree.ts';

const CHECKED = /^(?:src|docs|bin|examples|deploy|clients)\/|^[^/]+\.(?:md|txt)$/;
/** Records of decisions describe their own time. */
const PAST = /^docs\/decisions\//;
const NAMED = /(?:^\s*|`|\bnpx )bluemarble ((?:\$\{[^}]*\}|[^`])+)/g;
/** A page may leave out the program's name: `publish --dry-run`. */
const BARE = /`([a-z][a-z-]+ [^`]*)`/g;
const LONE_OPTION = /`(--[a-z][a-z-]+)` is (?:the|an) option of `(?:bluemarble )?([a-z -]+)`/g;

export function checkAdvisedCommands(tree: Tree, program: Command): readonly Violation[] {
  return [...tree]
    .filter(([path]) => CHECKED.test(path) && !PAST.test(path))
    .flatMap(([path, content]) =>
      content.split('\n').flatMap((line, at) =>
        advisedIn(line, program)
          .flatMap((advised) => faultsOf(advised, program, path.startsWith('src/') && !/^\s*(?:\/\/|\/?\*)/.test(line)))
          .map((text) => ({ path, line: at + 1, text })),
      ),
    );
}

function advisedIn(line: string, program: Command): readonly string[] {
  const bare = Array.from(line.matchAll(BARE), ([, words = '']) => words).filter(
    // `node` is also the command of Node.js.
    (words) =>
      / --\w/.test(words) && !words.startsWith('node --') && childOf(program, words.split(' ')[0]) !== undefined,
  );
  return [
    ...Array.from(line.matchAll(NAMED), ([, words = '']) => words),
    ...Array.from(line.matchAll(LONE_OPTION), ([, option, command]) => `${command} ${option}`),
    ...bare,
  ];
}

/** People paste the commands of messages. So one that has arguments must have its required options too. */
function faultsOf(advised: string, program: Command, isMessage: boolean): readonly string[] {
  const [first = ''] = advised.replaceAll(/\$\{[^}]*\}|"[^"]*"|'[^']*'/g, 'X').split(/ (?:#|\||&&|--) | {2}/);
  const words = first
    .trim()
    .split(/[\s\\]+/)
    .filter((word) => word !== '');
  let command = program;
  for (let child = childOf(command, words[0]); child !== undefined; child = childOf(command, words[0])) {
    command = child;
    words.shift();
  }
  const [next = ''] = words;
  if (
    command.commands.length > 0 &&
    command.registeredArguments.length === 0 &&
    /^[a-z-]+$/.test(next) &&
    !/^(?:-|help$)/.test(next)
  )
    return [`advises \`${advised}\`, but ${command.name()} has no command ${next}`];
  // `test` passes its options on to Node's test runner.
  if (command === program || command.name() === 'test') return [];
  const known = ['--help', ...[command, command.parent].flatMap((each) => each?.options.map(({ long }) => long) ?? [])];
  const given = words.flatMap((word) => /^--[a-z][a-z-]*(?=$|[^\w-])/.exec(word) ?? []);
  const isWhole = isMessage && words.length > given.length;
  const required = isWhole ? command.options.filter((each) => each.mandatory && each.defaultValue === undefined) : [];
  return [
    ...given.filter((option) => !known.includes(option)).map((option) => `has no option ${option}`),
    ...required.filter(({ long = '' }) => !given.includes(long)).map(({ long }) => `needs ${long}`),
  ].map((fault) => `advises \`${advised}\`, but ${command.name()} ${fault}`);
}

function childOf({ commands }: Command, word = ''): Command | undefined {
  return commands.find((each) => each.name() === word || each.aliases().includes(word));
}
