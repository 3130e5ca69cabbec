// The program `bluemarble`: runs one command, and turns what went wrong into a sentence and an exit code.
//
// Exit codes: 0 done, 1 not done, 2 wrong usage or something must be changed first, 70 an error of BlueMarble itself.
import { CommanderError } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { escapeControls } from '../base/plain-text.ts';
import { wordsToParse } from './command-words.ts';
import { makeNodeProgram, makeProgram } from './commands.ts';

const EXIT_USAGE = 2;
/** `EX_SOFTWARE` of sysexits. */
const EXIT_FAULT = 70;
const LEFT_OPEN_MS_MAX = 2_000;

try {
  const typed = process.argv.slice(2);
  const runsNode = typed[0] === 'node' && typed.includes('--name');
  const program = runsNode ? makeNodeProgram() : makeProgram(import.meta.filename);
  await program.parseAsync(wordsToParse(program, typed), { from: 'user' });
} catch (cause) {
  if (cause instanceof CommanderError) {
    process.exitCode = cause.exitCode === 0 ? 0 : EXIT_USAGE;
  } else if (cause instanceof StartError) {
    process.stderr.write(`${escapeControls(cause.message)}\n`);
    process.exitCode = EXIT_USAGE;
    // Whatever was still open when it could not go on keeps it no longer than this.
    setTimeout(() => process.exit(), LEFT_OPEN_MS_MAX).unref();
  } else {
    // Never 1, which says of many commands that a promise was broken.
    process.stderr.write(`${escapeControls(String(cause instanceof Error ? cause.stack : cause))}\n`);
    process.exit(EXIT_FAULT);
  }
}
