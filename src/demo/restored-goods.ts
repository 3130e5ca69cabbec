// Says which rows of the demo outlive a restore of their region, so that no item doubles or vanishes.
//
// `crafting`, `stash` and `wilds` declare these in their traits. The economy doesn't go back with the region.
import { consumeItem, makeItem } from '../system/events/crafting-events.ts';
import type { Place } from '../wire/calls/calls.ts';
import type { Job } from '../wire/calls/regional-calls.ts';
import { tableNamed, type WithTables } from '../world/counting.ts';
import type { OutlivesRestore } from '../world/stock-traits.ts';
import type { Table } from '../world/tables/table.ts';
import { itemLeaves } from './freight-events.ts';
import { thingPicked } from './wilds-events.ts';

interface OfPlayer {
  readonly player: number;
}
interface Find {
  readonly kind: string;
  readonly place: Place;
}
interface Workshop extends OfPlayer {
  readonly jobs: readonly Job[];
}

/** A workshop that has worked on a rare item since stays whole, because its materials went into that item. */
export const keptWorkshops: OutlivesRestore = {
  events: [consumeItem, makeItem],
  keep(restored, newest, since) {
    const [old, now] = tablesOf<Workshop>('workshops', restored, newest);
    const changed = [...old, ...now].filter(({ player }) => rareJobs(old.get(player)) !== rareJobs(now.get(player)));
    copyRows(now, old, [...changed, ...since(consumeItem)]);
  },
};

/** A stash only records what the economy has decided. */
export const keptStashes: OutlivesRestore = {
  events: [itemLeaves],
  keep(restored, newest) {
    const [old, now] = tablesOf<OfPlayer>('stashes', restored, newest);
    copyRows(now, old, [...old, ...now]);
  },
};

/** A find that is gone stays gone, and one that the economy has returned stays on the ground. */
export const keptFinds: OutlivesRestore = {
  events: [thingPicked],
  keep(restored, newest) {
    const [old, now] = tablesOf<Find>('wilds.finds', restored, newest);
    // A returned find has a new ID, which the restored table would give out again. So the old row stands for it.
    const lying = new Set(Array.from(now, nameOfFind));
    for (const find of Array.from(old)) if (!lying.has(nameOfFind(find))) old.delete(old.keyOf(find));
  },
};

function tablesOf<Row extends object>(name: string, one: unknown, other: unknown): readonly [Table<Row>, Table<Row>] {
  return [tableNamed<Row>(one as WithTables, name), tableNamed<Row>(other as WithTables, name)];
}

function nameOfFind({ kind, place }: Find): string {
  return `${kind} ${place.lat} ${place.lon}`;
}

function rareJobs(workshop: Workshop | undefined): string {
  return (workshop?.jobs ?? []).flatMap(({ item, job, state }) => (item === 0 ? [] : `${job} ${state}`)).join();
}

function copyRows<Row extends OfPlayer>(from: Table<Row>, to: Table<Row>, owners: readonly OfPlayer[]): void {
  for (const { player } of owners) {
    const row = from.get(player);
    if (row === undefined) to.delete(player);
    else to.put(row);
  }
}
