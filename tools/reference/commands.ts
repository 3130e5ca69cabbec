// The page of all commands, from the same descriptions as `--help`.
import { tmpdir } from 'node:os';
import { type Command, Help } from 'commander';
import { commandsBelow, spellingOf } from '../../src/cli/command-tree.ts';
import { makeProgram } from '../../src/cli/commands.ts';

const HEAD = `# Commands

Every command with its options, as \`--help\` prints it. Commands work in the folder in which the world was started, or with its \`--data\`.

Daily commands have one word, and the others are grouped by noun. For Tab completion, see [\`completion\`](#completion).
`;

export function commandsPage(): string {
  const commands = commandsBelow(makeProgram(''));
  const list = commands.map((command) => {
    const spelling = spellingOf(command);
    return `| [\`${spelling}\`](#${spelling.replaceAll(' ', '-')}) | ${command.createHelp().subcommandDescription(command)} |`;
  });
  const parts = commands.map((command) => {
    const spelling = spellingOf(command);
    return `#${'#'.repeat(spelling.split(' ').length)} ${spelling}\n\n\`\`\`\n${helpOf(command)}\n\`\`\`\n`;
  });
  return [HEAD, '| Command | What it does |', '|---|---|', ...list, '', ...parts].join('\n');
}

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({
    writeOut: (part) => void (text += part),
    getOutHelpWidth: () => 120,
    getOutHasColors: () => false,
  });
  // A path must change before its line is wrapped. Otherwise its length would decide where lines break.
  command.configureHelp({
    ...command.configureHelp(),
    boxWrap: (words, width) => new Help().boxWrap(withoutLocalPaths(words), width),
  });
  command.outputHelp();
  return withoutLocalPaths(text.trim());
}

/** Some defaults are absolute paths, which differ between machines. */
function withoutLocalPaths(text: string): string {
  return text.replaceAll(`"${process.cwd()}/`, '"./').replaceAll(`"${tmpdir()}/`, '"/tmp/');
}
