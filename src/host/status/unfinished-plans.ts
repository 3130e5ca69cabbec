// Reports in `status` the plans that were approved but not fully carried out.
//
// `view.ts` calls it. It's pure.
import type { GroupAudit } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { undo } from '../../system/undo.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { count } from '../core/lines.ts';

const UNFINISHED = 'undo.unfinished';

export function unfinishedPlans(audits: readonly GroupAudit[]): readonly TroubleView[] {
  const schema = undo.queries['unfinished']?.value;
  if (schema === undefined) return [];
  return mostAdvancedCopies(audits, (call) => call === UNFINISHED).flatMap(({ facts }) => {
    const plans = (readFact(schema, facts[UNFINISHED]) ?? []) as readonly {
      readonly plan: number;
      readonly left: number;
    }[];
    return plans.map(({ plan, left }) => {
      const text = `the undoing of an exploit isn't finished, ${count(left, 'player')} left: run \`bluemarble world undo ${plan} --do\``;
      return { node: `undo ${plan}`, about: 'undo', text, times: 1, lastsMs: 0 };
    });
  });
}
