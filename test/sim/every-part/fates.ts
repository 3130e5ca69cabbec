// Says what has become of a call: its answer counts, unless a restore has gone back over it.
import { LOCAL_CALLS } from './actions.ts';
import type { Payment } from './app-store.ts';
import type { Feast } from './live-calls.ts';
import type { LostSite } from './lost-site.ts';
import type { NotedCall } from './players.ts';

/** A call this close to a restore's moment may lie on either side of it. */
export const MARGIN_MS = 750;
/** A node's clock differs this much from the true time. */
export const SKEW_MS_MAX = 40;

/** The test knows this without asking the world. */
export interface Known {
  readonly calls: readonly NotedCall[];
  readonly erased: ReadonlySet<number>;
  readonly erasedNames: ReadonlySet<string>;
  /** Staff have banned or erased these players at some time. */
  readonly barred: ReadonlySet<number>;
  readonly feasts: readonly Feast[];
  readonly payments: readonly Payment[];
  readonly posts: ReadonlyMap<number, ReadonlySet<string>>;
  /** A restore has dropped the play between these times. */
  readonly dropped: { readonly fromMs: number; readonly untilMs: number } | undefined;
  /** A region's restore has gone back over this time. */
  readonly undone: Known['dropped'];
  readonly lost: LostSite | undefined;
}

export function mayBeUndone({ action, beganMs, endedMs }: NotedCall, undone: Known['undone']): boolean {
  const isWithin = undone !== undefined && endedMs >= undone.fromMs - MARGIN_MS && beganMs <= undone.untilMs;
  return isWithin && LOCAL_CALLS.includes(action.call);
}

export function fateOf({ beganMs, endedMs, outcome }: NotedCall, dropped: Known['dropped']) {
  if (dropped === undefined || beganMs > dropped.untilMs || endedMs < dropped.fromMs - MARGIN_MS) return outcome.kind;
  return beganMs > dropped.fromMs + MARGIN_MS ? 'dropped' : 'uncertain';
}

/** Whether the first run of a rule lies in the dropped play, and the second in the restored world. */
export function isRunAgain(firstMs: number, secondMs: number, dropped: NonNullable<Known['dropped']>): boolean {
  return firstMs > dropped.fromMs - MARGIN_MS && firstMs <= dropped.untilMs && secondMs > dropped.untilMs;
}
