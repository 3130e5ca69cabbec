// Asks the other machines for pages of their audit logs, and notes the machines that refuse or stop answering.
//
// `investigation.ts` reads through it. A missing answer looks like the end of a log, so the command must warn.
import { storingHosts } from '../../../services/topology/network.ts';
import type { LinesPage, LinesQuestion } from '../../audit/audit-logs.ts';
import type { Others } from '../../machines/far-world.ts';
import type { MachineAnswer } from '../../machines/machine-questions.ts';

/** Years of an audit log are read page by page. */
const PAGE_MS_MAX = 60_000;

export interface RemoteLines {
  ask(question: LinesQuestion): Promise<readonly LinesPage[]>;
  /** These machines store logs and answered at first, but have left a request for lines unanswered. */
  readonly silent: ReadonlySet<string>;
  /** Says why machines that store logs have refused. */
  readonly refusals: ReadonlySet<string>;
}

export function openRemoteLines({ machines, topology }: Others): RemoteLines {
  // `writeNewestLines` judges the machines that were away from the start.
  const expected = storingHosts(topology).intersection(machines.reports);
  const [silent, refusals] = [new Set<string>(), new Set<string>()];
  const ask: RemoteLines['ask'] = async (question) =>
    [...(await machines.askAll(question, PAGE_MS_MAX))].flatMap(([host, reply]) => {
      const answer = reply as MachineAnswer | undefined;
      if (answer?.kind === 'lines') return answer.page ?? [];
      if (!expected.has(host)) return [];
      if (answer?.kind === 'refused') refusals.add(`${host} refused to send its audit log: ${answer.sentence}`);
      else silent.add(host);
      return [];
    });
  return { ask, silent, refusals };
}
