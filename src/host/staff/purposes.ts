// Lists why a world keeps each kind of player data, and for how long. An export includes this.
//
// `export-player.ts` prints it. Studios cover their own features in their privacy notice.

export interface Purpose {
  readonly why: string;
  readonly keptFor: string;
}

const WHILE_PLAYING = 'until the player is erased';
const PURPOSES: Readonly<Record<string, Purpose>> = {
  accounts: { why: 'to log the player in', keptFor: WHILE_PLAYING },
  proofs: { why: 'to log the player in from their devices and by other services', keptFor: WHILE_PLAYING },
  'proofs.barred': {
    why: 'so that bans, sign-outs and changes to the ways of logging in stay in force',
    keptFor: 'as hashes: a ban until a day after its end, and all else at most until the player is erased',
  },
  $characters: { why: 'to know which characters belong to the account', keptFor: 'as numbers, as long as the world' },
  $replies: { why: "to answer the player's command", keptFor: 'until the other log replies' },
  names: { why: 'so that others know whom they meet', keptFor: WHILE_PLAYING },
  guilds: { why: 'so that members find each other', keptFor: WHILE_PLAYING },
  guild_members: { why: 'so that members find each other', keptFor: WHILE_PLAYING },
  invitations: { why: 'so that the player can join a guild', keptFor: 'for 7 days' },
  balances: { why: 'what the player owns', keptFor: 'with the number of the player, as long as the world' },
  items: { why: 'what the player owns', keptFor: 'with the number of the player, as long as the world' },
  stacks: { why: 'what the player owns', keptFor: 'with the number of the player, as long as the world' },
  bags: {
    why: 'what the player keeps in their own bags',
    keptFor: 'with the number of the player, as long as the world',
  },
  offers: { why: 'what the player offers, or is offered', keptFor: 'for a minute' },
  auctions: { why: 'what the player sells, and bids for', keptFor: 'until the auction ends' },
  mail: { why: 'letters that the player has sent or received', keptFor: 'until they are taken, at most 30 days' },
  land: { why: 'what the player owns', keptFor: 'as long as the player owns it' },
  chat: {
    why: 'what the player has said to others',
    keptFor:
      'the newest 100 messages of each channel, and all of them in the audit log and the archive until the player is erased',
  },
  staff: {
    why: 'so that the studio knows who helped or punished a player, and why',
    keptFor: 'for 90 days, and in the audit log',
  },
  looks: {
    why: 'so that the studio knows who has looked at a player, and why',
    keptFor: 'for 90 days, and in the audit log',
  },
  moderation: { why: 'so that bans and mutes apply everywhere', keptFor: 'until they end, and some days more' },
  restrictions: {
    why: "so that guests and accounts that were just reset can't give goods away",
    keptFor: 'while the player is a guest, or for a day',
  },
  erasures: {
    why: 'so that copies from before an erasure repeat it',
    keptFor: 'as long as the world: it is a number alone',
  },
  moves: {
    why: 'so that gold and items can be followed after fraud',
    keptFor: 'with the number of the player, until the studio trims its audit log',
  },
};
const OF_A_STUDIO: Purpose = { why: "a feature of the game: see the studio's privacy notice", keptFor: WHILE_PLAYING };

/**
 * `of` names a table. A table without a standalone name is written as `feature.table`. `own` lists the studio's
 * features, which may have the names of stock features.
 */
export function purposeOf(of: string, own: readonly string[] = []): Purpose {
  const [feature = ''] = of.split('.');
  if (of !== feature && own.includes(feature)) return OF_A_STUDIO;
  return PURPOSES[of] ?? PURPOSES[feature] ?? OF_A_STUDIO;
}
