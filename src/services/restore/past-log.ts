// Opens a stored log as a state machine that no node runs. Nothing that the machine does reaches a world.
//
// Restores, trials of changes and the commands that read the past call it.
import { invariant } from '../../base/errors.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import { stateWithoutHead } from '../../runtime/copy-journal.ts';
import { endOfState, type LogPlace, type StoredState } from '../../runtime/stored-log.ts';
import { decodeReply, encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { encodeWith } from '../../wire/schema.ts';
import type { Feature } from '../../world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import type { Table } from '../../world/tables/table.ts';
import { type LogPlan, logsOf } from '../changes/unfinished-changes.ts';
import { logRules, type WorldCode } from '../topology/log-rules.ts';
import { surroundingsOf } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';

/** A replay reports progress each time it has applied this many entries. */
const SIGN_ENTRIES = 1_000;

/** A world's topology, and the code that replays its logs. */
export interface PastRules {
  readonly topology: Topology;
  readonly code: WorldCode;
}

export interface PastLog {
  readonly plan: LogPlan;
  readonly machine: VersionedMachine;
  /** The last entry that the machine has. */
  readonly end: LogPlace;
}

export const NOTHING_STORED: StoredState = { snapshot: undefined, entries: [] };

/** The topology must have this log. `failed` hears of rules that throw. Throws if the state or its code can't be read. */
export function openPastLog(
  { topology, code }: PastRules,
  number: number,
  stored: StoredState = NOTHING_STORED,
  failed?: Parameters<typeof createVersionedMachine>[2],
): PastLog {
  const plan = logsOf(topology).find((log) => log.number === number);
  invariant(plan !== undefined, `log ${number} is in the topology`);
  const rules = logRules(plan, { ...code, topology });
  const machine = createVersionedMachine(rules, surroundingsOf(topology, number), failed);
  replay(machine, { stored, isRegion: 'copies' in plan });
  const { index, term, timeMs } = endOfState(stored);
  return { plan, machine, end: { index, term, timeMs } };
}

/** Returns the rows of a table, which is named as `feature.table`. A log without that table has none. */
export function rowsIn<Row>(log: PastLog, table: string): Iterable<Row> {
  return (tableIn(log, table) ?? []) as Iterable<Row>;
}

export function tableIn<Row extends object>({ machine }: PastLog, table: string): Table<Row> | undefined {
  const tables = machine.parts().flatMap(({ feature, state }) => feature.tables?.(state) ?? []);
  return tables.find(({ name }) => name === table) as Table<Row> | undefined;
}

/** Applies a restore's own commands to a past log, and collects their entries. */
export class AddedEntries {
  readonly entries: Entry[] = [];
  readonly #log: PastLog;

  constructor(log: PastLog) {
    this.#log = log;
  }

  /** Returns the reason if the log refuses the call. */
  add(
    { name, commands }: Pick<Feature, 'name' | 'commands'>,
    call: string,
    args: object,
    timeMs: number,
  ): string | undefined {
    const schema = commands[call]?.args;
    invariant(schema !== undefined, `${name} has the command ${call}`);
    const command = encodeCommand({ ...OF_A_SERVICE, call: `${name}.${call}`, args: encodeWith(schema, args) });
    for (const first of this.#log.machine.firstCommands()) this.#append(first, timeMs);
    const reply = decodeReply(this.#append(command, timeMs));
    return reply.kind === 'rejected' ? reply.reason : undefined;
  }

  /** Returns the reply. */
  #append(command: Uint8Array, timeMs: number): Uint8Array {
    const { machine, end } = this.#log;
    const place = { index: end.index + this.entries.length + 1, term: end.term, timeMs };
    this.entries.push({ ...place, kind: 'command', data: command });
    return machine.machine.apply({ ...place, command }).reply;
  }
}

/** Turns off the rules that would hang, as a leader does first. Use it on a machine whose entries nobody stores. */
export function applyFirstCommands(log: VersionedMachine, { index, timeMs }: Pick<LogPlace, 'index' | 'timeMs'>): void {
  for (const command of log.firstCommands()) log.machine.apply({ index, timeMs, command });
}

export interface LogToReplay {
  readonly stored: StoredState | undefined;
  readonly isRegion: boolean;
  /** Reports progress. */
  readonly at?: (feature: undefined) => void;
}

/** Brings a new machine to the state that was stored. */
export function replay({ machine }: Pick<VersionedMachine, 'machine'>, { stored, isRegion, at }: LogToReplay): void {
  if (stored === undefined) return;
  const { snapshot, entries } = stored;
  if (snapshot !== undefined) machine.restore(isRegion ? stateWithoutHead(snapshot.state) : snapshot.state);
  for (const { index, term, timeMs, kind, data } of entries) {
    if (index % SIGN_ENTRIES === 0) at?.(undefined);
    if (kind === 'command') machine.apply({ index, term, timeMs, command: data });
  }
}
