// A copy of a region, as placement deals with it at its node.
//
// `appointments.ts` appoints and fences copies through it, `hand-overs.ts` asks it who else is how far,
// `appointments.ts` whether they hear their primary.
import type { NodeId } from '../../base/id.ts';
import type { Appointment, PlacedRegion } from '../../wire/topology/placement.ts';
import type { Loss } from '../../wire/status/world-view.ts';

/** `runtime/replica-set` is one. */
export interface PlacedCopy {
  readonly number: number;
  promise(epoch: number, promised: (promised: PromisedPlace) => void): void;
  appoint(appointment: { epoch: number; primary: NodeId; start: number }): void;
  lease(epoch: number, untilMs: number): void;
  fill(epoch: number, untilMs: number): void;
  blankCopies(): readonly NodeId[];
  status(): {
    readonly role: string;
    readonly epoch: number;
    readonly primary: NodeId | undefined;
    /** A majority of the copies, this one among them, hears each other and not the primary. */
    readonly isDeserted: boolean;
    readonly copies: readonly CopyProgress[];
    readonly lostTails: readonly TailRange[];
  };
}

export interface CopyProgress {
  readonly node: NodeId;
  readonly last?: number | undefined;
  readonly isHealthy: boolean;
}

/** All entries between these places, both included. */
export interface TailRange {
  readonly fromEpoch: number;
  readonly fromSequence: number;
  readonly toEpoch: number;
  readonly toSequence: number;
}

export interface PromisedPlace {
  readonly epoch: number;
  readonly lastEpoch: number;
  readonly lastSequence: number;
  readonly isBlank: boolean;
  readonly cutEpoch?: number;
}

/** Whether a working primary hands its region over: at an operator's word, in a failback, or before it stops. */
export function isPlanned({ cause }: Pick<Appointment, 'cause'>): boolean {
  return cause === 'moved' || cause === 'returned' || cause === 'left';
}

// What promotions of a region have cost, as placement has recorded it: the places that its log lost. The operator's views
// and `metrics.ts` read it.

/** Oldest first; placement remembers the last eight appointments of a region. */
export function lossesOf({ appointments }: Pick<PlacedRegion, 'appointments'>): readonly Loss[] {
  return appointments.flatMap((appointment) => lossOf(appointment) ?? []);
}

export function lostEntries(losses: readonly Loss[]): number {
  return losses.reduce((sum, loss) => sum + sizeOf(loss), 0);
}

/** Copies that return tell of the same tail, each as far as it had come: the longest is all of it. */
function lossOf({ epoch, start, mayLose, lost }: Appointment): Loss | undefined {
  const tails = lost.map(({ from, to }): Loss => ({ epoch, from: from.sequence, to: to.sequence, isTold: true }));
  const [first, ...others] = tails;
  if (first !== undefined) {
    return others.reduce((most, tail) => (sizeOf(tail) > sizeOf(most) ? tail : most), first);
  }
  if (mayLose === 0) return undefined;
  return { epoch, from: start.sequence + 1, to: start.sequence + mayLose, isTold: false };
}

function sizeOf({ from, to }: Loss): number {
  return to - from + 1;
}
