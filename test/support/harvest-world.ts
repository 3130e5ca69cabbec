// A game with data in homes, a zone and the CRDT store, for tests that go back in time. Tests copy this file.
import { effect, feature, holdings, reject, t, table, takes, world } from 'bluemarble';

const motto = { motto: t.visibleText(40) };

const farm = feature('linearizable', {
  holdings,
  crops: table({ player: t.player.key, harvests: t.counter })
    .ownedBy('player')
    .checkedBy(() => undefined),
})
  .commands({
    harvest: takes({ fields: t.int(1, 9) }, ({ holdings, crops, player }, { fields }) => {
      const refused = holdings.earn(player, 50);
      return refused ? reject(refused) : crops.add(player, { harvests: fields }).harvests;
    }),
  })
  .queries({ mine: ({ crops, player }) => crops.get(player)?.harvests ?? 0 });

const signs = feature('regional', {
  signs: table({ id: t.id, place: t.place.seen, author: t.player, ...motto }),
}).commands({
  put: takes({ place: t.place, ...motto }, ({ signs, player }, sign) => signs.insert({ ...sign, author: player }).id),
});

const cards = feature('convergent', { cards: table({ player: t.player.key, ...motto }) })
  .commands({ write: takes(motto, ({ cards, player }, card) => void cards.put({ player, ...card })) })
  .queries({ of: takes({ owner: t.player }, ({ cards }, { owner }) => cards.get(owner)?.motto ?? '') });

const ring = effect({ takes: {}, secrets: ['BELL'] }, async (_input, { secrets }) => void (await fetch(secrets.BELL)));
const bell = feature('linearizable', { ring })
  .commands({ pull: (state) => void state.ring.start({}) })
  .finished('ring', () => {});

export default world({ farm, bell, signs, cards }, { stock: [] });
