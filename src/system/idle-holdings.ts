// Closes the holdings of removed guests, if they still hold only the starting goods.
//
// `bluemarble player remove-guests` calls it after `idle-guests.ts`. Guarantee: linearizable, in the first log of
// `holdings`.
// 1. The gold and items go back to the mint, so sums balance.
// 2. Open offers and letters need their players' holdings, so these count as in use.
// 3. Without homes, so do the holdings of a player who lives in another shard or has goods there.
// 4. Nothing records what a player started with. So the starting goods are those of today's `newPlayers`, or those of a
//    world file without options. A guest who started under any other setting stays.
import type { Capability } from '../authoring/core/capability.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { call, feature, ledger, type StockFeature, stockFeature } from '../authoring/index.ts';
import { SHARDS } from '../wire/economy/journeys.ts';
import { guestNumbers } from '../wire/accounts/played.ts';
import type { Shards } from '../world/shards/state.ts';
import type { Surroundings } from '../world/core/feature.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';
import { isOwnFeature } from '../world/core/stock-mark.ts';
import { type StartingGoods, startingGoodsOf } from './holdings.ts';
import { ItemLedger } from '../world/ledger/item-ledger.ts';
import type { Ledger } from '../world/ledger/ledger.ts';
import type { Trade } from './trade.ts';
import { homeHooksOf } from '../world/division/home-hooks.ts';

interface Ties {
  has(player: number): boolean;
}
interface Letters {
  countBy(column: 'from' | 'to', player: number): number;
}

/** Asks another feature of the log whether it still needs a player's holdings. */
function usageCheckIn<State>(
  of: string,
  has: (state: State, player: number) => boolean,
): Capability<Ties, 'linearizable'> {
  const look = (state: unknown): Ties => ({ has: (player) => has(state as State, player) });
  return { kind: 'capability', of, guarantee: 'linearizable', open: look, look };
}

const desk = feature('linearizable', {
  ledger,
  offers: usageCheckIn<Trade>(
    'trade',
    ({ offers }, player) => offers.count('from', player) + offers.count('to', player) > 0,
  ),
  elsewhere: usageCheckIn<Shards>(SHARDS, ({ tables: { homes, leaving, standings, remoteCommands } }, player) =>
    [homes, leaving, standings, remoteCommands].some((table) => table.has(player)),
  ),
});

interface Seen extends Record<'offers' | 'elsewhere', Ties> {
  readonly ledger: Pick<Ledger, 'rows'>;
  readonly here?: Surroundings;
}

const asked = { guests: guestNumbers };

const calls = desk
  .commandsBy('operator', {
    /** Returns the guests whose holdings it closed. */
    close: call({ takes: asked, returns: guestNumbers }, (state, { guests }) =>
      guests.filter((guest) => {
        if (useOf(state, guest) !== 'untouched') return false;
        state.ledger.close(guest);
        return true;
      }),
    ),
  })
  .queriesBy('operator', {
    /** Sorts guests by the use of their holdings. Guests in neither list have no holdings. */
    among: call({ takes: asked, returns: { untouched: guestNumbers, inUse: guestNumbers } }, (state, { guests }) => ({
      untouched: guests.filter((guest) => useOf(state, guest) === 'untouched'),
      inUse: guests.filter((guest) => useOf(state, guest) === 'in-use'),
    })),
  });

function useOf(seen: Seen, player: number): 'none' | 'untouched' | 'in-use' {
  const { offers, elsewhere } = seen;
  const { rows } = seen.ledger;
  // With homes, this read brings the player's slot here.
  const balance = rows.balance(player);
  const isElsewhere = homeHooksOf(seen) === undefined && elsewhere.has(player);
  if (offers.has(player) || isElsewhere || hasLetters(seen, player)) return 'in-use';
  if (balance === undefined) return 'none';
  const held = rows.itemsOf(player);
  const holdsOnly = ({ gold, items: kinds }: StartingGoods): boolean => {
    const items = seen.ledger instanceof ItemLedger ? numberedAmong(kinds, seen.ledger, player) : kinds;
    return (
      balance.gold === gold &&
      balance.goldLocked === 0 &&
      held.length === items?.length &&
      held.every(({ kind, lockedIn }, at) => kind === items[at] && lockedIn === 0)
    );
  };
  const features = runningFeaturesOf(seen).map(({ feature: each }) => each);
  return holdsOnly(startingGoodsOf(features)) || holdsOnly(startingGoodsOf([])) ? 'untouched' : 'in-use';
}

/** Returns the kinds that don't stack, or `undefined` if the player's stacks or properties differ from a new player's. */
function numberedAmong(kinds: readonly string[], ledger: ItemLedger, player: number): readonly string[] | undefined {
  const stacks = ledger.stacks.of(player);
  const isAsGiven =
    stacks.every(({ kind, count, locked }) => locked === 0 && count === kinds.filter((each) => each === kind).length) &&
    ledger.packed(ledger.rows.itemsOf(player).map(({ id }) => id)).every(({ packed }) => packed === '');
  return isAsGiven ? kinds.filter((each) => !stacks.some(({ kind }) => kind === each)) : undefined;
}

/** A world may lack the stock `mail`. */
function hasLetters(seen: Seen, player: number): boolean {
  const mail = runningFeaturesOf(seen).find((part) => part.feature.name === 'mail' && !isOwnFeature(part.feature));
  if (mail === undefined) return false;
  const letters = (mail.state as FeatureState).reading['letters'] as Letters;
  return letters.countBy('from', player) + letters.countBy('to', player) > 0;
}

export const idleHoldings: StockFeature<typeof calls> = stockFeature('idle-holdings', calls);
