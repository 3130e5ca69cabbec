// Walks the tree of commands, for suggestions, completion and the reference.
import type { Command } from 'commander';

/** Returns all commands below this one, each before its subcommands. */
export function commandsBelow(command: Command): readonly Command[] {
  return command.commands.flatMap((each) => [each, ...commandsBelow(each)]);
}

/** Returns the words that name a command, such as `player ban`, without the program's name. */
export function spellingOf(command: Command): string {
  return command.parent === null ? '' : `${spellingOf(command.parent)} ${command.name()}`.trimStart();
}

/** Follows the words as far as they name commands. Returns the last such command, and the words after it. */
export function commandAt(
  command: Command,
  words: readonly string[],
): { readonly command: Command; readonly rest: readonly string[] } {
  const inner = command.commands.find((each) => each.name() === words[0]);
  return inner === undefined ? { command, rest: words } : commandAt(inner, words.slice(1));
}

/** Returns the fixed words that may follow a command: its subcommands, and the choices of its first argument. */
export function wordsAfter(command: Command): readonly string[] {
  return [...command.commands.map((each) => each.name()), ...(command.registeredArguments[0]?.argChoices ?? [])];
}
