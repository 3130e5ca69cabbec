// Defines a guild's treasury, and adds up all guilds for `guilds.audit`.
import { type ObjectOf, t } from '../wire/columns.ts';
import { type Counting, eachInSlices, overFrozen, tableNamed, type WithTables } from '../world/core/counting.ts';

/** `gold` can be withdrawn. `arriving` counts pending deposits, and `leaving` counts pending withdrawals. */
export const treasury = { gold: t.int, arriving: t.int, leaving: t.int };
export type Treasury = ObjectOf<typeof treasury>;

export function sumOf({ gold, arriving, leaving }: Treasury): number {
  return gold + arriving + leaving;
}

interface Guild {
  readonly treasury: Treasury;
}

interface GuildTotals extends Treasury {
  readonly guilds: number;
  readonly members: number;
}

export function* guildTotals(guilds: Iterable<Guild>, members: number): Counting<GuildTotals> {
  const totals = { guilds: 0, members, gold: 0, arriving: 0, leaving: 0 };
  yield* eachInSlices(guilds, (guild) => {
    totals.guilds += 1;
    for (const way of ['gold', 'arriving', 'leaving'] as const) totals[way] += guild.treasury[way];
  });
  return totals;
}

export function countGuilds(state: WithTables): Counting<GuildTotals> {
  const members = tableNamed(state, 'guild_members').size;
  return overFrozen(tableNamed<Guild>(state, 'guilds'), (guilds) => guildTotals(guilds, members));
}
