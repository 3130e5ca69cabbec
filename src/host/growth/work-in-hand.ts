// Lists the operations that the supervisors of all machines have in hand.
//
// `change-desk.ts` calls it after a poll, to decide whether a change of the topology must wait.
import type { WorkPurpose } from '../machines/machine-questions.ts';
import type { ChangeableWorld } from '../repair/changeable-world.ts';

export interface WorkInHand {
  /** A clause for operators. */
  readonly work: string;
  readonly purpose: WorkPurpose;
}

export function workInHand({ inHand, machines }: Pick<ChangeableWorld, 'inHand' | 'machines'>): readonly WorkInHand[] {
  const { work, purpose } = inHand;
  const elsewhere = [...(machines?.reports ?? [])].flatMap(([host, report]) => {
    if (report.inHand === undefined) return [];
    return { work: `${report.inHand} from ${host}`, purpose: report.purpose ?? releasedPurpose(report.inHand) };
  });
  return work === undefined || purpose === undefined ? elsewhere : [{ work, purpose }, ...elsewhere];
}

/** A supervisor of 0.2.0 reports only its clause. That release's words can't change any more. */
function releasedPurpose(work: string): WorkPurpose {
  const [, node] = /^(\S+) is being replaced$/.exec(work) ?? [];
  if (node !== undefined) return { kind: 'replace', node };
  return { kind: /^the log of \S+ moves /.test(work) ? 'move-log' : 'other' };
}
