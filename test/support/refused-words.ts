// What the command line says of words that it can't take, without a process of its own.
import assert from 'node:assert/strict';
import { CommanderError } from 'commander';
import { commandsBelow } from '../../src/cli/command-tree.ts';
import { wordsToParse } from '../../src/cli/command-words.ts';
import { makeProgram } from '../../src/cli/commands.ts';

/** Rejects where the command takes them: then it has run in this process. */
export async function refusalOf(...words: readonly string[]): Promise<string> {
  let said = '';
  const program = makeProgram('bluemarble');
  for (const each of [program, ...commandsBelow(program)]) each.configureOutput({ writeErr: (text) => (said += text) });
  await assert.rejects(async () => program.parseAsync(wordsToParse(program, words), { from: 'user' }), CommanderError);
  return said;
}
