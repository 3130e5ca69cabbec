// Asks the world what waits for the page's own player: offers, invitations and lots.
//
// `player.ts` asks every few seconds, and after a push that hints at a change.
import type { Client } from '../client/index.ts';

const LOTS_MAX = 2;

/** An offer, a guild's invitation or a lot waits for the player's answer. */
export interface Chance {
  /** The player who wants it of them; 0 for nobody. */
  readonly by: number;
  readonly text: string;
  readonly act: string;
  readonly call: string;
  readonly args: unknown;
}

export async function chancesOf(
  client: Pick<Client, 'call' | 'player'>,
  world: { hasStock(feature: string): boolean },
): Promise<readonly Chance[]> {
  const [offers, invitations, lots] = await Promise.all([
    client.call('trade.offers', null),
    world.hasStock('guilds') ? client.call('guilds.invitations', null) : undefined,
    world.hasStock('auctions') ? client.call('auctions.search', { kind: null, after: 0 }) : undefined,
  ]);
  const received = valuesOf(offers).filter(({ to }) => to === client.player);
  const others = valuesOf(lots).filter(({ seller, bidder }) => seller !== client.player && bidder !== client.player);
  return [
    ...received.map(({ offer, from, give, want }): Chance => {
      const text = `gives ${stakeWords(give)} for ${stakeWords(want)}`;
      return { by: from, text, act: 'Accept', call: 'trade.accept', args: { offer } };
    }),
    ...valuesOf(invitations).map(({ guild, guildName, by }): Chance => {
      return {
        by: by.player,
        text: `invites you to ${guildName}`,
        act: 'Join',
        call: 'guilds.accept',
        args: { guild },
      };
    }),
    ...others.slice(0, LOTS_MAX).map(({ lot, seller, items, gold, bidder }): Chance => {
      const bid = bidder === 0 ? gold : gold + 1;
      const text = `sells ${items.map(({ kind }) => kind).join(', ')}`;
      return { by: seller, text, act: `Bid ${bid}`, call: 'auctions.bid', args: { lot, gold: bid } };
    }),
  ];
}

/** Returns no values for a query that failed or wasn't made. The page repeats its queries every few seconds. */
function valuesOf<Each>(
  outcome:
    | { readonly kind: 'done'; readonly value: readonly Each[] }
    | { readonly kind: 'rejected' | 'unavailable' | 'uncertain' }
    | undefined,
): readonly Each[] {
  return outcome?.kind === 'done' ? outcome.value : [];
}

function stakeWords({ gold, items }: { readonly gold: number; readonly items: readonly number[] }): string {
  const words = [
    ...(gold > 0 ? [`${gold} gold`] : []),
    ...(items.length > 0 ? [items.length === 1 ? 'an item' : `${items.length} items`] : []),
  ];
  return words.join(' and ') || 'nothing';
}
