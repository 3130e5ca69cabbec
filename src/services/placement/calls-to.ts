// Sends the calls of `placement` to one of the groups that have this feature.
import { invariant } from '../../base/errors.ts';
import { serviceRequest } from '../../wire/calls/command.ts';
import type { GroupCalls } from '../calls/group-calls.ts';

export type PlacementCalls = Pick<GroupCalls, 'serve'>;

export function callsTo(calls: Pick<GroupCalls, 'find' | 'ask'>, log: number): PlacementCalls {
  return {
    serve(name, shape, args, settle) {
      const call = calls.find(name);
      invariant(call !== undefined, `the world has the call ${name}`);
      calls.ask({ call, value: shape.value, body: serviceRequest(call.mode, { name, shape }, args), log, settle });
    },
  };
}
