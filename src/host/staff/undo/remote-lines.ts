// Asks the other machines for pages of their audit logs, and notes the machines that refuse or don't answer.
//
// `investigation.ts` reads through it. A missing answer looks like the end of a log, so the command must warn.
import type { LinesPage, LinesQuestion } from '../../audit/audit-logs.ts';
import { refusalsIn } from '../../audit/missing-history.ts';
import { askFoldersExcept, type Others } from '../../machines/far-world.ts';

export interface RemoteLines {
  ask(question: LinesQuestion): Promise<readonly LinesPage[]>;
  /** These machines store logs, and have left a request for lines unanswered. They aren't asked again. */
  readonly silent: ReadonlySet<string>;
  /** Says why machines that store logs have refused. */
  readonly refusals: ReadonlySet<string>;
}

export function openRemoteLines(others: Others): RemoteLines {
  const [silent, refusals] = [new Set<string>(), new Set<string>()];
  const ask: RemoteLines['ask'] = async (question) => {
    const answers = await askFoldersExcept(silent, others, question);
    for (const host of answers.silent) silent.add(host);
    for (const sentence of refusalsIn(answers.reported)) refusals.add(sentence);
    return answers.reported.flatMap((answer) => (answer.kind === 'lines' ? (answer.page ?? []) : []));
  };
  return { ask, silent, refusals };
}
