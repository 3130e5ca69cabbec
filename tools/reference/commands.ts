// The page of all commands, from the same descriptions as `--help`.
import { tmpdir } from 'node:os';
import type { Command } from 'commander';
import { commandsBelow, spellingOf } from '../../src/cli/command-tree.ts';
import { makeProgram } from '../../src/cli/commands.ts';
import { RELEASED_SPELLINGS } from '../../src/cli/released-spellings.ts';

const HEAD = `# Commands

Every command with its options, as \`--help\` prints it. Commands work in the folder in which the world was started, or with its \`--data\`.

Daily commands have one word, and the others are grouped by noun. [Earlier spellings](#earlier-spellings) work too. For Tab completion, see [\`completion\`](#completion).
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
  return [HEAD, '| Command | What it does |', '|---|---|', ...list, '', ...parts, earlierSpellings()].join('\n');
}

function earlierSpellings(): string {
  const rows = [...RELEASED_SPELLINGS].map(([word, words]) => `| ${word} | \`${words.join(' ')}\` |\n`);
  const text =
    "Scripts and some messages use these words. They take the same arguments and options, but the help doesn't list them.";
  return `## Earlier spellings\n\n${text}\n\n| Word | Command |\n|---|---|\n${rows.toSorted().join('')}`;
}

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({
    writeOut: (part) => void (text += part),
    getOutHelpWidth: () => 120,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return text.trim().replaceAll(process.cwd(), '.').replaceAll(tmpdir(), '/tmp');
}
