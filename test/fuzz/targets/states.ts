// Mutates the states that simulated games have left, as if their checksums held.
//
// A state that loads must also save, and load again.
import assert from 'node:assert/strict';
import { CorruptionError, ForeignDataError, InvalidInputError } from '../../../src/base/errors.ts';
import { decodeMessage } from '../../../src/protocols/gossip/codec.ts';
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import { storeFeatures } from '../../../src/services/topology/store-plan.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { STORE } from '../../../src/wire/calls/levels.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { anyOf } from '../../support/odd-values.ts';
import { ByteSample } from '../byte-sample.ts';
import { fromGames, type PlayedGame } from '../played-games.ts';
import { type Draw, judge } from '../target.ts';

const REFUSALS = [InvalidInputError, CorruptionError, ForeignDataError];

interface Input {
  readonly bytes: number;
  readonly draw: Draw;
}

const inputsOf = fromGames((game) => [logsOf(game), storeOf(game)] as const);

export const draw: Draw = async (random, seed) => {
  const [logs, store] = await inputsOf(seed);
  if (random.chance(1, 5)) return anyOf(random, store).draw(random, seed);
  const [one, other] = [anyOf(random, logs), anyOf(random, logs)];
  // Many logs of a game are nearly empty.
  return (one.bytes > other.bytes ? one : other).draw(random, seed);
};

function inputOf<Machine extends Pick<StateMachine, 'restore' | 'snapshot'>>(
  valid: Uint8Array,
  open: () => Machine,
  read = (machine: Machine, bytes: Uint8Array): unknown => machine.restore(bytes),
): Input {
  const sample = new ByteSample(valid, (bytes) => read(open(), bytes));
  return {
    bytes: valid.length,
    draw(random) {
      const [machine, bytes] = [open(), sample.mutated(random)];
      return () =>
        judge(
          () => read(machine, bytes),
          () => machine.restore(machine.snapshot()),
          REFUSALS,
        );
    },
  };
}

function logsOf({ cluster }: PlayedGame): readonly Input[] {
  const { world, globals, regions } = cluster;
  const machines = new Map([...globals.values(), ...regions.values()].flatMap((host) => [...host.machines]));
  // A game without maps runs only some of its regions.
  const plans = [...world.topology.groups, ...world.topology.regions.filter(({ number }) => machines.has(number))];
  return plans.map((plan) => {
    // The world would keep each machine that watches its code or its skips.
    const rules = logRules(plan, world, { watch() {}, watchSkips() {} });
    const here = surroundingsOf(world.topology, plan.number);
    const state = machines.get(plan.number)?.snapshot() ?? assert.fail(`no node has ${plan.name}`);
    return inputOf(state, () => createVersionedMachine(rules, here).machine);
  });
}

/** Copies of the store also send each other their changes, and what they have seen. */
function storeOf({ frames, cluster }: PlayedGame): readonly Input[] {
  const here = { number: STORE, name: 'store', otherRegions: [], homeOf: () => undefined };
  const open = () => new ConvergentStates({ features: storeFeatures(cluster.world.features), here, failed() {} });
  const store = open();
  for (const frame of frames.map(decodePeerMessage)) {
    const message = frame.kind === 'store' ? decodeMessage(frame.body) : undefined;
    if (message?.kind === 'told') for (const update of message.updates) store.take(update);
  }
  return [
    inputOf(store.snapshot(), open),
    inputOf(store.seen(), open, (copy, seen) => copy.since(seen)),
    ...store.since(open().seen()).map((update) => inputOf(update, open, (copy, bytes) => copy.take(bytes))),
  ];
}
