// Changes a region's copies by one node under a new epoch.
//
// `succession.ts` ends such an election, and region nodes ask whose promise it needs.
// 1. The new epoch's primary is elected among the old copies, so it has all that they acknowledged.
// 2. The copies change only if a majority of the new ones has promised too. Otherwise the old ones go on.
// 3. Majorities before and after one step overlap. A primary commits an entry before it asks for the next step.
// Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 4.1.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { COPIES_MAX, type Search } from '../../wire/topology/placement.ts';

type Fence = Pick<Search, 'cause' | 'to'>;

export function isCopyStep({ cause }: Pick<Search, 'cause'>): boolean {
  return cause === 'copy-added' || cause === 'copy-removed';
}

/** This election counts every node that may be a copy, because placement has lost steps of an unfinished change. */
export const RECOUNT: Fence = { cause: 'copy-added', to: null };

export function isRecount(fence: Fence | null | undefined): boolean {
  return fence?.cause === RECOUNT.cause && fence.to === null;
}

/** Returns how many copies with data an election needs. In a recount, any two may have been a majority. */
export function copiesNeeded(copies: readonly NodeId[], fence: Fence | null): number {
  // A full list may already leave copies out.
  const spared = copies.length < COPIES_MAX ? 1 : 0;
  return Math.max(majority(copies.length), isRecount(fence) ? copies.length - spared : 0);
}

/** Returns the step that leads from `copies` to `next`, or `undefined` unless they differ by exactly one node. */
export function stepBetween(copies: readonly NodeId[], next: readonly NodeId[]): Fence | undefined {
  const added = next.filter((node) => !copies.includes(node));
  const [to, ...more] = [...added, ...copies.filter((node) => !next.includes(node))];
  if (to === undefined || more.length > 0) return undefined;
  return { cause: added.length > 0 ? 'copy-added' : 'copy-removed', to };
}

/** Returns the copies that a region has if the election succeeds. */
export function copiesAfter(copies: readonly NodeId[], fence: Fence): readonly NodeId[] {
  if (!isCopyStep(fence) || fence.to === null) return copies;
  const others = copies.filter((node) => node !== fence.to);
  return fence.cause === 'copy-added' ? [...others, fence.to] : others;
}

/** Returns the nodes that an election asks for a promise. */
export function promisersOf(copies: readonly NodeId[], fence: Fence | null): readonly NodeId[] {
  return fence?.cause === 'copy-added' ? copiesAfter(copies, fence) : copies;
}

/** Returns the copies of the new epoch, or `undefined` while it's worth waiting for more promises. */
export function copiesAgreed(
  copies: readonly NodeId[],
  sought: Search,
  o: { readonly primary: NodeId; readonly isPatient: boolean; hasFailed(node: NodeId): boolean },
): readonly NodeId[] | undefined {
  if (!isCopyStep(sought)) return copies;
  const next = copiesAfter(copies, sought);
  // Only the leaving copy has the newest entries, since the primary has failed.
  if (!next.includes(o.primary)) return copies;
  const promiseOf = (node: NodeId): Search['promises'][number] | undefined =>
    sought.promises.find((promise) => promise.node === node);
  const possible = next.filter((node) => !o.hasFailed(node) && promiseOf(node)?.isBlank !== true);
  const needed = majority(next.length);
  if (possible.filter((node) => promiseOf(node) !== undefined).length >= needed) return next;
  return o.isPatient && possible.length >= needed ? undefined : copies;
}
