// The code of the manual's page on choosing stock features. `test/processes/changes/chosen-world.test.ts` runs it.
import { feature, push, t, takes, world } from 'bluemarble';
import { guilds, mail } from 'bluemarble/stock';

const chat = feature('regional', { said: push({ text: t.text(200) }) }).commands({
  say: takes({ text: t.text(200) }, ({ player, tell }, { text }) => tell(player, 'said', { text })),
});

export default world({ chat }, { stock: [guilds, mail], newPlayers: { gold: 50, items: ['sword'] } });
