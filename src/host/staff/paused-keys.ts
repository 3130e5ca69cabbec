// `bluemarble access keys keep` and `access staff keep`: reactivates keys that a restore or a loss has paused.
//
// The world may have lost a key's revocation, so only a person can decide which keys stay valid.
import type { ShownCaller } from '../../system/staff-callers.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callOrReport, callWorld, worldIn } from './calls.ts';
import { printResult } from '../core/lines.ts';

type Operated = Parameters<typeof callWorld>[0];
export type ListedCaller = ShownCaller & { readonly isPaused: boolean };

/** Returns the programs or the people. If the world doesn't list them, it prints why and returns `undefined`. */
export async function callersIn(
  world: Operated,
  programs: boolean,
  ports: CommandPorts,
): Promise<readonly ListedCaller[] | undefined> {
  const listed = await callOrReport(world, { call: 'staff.callers', args: { programs } }, ports);
  if (listed === undefined) return undefined;
  const names = await pausedIn(world, ports);
  if (names === undefined) {
    ports.terminal.note(
      "The world didn't say which keys are paused. Repeat the command, or see `bluemarble status`.\n",
    );
    return undefined;
  }
  return listed.value.map((caller) => ({
    ...caller,
    isPaused: names.includes(caller.name),
  }));
}

async function pausedIn(world: Operated, { clock }: CommandPorts): Promise<readonly string[] | undefined> {
  const answer = await callWorld(world, { call: 'staff.paused', args: {} }, clock);
  return answer.kind === 'done' ? answer.value : undefined;
}

export interface KeepRequest {
  readonly names: readonly string[];
  /** Whether the names are those of programs or of people. */
  readonly programs: boolean;
}

/** Returns the exit code. A key that isn't paused stays as it is. */
export async function keepKeys(
  { names, programs }: KeepRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const world = worldIn(folder, terminal);
  const callers = world && (await callersIn(world, programs, ports));
  if (world === undefined || callers === undefined) return EXIT_NOT_DONE;
  const kept = callers.filter(
    ({ name, isRevoked, endsAtMs }) => names.includes(name) && !isRevoked && endsAtMs > clock.wallMs(),
  );
  const unknown = names.find((name) => kept.every((caller) => caller.name !== name));
  if (unknown !== undefined) {
    const list = programs ? 'bluemarble access keys' : 'bluemarble access staff';
    const other = programs
      ? `For a person, run \`bluemarble access staff keep ${unknown}\`.`
      : `For a program, run \`bluemarble access keys keep ${unknown}\`.`;
    const hint = callers.some(({ name }) => name === unknown) ? '' : ` ${other}`;
    terminal.note(
      `"${unknown}" has no key that can go on, so nothing was changed. \`${list}\` lists the keys.${hint}\n`,
    );
    return EXIT_NOT_DONE;
  }
  for (const { name, keyNumber, endsAtMs } of kept.filter(({ isPaused }) => isPaused)) {
    const order = {
      call: 'staff.renewCaller',
      args: { name, keyNumber, endsAtMs },
      why: `the key of ${name} is kept`,
    } as const;
    if ((await callOrReport(world, order, ports)) === undefined) return EXIT_NOT_DONE;
  }
  printResult(
    terminal,
    isJson,
    { names },
    names.map((name) => `The key of ${name} works.`),
  );
  return 0;
}
