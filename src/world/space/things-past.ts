// Says where screens showed a thing a moment ago.
//
// `services/space/sights.ts` has one for each log, and fills it only in a world with `rewinds`.
// A change waits for others before it leaves, so it counts from the time at which it was sent.
import type { Place } from '../../wire/calls/calls.ts';
import { PAST_MS, ShownPast, type View } from '../../wire/space/shown-past.ts';
import { isSameSpot, placeAt, type Spot } from '../../wire/spot.ts';
import type { ShownRow } from '../hooks/shown-rows.ts';

export class ThingsPast {
  readonly #past = new ShownPast<string>(PAST_MS);
  readonly #unsent = new Map<string, { readonly former: Spot; readonly spot: Spot }>();

  /** `former` is `undefined` for a new thing. */
  changes(id: string, former: Spot | undefined, place: ShownRow['place']): void {
    if (former === undefined || place === null || typeof place === 'number') {
      this.#past.forget(id);
      this.#unsent.delete(id);
    } else if (!isSameSpot(former, place))
      this.#unsent.set(id, { former: this.#unsent.get(id)?.former ?? former, spot: place });
  }

  /** All changes so far leave for the gateways. */
  sent(timeMs: number): void {
    if (this.#unsent.size === 0) return;
    for (const [id, { former, spot }] of this.#unsent) this.#past.note(id, former, spot, timeMs);
    this.#unsent.clear();
  }

  /** Returns `undefined` for a thing without recent changes. */
  shownAt(id: string, view: View): Place | undefined {
    const unsent = this.#unsent.get(id);
    return this.#past.shownAt(id, view) ?? (unsent && placeAt(unsent.former, view.atMs));
  }
}
