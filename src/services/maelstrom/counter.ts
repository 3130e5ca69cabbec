// The workloads `g-counter` and `pn-counter`: one number that all nodes add to, with a copy at each.
//
// `workloads.ts` lists them. They differ in that the first one only grows.
import { done, InvalidInputError, rejected } from '../../base/errors.ts';
import { type AnyKind, GCounter, PNCounter, type State } from '../../protocols/crdt/index.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { fieldOf } from '../../wire/peers/maelstrom.ts';
import { integer, nothing, object } from '../../wire/schema.ts';
import { convergentFeature, update } from '../../world/convergent/feature.ts';
import { query } from '../../world/core/feature.ts';
import { change, read } from './handles.ts';
import { openSharedStore } from './shared-store.ts';
import type { OpenWorkload } from './workload.ts';

const DELTA_MAX: number = 2 ** 40;
/** All that travels as an integer below zero, too. */
const VALUE_MAX: number = 2 ** 52 - 1;

interface Counter {
  readonly state: State;
  readonly value: number;
  add(replica: number, amount: number): State;
}

export const openGCounter: OpenWorkload = counting('g-counter', GCounter, 0);
export const openPNCounter: OpenWorkload = counting('pn-counter', PNCounter, -DELTA_MAX);

function counting(name: string, type: AnyKind<Counter>, deltaMin: number): OpenWorkload {
  const add: Shape<{ readonly delta: number }, null, 'full'> = {
    args: object({ delta: integer(deltaMin, DELTA_MAX) }),
    value: nothing,
    refusals: ['full'],
  };
  const value: Shape<null, number> = {
    args: nothing,
    value: integer(Math.max(-VALUE_MAX, deltaMin * VALUE_MAX), VALUE_MAX),
    refusals: [],
  };
  const feature = convergentFeature({
    name,
    promise: 'convergent',
    version: 1,
    type,
    commands: {
      add: update('player', add, (counter: Counter, { delta }, { replica }) => {
        return counted(counter, replica, delta) ? done(null) : rejected('full');
      }),
    },
    queries: { read: query('player', value, (counter: Counter) => done(counter.value)) },
  });
  return (members, ports) => {
    const store = openSharedStore(feature, members, ports);
    const added = change(store, {
      call: `${name}.add`,
      shape: add,
      args: (request) => ({ delta: fieldOf(request, 'delta') }),
      reply: () => ({ type: 'add_ok' }),
    });
    const counted = read(store, {
      call: `${name}.read`,
      shape: value,
      args: () => null,
      reply: (sum) => ({ type: 'read_ok', value: sum }),
    });
    return {
      requests: new Map([
        ['add', added],
        ['read', counted],
      ]),
      stop: () => store.stop(),
    };
  };
}

/** False when it would be more than a counter holds. */
function counted(counter: Counter, replica: number, delta: number): boolean {
  try {
    counter.add(replica, delta);
    return true;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return false;
  }
}
