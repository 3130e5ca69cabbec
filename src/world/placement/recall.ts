// Takes back the appointments of a region that a placement group has lost together with most of its members.
//
// `system/placement.ts` calls it with what a copy of the region still knows. Copies refuse older epochs, so the region
// would otherwise never get another primary.
// Invariant: a record only moves on to one that has followed from it. So an appointment made after the loss stays.
import type { NodeId } from '../../base/id.ts';
import { COPIES_MAX, type PlacedRegion, type SoughtRegion } from '../../wire/topology/placement.ts';
import { RECOUNT } from './copy-steps.ts';
import { nextEpoch } from './next-epoch.ts';

/** No copy is this many epochs ahead of another that runs. */
const SKIPPED_EPOCHS = 1_000;

type History = Pick<PlacedRegion, 'epoch' | 'appointments'>;

/** A region's nodes in the topology. */
interface ListedCopies {
  readonly copies: readonly NodeId[];
  readonly wanted?: readonly NodeId[];
  readonly admitted?: readonly NodeId[];
}

/** Returns the region as the copy knows it, or `undefined` unless that is a later state of this record. */
export function recalled(
  own: SoughtRegion,
  { fence, ...known }: PlacedRegion,
  nowMs: number,
): SoughtRegion | undefined {
  if (!follows(known, own)) return undefined;
  if (fence === null || fence.epoch <= known.epoch) return { ...known, search: null };
  // The copies promise again, because the election no longer lists them.
  return { ...known, search: { epoch: fence.epoch, cause: fence.cause, to: fence.to, sinceMs: nowMs, promises: [] } };
}

/**
 * Returns what a copy reports if the group's record lacks something. `known` is in its node's memory, and the epoch
 * `promised` is on its disk. A copy that can't name the lost appointments asks for an election after all of them.
 * The group may also have lost a change of the copies, so the election counts those of the topology.
 */
export function reminderOf(
  record: PlacedRegion,
  known: PlacedRegion | undefined,
  promised: number,
  { copies, wanted, admitted }: ListedCopies = record,
): PlacedRegion | undefined {
  // The topology must list every copy that placement counts.
  const isListed = (region: PlacedRegion): boolean =>
    region.copies.every((node) => [copies, wanted, admitted].some((nodes) => nodes?.includes(node)));
  const isAhead = known !== undefined && follows(known, record);
  if (isAhead && isListed(known)) return known;
  const lastEpoch = record.fence?.epoch ?? record.epoch;
  // After a restart, a promise of the election's epoch may belong to a lost election.
  if (promised <= (known === undefined || isAhead ? record.epoch : lastEpoch)) return undefined;
  const epoch = promised + SKIPPED_EPOCHS;
  // The push of a new election may only have overtaken this record.
  const isLossProven = isAhead || (promised > lastEpoch && promised !== known?.fence?.epoch);
  const possible = (wanted ?? admitted) && [...copies, ...(admitted ?? [])];
  if (isLossProven)
    return possible
      ? withRecount(record, possible, epoch)
      : withElectionAfter({ ...record, copies, fence: null }, epoch);
  if (!isListed(record)) return undefined;
  // Other copies may have gone further, but can't prove that once this one has skipped their epochs.
  const mayLackSteps = possible !== undefined && known === undefined && record.fence?.cause !== 'forced';
  return mayLackSteps ? withRecount(record, [...record.copies, ...possible], epoch) : withElectionAfter(record, epoch);
}

function withRecount(region: PlacedRegion, nodes: readonly NodeId[], epoch: number): PlacedRegion {
  const copies = [...new Set(nodes)].slice(-COPIES_MAX);
  return { ...region, copies, epoch, fence: { ...RECOUNT, epoch: nextEpoch(epoch), promised: [] } };
}

/** Returns whether the record has skipped epochs since its last appointment. Any copy may be the primary then. */
export function hasSkippedEpochs({ epoch, appointments }: History): boolean {
  return epoch - (appointments.at(-1)?.epoch ?? 0) >= SKIPPED_EPOCHS;
}

/** Skips to this epoch, and elects a primary for the next one. */
export function withElectionAfter(region: PlacedRegion, epoch: number): PlacedRegion {
  return {
    ...region,
    epoch,
    fence: { cause: 'failed', to: null, ...region.fence, epoch: nextEpoch(epoch), promised: [] },
  };
}

function follows(later: History, earlier: History): boolean {
  const last = earlier.appointments.at(-1);
  if (later.epoch <= earlier.epoch) return false;
  return last === undefined || later.appointments.some(({ epoch, atMs }) => epoch === last.epoch && atMs === last.atMs);
}
