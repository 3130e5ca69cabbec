// Joins the stretches of each log, and says which moments each of them serves.
//
// `catalog.ts` calls it. A stretch serves the moments after its first base. It also serves earlier ones if it continues
// another stretch, or begins with its log's first entry.
import type { NodeId } from '../../base/id.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Layout, Stretch } from './format.ts';
import type { MomentSpan } from './moment-spans.ts';
import type { KeptStretch } from './removed-bundles.ts';

export interface LinkedStretch extends KeptStretch {
  /** This stretch continues that one without a gap. */
  readonly former: LinkedStretch | undefined;
  /** The stretch begins with its log's first entry, so it needs no base. */
  readonly isFromStart: boolean;
  /** The stretch serves the moments from this one to that of its last entry. It's infinite if it serves none. */
  readonly from: number;
}

/** Lists each log's stretches by `logKey`. The one that ends first comes first. */
export type LinkedLogs = ReadonlyMap<string, readonly LinkedStretch[]>;

/** A stretch of the group `world` serves these moments, and the world has the same logs at all of them. */
export interface Era extends MomentSpan, Pick<Layout, 'logs' | 'store'> {
  readonly stretch: LinkedStretch;
  /** The stretch has had these logs since this moment, which it may not serve. */
  readonly began: number;
}

/** Each copy of the store counts as a log of its own. */
export function logKey(log: number, node?: NodeId): string {
  return log === STORE ? `${log} ${node}` : String(log);
}

export function byLog(stretches: readonly KeptStretch[]): LinkedLogs {
  const groups = Map.groupBy(stretches, ({ log, shelf }) => logKey(log, shelf.node));
  return new Map([...groups].map(([key, own]) => [key, linked(own)]));
}

function linked(stretches: readonly KeptStretch[]): LinkedStretch[] {
  const done: LinkedStretch[] = [];
  for (const stretch of stretches.toSorted((a, b) => a.last.timeMs - b.last.timeMs || a.last.index - b.last.index)) {
    const { log, after, firstBase, isShortened } = stretch;
    // An emptied disk starts a log again, and says nothing about the time before. A new copy of the store is blank.
    const isFromStart =
      !isShortened &&
      log !== STORE &&
      after.index === 0 &&
      stretches.every((other) => other.after.timeMs >= after.timeMs);
    const former = done.findLast((other) => !isShortened && other.from < Infinity && continues(stretch, other));
    const from = isFromStart ? 0 : 1 + Math.min(firstBase?.moment ?? Infinity, former?.last.moment ?? Infinity);
    done.push({ ...stretch, former, isFromStart, from });
  }
  return done;
}

/** A term and an index identify an entry. The time tells the histories of a restored region or a new copy apart. */
function continues(stretch: Stretch, { last }: Stretch): boolean {
  if (last.index > stretch.last.index || last.timeMs < stretch.after.timeMs) return false;
  return termAt(stretch, last.index) === last.term;
}

/** Returns `undefined` for an entry before the stretch. */
export function termAt({ terms }: Stretch, index: number): number | undefined {
  return terms.findLast(({ first }) => first <= index)?.term;
}

export function spanOf({ from, last }: LinkedStretch): MomentSpan {
  return { from, to: last.moment };
}

/** The era that ends first comes first. */
export function erasOf(logs: LinkedLogs): readonly Era[] {
  const eras = [...logs.values()].flat().flatMap((stretch) =>
    stretch.layouts.map(({ from: began, ...needs }, at) => {
      const to = (stretch.layouts[at + 1]?.from ?? stretch.last.moment + 1) - 1;
      return { ...needs, stretch, began, from: Math.max(began, stretch.from), to };
    }),
  );
  return eras.filter(({ from, to }) => from <= to).toSorted((a, b) => a.to - b.to);
}
