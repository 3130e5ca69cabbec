// Says in sentences what a history lacks, so that no command shows a part as the whole.
//
// `audit`, `export` and the support console call it with what all machines and the archive have sent.
import { type LogSpan, missingFrom, uncovered } from '../../wire/audit-spans.ts';
import type { ArchivedLog, ArchiveGap } from '../../runtime/ports.ts';

/** Another machine's answer. A refusal has a sentence, and an earlier release sends no spans. */
interface Answer {
  readonly kind: string;
  readonly sentence?: string;
  readonly spans?: readonly LogSpan[];
}

/** Names this many gaps, and counts the rest. */
const NAMED_MAX = 5;

/** `spans` were read here. Only gaps in the logs that `matters` accepts count. Returns nothing for a whole history. */
export function missingHistory(
  spans: readonly LogSpan[],
  answers: readonly Answer[],
  matters: (log: string) => boolean = () => true,
): readonly string[] {
  const refusals = answers.flatMap((answer) =>
    answer.kind === 'refused' ? `This history is incomplete, because a machine refused: ${answer.sentence}` : [],
  );
  const theirs = answers.map((answer) => answer.spans);
  const gaps = missingFrom([...spans, ...theirs.flatMap((each) => each ?? [])]).filter(({ log }) => matters(log));
  if (refusals.length > 0 || gaps.length === 0) return [...new Set(refusals)];
  const named = gaps.slice(0, NAMED_MAX).map(({ log, after, upTo }) => `${after + 1} to ${upTo} of ${log}`);
  const entries = `entries ${named.join(', ')}${gaps.length > NAMED_MAX ? ` and ${gaps.length - NAMED_MAX} more ranges` : ''}`;
  if (theirs.includes(undefined))
    return [
      `This history may lack ${entries}, because an earlier release doesn't say what it has. Finish the upgrade.`,
    ];
  return [
    `This history is incomplete: no audit log that was read has ${entries}. See "The audit history is incomplete" in docs/operate/runbook.md.`,
  ];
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
