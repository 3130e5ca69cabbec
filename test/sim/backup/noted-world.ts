// A small game in which each call leaves its number in every log that it reaches. So a test can count what survives.
import { event, feature, holdings, reject, t, table, takes, world } from 'bluemarble';

export const FIRST_GOLD = 500;

const goods = holdings.with({ kinds: [{ kind: 'sword' }, { kind: 'wood', stack: 500 }], bag: 200 });
const note = { note: t.int };
const notes = t.list(t.int, 500).default([]);
const plus = (known: readonly number[] | undefined, more: number) => [...(known ?? []), more];

/** A publish changes the bounty. */
export function notedWorld(bounty: number) {
  const fieldParts = feature('regional', {
    goods,
    deeds: table({
      player: t.player.key,
      slay: notes,
      buy: notes,
      bought: notes,
      refused: notes,
      chop: notes,
      build: notes,
    }),
    slain: event({ player: t.player, ...note }),
  });

  const heroes = feature('linearizable', {
    goods,
    books: table({
      player: t.player.key,
      rewarded: notes,
      paid: notes,
      tip: notes,
      tipped: notes,
      earned: t.counter,
    }).ownedBy('player'),
  })
    .commands({
      tip: takes({ ...note, to: t.player }, ({ goods, books, player }, { note, to }) => {
        if (goods.hold(player, { gold: 1 })) return reject('too-poor');
        goods.pass(player, to, { gold: 1 });
        books.put({ ...books.get(player), player, tip: plus(books.get(player)?.tip, note) });
        return void books.put({ ...books.get(to), player: to, tipped: plus(books.get(to)?.tipped, note) });
      }),
    })
    .requests({
      sell: takes(note, ({ goods, books, player }, { note }) => {
        if (goods.spend(player, 1) ?? goods.give(player, 'sword')) return reject('no-deal');
        books.put({ ...books.get(player), player, paid: plus(books.get(player)?.paid, note) });
        return note;
      }),
    })
    .queries({ mine: ({ books, goods, player }) => ({ ...books.get(player), held: goods.of(player) }) })
    .on(
      fieldParts,
      'slain',
      ({ goods, books }, { player, note }) => {
        goods.earn(player, bounty);
        books.update(player, { rewarded: plus(books.add(player, { earned: bounty }).rewarded, note) });
      },
      { owner: 'player' },
    );

  const field = fieldParts
    .commands({
      slay: takes(note, ({ deeds, send, player }, { note }) => {
        deeds.put({ ...deeds.get(player), player, slay: plus(deeds.get(player)?.slay, note) });
        send('slain', { player, note });
      }),
      buy: takes(note, ({ deeds, ask, player }, { note }) => {
        deeds.put({ ...deeds.get(player), player, buy: plus(deeds.get(player)?.buy, note) });
        return ask(heroes, 'sell', { note });
      }),
      chop: takes(note, ({ deeds, goods, player }, { note }) => {
        deeds.put({ ...deeds.get(player), player, chop: plus(deeds.get(player)?.chop, note) });
        goods.give(player, 'wood').alone();
      }),
      build: takes(
        note,
        ({ deeds, player }, { note }) =>
          void deeds.put({ ...deeds.get(player), player, build: plus(deeds.get(player)?.build, note) }),
        { costs: () => ({ gold: 1 }) },
      ),
    })
    .queries({ mine: ({ deeds, player }) => ({ ...deeds.get(player) }) })
    .replied(heroes, 'sell', ({ deeds, player }, outcome, { note }) => {
      // A shard refuses a request that has waited too long for another shard.
      const list = outcome.kind === 'done' ? 'bought' : 'refused';
      deeds.update(player, { [list]: plus(deeds.get(player)?.[list], note) });
    });

  const pals = feature('tunable', { waves: table({ player: t.player.key, wave: t.set(t.int) }) })
    .commands({ wave: takes(note, ({ waves, player }, { note }) => void waves.add(player, { wave: note })) })
    .queries({ mine: ({ waves, player }) => ({ ...waves.get(player) }) });

  return world({ heroes, field, pals }, { stock: [], newPlayers: { gold: FIRST_GOLD, items: [] } });
}
