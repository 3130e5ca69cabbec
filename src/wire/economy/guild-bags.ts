// The events by which a log learns that the guild of one of its bags has ended.
//
// `authoring/bags/guild-bags.ts` sends the claims, and `stock/guild-claims.ts` answers them.
import type { EventShape } from '../events/events.ts';
import { type Infer, integer, object, text } from '../schema.ts';

/** This feature keeps the claims, in the log of the guilds. */
export const GUILD_CLAIMS = '$guild-claims';
/** This feature keeps the economy's copy of all memberships. */
export const GUILD_COPIES = '$guild-copies';

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** The feature `asker` has a row with this bag, which belongs to `guild`. The guild 0 withdraws the claim. */
const claim = object({ asker: text(1, 64), bag: count, guild: count });
export type Claim = Infer<typeof claim>;
export const bagClaimed: EventShape<Claim> = { name: `${GUILD_CLAIMS}.claimed`, args: claim };

/** `heir` is the guild's last leader. */
const end = object({ bag: count, guild: count, heir: count });
export type GuildEnd = Infer<typeof end>;

export function guildEnded(asker: string): EventShape<GuildEnd> {
  return { name: `${asker}.ended`, args: end };
}

/** The rule that passes a bag on has this name after that of its feature. */
export const DISBANDED = 'disbanded';
