// Rows that players in sight are shown, as a log reports them to its region's primary.
//
// Features with `.seen` columns report each changed row in a notice, which is sent once a majority has the entry. When a copy
// becomes primary, one notice holds all rows. `services/space/sights.ts` takes these notices; no player gets them as they are.
import type { Notice } from '../../protocols/state-machine.ts';
import type { Spot } from '../../wire/spot.ts';
import type { Audience } from '../../wire/space/audiences.ts';

/** No push of a feature has this name. */
export const SHOWN_PUSH = '$shown';
/** A rule has the player stand at this place: for their gateway, which tells them. */
export const MOVED_PUSH = '$moved';

export interface ShownRow {
  /** `feature.table`. */
  readonly of: string;
  readonly key: unknown;
  /** A player's number: the row is where the player is. `null`: the row is gone, or stands nowhere. */
  readonly place: Spot | number | null;
  /** The columns that players see. */
  readonly row: Readonly<Record<string, unknown>>;
  /** Only a table with `.shownTo` has it. It's `null` if everybody sees the row. */
  readonly shownTo?: Audience | null;
  /** The row is gone because it moved to this other log of the region, which shows it soon. */
  readonly movedTo?: number;
}

/** `isAll`: those are all rows that the log shows. */
export function shownNotice(rows: readonly ShownRow[], isAll: boolean): Notice {
  return { player: 0, push: SHOWN_PUSH, value: { isAll, rows } };
}
