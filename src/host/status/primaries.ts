// Tracks each region's primary. It counts promotions and the entries that they lost, and describes them.
//
// `watch.ts` feeds it every poll. A region's first primary isn't a promotion. A region without a primary is reported
// once.
import type { Loss, PlacedView } from '../../wire/status/world-view.ts';
import { grouped } from '../core/lines.ts';

type Placed = Pick<PlacedView, 'primary' | 'epoch' | 'isSought' | 'isHandedOver' | 'lost' | 'losses'> & {
  readonly region: string;
};

interface Known {
  primary: string;
  epoch: number;
  isSought: boolean;
  lost: number;
}

export class Primaries {
  readonly #known = new Map<string, Known>();
  #promotions = 0;
  #lostEntries = 0;

  get promotions(): number {
    return this.#promotions;
  }

  /** How many entries of regions' logs are known to be lost in promotions. */
  get lostEntries(): number {
    return this.#lostEntries;
  }

  /** Returns a sentence for each change to a region since the previous poll. */
  note(regions: readonly Placed[]): readonly string[] {
    return regions.flatMap((placed) => this.#noteRegion(placed));
  }

  #noteRegion({ region, primary, epoch, isSought, isHandedOver, lost, losses }: Placed): readonly string[] {
    // No node reported a primary, so assume that nothing changed.
    if (primary === undefined) return [];
    const known = this.#known.get(region);
    if (known === undefined) {
      this.#known.set(region, { primary, epoch, isSought, lost });
      return [];
    }
    const events: string[] = [];
    if (epoch > known.epoch) {
      this.#promotions += 1;
      const before = `before: ${known.primary}, ${known.epoch}`;
      events.push(`${region}: ${primary} is primary in epoch ${epoch} (${before})`);
    } else if (isSought && !known.isSought) {
      const what = isHandedOver === true ? 'hands over, as planned' : 'has failed, choosing a new one';
      events.push(`${region}: primary ${primary} ${what}`);
    }
    if (lost > known.lost) {
      this.#lostEntries += lost - known.lost;
      const newest = losses.at(-1);
      const which = newest === undefined ? '' : ` (${describeLostEntries(newest)})`;
      events.push(`${region}: ${entries(lost - known.lost)} lost${which}`);
    }
    this.#known.set(region, { primary, epoch: Math.max(epoch, known.epoch), isSought, lost });
    return events;
  }
}

/** Describes which entries of a region's log were lost in a promotion. */
export function describeLostEntries({ epoch, from, to, isTold }: Loss): string {
  const places = from === to ? `entry ${from}` : `entries ${from} to ${to}`;
  const surely = isTold ? '' : ', as far as was heard';
  return `${places} before epoch ${epoch}${surely}`;
}

function entries(count: number): string {
  return count === 1 ? '1 entry is' : `${grouped(count)} entries are`;
}
