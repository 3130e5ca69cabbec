// Describes where a world keeps its continuous backup, and for how long.
//
// The topology holds this setting, so every node follows it. It has no secret: keys for S3 come from the environment.
import { integer, nullable, object, type Schema, text } from '../../wire/schema.ts';

const DAY_MS = 86_400_000;
export const DEFAULT_KEEP_MS: number = 7 * DAY_MS;
export const KEEP_MS_MIN = 60_000;
export const KEEP_MS_MAX: number = 3_650 * DAY_MS;
export const DEFAULT_LOSS_MS = 10_000;
/** A longer one would save little, and would set off the alert `BackupBehind`. */
export const LOSS_MS_MAX = 120_000;

/** The setting of a continuous backup. */
export interface BackupPlan {
  /** The address of the bucket: an absolute folder, or `s3://BUCKET/PREFIX`. */
  readonly to: string;
  /** The world can go back this far. Older objects are removed. */
  readonly keepMs: number;
  /** Losing every machine may cost this much play. It's absent for the default. */
  readonly lossMs?: number;
}

const fields = object({
  to: text(1, 1_024),
  keepMs: integer(KEEP_MS_MIN, KEEP_MS_MAX),
  lossMs: nullable(integer(DEFAULT_LOSS_MS, LOSS_MS_MAX)),
});

export const backupPlan: Schema<BackupPlan> = {
  ...fields,
  parse: (input, path) => planOf(fields.parse(input, path)),
  encode: (writer, plan) => fields.encode(writer, { lossMs: null, ...plan }),
  decode: (reader) => planOf(fields.decode(reader)),
};

/** Leaves out the default loss. */
export function planOf({ to, keepMs, lossMs }: Omit<BackupPlan, 'lossMs'> & { lossMs: number | null }): BackupPlan {
  return { to, keepMs, ...(lossMs !== null && lossMs !== DEFAULT_LOSS_MS && { lossMs }) };
}

export function isSameBackup(one: BackupPlan | undefined, other: BackupPlan | undefined): boolean {
  return one?.to === other?.to && one?.keepMs === other?.keepMs && one?.lossMs === other?.lossMs;
}

/** Returns the topology with this setting. `undefined` switches the backup off, and ends its timeline. */
export function withBackup<World extends { readonly backup?: BackupPlan; readonly timeline?: unknown }>(
  topology: World,
  backup: BackupPlan | undefined,
): World {
  const { backup: _backup, timeline: _timeline, ...rest } = topology;
  return (backup === undefined ? rest : { ...topology, backup }) as World;
}
