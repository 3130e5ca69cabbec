// `bluemarble access keys`: manages revocable keys for a studio's programs, such as a web shop.
//
// The key's text is created here and printed once. The world gets only its name and its number.
import { openSecrets, systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { loadWholeKey } from '../../adapters/node/keys/world-key.ts';
import { makeCallerKey } from '../../services/outside/caller-key.ts';
import { CALLS_PATH } from '../../wire/staff/outside-call.ts';
import { ADD_CALLER } from '../../wire/staff/staff-calls.ts';
import type { NewCaller, ShownCaller } from '../../system/staff-callers.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, noWorld } from '../core/commands.ts';
import { callOrReport, worldIn } from './calls.ts';
import { grouped, printResult } from '../core/lines.ts';
import { isOperatorsFolder, operatedWorld, relayedValue } from '../machines/operators-folder.ts';
import { callersIn, type ListedCaller } from './paused-keys.ts';
import { KEY_FILE, type World } from '../core/world-folder.ts';

const DAY_MS = 86_400_000;
const SIGN_MS_MAX = 5_000;

export interface KeyRequest {
  readonly name: string;
  readonly may: readonly string[];
  readonly goldADay: number;
  readonly itemsADay: number;
  readonly callsAMinute: number;
  readonly days: number;
}

/** Prints the key, once: nobody can read it again. */
export async function addKey(
  { days, ...request }: KeyRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const { name, may } = request;
  const endsAtMs = clock.wallMs() + days * DAY_MS;
  const caller = { ...request, role: 'program', endsAtMs, players: [] } as const;
  const key = await registerKey(
    caller,
    folder,
    ports,
    `"${name}" has a key already. Revoke that first with \`bluemarble access keys revoke ${name}\`, or choose another name.`,
  );
  if (key === undefined) return EXIT_NOT_DONE;
  printResult(terminal, isJson, { ...request, endsAtMs, key }, [key]);
  if (!isJson)
    terminal.note(
      `Keep this key, because it isn't shown again. It is for https://…${CALLS_PATH}${may[0]} and ends on ${dayOf(endsAtMs)}.\n`,
    );
  return 0;
}

/** Creates a key for a program or a person, and registers it. On failure, it prints why and returns `undefined`. */
export async function registerKey(
  caller: Omit<NewCaller, 'keyNumber'>,
  folder: string,
  ports: CommandPorts,
  nameIsTaken: string,
): Promise<string | undefined> {
  const world = signingWorld(folder, ports);
  if (world === undefined) return undefined;
  const { name } = caller;
  const { number: keyNumber, text: key } = await newKey(world, name);
  const order = { call: ADD_CALLER, args: { ...caller, keyNumber }, why: `a key for ${name}` } as const;
  const isAdded = await callOrReport(world, order, ports, (reason, detail) =>
    reason === 'name-taken' ? nameIsTaken : reason === 'bad-arguments' ? `No key was made: ${detail}.` : undefined,
  );
  return isAdded && key;
}

/** Replaces a working key, and prints the new one. */
export async function renewKey(
  { name, days }: Pick<KeyRequest, 'name' | 'days'>,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const world = signingWorld(folder, ports);
  if (world === undefined) return EXIT_NOT_DONE;
  const { number: keyNumber, text: key } = await newKey(world, name);
  const endsAtMs = clock.wallMs() + days * DAY_MS;
  const order = {
    call: 'staff.renewCaller',
    args: { name, keyNumber, endsAtMs },
    why: `another key for ${name}`,
  } as const;
  const isRenewed = await callOrReport(world, order, ports, (reason) =>
    reason === 'no-such-caller' ? `"${name}" has no key that works. \`bluemarble access keys\` lists them.` : undefined,
  );
  if (isRenewed === undefined) return EXIT_NOT_DONE;
  printResult(terminal, isJson, { name, endsAtMs, key }, [key]);
  if (!isJson)
    terminal.note(
      `Keep this key, because it isn't shown again. It ends on ${dayOf(endsAtMs)}. The old key works for one more day, unless it is paused.\n`,
    );
  return 0;
}

/** Keys are signed with the key of the world, so a person's own key isn't enough to make one. */
function signingWorld(folder: string, { terminal }: CommandPorts): World | undefined {
  const world = operatedWorld(folder);
  if (world === undefined) terminal.note(`${noWorld(folder)}\n`);
  return world;
}

type NewKey = ReturnType<typeof makeCallerKey>;

/** Signs a key with `world.key`, or has a supervisor sign it. */
export async function newKey({ folder }: Pick<World, 'folder'>, name: string): Promise<NewKey> {
  if (isOperatorsFolder(folder))
    return (await relayedValue(folder, { kind: 'relay-caller-key', name }, SIGN_MS_MAX)) as NewKey;
  return makeCallerKey(openSecrets(loadWholeKey(`${folder}/${KEY_FILE}`)), systemEntropy, name);
}

export async function revokeKey(name: string, { folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const order = { call: 'staff.revokeCaller', args: { name }, why: `the key of ${name} is revoked` } as const;
  const isRevoked =
    world &&
    (await callOrReport(world, order, ports, (reason) =>
      reason === 'no-such-caller' ? `There is no key for "${name}". \`bluemarble access keys\` lists them.` : undefined,
    ));
  if (isRevoked === undefined) return EXIT_NOT_DONE;
  printResult(ports.terminal, isJson, { name, isRevoked: true }, [`The key of ${name} opens nothing any more.`]);
  return 0;
}

export async function listKeys({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const keys = world && (await callersIn(world, true, ports));
  if (keys === undefined) return EXIT_NOT_DONE;
  const nowMs = ports.clock.wallMs();
  const none = 'There are no keys. Make one with `bluemarble access keys add NAME --may CALL`.';
  const lines = keys.length === 0 ? [none] : keys.map((key) => lineOf(key, nowMs));
  printResult(
    ports.terminal,
    isJson,
    keys.map(({ keyNumber: _, ...key }) => key),
    lines,
  );
  return 0;
}

/** `shop  holdings.give  today 3 calls, 0 of 10,000 gold, 3 of 500 items  until 2027-03-23` */
function lineOf(key: ListedCaller, nowMs: number): string {
  return [key.name, key.may.join(', '), usedToday(key), endOf(key, nowMs)].join('  ');
}

export function usedToday({
  callsToday,
  goldToday,
  goldADay,
  itemsToday,
  itemsADay,
}: Omit<ShownCaller, 'name' | 'may' | 'isRevoked' | 'endsAtMs'>): string {
  return `today ${grouped(callsToday)} calls, ${grouped(goldToday)} of ${grouped(goldADay)} gold, ${grouped(itemsToday)} of ${grouped(itemsADay)} items`;
}

export function endOf({ isRevoked, isPaused, endsAtMs }: ListedCaller, nowMs: number): string {
  if (isPaused) return 'paused';
  return isRevoked ? 'revoked' : `${endsAtMs > nowMs ? 'until' : 'ended on'} ${dayOf(endsAtMs)}`;
}

export function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}
