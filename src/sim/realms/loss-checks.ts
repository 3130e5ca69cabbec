// Compares what travellers were told with what the world has, after one realm has come back from the backup.
//
// `realm-run.ts` calls it once all is at rest. Each function returns the first difference as a sentence.
// 1. Only the lost realm's players lose calls, and only those of its last seconds.
// 2. No call happens twice, and no trade stays half done, unless the world holds a player's goods for staff.
import { deedFault, goodsFault, type HeroBooks } from './travel-checks.ts';
import type { Deed } from './traveller.ts';

/** The backup lacks at most this much of a realm's play. */
export const LOST_PLAY_MS_MAX = 10_000;

export interface Survivor {
  readonly player: number;
  readonly deeds: readonly Deed[];
  readonly books: HeroBooks;
  readonly isHeld: boolean;
}

export interface Outage {
  readonly realm: string;
  readonly lostMs: number;
}

export function lossFault(all: readonly Survivor[], outage: Outage): string | undefined {
  for (const survivor of all.filter(({ isHeld }) => !isHeld)) {
    const [{ player, deeds }, books] = [survivor, withWaitingLots(survivor, all)];
    const isDoubtful = doubtfulIn(deeds, outage);
    const told = deeds.map((deed) => (isDoubtful(deed) ? { ...deed, outcome: { kind: 'uncertain' } as const } : deed));
    const fault = deedFault(told, books) ?? goodsFault(books);
    if (fault !== undefined) return `player ${player} isn't held: ${fault}`;
  }
  return tradeFault(all);
}

/** Returns how long before the loss the oldest lost call was made. A traveller's late loot is paid where they arrive. */
export function lostPlayMs(all: readonly Survivor[], outage: Outage): { there: number; elsewhere: number } {
  const lost = all.flatMap(({ deeds, books }) =>
    deeds
      .filter(({ to, outcome }) => to === undefined && outcome?.kind === 'done')
      .filter(({ number }) => books.deeds.every(({ deed }) => deed !== number))
      .map((deed) => ({ agoMs: outage.lostMs - deed.askedMs, isThere: doubtfulIn(deeds, outage)(deed) })),
  );
  const oldest = (where: boolean): number =>
    Math.max(0, ...lost.map(({ agoMs, isThere }) => (isThere === where ? agoMs : 0)));
  return { there: oldest(true), elsewhere: oldest(false) };
}

/** A lot can't end while its seller or its bidder is held. It counts as if it had ended unsold. */
function withWaitingLots({ player, books }: Survivor, all: readonly Survivor[]): HeroBooks {
  const held = all.filter(({ isHeld }) => isHeld).map((each) => each.player);
  const waiting = all
    .flatMap((each) => each.books.lot ?? [])
    .filter(({ seller, bidder }) => held.includes(seller) || held.includes(bidder ?? 0));
  const gold = waiting.reduce((sum, { bidder, price }) => sum + (bidder === player ? price : 0), books.gold);
  const ends = waiting
    .filter(({ seller }) => seller === player)
    .map(({ deed }) => ({ id: 0, player, deed: -deed, gold: 0, items: 0 }));
  return { ...books, gold, items: books.items + ends.length, deeds: [...books.deeds, ...ends] };
}

/** A call may be lost if its player lived in the realm in those seconds, or was on their way there. */
function doubtfulIn(deeds: readonly Deed[], { realm, lostMs }: Outage): (deed: Deed) => boolean {
  const isLate = ({ askedMs, answeredMs = Infinity }: Deed): boolean =>
    askedMs <= lostMs && answeredMs > lostMs - LOST_PLAY_MS_MAX;
  const wasThere = deeds.some((deed) => isLate(deed) && (deed.realm === realm || deed.to === realm));
  return (deed) => wasThere && isLate(deed);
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
