// Chooses the machine that restores a region whose copies are on several machines.
//
// `checkpoint-commands.ts` calls it with each machine's answer. A machine replays only its own copies. If those trail
// another machine's, it would miss the last exchanges with other logs.
import type { LogEnd } from '../../runtime/copy-restore.ts';
import { comparePlaces } from '../../runtime/stored-log.ts';
import { type Risks, trailingMachine } from '../checkpoints/restore-risks.ts';
import type { MachineAnswer } from '../machines/machine-questions.ts';

export interface ChosenCopy {
  readonly kind: 'chosen';
  readonly host: string;
  /** The highest end of all logs. */
  readonly beyond: LogEnd;
  /** The risks that the machine reports, and those that only the comparison shows. */
  readonly own: Risks;
  readonly compared: Risks['risks'];
}

/**
 * Picks the machine that gets closest to the target, and among those the one with the newest copy. Only the newest
 * epoch qualifies, because older copies may have entries that were never committed.
 */
export function chooseCopy(
  region: string,
  answers: ReadonlyMap<string, MachineAnswer | undefined>,
): ChosenCopy | { readonly kind: 'refused'; readonly sentence: string } {
  const refusals = [...answers.values()].flatMap((each) => (each?.kind === 'refused' ? [each] : []));
  const ends = [...answers].flatMap(([host, each]) => {
    if ((each?.kind !== 'restorable' && each?.kind !== 'refused') || each.end === undefined) return [];
    const term = each.kind === 'restorable' ? each.newestEpoch : each.end.epoch;
    return [{ host, answer: each, end: each.end, last: each.last ?? { term, index: each.end.sequence - 1 } }];
  });
  const able = ends.flatMap(({ answer, ...rest }) => (answer.kind === 'restorable' ? [{ ...answer, ...rest }] : []));
  const epoch = Math.max(...able.map(({ newestEpoch }) => newestEpoch));
  const [best] = able
    .filter(({ newestEpoch }) => newestEpoch === epoch)
    .toSorted((a, b) => b.sequence - a.sequence || comparePlaces(b.last, a.last) || a.risks.length - b.risks.length);
  const binding = refusals.find(({ isBinding }) => isBinding);
  if (best === undefined || binding !== undefined) {
    const sentence = (binding ?? refusals[0])?.sentence ?? `No data of ${region} can be restored.`;
    return { kind: 'refused', sentence };
  }
  const [newest = best] = ends.toSorted((a, b) => comparePlaces(b.last, a.last));
  const highest = (field: keyof LogEnd): number => Math.max(...ends.map(({ end }) => end[field]));
  const { host, risks, needsConsent } = best;
  return {
    kind: 'chosen',
    host,
    beyond: { epoch: highest('epoch'), sequence: highest('sequence'), timeMs: highest('timeMs') },
    own: { risks, needsConsent },
    compared: comparePlaces(newest.last, best.last) > 0 ? [trailingMachine(best, newest)] : [],
  };
}
