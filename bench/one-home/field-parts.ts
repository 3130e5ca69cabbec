// Replaces quest's file of this name. It keeps the mirrors and the event that reach a home, but has no maps or fights.
import { event, feature, mirror, t } from 'bluemarble';
import { goods } from '../../examples/quest/rules/goods.ts';
import { heroParts } from '../../examples/quest/rules/hero-parts.ts';

export const fieldParts = feature('regional', {
  gear: mirror(goods),
  experience: mirror(heroParts, 'experience'),
  earned: event({ player: t.player, xp: t.int }),
});
