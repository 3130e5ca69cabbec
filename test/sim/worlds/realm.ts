// A studio's features that work together: one writes another's table, and sends an event that two regional features take.
//
// `sim/steps/realm-scenario.ts` plays them.
import { event, feature, reject, t, table } from '../../../src/authoring/index.ts';
import { world } from '../../../src/authoring/world.ts';
import type { Feature } from '../../../src/world/core/feature.ts';

const heroes = feature('linearizable', { levels: table({ player: t.player.key, xp: t.counter }) }).queries({
  xp: ({ levels, player }) => levels.get(player)?.xp ?? 0,
});

const trainer = feature('linearizable', { heroes, trained: event({ player: t.player }) }).commands({
  train: ({ heroes: { levels }, send, player }) => {
    levels.add(player, { xp: 1 });
    send('trained', { player }, { player });
  },
  fail: ({ heroes: { levels }, player }) => {
    levels.add(player, { xp: 1 });
    return reject('too-tired');
  },
});

function counting() {
  return feature('regional', { taken: table({ id: t.id }) })
    .on(trainer, 'trained', ({ taken }) => void taken.insert({}))
    .queries({ count: ({ taken }) => taken.count });
}

const gate = feature('regional', { trail: table({ id: t.id, what: t.word('joined', 'left') }) })
  .joined(({ trail }) => void trail.insert({ what: 'joined' }))
  .left(({ trail }) => void trail.insert({ what: 'left' }))
  .queries({ heard: ({ trail }) => trail.all().map(({ what }) => what) });

export const realm: readonly Feature[] = world({ heroes, trainer, field: counting(), quests: counting(), gate });
