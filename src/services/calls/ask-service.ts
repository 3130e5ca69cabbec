// Makes a service's call in a log, and returns its outcome as a promise.
import type { Outcome } from '../../base/errors.ts';
import { type ServiceCall, serviceRequest } from '../../wire/calls/command.ts';
import { type AskingRoute, outcomeOf } from './group-calls.ts';
import { type Ask, ASK_DEADLINE_MS } from './route.ts';

/** The call has no session, so a command must be safe to repeat. */
export function askService<Args, Value>(
  route: AskingRoute,
  { group, mode, deadlineMs = ASK_DEADLINE_MS }: Pick<Ask, 'group' | 'mode'> & { readonly deadlineMs?: number },
  call: ServiceCall<Args, Value>,
  args: Args,
): Promise<Outcome<Value>> {
  return new Promise((resolve) => {
    route.ask({
      group,
      mode,
      body: serviceRequest(mode, call, args),
      deadlineMs,
      answer: (answer) => resolve(outcomeOf(answer, call.shape.value)),
    });
  });
}
