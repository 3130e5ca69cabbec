// Says which rows of the demo outlive a restore of their region, so that no item doubles or vanishes.
//
// `crafting`, `stash` and `wilds` declare these in their traits. The economy doesn't go back with the region.
import { consumeItem, makeItem } from '../system/events/crafting-events.ts';
import type { Place } from '../wire/calls/calls.ts';
import type { Job } from '../wire/calls/regional-calls.ts';
import type { OutlivesRestore } from '../world/hooks/stock-traits.ts';
import type { Table } from '../world/tables/table.ts';
import { itemLeaves } from './freight-events.ts';
import { thingLeft, thingPicked } from './wilds-events.ts';

interface OfPlayer {
  readonly player: number;
}
interface Find {
  readonly id: number;
  readonly kind: string;
  readonly place: Place;
}
interface Workshop extends OfPlayer {
  readonly jobs: readonly Job[];
}

/** A workshop that has worked on a rare item since stays whole, because its materials went into that item. */
export const keptWorkshops: OutlivesRestore = {
  events: [consumeItem, makeItem],
  table: 'workshops',
  keys(restored, newest, since) {
    const [old, now] = [restored as Table<Workshop>, newest as Table<Workshop>];
    const changed = [...old, ...now].filter(({ player }) => rareJobs(old.get(player)) !== rareJobs(now.get(player)));
    return [...changed, ...since(consumeItem)].map(({ player }) => player);
  },
};

/** A stash only records what the economy has decided. */
export const keptStashes: OutlivesRestore = {
  events: [itemLeaves],
  table: 'stashes',
  keys: (restored, newest) => [...restored, ...newest].map((row) => newest.keyOf(row)),
};

/** A find that is gone stays gone, and one that the economy has returned stays on the ground. */
export const keptFinds: OutlivesRestore = {
  events: [thingPicked],
  table: 'wilds.finds',
  keys(restored, newest, since) {
    const [old, now] = [restored as Table<Find>, newest as Table<Find>];
    const returned = new Set(since(thingLeft).map(({ kind, lat, lon }) => nameOfFind({ kind, place: { lat, lon } })));
    const gone = [...old].filter(({ id }) => !now.has(id));
    return [...gone, ...[...now].filter((find) => returned.has(nameOfFind(find)))].map(({ id }) => id);
  },
};

function nameOfFind({ kind, place }: Omit<Find, 'id'>): string {
  return `${kind} ${place.lat} ${place.lon}`;
}

function rareJobs(workshop: Workshop | undefined): string {
  return (workshop?.jobs ?? []).flatMap(({ item, job, state }) => (item === 0 ? [] : `${job} ${state}`)).join();
}
