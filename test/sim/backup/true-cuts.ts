// Cuts the logs of a simulated world as its checkers have seen them, without any backup. Then it judges each cut.
import assert from 'node:assert/strict';
import { momentOfEntry, timeOfMoment } from '../../../src/base/moment.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import type { LogHistory } from '../../../src/sim/checks/log-history.ts';
import type { JudgedWorld } from '../../../src/sim/judged-world.ts';
import { type ServiceCall, serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { readPlacement } from '../../../src/wire/topology/placement.ts';
import { TOPOLOGY_FEATURE, topologySince } from '../../../src/wire/topology/topology-calls.ts';
import { eventStateIn } from '../../../src/world/core/events.ts';
import { createVersionedMachine, type VersionedMachine } from '../../../src/world/group-machine.ts';
import { haveSameMoves, letterCountsIn } from '../../../src/world/zones/lost-moves.ts';

const PLACED = { name: 'placement.map', shape: readPlacement };
const SINCE = { name: `${TOPOLOGY_FEATURE}.since`, shape: topologySince };

/** Returns whether an entry ends the cut of a moment. */
export type CutRule = (entry: Entry, moment: number) => boolean;
export const byMarkers: CutRule = (entry, moment) => momentOfEntry(entry) >= moment;
export const byClocks: CutRule = ({ timeMs }, moment) => timeMs >= timeOfMoment(moment);

export interface CutLog {
  readonly number: number;
  readonly name: string;
  readonly ruled: VersionedMachine;
  /** The entries of the current cut, which the machine has applied. */
  readonly entries: Entry[];
  readonly later: Entry[];
}

export class TrueCuts {
  readonly logs: readonly CutLog[];
  readonly #ends: CutRule;

  constructor({ cluster: { world }, invariants, regionInvariants }: JudgedWorld, ends: CutRule) {
    const histories = new Map<number, LogHistory>([...invariants.histories, ...regionInvariants.histories]);
    this.#ends = ends;
    this.logs = logsOf(world.topology).map((plan) => ({
      number: plan.number,
      name: plan.name,
      ruled: createVersionedMachine(logRules(plan, world), surroundingsOf(world.topology, plan.number)),
      entries: [],
      later: committedIn(histories.get(plan.number) ?? assert.fail(plan.name)),
    }));
  }

  /** The revision of the topology in the current cut. */
  get revision(): number {
    return this.#askWorld(SINCE, { revision: 0, after: '' }).latest;
  }

  /** Moves on to the cut of a later moment. Throws if that cut has an effect without its cause. */
  moveTo(moment: number): void {
    for (const { name, ruled, entries, later } of this.logs) {
      const end = later.findIndex((entry) => this.#ends(entry, moment));
      assert.ok(end >= 0, `${name} never reaches moment ${moment}`);
      for (const entry of later.splice(0, end)) {
        entries.push(entry);
        if (entry.kind === 'command') ruled.machine.apply({ ...entry, command: entry.data });
      }
    }
    const { regions } = this.#askWorld(PLACED, null);
    for (const log of this.logs) {
      const { epoch = Infinity } = regions.find(({ number }) => number === log.number) ?? {};
      const misfit =
        (log.entries.at(-1)?.term ?? 0) > epoch
          ? `${log.name} has a primary that nobody has appointed`
          : this.logs.map((other) => misfitOf(log, other)).find(Boolean);
      if (misfit !== undefined) assert.fail(`the logs don't fit together at moment ${moment}: ${misfit}`);
    }
  }

  #askWorld<Args, Value>(call: ServiceCall<Args, Value>, args: Args): Value {
    const { ruled } = this.logs.find(({ name }) => name === 'world') ?? assert.fail('no group world');
    return serviceValue(call, ruled.machine.query(serviceQuery(call, args), 0, 0)) ?? assert.fail(call.name);
  }
}

function committedIn(history: LogHistory): Entry[] {
  return Array.from({ length: history.committed.sequence }, (_, before) => {
    const [index, term] = [before + 1, history.epochAt(before + 1) ?? 0];
    const { kind, timeMs, data } = history.at({ epoch: term, sequence: index }) ?? assert.fail(`no entry ${index}`);
    return { index, term, kind, timeMs, data };
  });
}

function misfitOf(sender: CutLog, taker: CutLog): string | undefined {
  if (sender === taker) return undefined;
  const outboxes = eventStateIn(sender.ruled.parts())?.outboxes;
  const sent = outboxes?.lastNumber(taker.number) ?? 0;
  const taken = eventStateIn(taker.ruled.parts())?.cursors.get(sender.number)?.upTo ?? 0;
  if (taken > sent) return `${taker.name} has an event that ${sender.name} hasn't sent`;
  const isWaiting = outboxes?.hasUnsent((to) => (to === taker.number ? taken : Infinity));
  if (taken < sent && !isWaiting) return `${sender.name} has forgotten an event that ${taker.name} lacks`;
  const counted = ({ number, ruled }: CutLog) => ({ log: number, letters: letterCountsIn(ruled.parts()) ?? [] });
  if (haveSameMoves(counted(sender), counted(taker))) return undefined;
  return `${sender.name} and ${taker.name} disagree about moved rows`;
}
