// Says which restores and losses came before a staff call, so that a repeat notices later ones without a clock.
//
// The stamp ends the `reason` of a call that is done. Stored receipts have it there.
// A world that never went back has no stamps.

export interface RewindStamp {
  /** The region's answer to `WENT_BACK`, from before it got the call. */
  readonly mark: number;
  /** The number of the last accepted loss before the call's answer. */
  readonly loss: number;
}

const STAMP = /\[after rewinds (\d+) (\d+)\]$/;

/** Returns zeros for a reason without a stamp. */
export function stampIn(reason: string): RewindStamp {
  const [, mark = 0, loss = 0] = STAMP.exec(reason) ?? [];
  return { mark: Number(mark), loss: Number(loss) };
}

/** Sets these parts of the stamp, and keeps the others. */
export function withStamp(reason: string, parts: Partial<RewindStamp>): string {
  const { mark, loss } = { ...stampIn(reason), ...parts };
  return withoutStamp(reason) + (mark + loss === 0 ? '' : `[after rewinds ${mark} ${loss}]`);
}

export function withoutStamp(reason: string): string {
  return reason.replace(STAMP, '');
}
