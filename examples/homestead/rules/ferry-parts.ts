// These rows live with a player's goods, so they follow a traveller. `ferry.ts` adds the rules.
import { feature, t, table } from 'bluemarble';

export const ferryParts = feature('linearizable', {
  bans: table({ player: t.player.key, until: t.int }).ownedBy('player'),
  health: table({ player: t.player.key, hearts: t.int, heartsAt: t.int }).ownedBy('player'),
});
