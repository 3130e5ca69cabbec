// Makes a service's call in a log, and returns its outcome as a promise or to a callback.
import type { Outcome } from '../../base/errors.ts';
import { type ServiceCall, serviceRequest, serviceValue } from '../../wire/calls/command.ts';
import { type AskingRoute, outcomeOf } from './group-calls.ts';
import { type Ask, ASK_DEADLINE_MS, type Route } from './route.ts';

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

/** Works like `askService`, for an outbox. `notify` gets `undefined` if the log is away, or still lacks the feature. */
export function askForValue<Args, Value>(
  route: Pick<Route, 'ask'>,
  call: ServiceCall<Args, Value>,
  { mode, to, args }: Pick<Ask, 'mode'> & { readonly to: number; readonly args: Args },
  notify: (value: Value | undefined) => void,
): void {
  route.ask({
    group: to,
    mode,
    body: serviceRequest(mode, call, args),
    deadlineMs: ASK_DEADLINE_MS,
    answer: (said) => notify(said.kind === 'answered' ? serviceValue(call, said.reply) : undefined),
  });
}
