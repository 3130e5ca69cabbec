// The commands of `bluemarble`: what each one understands, and nothing of how it is done.
//
// `main.ts` runs them, and `npm run reference` writes docs/reference/cli.md from them. Each command loads what it needs
// when it is called, so that a node's process holds nothing of the supervisor or the test players.
import { Command, Help } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { banCommands, closingCommands } from './ban-commands.ts';
import { calendarCommands } from './calendar-commands.ts';
import { chaosCommand } from './chaos.ts';
import { completionCommand } from './completion-command.ts';
import { deployCommand } from './deploy-command.ts';
import { shipCommand } from './ship-command.ts';
import { chartsCommand } from './charts-command.ts';
import { devCommand } from './dev.ts';
import { doorCommands } from './door-commands.ts';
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
import {
  auditCommand,
  callCommand,
  confirmCommand,
  locksCommand,
  sagasCommand,
  serviceKeyCommand,
} from './player-commands.ts';
import { checkpointCommands, memberCommands, nodeActions } from './repair-commands.ts';
import { replayCommand } from './replay-command.ts';
import { appealsCommand, reportsCommand } from './report-commands.ts';
import { resetCommand } from './reset-command.ts';
import { rowsCommand } from './rows-command.ts';
import { unlinkCommand } from './unlink-command.ts';
import { simCommand } from './sim.ts';
import { skipCommand } from './skip-command.ts';
import { declineCommand, staffCommand } from './staff-commands.ts';
import { maelstromCommand, partitionCommands, playersCommand } from './test-commands.ts';
import { typesCommand } from './types-command.ts';
import { undoCommand } from './undo-command.ts';
import { verifyCommand } from './verify.ts';
import { version } from './version.ts';
import { whoCommand } from './who-command.ts';
import { dashboardCommand, downCommand, portNumber, statusCommand, upCommand } from './world-commands.ts';
import { realmCommands } from './realm-commands.ts';

/** `script` runs such a program as a process of its own. The top level has at most 21 commands, so that it fits a screen. */
export function makeProgram(script: string): Command {
  const program = emptyProgram().commandsGroup('Commands:');
  newCommand(program);
  devCommand(program, script);
  testCommand(program);
  runCommand(program);
  upCommand(program, script);
  statusCommand(program);
  publishCommand(program);
  backupCommand(program, script);
  replayCommand(program, portNumber);
  downCommand(program);
  completionCommand(program);
  program.commandsGroup('Groups of commands:');
  featureGroup(program);
  playerGroup(program);
  rowsCommand(program);
  accessGroup(program);
  worldGroup(program, script);
  nodeGroup(program);
  realmCommands(group(program, 'realm', 'list, add or merge realms', 'add asia'));
  regionGroup(program);
  shardCommands(shardCommand(program));
  faultGroup(program, script);
  return withLocalPaths(program);
}

/** A node's process is started often, and with its own command alone it starts sooner. */
export function makeNodeProgram(): Command {
  const program = emptyProgram();
  nodeGroup(program);
  return withLocalPaths(program);
}

function emptyProgram(): Command {
  const { note: writeErr, print: writeOut } = openTerminal();
  return new Command('bluemarble')
    .description('Runs persistent worlds for online games, and helps you build and test them.')
    .version(version(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .addHelpCommand(new Command('help').argument('[command]'))
    .enablePositionalOptions()
    .configureHelp({ subcommandTerm, visibleCommands: (command) => [...command.commands] })
    .showHelpAfterError('Run it with --help to see how to use it.')
    .addHelpText(
      'after',
      `\nWithout a command, \`bluemarble up\` runs. Each command and group has a --help.\n${EXIT_HELP}`,
    )
    .configureOutput({ writeOut, writeErr })
    .exitOverride();
}

/** The overview has only names, so that each command takes one line. */
function subcommandTerm(command: Command): string {
  return command.parent?.parent === null ? command.name() : new Help().subcommandTerm(command);
}

function group(program: Command, noun: string, summary: string, example: string): Command {
  return program
    .command(noun)
    .summary(summary)
    .description(`Commands to ${summary}.`)
    .addHelpText('after', `\nExample:\n  bluemarble ${noun} ${example}\n${EXIT_HELP}`);
}

function featureGroup(program: Command): void {
  const feature = group(program, 'feature', 'describe, call or close your features, and write C# types', 'describe');
  describeCommand(feature);
  typesCommand(feature);
  mapsCommand(feature);
  callCommand(feature);
  closingCommands(feature);
  skipCommand(feature);
  sagasCommand(feature);
  locksCommand(feature);
}

function playerGroup(program: Command): void {
  const player = group(program, 'player', 'look up, ban, help or erase players, and read their reports', 'who ada');
  whoCommand(player);
  banCommands(player);
  reportsCommand(player);
  appealsCommand(player);
  giftCommand(player);
  resetCommand(player);
  unlinkCommand(player);
  erasureCommands(player);
  guestCommand(player);
}

function accessGroup(program: Command): void {
  const access = group(program, 'access', "manage staff and keys, and confirm another person's call", 'staff');
  staffCommand(access);
  keysCommand(access);
  serviceKeyCommand(access);
  confirmCommand(access);
  declineCommand(access);
  leakCommands(access);
}

function worldGroup(program: Command, script: string): void {
  const world = group(program, 'world', 'open the dashboard, and deploy, grow, audit or load a world', 'dashboard');
  dashboardCommand(world);
  doorCommands(world);
  calendarCommands(world);
  deployCommand(world);
  shipCommand(world);
  topologyCommand(world);
  certsCommand(world);
  inviteCommand(world);
  enginesCommand(world);
  siteCommand(world);
  membersCommand(world);
  moveLogCommand(world);
  chartsCommand(world);
  auditCommand(world);
  undoCommand(world);
  archiveCommand(world);
  loadCommand(world, script);
  playersCommand(world);
}

function nodeGroup(program: Command): void {
  const node = nodeCommand(program);
  nodeActions(node, ['restart']);
  memberCommands(node);
}

function regionGroup(program: Command): void {
  const region = group(program, 'region', 'save or restore a region, or split it into zones', 'checkpoints eu');
  checkpointCommands(region);
  zoneCommands(region);
}

function faultGroup(program: Command, script: string): void {
  const fault = group(program, 'fault', 'kill nodes, cut links, and run fault tests and simulations', 'kill eu');
  nodeActions(fault, ['kill', 'pause', 'resume']);
  partitionCommands(fault);
  chaosCommand(fault, script);
  simCommand(fault);
  verifyCommand(fault);
  maelstromCommand(fault);
}
