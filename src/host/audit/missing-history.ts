// Says in sentences what a history lacks, so that no command shows a part as the whole.
//
// `world audit`, `player export` and the console call it with what all machines and the archive have sent.
import { TRIMMED, UNRECORDED } from '../../wire/staff/audit-log.ts';
import { type LogSpan, missingFrom, uncovered } from '../../wire/staff/audit-spans.ts';
import type { ArchivedLog, ArchiveGap } from '../../runtime/ports.ts';

/** Another machine's answer. A refusal has a sentence. */
interface Answer {
  readonly kind: string;
  readonly sentence?: string;
  readonly spans?: readonly LogSpan[];
}

/** Names this many gaps, and counts the rest. */
const NAMED_MAX = 5;
const BOTH_CAUSES =
  'Either a drained, lost or silent node had those first entries, or the world is older than its audit log. ';
const SEE_RUNBOOK = 'See "The audit history is incomplete" in docs/operate/runbook.md.';

export interface HistoryGaps {
  /** Has a sentence for each fault that makes the history incomplete. */
  readonly missing: readonly string[];
  /** Has a sentence for lines that exist nowhere, because they were trimmed or never recorded. No command fails. */
  readonly expected: readonly string[];
  /** Whether the world is older than its audit logs. */
  readonly beganLate?: boolean;
}

/** A reader passes this on from the archive. */
export type ArchiveReach = Pick<Reading, 'isArchiveSilent' | 'archived'>;

interface Reading {
  /** Only gaps in the logs that it accepts count. */
  readonly matters?: (log: string) => boolean;
  /** A silent archive may have the trimmed lines. */
  readonly isArchiveSilent?: boolean | undefined;
  /** Says how far the archive that answered has read each log. It's absent in a world without one. */
  readonly archived?: ReadonlyMap<string, Pick<ArchivedLog, 'place'>> | undefined;
  /** Other logs have shown that the world is older than its audit logs. */
  readonly isOldWorld?: boolean;
}

/** `spans` were read here. Returns no sentences for a whole history. */
export function missingHistory(
  spans: readonly LogSpan[],
  answers: readonly Answer[],
  { matters = () => true, isArchiveSilent = false, archived, isOldWorld = false }: Reading = {},
): HistoryGaps {
  const refusals = refusalsIn(answers);
  if (refusals.length > 0) return { missing: [...new Set(refusals)], expected: [] };
  const all = [...spans, ...answers.flatMap((answer) => answer.spans ?? [])];
  // One log's mark speaks for the world, because a log without rows has no state to put into its own.
  const beganLate = isOldWorld || all.some(({ earlier }) => earlier === UNRECORDED);
  const gaps = missingFrom(all).filter(({ log }) => matters(log));
  const { trimmed, elsewhere, early, lost } = Object.groupBy(gaps, (gap) => {
    if (!all.some(({ log, after, earlier }) => earlier === TRIMMED && log === gap.log && after >= gap.upTo))
      return beganLate && gap.after === 0 ? 'early' : 'lost';
    if (isArchiveSilent) return 'lost';
    // Each machine has its own SQLite file, and trims what that file has. Lines are gone only if the archive has passed them.
    return archived !== undefined && (archived.get(gap.log)?.place ?? 0) < gap.upTo ? 'elsewhere' : 'trimmed';
  });
  // An early release left no mark that tells the two causes apart.
  const causes = lost?.some(({ after }) => after === 0) === true && !isArchiveSilent ? BOTH_CAUSES : '';
  return {
    beganLate,
    missing: [
      ...sentenceOn(
        lost,
        (entries) => `This history is incomplete: no audit log that was read has ${entries}. ${causes}${SEE_RUNBOOK}`,
      ),
      ...sentenceOn(
        elsewhere,
        (entries) =>
          `This history is incomplete: ${entries} were trimmed, and the archive that was read lacks them. ` +
          `Another machine's archive may have them. ${SEE_RUNBOOK}`,
      ),
    ],
    expected: [
      ...sentenceOn(trimmed, (entries) => `This history lacks ${entries}, because the audit log was trimmed.`),
      ...sentenceOn(
        early,
        (entries) => `This history lacks ${entries}, because the audit log begins later. ${SEE_RUNBOOK}`,
      ),
    ],
  };
}

/** Has a sentence for each machine that refused to send its part. */
export function refusalsIn(answers: readonly Answer[]): readonly string[] {
  return answers.flatMap((answer) =>
    answer.kind === 'refused' ? `This history is incomplete, because a machine refused: ${answer.sentence}` : [],
  );
}

/** Adds the sentences about lines that nodes may not have written yet. */
export function withUnwritten(gaps: HistoryGaps, { missing, expected }: HistoryGaps): HistoryGaps {
  return { ...gaps, missing: [...missing, ...gaps.missing], expected: [...expected, ...gaps.expected] };
}

function sentenceOn(gaps: readonly LogSpan[] | undefined, sentence: (entries: string) => string): readonly string[] {
  if (gaps === undefined) return [];
  const named = gaps.slice(0, NAMED_MAX).map(({ log, after, upTo }) => `${after + 1} to ${upTo} of ${log}`);
  const more = gaps.length > NAMED_MAX ? ` and ${gaps.length - NAMED_MAX} more ranges` : '';
  return [sentence(`entries ${named.join(', ')}${more}`)];
}

/** Returns the parts of the logs that an archive has. */
export function archivedSpans(
  places: ReadonlyMap<string, ArchivedLog>,
  gaps: readonly ArchiveGap[],
): readonly LogSpan[] {
  return [...places].flatMap(([log, { place }]) => {
    const had = uncovered(
      { after: 0, upTo: place },
      gaps.filter((gap) => gap.log === log),
    );
    return [...had, { after: place, upTo: place }].map((span) => ({ log, ...span }));
  });
}
