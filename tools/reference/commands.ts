// The page of all commands, from the same descriptions as `--help`.
import { tmpdir } from 'node:os';
import type { Command } from 'commander';
import { makeProgram } from '../../src/cli/commands.ts';

const HEAD = `# Commands

Every command with its options, as \`--help\` prints it. Commands work in the folder in which the world was started, or with its \`--data\`.
`;

export function commandsPage(): string {
  const program = makeProgram('');
  const commands = program.commands.filter((command) => command.name() !== 'help');
  const list = commands.map((command) => `| [\`${command.name()}\`](#${command.name()}) | ${command.summary()} |`);
  const partOf = (title: string, command: Command): string => `${title}\n\n\`\`\`\n${helpOf(command)}\n\`\`\`\n`;
  const parts = commands.flatMap((command) => [
    partOf(`## ${command.name()}`, command),
    ...command.commands.map((inner) => partOf(`### ${command.name()} ${inner.name()}`, inner)),
  ]);
  return [HEAD, '| Command | What it does |', '|---|---|', ...list, '', parts.join('\n')].join('\n');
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
