// Has the nodes of all machines write their newest audit lines, before a command reads the files.
//
// Every reader of a history goes through it. `recent-lines.ts` judges the answers.
import type { Clock } from '../../runtime/ports.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeWriting } from '../../wire/staff/written-lines.ts';
import type { HistoryGaps } from '../audit/missing-history.ts';
import { waitForRecentLines, type WriteAsker } from '../audit/recent-lines.ts';
import { askNodesToWrite, type WriteQuestion } from '../audit/write-request.ts';
import type { Others } from './far-world.ts';
import type { MachineAnswer } from './machine-questions.ts';
import { TRAVEL_MS } from './operators-folder.ts';

/** Where a command finds the audit logs of a world. */
export interface HistorySources extends Pick<WriteAsker, 'progress'> {
  readonly folder: string;
  readonly others: Others | undefined;
  readonly topology: Topology | undefined;
  readonly clock: Clock;
}

/** Returns a sentence if a log that `matters` may still lack a call that was answered before. */
export async function writeNewestLines(
  { folder, others, topology: own, clock, progress }: HistorySources,
  matters: (log: string) => boolean,
): Promise<HistoryGaps> {
  const topology = others?.topology ?? own;
  if (topology === undefined) return { missing: [], expected: [] };
  const logs = logsOf(topology).filter(({ name }) => matters(name));
  const ask = async (question: WriteQuestion): Promise<readonly NodeWriting[]> => {
    const elsewhere = others === undefined ? [] : askMachines(others, question);
    return (await Promise.all([askNodesToWrite(folder, question), elsewhere])).flat();
  };
  return waitForRecentLines(topology, logs, { clock, ask, progress });
}

async function askMachines({ machines, topology }: Others, question: WriteQuestion): Promise<readonly NodeWriting[]> {
  const asked = topology.nodes.filter(({ name }) => question.nodes.includes(name));
  const answers = await machines.askAll(
    question,
    question.answerMs + TRAVEL_MS,
    new Set(asked.map(({ host }) => host)),
  );
  return [...answers].flatMap(([host, reply]): readonly NodeWriting[] => {
    const answer = reply as MachineAnswer | undefined;
    if (answer?.kind === 'write-lines') return answer.nodes;
    if (answer === undefined) {
      // Nobody can say whether the nodes of a machine that is down have ended in order.
      const isDown = !machines.reports.has(host) && !machines.outOfReach.includes(host);
      return asked.flatMap((node) => (isDown && node.host === host ? { node: node.name, state: 'crashed' } : []));
    }
    // A machine refuses the request if this certificate has limited rights.
    return [];
  });
}
