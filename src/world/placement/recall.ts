// Takes back the appointments of a region that a placement group has lost together with most of its members.
//
// `system/placement.ts` calls it with what a copy of the region still knows. Copies refuse older epochs, so the region
// would otherwise never get another primary.
// Invariant: a record only moves on to one that has followed from it. So an appointment made after the loss stays.
import type { PlacedRegion, SoughtRegion } from '../../wire/topology/placement.ts';

/** Returns the region as the copy knows it, or `undefined` unless that is a later state of this record. */
export function recalled(
  own: SoughtRegion,
  { fence, ...known }: PlacedRegion,
  nowMs: number,
): SoughtRegion | undefined {
  const last = own.appointments.at(-1);
  const follows =
    last === undefined || known.appointments.some(({ epoch, atMs }) => epoch === last.epoch && atMs === last.atMs);
  if (known.epoch <= own.epoch || !follows) return undefined;
  if (fence === null || fence.epoch <= known.epoch) return { ...known, search: null };
  // The copies promise again, because the election no longer lists them.
  return { ...known, search: { epoch: fence.epoch, cause: fence.cause, to: fence.to, sinceMs: nowMs, promises: [] } };
}
