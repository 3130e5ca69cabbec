// The topology's record of one `bluemarble realm restore`. `realm-restores.ts` reads and changes it.
import type { NodeId } from '../../base/id.ts';
import { boolean, integer, list, object, type Schema, text } from '../../wire/schema.ts';
import { LOG_NUMBER_MAX, LOGS_MAX, NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { type Rewind, rewind } from './rewind.ts';

/** The return of one realm from the backup. */
export interface RealmRestore {
  readonly realm: string;
  /** The timeline of the backup that has the realm's last moment. */
  readonly timeline: string;
  /** The time of that moment, in Unix ms. */
  readonly atMs: number;
  /** These logs have lost all their copies, and come from the backup. */
  readonly logs: readonly number[];
  /** These new nodes haven't been ready yet. Each fetches its logs if its folder is empty. */
  readonly awaited: readonly NodeId[];
  /** Whether any new node has been ready. The backup then begins a new timeline. */
  readonly isBack: boolean;
  /** The world's `lost` and `rewind` after the restore. The log has them nowhere else. */
  readonly lost: readonly NodeId[];
  readonly rewind: Rewind;
}

const node = integer(1, 65_535) as Schema<NodeId>;

export const realmRestores: Schema<readonly RealmRestore[]> = list(
  object({
    realm: text(1, 32),
    timeline: text(1, 64),
    atMs: integer(0, Number.MAX_SAFE_INTEGER),
    logs: list(integer(1, LOG_NUMBER_MAX), LOGS_MAX),
    awaited: list(node, NODES_MAX),
    isBack: boolean(),
    lost: list(node, 65_535),
    rewind,
  }),
  NODES_MAX,
);
