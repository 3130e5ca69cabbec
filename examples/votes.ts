// Pays a player for each vote on a list of servers. The list reports votes by a signed webhook.
import { createHmac, timingSafeEqual } from 'node:crypto';
import { feature, holdings, reject, t, table, webhook, world } from 'bluemarble';

export const votes = feature('linearizable', { holdings, paid: table({ id: t.text(64).key }) }).commandsBy('service', {
  voted: webhook(
    {
      takes: { id: t.text(64), player: t.player },
      secrets: ['VOTES_SECRET'],
      read({ body, text, headers }, { secrets }) {
        const right = createHmac('sha256', secrets.VOTES_SECRET).update(body).digest();
        const given = Buffer.from(headers['x-signature'] ?? '', 'hex');
        if (given.length !== right.length || !timingSafeEqual(given, right)) return reject('forged');
        const { type, id, player } = JSON.parse(text);
        return type === 'vote' ? { id, player } : null;
      },
    },
    ({ holdings, paid }, { id, player }) => {
      if (paid.get(id)) return;
      const refused = holdings.earn(player, 10);
      if (refused) return reject(refused);
      paid.insert({ id });
    },
  ),
});

export default world({ votes });
