// A daily quest with a streak on the player's local day, and achievements. The manual lists it.
import { feature, push, reject, t, table, takes, world } from 'bluemarble';
import { forest, goods, heroes } from './forest.ts';

const BADGES = { hunter: 1, slayer: 100 };
const NEW = { utcOffset: 0, day: 0, kills: 0, total: 0, paidDay: 0, streak: 0 };

function today(now: number, quest = NEW) {
  const day = Math.floor((now + quest.utcOffset * 60_000) / 86_400_000);
  if (day <= quest.day) return quest;
  return { ...quest, day, kills: 0, streak: quest.paidDay === day - 1 ? quest.streak : 0 };
}

export const dailies = feature('linearizable', {
  goods,
  quests: table({
    player: t.player.key,
    utcOffset: t.int(-720, 840),
    day: t.int,
    kills: t.int,
    total: t.int,
    paidDay: t.int,
    streak: t.int,
  }).ownedBy('player'),
  badges: table({ player: t.player.key, name: t.identifier(32).key }).ownedBy('player'),
  earned: push({ name: t.identifier(32) }),
})
  .on(
    forest,
    'slain',
    ({ quests, badges, now, tell }, { player }) => {
      const quest = today(now, quests.get(player));
      const { total } = quests.put({ ...quest, player, kills: quest.kills + 1, total: quest.total + 1 });
      for (const [name, needed] of Object.entries(BADGES)) {
        if (total < needed || badges.get({ player, name })) continue;
        badges.insert({ player, name });
        tell(player, 'earned', { name });
      }
    },
    { owner: 'player' },
  )
  .commands({
    setClock: takes({ utcOffset: t.int(-720, 840) }, ({ quests, player }, { utcOffset }) =>
      quests.put({ ...(quests.get(player) ?? NEW), player, utcOffset }),
    ),
    claim({ goods, quests, player, now }) {
      const quest = today(now, quests.get(player));
      if (quest.kills < 3) return reject('not-done');
      if (quest.paidDay === quest.day) return reject('already-paid');
      const { streak } = quests.put({ ...quest, player, paidDay: quest.day, streak: quest.streak + 1 });
      const refused = goods.earn(player, 10 * streak);
      return refused ? reject(refused) : { streak };
    },
  })
  .queries({
    mine: ({ quests, badges, player, now }) => ({
      quest: today(now, quests.get(player)),
      badges: badges.by('player', player),
    }),
  });

export default world({ heroes, forest, dailies }, { topology: 'small' });
