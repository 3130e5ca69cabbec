// Compares what travellers were told with what the world has, after one realm has come back from the backup.
//
// `realm-run.ts` calls it once all is at rest. Each function returns the first difference as a sentence.
// 1. Only calls that the lost site has decided get lost, and only those of its last seconds. A hold excuses no other.
// 2. No call happens twice, and no trade stays half done, unless the world holds a player's goods for staff.
import { deedFault, goodsFault, type HeroBooks } from './travel-checks.ts';
import { FIRST_GOLD } from './travel-world.ts';
import type { Deed } from './traveller.ts';

/** The backup lacks at most this much of a realm's play. */
export const LOST_PLAY_MS_MAX = 10_000;

export interface Survivor {
  readonly player: number;
  readonly deeds: readonly Deed[];
  readonly books: HeroBooks;
  readonly goldLocked: number;
  readonly isHeld: boolean;
}

export interface Outage {
  readonly realm: string;
  readonly lostMs: number;
  /** The lost hub had these players' slots, and so decided their calls. */
  readonly inHub: readonly number[];
}

export function lossFault(all: readonly Survivor[], outage: Outage): string | undefined {
  for (const survivor of all) {
    const fault = lostElsewhere(survivor, outage);
    if (fault !== undefined) return fault;
  }
  for (const survivor of all.filter(({ isHeld }) => !isHeld)) {
    const [{ player, deeds }, books] = [survivor, withWaitingLots(survivor, all)];
    const isDoubtful = doubtfulIn(survivor, outage);
    const told = deeds.map((deed) => (isDoubtful(deed) ? { ...deed, outcome: { kind: 'uncertain' } as const } : deed));
    const fault = deedFault(told, books) ?? goodsFault(books);
    if (fault !== undefined) return `player ${player} isn't held: ${fault}`;
  }
  return tradeFault(all);
}

function lostElsewhere(survivor: Survivor, outage: Outage): string | undefined {
  const { player, books } = survivor;
  if (books.gold < FIRST_GOLD / 2) return `player ${player} has only ${books.gold} gold left`;
  const lost = lostDeeds(survivor).find((deed) => !doubtfulIn(survivor, outage)(deed));
  return lost && `player ${player} has lost the ${lost.kind} ${lost.number}, which was done in ${lost.realm}`;
}

function lostDeeds({ deeds, books }: Survivor): readonly Deed[] {
  return deeds
    .filter(({ to, outcome }) => to === undefined && outcome?.kind === 'done')
    .filter(({ number }) => books.deeds.every(({ deed }) => deed !== number));
}

/** Returns how far from the loss the furthest lost call was made. */
export function lostPlayMs(all: readonly Survivor[], outage: Outage): { there: number; elsewhere: number } {
  const lost = all.flatMap((survivor) =>
    lostDeeds(survivor).map((deed) => ({
      farMs: Math.abs(outage.lostMs - deed.askedMs),
      isThere: doubtfulIn(survivor, outage)(deed),
    })),
  );
  const furthest = (where: boolean): number =>
    Math.max(0, ...lost.map(({ farMs, isThere }) => (isThere === where ? farMs : 0)));
  return { there: furthest(true), elsewhere: furthest(false) };
}

/** A lot can't end while its seller or its bidder is held. It counts as if it had ended unsold. */
function withWaitingLots({ player, books, goldLocked }: Survivor, all: readonly Survivor[]): HeroBooks {
  const held = all.filter(({ isHeld }) => isHeld).map((each) => each.player);
  const waiting = all
    .flatMap((each) => each.books.lot ?? [])
    .filter(({ seller, bidder }) => held.includes(seller) || held.includes(bidder ?? 0));
  const bids = waiting.reduce((sum, { bidder, price }) => sum + (bidder === player ? price : 0), 0);
  // A held traveller's lot may name a bidder who has lost that bid with their realm.
  const gold = books.gold + Math.min(bids, goldLocked);
  const ends = waiting
    .filter(({ seller }) => seller === player)
    .map(({ deed }) => ({ id: 0, player, deed: -deed, gold: 0, items: 0 }));
  return { ...books, gold, items: books.items + ends.length, deeds: [...books.deeds, ...ends] };
}

/** A call may be lost if the realm may have decided it. A traveller's calls and late loot follow them there. */
function doubtfulIn({ player, deeds }: Survivor, { realm, lostMs, inHub }: Outage): (deed: Deed) => boolean {
  const isLate = ({ askedMs, answeredMs = Infinity }: Deed): boolean =>
    askedMs <= lostMs && answeredMs > lostMs - LOST_PLAY_MS_MAX;
  const trips = deeds.filter((deed) => isLate(deed) && deed.to === realm);
  const follows = ({ kind, answeredMs = Infinity }: Deed): boolean =>
    trips.some(({ askedMs }) => kind === 'loot' || askedMs <= answeredMs);
  return (deed) => isLate(deed) && (deed.realm === realm || follows(deed) || inHub.includes(player));
}

/** The end of a sold lot has one row at its seller and one at its buyer, and these cancel each other. */
function tradeFault(all: readonly Survivor[]): string | undefined {
  const rows = all.flatMap(({ books, isHeld }) => books.deeds.map((row) => ({ ...row, isHeld })));
  for (const [deed, sides] of Map.groupBy(rows, (row) => row.deed)) {
    const isEven = ['gold', 'items'].every((of) => sides.reduce((sum, row) => sum + Reflect.get(row, of), 0) === 0);
    if (deed < 0 && !isEven && sides.every(({ isHeld }) => !isHeld))
      return `the lot ${-deed} is half sold, and nobody is held: ${JSON.stringify(sides)}`;
  }
  return undefined;
}
