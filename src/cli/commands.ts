// The commands of `bluemarble`: what each one understands, and nothing of how it is done.
//
// `main.ts` runs them, and `npm run reference` writes docs/reference/cli.md from them. Each command loads what it needs
// when it is called, so that a node's process holds nothing of the supervisor or the test players.
import { Command, Help } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { banCommands } from './ban-commands.ts';
import { chaosCommand } from './chaos.ts';
import { deployCommand } from './deploy-command.ts';
import { devCommand } from './dev.ts';
import { erasureCommands } from './erasure-commands.ts';
import { archiveCommand, enginesCommand, moveLogCommand } from './engines.ts';
import { describeCommand, publishCommand, runCommand, testCommand } from './feature-commands.ts';
import { giftCommand } from './gift-command.ts';
import { membersCommand, shardCommand } from './growth-commands.ts';
import { siteCommand } from './site-commands.ts';
import { zoneCommands } from './zone-commands.ts';
import { keysCommand } from './key-commands.ts';
import { guestCommand } from './guest-command.ts';
import { leakCommands } from './leak-commands.ts';
import { loadCommand } from './load.ts';
import { withLocalPaths } from './local-paths.ts';
import { mapsCommand } from './maps-command.ts';
import { newCommand } from './new.ts';
import { inviteCommand } from './invite-command.ts';
import { backupCommand } from './backup-command.ts';
import { certsCommand, nodeCommand, shardCommands, topologyCommand } from './operating-commands.ts';
import { EXIT_HELP } from './options.ts';
import { auditCommand, callCommands, locksCommand, sagasCommand } from './player-commands.ts';
import { checkpointCommands, memberCommands, nodeActions } from './repair-commands.ts';
import { appealsCommand, reportsCommand } from './report-commands.ts';
import { resetCommand } from './reset-command.ts';
import { rowsCommand } from './rows-command.ts';
import { unlinkCommand } from './unlink-command.ts';
import { simCommand } from './sim.ts';
import { skipCommand } from './skip-command.ts';
import { staffCommand } from './staff-commands.ts';
import { maelstromCommand, partitionCommands, playersCommand } from './test-commands.ts';
import { typesCommand } from './types-command.ts';
import { undoCommand } from './undo-command.ts';
import { verifyCommand } from './verify.ts';
import { version } from './version.ts';
import { whoCommand } from './who-command.ts';
import { downCommand, pageCommands, statusCommand, upCommand } from './world-commands.ts';

/**
 * `script` runs such a program as a process of its own. `first` is the first word of the command line: a node's process is
 * started often, and with its own command alone it starts sooner.
 */
export function makeProgram(script: string, first?: string): Command {
  const { note: writeErr, print: writeOut } = openTerminal();
  const program = new Command('bluemarble')
    .description('Runs persistent worlds for online games, and helps you build and test them.')
    .version(version(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .helpCommand('help [command]', 'print the help of a command')
    .enablePositionalOptions()
    .configureHelp({ subcommandTerm })
    .showHelpAfterError('Run it with --help to see how to use it.')
    .addHelpText('after', `\nWithout a command, \`bluemarble up\` runs.\n${EXIT_HELP}`)
    .configureOutput({ writeOut, writeErr })
    .exitOverride();
  if (first === 'node') {
    nodeCommand(program);
    return withLocalPaths(program);
  }
  program.commandsGroup('Commands:');
  newCommand(program);
  devCommand(program, script);
  upCommand(program, script);
  statusCommand(program);
  pageCommands(program);
  downCommand(program);
  featureCommands(program);
  program.commandsGroup('To operate a world:');
  deployCommand(program);
  topologyCommand(program);
  inviteCommand(program);
  certsCommand(program);
  backupCommand(program);
  archiveCommand(program);
  shardCommands(program);
  shardCommand(program);
  moveLogCommand(program);
  enginesCommand(program);
  nodeCommand(program);
  membersCommand(program);
  siteCommand(program);
  zoneCommands(program);
  staffCommands(program);
  program.commandsGroup('To repair a world:');
  nodeActions(program);
  memberCommands(program);
  skipCommand(program);
  checkpointCommands(program);
  leakCommands(program);
  program.commandsGroup('To test a world:');
  loadCommand(program, script);
  playersCommand(program);
  partitionCommands(program);
  chaosCommand(program, script);
  simCommand(program);
  verifyCommand(program);
  maelstromCommand(program);
  return withLocalPaths(program);
}

function featureCommands(program: Command): void {
  program.commandsGroup('For your own features:');
  testCommand(program);
  runCommand(program);
  describeCommand(program);
  typesCommand(program);
  mapsCommand(program);
  publishCommand(program);
}

function staffCommands(program: Command): void {
  program.commandsGroup('To look after players:');
  whoCommand(program);
  rowsCommand(program);
  callCommands(program);
  banCommands(program);
  keysCommand(program);
  reportsCommand(program);
  appealsCommand(program);
  staffCommand(program);
  giftCommand(program);
  guestCommand(program);
  auditCommand(program);
  resetCommand(program);
  unlinkCommand(program);
  undoCommand(program);
  erasureCommands(program);
  sagasCommand(program);
  locksCommand(program);
}

/** Scripts may read the list of commands, so each keeps its released form. The words of `test` include its options. */
function subcommandTerm(command: Command): string {
  const term = new Help().subcommandTerm(command);
  if (command.name() === 'backup') return term.replace('[folder]', '<folder>');
  return command.name() === 'test' ? term.replace(' [options]', '') : term;
}
