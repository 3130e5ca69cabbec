// Writes the setting of `bluemarble backup --to`, `--keep` and `--stop` into a topology.
//
// The nodes begin or end their uploads as soon as they adopt it. The command itself waits for the first moment.
import { nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { type BackupPlan, backupPlan, isSameBackup, withBackup } from '../topology/backup-plan.ts';
import { isSealed } from '../topology/rewind.ts';
import type { ChangeKind } from './change-kind.ts';

export interface SetBackup {
  readonly kind: 'set-backup';
  /** `null` stops the backup. */
  readonly backup: BackupPlan | null;
  /** The bucket was claimed under this ID. The first one becomes the world's `backupId`. */
  readonly id?: string | null;
}

const schema = object({ kind: oneOf(['set-backup']), backup: nullable(backupPlan), id: nullable(text(1, 64)) });

export const setBackup: ChangeKind<SetBackup> = {
  schema: schema as Schema<SetBackup>,
  edit(now, { backup, id }) {
    if (backup === null) return now.backup === undefined ? now : withBackup(now, undefined);
    if (isSealed(now)) return 'This world is a trial copy, so it writes no backup. Run the command for the real world.';
    const backupId = now.backupId ?? id ?? undefined;
    if (backupId !== (id ?? backupId)) return 'Another command has just started the backup. Run this one again.';
    if (isSameBackup(now.backup, backup) && backupId === now.backupId) return now;
    // Only another bucket begins another timeline.
    const kept = now.backup?.to === backup.to ? now : withBackup(now, undefined);
    return { ...kept, backup, ...(backupId && { backupId }) };
  },
  awaited: (now, { backup }) =>
    isSameBackup(now.backup, backup ?? undefined) ? [] : 'A later command has changed the backup again.',
};
