// Reports the events that a log has skipped and keeps, and counts those that wait.
//
// `view.ts` calls it for `status`. It's pure.
import {
  DROP_EVENTS,
  RETRY_EVENTS,
  SKIPPED_EVENTS,
  skippedEvents,
  WAITING_EVENTS,
  waitingEvents,
} from '../../wire/events/skipped-events.ts';
import type { GroupAudit } from '../../wire/status/status.ts';
import type { TroubleView, WorldView } from '../../wire/status/world-view.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { count } from '../core/lines.ts';

/** Matches the events that bring the outcome of an order or a request. */
const OUTCOME = /^(\$orders\.decided|\$replies\.|shards\.answered)/;

/** Waiting events are no trouble, because a player with a full bag causes one. */
export function waitingView(audits: readonly GroupAudit[]): Pick<WorldView, 'waitingEvents'> {
  const counts = mostAdvancedCopies(audits).map(({ facts }) => readFact(waitingEvents.value, facts[WAITING_EVENTS]));
  const all = counts.reduce((sum: number, each) => sum + (each ?? 0), 0);
  return all === 0 ? {} : { waitingEvents: all };
}

export function waitingSentences({ waitingEvents: all }: Pick<WorldView, 'waitingEvents'>): readonly string[] {
  return all === undefined ? [] : [`Rejected events that wait for another try, as for room in a bag: ${all}`];
}

export function keptEvents(audits: readonly GroupAudit[]): readonly TroubleView[] {
  return mostAdvancedCopies(audits).flatMap(({ group, facts }) =>
    (readFact(skippedEvents.value, facts[SKIPPED_EVENTS]) ?? []).map(({ event, count: kept }) => {
      const command = (call: string, args: object): string =>
        `\`bluemarble feature call ${call} '${JSON.stringify(args)}' --region ${group} --why skipped\``;
      const text =
        `the log keeps ${count(kept, 'skipped event')} "${event}", so players may be missing gold or items. ` +
        (OUTCOME.test(event) ? 'Calls that need the unpaid rows of such an outcome are unavailable meanwhile. ' : '') +
        `Correct the rules, then run ${command(RETRY_EVENTS, { after: 0 })}. ` +
        `To delete them instead, run ${command(DROP_EVENTS, { event })}`;
      return { node: group, about: 'events', text, times: 1, lastsMs: 0 };
    }),
  );
}
