// Writes the setting of `bluemarble backup --to`, `--keep` and `--stop` into a topology.
//
// The nodes begin or end their uploads as soon as they adopt it. The command itself waits for the first moment.
import { nullable, object, oneOf } from '../../wire/schema.ts';
import { type BackupPlan, backupPlan, isSameBackup, withBackup } from '../topology/backup-plan.ts';
import type { ChangeKind } from './change-kind.ts';

export interface SetBackup {
  readonly kind: 'set-backup';
  /** `null` stops the backup. */
  readonly backup: BackupPlan | null;
}

export const setBackup: ChangeKind<SetBackup> = {
  schema: object({ kind: oneOf(['set-backup']), backup: nullable(backupPlan) }),
  edit(now, { backup }, { isRevised }) {
    if (backup !== null && now.backup === undefined && isRevised === false)
      return "Some nodes may run an older release, so the backup wasn't started. `bluemarble status` names them.";
    return withBackup(now, backup ?? undefined);
  },
  awaited: (now, { backup }) =>
    isSameBackup(now.backup, backup ?? undefined) ? [] : 'A later command has changed the backup again.',
};
