// Describes where a world keeps its continuous backup, and for how long.
//
// The topology holds this setting, so every node follows it. It has no secret: keys for S3 come from the environment.
import { integer, object, type Schema, text } from '../../wire/schema.ts';

const DAY_MS = 86_400_000;
export const DEFAULT_KEEP_MS: number = 7 * DAY_MS;
export const KEEP_MS_MIN = 60_000;
export const KEEP_MS_MAX: number = 3_650 * DAY_MS;

/** The setting of a continuous backup. */
export interface BackupPlan {
  /** The address of the bucket: an absolute folder, or `s3://BUCKET/PREFIX`. */
  readonly to: string;
  /** The world can go back this far. Older objects are removed. */
  readonly keepMs: number;
}

export const backupPlan: Schema<BackupPlan> = object({
  to: text(1, 1_024),
  keepMs: integer(KEEP_MS_MIN, KEEP_MS_MAX),
});

export function isSameBackup(one: BackupPlan | undefined, other: BackupPlan | undefined): boolean {
  return one?.to === other?.to && one?.keepMs === other?.keepMs;
}

/** Returns the topology with this setting. `undefined` switches the backup off, and ends its timeline. */
export function withBackup<World extends { readonly backup?: BackupPlan; readonly timeline?: unknown }>(
  topology: World,
  backup: BackupPlan | undefined,
): World {
  const { backup: _backup, timeline: _timeline, ...rest } = topology;
  return (backup === undefined ? rest : { ...topology, backup }) as World;
}
