// Replaces quest's file of this name. It keeps the mirrors and events that reach a home, but has no fights.
import { event, feature, mirror, t, tilemaps } from 'bluemarble';
import { goods } from '../../examples/quest/rules/goods.ts';
import { heroParts } from '../../examples/quest/rules/hero-parts.ts';
import { season } from '../../examples/quest/rules/season.ts';

const plain = { width: 4_000, height: 4_000, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

export const fieldParts = feature('regional', {
  maps: tilemaps({ plain }, { start: 'plain', metresPerTile: 1, realms: true }),
  points: season.points,
  climbed: event({ player: t.player }),
  gear: mirror(goods),
  experience: mirror(heroParts, 'experience'),
  earned: event({ player: t.player, xp: t.int }),
  wounds: event({ player: t.player, hp: t.int.optional, level: t.int }),
});
