// The regions of a placement group, each with the stamp of its last change.
//
// `state.ts` has one. Nodes ask for the changes after a stamp, so nobody has to fetch all regions.
import type { SoughtRegion } from '../../wire/topology/placement.ts';

export class StampedRegions extends Map<number, SoughtRegion> {
  /** The stamp of the last change. */
  last = 0;
  /** By region, in the order of the stamps. */
  readonly stamps: Map<number, number> = new Map();

  override set(number: number, region: SoughtRegion): this {
    this.stamp(number);
    return super.set(number, region);
  }

  override delete(number: number): boolean {
    this.stamps.delete(number);
    return super.delete(number);
  }

  /** Records a change of this region. */
  stamp(number: number): void {
    this.stamps.delete(number);
    this.stamps.set(number, ++this.last);
  }

  /** Forgets all stamps, and gives each region a new one. */
  stampAll(): void {
    this.last = 0;
    this.stamps.clear();
    for (const number of this.keys()) this.stamp(number);
  }
}
