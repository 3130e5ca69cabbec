// A market whose search reads every lot, beside cheap calls in a group, a region and the CRDT store.
//
// `bench/greedy.ts` runs it with default settings. No call has a limit of its own.
import { feature, t, table, takes, world } from 'bluemarble';

const LOTS = 20_000;
const word = { word: t.text(20) };

function found<Lot extends { readonly title: string }>(lots: readonly Lot[], part: string): readonly Lot[] {
  const fitting = lots.filter(({ title }) => title.toLowerCase().includes(part));
  return fitting.sort((one, other) => (one.title < other.title ? -1 : 1)).slice(0, 20);
}

const counts = () => table({ player: t.player.key, count: t.counter });

const market = feature('linearizable', {
  lots: table({ id: t.id, title: t.text(40) }),
  notes: table({ id: t.id, value: t.int }),
  counts: counts(),
})
  .commands({
    fill({ lots }) {
      for (let lot = lots.count; lot < LOTS; lot++) lots.insert({ title: `Sword of ${(lot * 7_919) % LOTS}` });
    },
    wave: ({ counts: all, player }) => all.add(player, { count: 1 }).count,
    haggle: takes(word, ({ lots }, given) => found(lots.all(), given.word).length),
    pin: ({ notes }) => notes.insert({ value: 1 }).id,
  })
  .queries({
    waves: ({ counts: all, player }) => all.get(player)?.count ?? 0,
    pinned: ({ notes }) => notes.count,
    search: takes(word, ({ lots }, given) => found(lots.all(), given.word)),
    /** Each wave changes its result, so a watch runs it again and again. */
    ticker: takes({ page: t.int }, ({ lots, counts: all }) => [all.all().length, found(lots.all(), 's').length]),
  });

const town = feature('regional', { counts: counts() })
  .commands({ wave: ({ counts: all, player }) => all.add(player, { count: 1 }).count })
  .queries({ waves: ({ counts: all, player }) => all.get(player)?.count ?? 0 });

const fame = feature('convergent', { counts: counts() })
  .commands({ wave: ({ counts: all, player }) => all.add(player, { count: 1 }).count })
  .queries({ waves: ({ counts: all, player }) => all.get(player)?.count ?? 0 });

export default world({ market, town, fame }, { stock: [], topology: 'small', newPlayers: { gold: 0, items: [] } });
