// Brings a group's or a region's state to the moment before one call.
//
// Earlier entries always run with the code that decided them. Corrected code only gets the call itself.
import { StartError } from '../../adapters/node/start-error.ts';
import { isEqual } from '../../base/bytes.ts';
import type { RuleCall } from '../../base/rule-call.ts';
import { applyFirstCommands, openPastLog } from '../../services/restore/past-log.ts';
import { endOfState } from '../../runtime/stored-log.ts';
import { logRules, type WorldCode } from '../../services/topology/log-rules.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import type { GroupPlan, RegionPlan, Topology } from '../../services/topology/topology.ts';
import { decodeCommand, decodeQuery } from '../../wire/calls/command.ts';
import { decodeWith } from '../../wire/schema.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import { readable } from '../../world/core/replies.ts';
import type { FoundCall } from './call-sources.ts';
import { type CorrectedCode, withCorrectedCode } from './corrected-code.ts';
import { eraseInParts } from './erased-since.ts';
import type { Replay, Tables } from './replayed-call.ts';

export interface ReplayedWorld {
  readonly topology: Topology;
  readonly code: WorldCode;
  readonly corrected?: CorrectedCode | undefined;
  /** These players were erased after the call. */
  readonly erased: readonly number[];
}

/** Throws `StartError` if the entry is no call, or if the corrected code can't take the state. */
export function logReplay(
  plan: GroupPlan | RegionPlan,
  { history, unlogged }: Omit<FoundCall, 'source'>,
  { topology, code, corrected, erased }: ReplayedWorld,
): Replay {
  const { index, term, timeMs } = { ...endOfState(history), ...unlogged };
  const entry = history.entries.at(-1);
  const request = unlogged?.request ?? (entry?.kind === 'command' ? entry.data : undefined);
  if (request === undefined)
    throw new StartError(`Entry ${index} of ${plan.name} is the log's own bookkeeping, and runs no rule.`);
  const stored = unlogged === undefined ? { ...history, entries: history.entries.slice(0, -1) } : history;
  const [here, own] = [surroundingsOf(topology, plan.number), logRules(plan, { ...code, topology })];
  const { machine: past, end } = openPastLog({ topology, code }, plan.number, stored);
  // Only this engine can run corrected code. The code of the time runs in the engine of the time.
  if (corrected !== undefined && past.former() !== undefined) applyFirstCommands(past, end);
  const former = past.former();
  if (former === undefined) eraseInParts(past.parts(), erased);
  else former.erase(erased);
  const { rules, state } =
    corrected === undefined
      ? { rules: own, state: past.machine.snapshot() }
      : withCorrectedCode({ past, rules: own, here, number: plan.number, end }, corrected);
  const before = createVersionedMachine(rules, here);
  before.machine.restore(state);
  return {
    asked: unlogged === undefined ? readable(request, decodeCommand) : readable(request, decodeQuery),
    // This engine answers a query from a converted copy of the state.
    former: former && unlogged === undefined ? { call: callIn(request, before) } : undefined,
    timeMs,
    prepare(failed) {
      let moves: readonly Move[] = [];
      const after = createVersionedMachine(rules, here, failed, (line) => void (moves = [...line.moves]));
      after.machine.restore(state);
      return () => {
        const reply =
          unlogged === undefined
            ? after.machine.apply({ index, term, timeMs, command: request }).reply
            : after.machine.query(request, index, timeMs);
        return { reply, features: after.features(), moves, tables: () => changedTables(before, after) };
      };
    },
  };
}

/** Returns the entry's command, unless it's one of the engine's own calls. */
function callIn(request: Uint8Array, machine: VersionedMachine): RuleCall | undefined {
  const asked = readable(request, decodeCommand);
  if (asked === undefined) return undefined;
  const { call: at, player } = asked;
  const feature = machine.features().find(({ name }) => !name.startsWith('$') && at.startsWith(`${name}.`));
  const command = feature?.commands[at.slice(feature.name.length + 1)];
  if (command === undefined || command.by === 'gateway' || (command.by === 'service' && player === 0)) return undefined;
  const args = readable(asked.args, (bytes) => decodeWith(command.args, bytes));
  return { serial: 0, at, player, args, shape: command.args };
}

function changedTables(before: VersionedMachine, after: VersionedMachine): readonly [Tables, Tables] {
  const [earlier, later] = [before.states(), after.states()];
  const isSame = (name: string): boolean =>
    isEqual(earlier.get(name) ?? new Uint8Array(), later.get(name) ?? new Uint8Array());
  const tablesOf = ({ parts }: VersionedMachine): Tables =>
    new Map(
      parts()
        .filter(({ feature }) => !feature.name.startsWith('$') && !isSame(feature.name))
        .flatMap(({ feature: { name: feature, shownTables = {}, tables }, state }) =>
          // The other tables are the engine's, such as those of timers.
          (tables?.(state) ?? []).filter(({ name }) => Object.hasOwn(shownTables, name.slice(feature.length + 1))),
        )
        .map((table) => [table.name, new Map(Array.from(table, (row) => [table.keyOf(row), row]))]),
    );
  return [tablesOf(before), tablesOf(after)];
}
