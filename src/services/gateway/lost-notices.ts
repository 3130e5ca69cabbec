// Notifies a player of lost writes: those acknowledged with `one` that a failover has cost.
//
// `player-session.ts` has one as soon as there is something to tell of. The word on a promotion and the
// place may come in either order: the last answers of a former primary come late, and a player who
// resumes after a gateway has died hands in what that one had answered.
import { AckedAtOne, type PlaceAtOne } from '../../base/acked-at-one.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { formatPush, REGION_LOST_PUSH } from '../../wire/clients/player.ts';
import type { Appointment } from '../../wire/topology/placement.ts';

/** A region that has a primary. */
export interface AppointedRegion {
  readonly name: string;
  /** The standing one last. */
  readonly appointments: readonly Appointment[];
}

export class LostNotices {
  readonly #acked = new AckedAtOne();
  readonly #appointed: (region: string) => AppointedRegion | undefined;
  readonly #offer: (push: string) => boolean;

  /** `offer` is false where the player does not read. */
  constructor(o: { appointed: (region: string) => AppointedRegion | undefined; offer: (push: string) => boolean }) {
    this.#appointed = o.appointed;
    this.#offer = o.offer;
  }

  note(places: readonly PlaceAtOne[]): void {
    for (const place of places) if (this.#acked.note(place) !== undefined) noteLimit('lost-write-notices');
    for (const name of new Set(places.map(({ region }) => region))) {
      const region = this.#appointed(name);
      if (region !== undefined) this.appointed(region);
    }
  }

  /** Each loss is told once; who does not read now is told at the next occasion. */
  appointed({ name, appointments }: AppointedRegion): void {
    for (const place of this.#acked.places) {
      const lost = place.region === name ? lostPlaces(place, appointments) : undefined;
      if (lost === undefined) continue;
      const value = JSON.stringify({ region: name, epoch: place.epoch, ...lost });
      if (this.#offer(formatPush(REGION_LOST_PUSH, value))) this.#acked.forget(place);
    }
  }
}

/** Places of a region's log, both included. */
interface LostPlaces {
  readonly from: number;
  readonly to: number;
}

/**
 * Whether a place in a region's log outlived the promotions since: by what placement remembers of them.
 * Each appointment says behind which place of which epoch its log goes on; so the way from the standing one back to
 * the place's epoch is known, however many were missed, as long as placement remembers them.
 * The standing appointment is the last. `undefined`: it is not lost, or nobody remembers any more.
 */
export function lostPlaces(
  place: { readonly epoch: number; readonly order: number },
  appointments: readonly Pick<Appointment, 'epoch' | 'start'>[],
): LostPlaces | undefined {
  const of = (epoch: number): Pick<Appointment, 'epoch' | 'start'> | undefined =>
    appointments.find((each) => each.epoch === epoch);
  let next = appointments.at(-1);
  while (next !== undefined && next.epoch > place.epoch) {
    const { start } = next;
    if (start.epoch <= place.epoch) {
      // An epoch that nobody went on from is lost from where it left the others.
      const left = start.epoch === place.epoch ? start : of(place.epoch)?.start;
      const kept = Math.min(start.sequence, left?.sequence ?? start.sequence);
      return place.order > kept ? { from: kept + 1, to: place.order } : undefined;
    }
    next = of(start.epoch);
  }
  return undefined;
}
