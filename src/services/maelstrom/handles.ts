// Requests that are one call of the state which all nodes share: what is asked, and how the outcome is reported.
//
// Workloads make their handles with it.
// Invariants: an error that Maelstrom counts as definite is answered only for what did not and will not
// happen; a change whose fate is unknown is a `timeout`. A read that failed has changed nothing, ever.
import type { Outcome } from '../../base/errors.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { errorBody, fieldOf, type Fields } from '../../wire/peers/maelstrom.ts';
import type { SharedState } from './shared-state.ts';
import type { Handle } from './workload.ts';

type Failed = Exclude<Outcome<unknown>, { kind: 'done' }>;

export interface CallRequest<Args, Value> {
  /** `feature.call`. */
  readonly call: string;
  readonly shape: Shape<Args, Value>;
  /** What the shape then checks. */
  readonly args: (request: Fields) => unknown;
  readonly reply: (value: Value) => Fields;
}

export function change<Args, Value>(state: SharedState, asked: CallRequest<Args, Value>): Handle {
  const { call, shape, args, reply } = asked;
  return (request, answer) => {
    state.command(call, shape, shape.args.parse(args(request), 'request'), (outcome) => {
      answer(outcome.kind === 'done' ? reply(outcome.value) : changeError(outcome));
    });
  };
}

export function read<Args, Value>(state: SharedState, asked: CallRequest<Args, Value>): Handle {
  const { call, shape, args, reply } = asked;
  return (request, answer) => {
    state.query(call, shape, shape.args.parse(args(request), 'request'), (outcome) => {
      answer(outcome.kind === 'done' ? reply(outcome.value) : readError(outcome));
    });
  };
}

/** The named fields, each as the one text for all ways to write the same JSON. */
export function textsOf(request: Fields, ...names: readonly string[]): Fields {
  return Object.fromEntries(names.map((name) => [name, textOf(request, name)]));
}

export function textOf(request: Fields, name: string): string {
  return canonical(fieldOf(request, name));
}

function readError(outcome: Failed): Fields {
  return outcome.kind === 'uncertain' ? unavailable() : changeError(outcome);
}

function changeError(outcome: Failed): Fields {
  switch (outcome.kind) {
    case 'unavailable':
      return unavailable();
    case 'uncertain':
      return errorBody('timeout', 'no answer in time: it may have happened, or may yet happen');
    case 'rejected':
      return rejection(outcome.reason);
  }
}

function rejection(reason: string): Fields {
  switch (reason) {
    case 'absent':
      return errorBody('key-does-not-exist', 'the key was never written');
    case 'mismatch':
      return errorBody('precondition-failed', 'another value than "from" stands there');
    case 'full':
      return errorBody('temporarily-unavailable', 'the store takes no more');
    default:
      // A reason that is not the call's own says nothing about an earlier attempt.
      return errorBody('crash', `the nodes refused it: ${reason}`);
  }
}

function unavailable(): Fields {
  return errorBody('temporarily-unavailable', 'too few of the nodes answered in time');
}

function canonical(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, inner]) => `${JSON.stringify(name)}:${canonical(inner)}`).join(',')}}`;
}
