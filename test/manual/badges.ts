// The compiler checks the manual's rule that follows a guild. `test/authoring/changed.test.ts` runs such rules.
import { feature, mirror, t, table } from 'bluemarble';
import { guilds } from 'bluemarble/stock';

const badges = table({ player: t.player.key, guild: t.int.optional });

export const camp = feature('regional', { clans: mirror(guilds), badges })
  .changed('clans', ({ clans, badges, player }) => {
    badges.put({ player, guild: clans.of(player)?.guild ?? null });
  })
  .queries({ mine: ({ badges, player }) => badges.get(player) ?? null });
