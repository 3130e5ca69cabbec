// `bluemarble realm`: a running world gains a realm, merges one into another, or restores a lost one.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import {
  CHANGE_HELP,
  type ChangeCommandOptions,
  plainName,
  PLAYERS_MAX,
  sendChange,
  WAIT_MS,
  withChangeOptions,
  withTwinOptions,
} from './growth-commands.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { changeCalendar, zoneChange } from './calendar-commands.ts';
import { VALID_MS } from './invite-command.ts';
import { type AskOptions, askWorld, EXIT_HELP, host, names, wholeNumber, withData, withJson } from './options.ts';

const FULL = 'with so many players online, the realm is full';
const ZONE = "the zone of the calendar's local times, such as Asia/Tokyo";

export function realmCommands(realm: Command): void {
  withJson(withData(realm.command('list')))
    .summary('list the realms')
    .description('Lists the realms with their state, players, load and nodes.')
    .addHelpText('after', `\nExample:\n  bluemarble realm list\n${EXIT_HELP}`)
    .action((options: AskOptions) => askWorld({ kind: 'realms' }, options));
  addCommand(realm);
  setCommand(realm);
  mergeCommand(realm);
  restoreCommand(realm);
}

interface AddOptions extends ChangeCommandOptions {
  readonly playersMax?: number;
  readonly timeZone?: string;
}

function setCommand(realm: Command): void {
  withChangeOptions(realm.command('set').option('--players-max <n>', FULL, wholeNumber(1, PLAYERS_MAX)))
    .option('--time-zone <zone>', ZONE)
    .summary("change a realm's limit of players, or its time zone")
    .description('Changes how many players a realm lets in, or its time zone. Players who are online stay.')
    .argument('<name>', 'the realm', plainName)
    .addHelpText(
      'after',
      `\nExamples:\n  bluemarble realm set asia --players-max 3000\n  bluemarble realm set asia --time-zone Asia/Tokyo\n${CHANGE_HELP}`,
    )
    .action(async (name: string, options: AddOptions) => {
      const { playersMax, timeZone } = options;
      if ((playersMax ?? timeZone) === undefined)
        throw new StartError('Say what changes: --players-max 3000, or --time-zone Asia/Tokyo.');
      if (!(await setZone(name, options, false)) || playersMax === undefined) return;
      await sendChange({ kind: 'set-realm', name, playersMax }, options, `${name} is full at ${playersMax} players.`);
    });
}

/** Returns whether the command may go on. A new realm gets its zone first, so that it never goes by another. */
async function setZone(name: string, options: AddOptions, isComing: boolean): Promise<boolean> {
  if (options.timeZone === undefined) return true;
  // With `--json`, the command prints one line.
  const isQuiet = options.json && (isComing || options.playersMax !== undefined);
  const why = `the time zone of ${name}`;
  await changeCalendar(zoneChange(options.timeZone, name, isComing), { ...options, why, isQuiet });
  return process.exitCode === 0;
}

function addCommand(realm: Command): void {
  withChangeOptions(withTwinOptions(realm.command('add')))
    .summary('add a realm while players play')
    .description("Adds a realm with its own copy of the maps, and its own home for its players' goods.")
    .argument('<name>', 'the name that players see, such as asia', plainName)
    .argument('[nodes]', 'its nodes, which must hold no log. Nodes added with --site NAME belong to it already', names)
    .option('--players-max <n>', `${FULL} (default: 5000)`, wholeNumber(1, PLAYERS_MAX))
    .option('--time-zone <zone>', ZONE)
    .option('--accept-findings', 'add it although `status` lists rules that shards would break')
    .addHelpText(
      'after',
      `
A realm needs three combined nodes, or three global nodes and three region nodes.
If you name none on one machine, the command first adds NAME-1 to NAME-3, and waits until they run.
If you stop it before the realm is opening, only these nodes are added. Run it again then.

Examples:
  bluemarble realm add asia
  bluemarble realm add asia-2 tokyo-4,tokyo-5,tokyo-6
${CHANGE_HELP}`,
    )
    .action(async (name: string, given: readonly string[] | undefined, options: AddOptions) => {
      if (!(await setZone(name, options, true))) return;
      const change = {
        kind: 'add-realm',
        name,
        nodes: [...new Set(given)],
        playersMax: options.playersMax ?? null,
      } as const;
      const first = given === undefined ? ({ kind: 'add-realm-nodes', name } as const) : undefined;
      return sendChange(change, { ...options, first }, `The realm ${name} takes players.`);
    });
}

function mergeCommand(realm: Command): void {
  withChangeOptions(
    realm.command('merge').option('--accept-loss', 'merge although rows of its maps stay behind', false),
  )
    .summary("move a realm's players to another, and end it")
    .description('Moves all players of a realm to another one, with their goods and owned rows, while they play.')
    .argument('<from>', 'the realm that ends', plainName)
    .argument('<into>', 'the realm that gets its players', plainName)
    .addHelpText(
      'after',
      `
Buildings, edited tiles and other regional rows can't move. If there are any, the command lists them and changes nothing.
A merge can't be undone. Afterwards, \`bluemarble node drain\` frees the realm's machines.

Examples:
  bluemarble realm merge asia-2 asia
  bluemarble realm merge asia-2 asia --accept-loss
${CHANGE_HELP}`,
    )
    .action((from: string, into: string, options: ChangeCommandOptions & { readonly acceptLoss: boolean }) => {
      const finished = `All players of ${from} live in ${into} now. \`bluemarble realm list\` names the nodes that you can drain.`;
      return sendChange({ kind: 'merge-realm', from, into, acceptsLoss: options.acceptLoss }, options, finished);
    });
}

interface RestoreOptions extends ChangeCommandOptions {
  readonly hosts?: readonly string[];
  readonly acceptLoss: boolean;
  readonly behindFirewall: boolean;
}

function restoreCommand(realm: Command): void {
  const restore = realm
    .command('restore')
    .option('--accept-loss', 'give the old machines up for good. Without it, the command only checks', false)
    .option('--hosts <addresses>', 'a new machine for each lost one (default: the old addresses)', hostList)
    .option('--behind-firewall', "accept public addresses, because a firewall closes the world's ports", false);
  withChangeOptions(restore)
    .summary('bring a lost realm back from the backup')
    .description(
      'Starts a realm on new machines from its last moment in the continuous backup. The other realms play on.',
    )
    .argument('<name>', 'the realm whose site is lost', plainName)
    .addHelpText(
      'after',
      `
Run it on a machine of another realm. It refuses if the site is only cut off.
In a world with invited machines, it prints the line that starts each new one. A second run prints new tokens.

Examples:
  bluemarble realm restore asia
  bluemarble realm restore asia --accept-loss --hosts 10.1.0.4,10.1.0.5,10.1.0.6
${CHANGE_HELP}`,
    )
    .action(async (name: string, options: RestoreOptions, command: Command) => {
      const { restoreRealm } = await import('../host/lost-sites/restore-command.ts');
      const { data: folder, json: isJson, hosts = null, wait, timeout = WAIT_MS } = options;
      const wanted = { realm: name, hosts, acceptsLoss: options.acceptLoss, waitMs: wait ? timeout : 0 };
      const isFolderNamed = command.getOptionValueSource('data') === 'cli';
      const terms = { isFolderNamed, hasFirewall: options.behindFirewall, validMs: VALID_MS };
      process.exitCode = await restoreRealm(
        { folder, isJson, ...wanted, ...terms },
        { terminal: openTerminal(), clock },
      );
    });
}

function hostList(text: string): readonly string[] {
  return text.split(',').map((each) => host(each.trim()));
}
