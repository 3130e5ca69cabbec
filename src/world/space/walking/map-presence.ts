// What a gateway knows of its player on a map: the primary's last news, and where the player has walked since.
//
// `services/space/presences.ts` keeps one beside each `Presence`, which counts the epochs. The gateway passes every step
// on, because only the primary knows the doors. It follows steps within the top speed, and a new primary gets that place.
import { PREDICTED_METRES_PER_SECOND_MAX } from '../../../base/dead-reckoning.ts';
import { distanceMm } from '../../../base/earth.ts';
import { placeFrom } from '../../../base/height.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { Placement } from '../../../wire/space/space.ts';
import { isNewer } from '../region.ts';
import { Pace } from './pace.ts';

export class MapPresence {
  readonly #pace: Pace;
  #place: Place | undefined;
  #moves = 0;
  /** Of the last news that the client got. */
  #epoch = 0;
  #serial = 0;
  /** Of the newest step in this epoch. */
  #sequence: number | undefined;

  constructor(nowMs: number) {
    this.#pace = new Pace(PREDICTED_METRES_PER_SECOND_MAX, nowMs);
  }

  /** It's `undefined` until the first news. */
  get place(): Place | undefined {
    return this.#place;
  }

  /** What a primary needs to let the player go on. */
  get claim(): { readonly place: Place; readonly moves: number } | undefined {
    return this.#place && { place: this.#place, moves: this.#moves };
  }

  hasNewsOf(epoch: number): boolean {
    return this.#epoch >= epoch;
  }

  /** Says what is new in a message, which may be a repeated or a late one. */
  newsIn(epoch: number, { serial, placedIn }: Placement): 'place' | 'map' | undefined {
    const heard = epoch === this.#epoch ? this.#serial : 0;
    if (epoch < this.#epoch || serial <= heard) return undefined;
    return placedIn > heard ? 'place' : 'map';
  }

  /** The client has got this news. */
  passedOn(epoch: number, news: Placement): void {
    if (this.newsIn(epoch, news) === 'place') this.#place = news.place;
    if (epoch !== this.#epoch) this.#sequence = undefined;
    this.#epoch = epoch;
    this.#serial = news.serial;
    this.#moves = news.moves;
  }

  /** The primary drops a step with an old sequence, and sends no correction. So that step must not count here either. */
  stepped(to: Place, sequence: number, nowMs: number): void {
    if (this.#sequence !== undefined && !isNewer(sequence, this.#sequence)) return;
    this.#sequence = sequence;
    const mm = this.#place === undefined ? Infinity : distanceMm(this.#place, to);
    if (mm > this.#pace.allowedMm(nowMs)) return;
    this.#pace.charge(mm);
    this.#place = to;
  }

  corrected(place: Place): void {
    this.#place = placeFrom(place);
  }
}
