// Makes a service's call in a group, for the parts of a node that change the topology.
import type { Outcome } from '../../base/errors.ts';
import { type ServiceCall, serviceRequest } from '../../wire/calls/command.ts';
import { type AskingRoute, outcomeOf } from './group-calls.ts';
import { ASK_DEADLINE_MS } from './route.ts';

/** The call has no session, so a command must be safe to repeat. */
export function askService<Args, Value>(
  route: AskingRoute,
  { group, mode }: { readonly group: number; readonly mode: 'command' | 'query' },
  call: ServiceCall<Args, Value>,
  args: Args,
): Promise<Outcome<Value>> {
  return new Promise((resolve) => {
    route.ask({
      group,
      mode,
      body: serviceRequest(mode, call, args),
      deadlineMs: ASK_DEADLINE_MS,
      answer: (answer) => resolve(outcomeOf(answer, call.shape.value)),
    });
  });
}
