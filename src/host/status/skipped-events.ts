// Reports the events that a log has skipped and keeps.
//
// `view.ts` calls it for `status`. It's pure.
import { DROP_EVENTS, RETRY_EVENTS, SKIPPED_EVENTS, skippedEvents } from '../../wire/events/skipped-events.ts';
import type { GroupAudit } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { count } from '../core/lines.ts';

export function keptEvents(audits: readonly GroupAudit[]): readonly TroubleView[] {
  return mostAdvancedCopies(audits).flatMap(({ group, facts }) =>
    (readFact(skippedEvents.value, facts[SKIPPED_EVENTS]) ?? []).map(({ event, count: kept }) => {
      const command = (call: string, args: object): string =>
        `\`bluemarble feature call ${call} '${JSON.stringify(args)}' --region ${group} --why skipped\``;
      const text =
        `the log keeps ${count(kept, 'skipped event')} "${event}", so players may be missing gold or items. ` +
        `Correct the rules, then run ${command(RETRY_EVENTS, { after: 0 })}. ` +
        `To delete them instead, run ${command(DROP_EVENTS, { event })}`;
      return { node: group, about: 'events', text, times: 1, lastsMs: 0 };
    }),
  );
}
