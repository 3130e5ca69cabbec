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
    if (report.inHand === undefined || report.purpose === undefined) return [];
    return { work: `${report.inHand} from ${host}`, purpose: report.purpose };
  });
  return work === undefined || purpose === undefined ? elsewhere : [{ work, purpose }, ...elsewhere];
}
