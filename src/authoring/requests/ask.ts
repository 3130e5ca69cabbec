// Gives a regional command its `ask`, and sends the request when the command returns it.
//
// `logged-calls.ts` builds players' commands with it, in worlds that have requests.
// The command's changes, the open request and its event belong to one entry. So all of them happen, or none.
import { type Decision, InvalidInputError } from '../../base/errors.ts';
import { formOf } from '../../wire/schema.ts';
import { AWAITS_REPLY, REPLIES } from '../../wire/events/requests.ts';
import type { CommandContext } from '../../world/core/feature.ts';
import type { RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { Run, SomeFeature } from '../core/plan.ts';
import { isRejection } from '../core/reject.ts';
import type { RunCommand } from '../pending/pending-command.ts';
import { type NewRequest, openRequest } from './replies-feature.ts';
import { type Requests, writtenArgs } from './requests.ts';

/** `ask` returns this. It has no result, because the other log hasn't decided yet. */
const ASKED: object = Object.freeze({});

export interface AskingCommand {
  readonly requests: Requests;
  readonly feature: string;
  readonly command: string;
  readonly run: Run;
  readonly options: RuleOptions;
  readonly runCommand: RunCommand;
}

/** Returns the `apply` of a command that may ask another log. */
export function applyAsking(
  o: AskingCommand,
): (state: FeatureState, args: unknown, context: CommandContext) => Decision<unknown> {
  const { requests, feature, command, run, options, runCommand } = o;
  return (state, args, context) => {
    let asked: NewRequest | undefined;
    const ask = (to: SomeFeature, name: string, given?: unknown): object => {
      if (asked !== undefined)
        throw new InvalidInputError(`${options.at} asks twice: a command makes one request, so let that one do both`);
      const request = requests.named(to, name, feature);
      asked = {
        feature,
        command,
        request,
        args: writtenArgs(request, state.call.stampPlaces?.(formOf(request.args), given) ?? given),
      };
      return ASKED;
    };
    const decision = runCommand(state, context, (given) => {
      // The rule may run a second time.
      asked = undefined as NewRequest | undefined;
      // A part with the name `ask` keeps it.
      const result = run(Object.hasOwn(given, 'ask') ? given : Object.assign(given, { ask }), args);
      if (asked === undefined || isRejection(result)) return result;
      if (result !== ASKED)
        throw new InvalidInputError(`${options.at} must return its ask(…): use .replied() to work with the result`);
      state.call.orders?.mustAllowRequest();
      const { undoable } = state.call;
      if (undoable !== undefined) {
        // Its orders stand alone. If the rows went back without them, a refusal would repeat a gift.
        const keepsRows = (state.call.orders?.count ?? 0) > 0 && undoable.hasChangedRows;
        const isHalfDone = keepsRows && !requests.isHeard(asked.request, feature);
        undoable.waitFor({ feature: REPLIES, outcomes: 1, isHalfDone, keepsRows });
      }
      if (undoable?.runsAgain !== true && !openRequest(asked, context)) state.call.isOutboxFull = true;
      return null;
    });
    return asked !== undefined && decision.kind === 'done' ? AWAITS_REPLY : decision;
  };
}
