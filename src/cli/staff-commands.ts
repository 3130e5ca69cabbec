// `bluemarble access staff`: the people who look after players, and what each may do.
import { Argument, type Command, Option } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type StaffRole, staffRoles } from '../wire/staff/staff-calls.ts';
import {
  type AskOptions,
  collected,
  EXIT_HELP,
  names,
  refuseUnused,
  wholeNumber,
  withData,
  withJson,
} from './options.ts';

const AMOUNT_MAX = 1_000_000_000;
const DAYS_MAX = 3_650;

interface StaffOptions extends AskOptions {
  readonly role?: StaffRole;
  readonly player: readonly string[];
  readonly email?: string;
  readonly goldADay?: number;
  readonly itemsADay?: number;
  readonly days: number;
}

export function staffCommand(program: Command): void {
  const command = withData(program.command('staff'))
    .summary('list, add or remove people who look after players')
    .description(
      'Lists the people who look after players. `add` gives somebody a key of their own, and `remove` ends it at once. A restore pauses all keys, and `keep` lets those that you name work again.',
    )
    .addArgument(new Argument('[action]', 'what to do').choices(['add', 'remove', 'keep']))
    .argument('[name]', "the person's name, for the audit log")
    .addOption(new Option('--role <role>', 'what they may do').choices(staffRoles))
    .option(
      '--player <name>',
      "a player of the person's own, on whom they never act (repeat for several)",
      collected,
      [],
    )
    .option('--email <address>', 'their address at your provider, with which they sign in to the console')
    .option('--gold-a-day <n>', 'how much gold they may give a day without a lead', wholeNumber(0, AMOUNT_MAX))
    .option('--items-a-day <n>', 'how many items they may give a day without a lead', wholeNumber(0, AMOUNT_MAX))
    .option('--days <n>', 'how many days the key is valid', wholeNumber(1, DAYS_MAX), 365);
  withJson(command, 'print one line of JSON')
    .addHelpText(
      'after',
      `
Each role may also do what those above it may:
  support    look at players, print reset codes, give or take a little
  moderator  read reports, mute, hold, ban for up to 30 days
  lead       ban for good, decide appeals, send gifts, export, erase
  operator   everything, also keys and roles

A designer plans settings and reads the economy's charts, and sees no players.
Leads and operators may do that too.

docs/reference/staff-roles.md lists every call.

Everybody who can read the world's folder is an operator.

Examples:
  bluemarble access staff add mara --role support --player Ada
  bluemarble access staff add lena --role lead --email lena@example.com
  bluemarble access staff
  bluemarble access staff remove mara
  bluemarble access staff keep ole,lena
${EXIT_HELP}`,
    )
    .action(act);
}

export function declineCommand(program: Command): void {
  withJson(withData(program.command('decline')), 'print one line of JSON')
    .summary("refuse another person's call")
    .description('Ends a call that waits for a second person. Nobody can confirm it afterwards.')
    .argument('<staff-call>', 'its number, as `access confirm` lists it', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .requiredOption('--why <reason>', 'the reason, for the audit log')
    .addHelpText('after', `\nExample:\n  bluemarble access decline 4711 --why "no ticket asks for this"\n${EXIT_HELP}`)
    .action(async (staffCall: number, { data: folder, json: isJson, why }: AskOptions & { readonly why: string }) => {
      const { declineCall } = await import('../host/staff/confirm/confirm.ts');
      process.exitCode = await declineCall({ staffCall, why }, { folder, isJson }, { terminal: openTerminal(), clock });
    });
}

async function act(
  action: 'add' | 'remove' | 'keep' | undefined,
  name: string | undefined,
  { data: folder, json: isJson, role, player: players, email: typed, days, goldADay, itemsADay }: StaffOptions,
  command: Command,
): Promise<void> {
  const rights = ['--role', '--player', '--email', '--gold-a-day', '--items-a-day', '--days'];
  if (action !== 'add') refuseUnused(command, rights, "To change a person's rights, remove them and add them again.");
  const { addPerson, listPeople, removePerson } = await import('../host/staff/staff.ts');
  const { keepKeys } = await import('../host/staff/paused-keys.ts');
  const { readAddress } = await import('../wire/accounts/email.ts');
  const email = typed === undefined ? undefined : readAddress(typed);
  if (typed !== undefined && email === undefined)
    throw new StartError('--email takes an address, such as mara@example.com.');
  const [options, ports] = [
    { folder, isJson },
    { terminal: openTerminal(), clock },
  ];
  if (action === undefined) process.exitCode = await listPeople(options, ports);
  else if (name === undefined) throw new StartError(`Name the person: \`bluemarble access staff ${action} mara\`.`);
  else if (action === 'keep')
    process.exitCode = await keepKeys({ names: names(name), programs: false }, options, ports);
  else if (action === 'remove') process.exitCode = await removePerson(name, options, ports);
  else if (role === undefined) throw new StartError(`Say what ${name} may do: --role ${staffRoles.join(', ')}.`);
  else process.exitCode = await addPerson({ name, role, players, email, days, goldADay, itemsADay }, options, ports);
}
