// Pays for each slain slime. The glade and the economy are two logs, so an event carries the news, exactly once.
import { feature, reject } from 'bluemarble';
import { glade } from './glade.ts';
import { goods } from './shop.ts';

export const bounties = feature('linearizable', { goods }).on(
  glade,
  'slew',
  ({ goods }, { player, gold }) => {
    const refused = goods.earn(player, gold);
    return refused && reject(refused);
  },
  { owner: 'player' },
);
