// The status of a region's copy, as operators read it.
//
// `replica-set.ts` calls it.
import type { NodeId } from '../base/id.ts';
import type { RegionCopyStatus } from '../protocols/primary/copy.ts';
import type { CopyLag } from '../protocols/primary/lag.ts';
import type { CopyPlace, CopyStatus } from '../wire/status/status.ts';

/** The driver adds these facts to the core's status. */
type Driven = Pick<CopyStatus, 'region' | 'waiting' | 'stateHash' | 'hashedSequence' | 'oldestMs' | 'lostTails'>;

/** Describes a copy and its peers in the words of the status that operators read. */
export function copyStatus(self: NodeId, copy: RegionCopyStatus, driven: Driven): CopyStatus {
  const [copies, learners] = [copy.copies.map(placeOf), copy.learners.map(placeOf)];
  const own = [...copies, ...learners].find(({ node }) => node === self);
  return {
    ...driven,
    role: copy.role,
    epoch: copy.promised,
    primary: copy.primary,
    isServing: copy.isServing,
    isDeserted: copy.isDeserted,
    isHealthy: own?.isHealthy ?? copy.isHealthy,
    last: copy.last.sequence,
    durable: copy.durable,
    committed: copy.committed,
    applied: copy.applied,
    checkpoint: copy.checkpoint.sequence,
    lagEntries: own?.lagEntries,
    lagMs: own?.lagMs,
    copies,
    ...(learners.length === 0 ? {} : { learners }),
  };
}

function placeOf({ node, at, entries, isHealthy }: CopyLag): CopyPlace {
  return {
    node,
    last: at?.last.sequence,
    applied: at?.applied,
    // JSON knows no infinity: what can't be told is left out.
    lagEntries: entries === Number.POSITIVE_INFINITY ? undefined : entries,
    lagMs: at === undefined || at.lagMs < 0 ? undefined : at.lagMs,
    isHealthy,
    isBlank: at?.isBlank ?? true,
  };
}
