// Runs the timers and event handlers of a feature that orders goods, so that a refusal repeats them later.
//
// In the economy, a refusal of goods undoes such a rule at once, and it runs again after a minute. In a region, the same
// happens when the outcome comes. These rules never wait for the rows of others.
import { octetText } from '../../base/bytes.ts';
import type { Decision } from '../../base/errors.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import type { EventContext } from '../../world/core/feature.ts';
import { isRevised } from '../../world/core/revision.ts';
import { type RuleOptions, runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type HandledEvent, playerIn } from '../events/rejected-events.ts';
import type { WithTimerRunner } from '../timers/due-work.ts';
import type { Row } from '../core/rows.ts';
import { asWrittenBy } from '../../world/personal/event-shapes.ts';
import { subjectOf } from './changes.ts';
import { authorsOf } from './erased-changes.ts';
import { PendingRule } from './pending-rule.ts';
import { unchangedRow } from './rule-writes.ts';

type RunHandler = (
  state: FeatureState,
  context: EventContext,
  work: (context: object) => unknown,
  handled: HandledEvent,
) => Decision<unknown>;

export function pendingHandler(taker: string, options: RuleOptions): RunHandler {
  return (state, context, work, handled) => {
    if (state.call.orders === undefined || !isRevised(context.here, 'rows-taken-back'))
      return runRule(state, context, options, work);
    // The handler may change its values.
    const [bytes, player] = [encodeEvent(handled.event, handled.value), playerIn(handled)];
    const rule = new PendingRule(state, context, false);
    const decision = rule.run(options, work);
    if (decision.kind !== 'done' || rule.outstanding === undefined) return decision;
    const taken = { event: handled.event.name, origin: context.origin, taker, body: octetText(bytes), player };
    rule.keep(options.at, rule.changed(), { kind: 'event', ...taken, authors: authorsOfEvent(handled) });
    return decision;
  };
}

function authorsOfEvent({ event: { personal }, value }: HandledEvent): readonly number[] {
  const [marks, values] = [personal?.erased ?? personal?.marks ?? {}, Object(value) as Row];
  return authorsOf(marks, values, (player) => asWrittenBy(player, marks, values));
}

export function pendingTimers(state: FeatureState): WithTimerRunner {
  const runTimer: WithTimerRunner['runTimer'] = (entry, options, work, { at, row }) => {
    if (!isRevised(entry.here, 'rows-taken-back')) return runRule(state, entry, options, work);
    const rule = new PendingRule(state, entry, false);
    const decision = rule.run(options, work);
    if (decision.kind !== 'done' || rule.outstanding === undefined) return decision;
    // The timer's own row must be among the changes, because it says where the timer runs again.
    const all = [...unchangedRow(state, state.due.tableOf(at), row), ...rule.changed()];
    const writes = [...new Map(all.map((write) => [subjectOf(write.change), write])).values()];
    const due = at.slice(at.indexOf('.') + 1);
    rule.keep(
      options.at,
      writes.map((write, place) => (place === 0 ? { ...write, change: { ...write.change, due } } : write)),
    );
    return decision;
  };
  return state.call.orders === undefined ? {} : { runTimer };
}
