// Compares what a traveller was told with what the world has, once all is at rest.
//
// `realm-run.ts` calls it. Each function returns the first difference as a sentence.
import { FARE, FIRST_GOLD } from './travel-world.ts';
import type { Deed, Hero } from './traveller.ts';

export type HeroBooks = Awaited<ReturnType<ReturnType<Hero['market']['books']>['orThrow']>>;

/** A call that was done has happened once, and a refused one never. Each lot has ended once. */
export function deedFault(deeds: readonly Deed[], books: HeroBooks): string | undefined {
  const timesOf = (number: number): number => books.deeds.filter(({ deed }) => deed === number).length;
  for (const { number, kind, outcome } of deeds.filter(({ to }) => to === undefined)) {
    const times = timesOf(number);
    const allowed = outcome?.kind === 'uncertain' ? [0, 1] : [Number(outcome?.kind === 'done')];
    if (!allowed.includes(times)) return `the ${kind} ${number} was ${outcome?.kind}, and has happened ${times} times`;
    if (kind === 'sale' && timesOf(-number) !== times) return `the lot ${number} has ended ${timesOf(-number)} times`;
  }
  return undefined;
}

export function goodsFault({ gold, items, deeds, trips }: HeroBooks): string | undefined {
  const fares = FARE * trips.filter(({ isFare }) => isFare).length;
  const dueGold = deeds.reduce((sum, deed) => sum + deed.gold, FIRST_GOLD - fares);
  const dueItems = deeds.reduce((sum, deed) => sum + deed.items, 0);
  if (gold === dueGold && items === dueItems) return undefined;
  return `they have ${gold} gold and ${items} items, and their deeds make ${dueGold} and ${dueItems}`;
}

export interface Way {
  readonly start: string;
  /** A merge moves players without a fare. */
  readonly merge: { readonly realm: string; readonly into?: string } | undefined;
}

/** The moves form one way to the hero's realm. Each has one fare and one call, unless a merge has made it. */
export function tripFault(
  deeds: readonly Deed[],
  { trips, realm }: HeroBooks,
  { start, merge }: Way,
): string | undefined {
  const fares = trips.filter(({ isFare }) => isFare);
  const unused = [...fares];
  let at = start;
  for (const { from, to } of trips.filter(({ isFare }) => !isFare)) {
    if (from !== at) return `they moved from ${from} while they lived in ${at}`;
    if (unused[0]?.from === from && unused[0].to === to) unused.shift();
    else if (from !== merge?.realm || to !== merge.into) return `they moved from ${from} to ${to} without a fare`;
    at = to;
  }
  if (unused.length > 0) return `they paid for a travel to ${unused[0]?.to}, and didn't move`;
  if (at !== realm || realm === merge?.realm) return `they live in ${realm}, and their moves end in ${at}`;
  for (const [goal, calls] of Map.groupBy(deeds, ({ to }) => to)) {
    const count = (kind: string): number => calls.filter(({ outcome }) => outcome?.kind === kind).length;
    const paid = fares.filter(({ to }) => to === goal).length;
    // A travel is free if a merge or an uncertain travel has got there first.
    const least = count('done') - count('uncertain') - Number(goal === merge?.into);
    if (goal !== undefined && (paid < least || paid > count('done') + count('uncertain')))
      return `${count('done')} travels to ${goal} were done and ${count('uncertain')} uncertain, and they paid for ${paid}`;
  }
  return undefined;
}
