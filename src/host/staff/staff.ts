// `bluemarble access staff`: manages the studio's people, their roles and their keys.
//
// Anyone who can read the world's folder is an operator. All others need their own key, which works from any computer.
import type { StaffRole } from '../../wire/staff/staff-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callOrReport, worldIn } from './calls.ts';
import { playerMeant } from './find-player.ts';
import { dayOf, endOf, registerKey, usedToday } from './keys.ts';
import { printResult } from '../core/lines.ts';
import { emailMark, peopleWith } from './sign-in-marks.ts';
import { markIn } from '../../wire/staff/sign-in-marks.ts';
import type { World } from '../core/world-folder.ts';
import { callersIn, type ListedCaller } from './paused-keys.ts';

const DAY_MS = 86_400_000;
const CALLS_A_MINUTE = 600;
/** What each role may give away per day, unless the operator sets other limits. A lead must confirm more. */
const LIMITS: Readonly<Record<StaffRole, { readonly goldADay: number; readonly itemsADay: number }>> = {
  designer: { goldADay: 0, itemsADay: 0 },
  support: { goldADay: 1_000, itemsADay: 5 },
  moderator: { goldADay: 1_000, itemsADay: 5 },
  lead: { goldADay: 100_000, itemsADay: 100 },
  operator: { goldADay: 1_000_000_000, itemsADay: 1_000_000_000 },
};

export interface PersonRequest {
  readonly name: string;
  readonly role: StaffRole;
  /** The person's own players, by any name. The person can never act on them. */
  readonly players: readonly string[];
  readonly goldADay: number | undefined;
  readonly itemsADay: number | undefined;
  readonly days: number;
  /** With this address, the person signs in to the console at the studio's provider. It's in lower case. */
  readonly email?: string | undefined;
}

/** Adds a person, and prints their key once. */
export async function addPerson(
  { days, email, players: named, ...request }: PersonRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const { name, role } = request;
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const players: number[] = [];
  for (const text of named) {
    const found = await playerMeant(world, text, ports);
    if (typeof found === 'number') return found;
    players.push(found.player);
  }
  const may = email === undefined ? [] : [emailMark(email)];
  if (email !== undefined && !(await isFreeAddress({ name, email }, world, ports))) return EXIT_NOT_DONE;
  const limits = {
    goldADay: request.goldADay ?? LIMITS[role].goldADay,
    itemsADay: request.itemsADay ?? LIMITS[role].itemsADay,
  };
  const person = {
    name,
    role,
    ...limits,
    players,
    callsAMinute: CALLS_A_MINUTE,
    endsAtMs: clock.wallMs() + days * DAY_MS,
  };
  const key = await registerKey(
    { ...person, may },
    folder,
    ports,
    `${name} has a key already. End that first with \`bluemarble access staff remove ${name}\`.`,
  );
  if (key === undefined) return EXIT_NOT_DONE;
  printResult(terminal, isJson, { ...person, key }, [key]);
  if (!isJson) {
    terminal.note(
      `Give this key to ${name}, because it isn't shown again. It ends on ${dayOf(person.endsAtMs)}.\n` +
        'On any computer with BLUEMARBLE_STAFF_KEY set to it, and BLUEMARBLE_STAFF_URL to a gateway, commands such as `bluemarble player reports` work.\n' +
        `Keep no copy: the world takes anybody with this key for ${name}, also as a second person.\n` +
        (email === undefined
          ? ''
          : `${name} can also sign in to the console as ${email}. If that is enough, discard the key.\n`),
    );
  }
  return 0;
}

/** Prints why, unless nobody else has the address. */
async function isFreeAddress(
  { name, email }: { readonly name: string; readonly email: string },
  world: World,
  ports: CommandPorts,
): Promise<boolean> {
  const people = await callersIn(world, false, ports);
  const other = peopleWith(emailMark(email), people ?? [], ports.clock.wallMs()).find((each) => each.name !== name);
  if (other !== undefined)
    ports.terminal.note(`${other.name} has this address, so ${name} wasn't added. One human must not be two people.\n`);
  return people !== undefined && other === undefined;
}

export async function removePerson(name: string, { folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const order = { call: 'staff.revokeCaller', args: { name }, why: `${name} leaves the staff` } as const;
  const isRemoved =
    world &&
    (await callOrReport(world, order, ports, (reason) =>
      reason === 'no-such-caller'
        ? `Nobody of the staff is called "${name}". \`bluemarble access staff\` lists them.`
        : undefined,
    ));
  if (isRemoved === undefined) return EXIT_NOT_DONE;
  printResult(ports.terminal, isJson, { name, isRevoked: true }, [`The key of ${name} opens nothing any more.`]);
  return 0;
}

export async function listPeople({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const people = world && (await callersIn(world, false, ports));
  if (people === undefined) return EXIT_NOT_DONE;
  const nowMs = ports.clock.wallMs();
  const none = 'Nobody has a key of their own. Add somebody with `bluemarble access staff add NAME --role support`.';
  printResult(
    ports.terminal,
    isJson,
    people.map(({ keyNumber: _, ...person }) => person),
    people.length === 0 ? [none] : people.map((person) => lineOf(person, nowMs)),
  );
  return 0;
}

/** `mara  support  player 12  today 3 calls, 0 of 1,000 gold, 3 of 5 items  until 2027-03-23` */
function lineOf(person: ListedCaller, nowMs: number): string {
  const { name, role, players } = person;
  const own = players.length === 0 ? [] : [`player ${players.join(', ')}`];
  const signIn = markIn(person, 'account')
    ? ['signs in at the provider']
    : markIn(person, 'email')
      ? ['address not used yet']
      : [];
  return [name, role, ...own, ...signIn, usedToday(person), endOf(person, nowMs)].join('  ');
}
