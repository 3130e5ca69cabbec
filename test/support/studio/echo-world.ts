// A studio's world for generated GDScript types: it returns, pushes and shows values of every form.
import { feature, push, reject, settings, t, table, takes, world } from 'bluemarble';

const columns = {
  title: t.text(40),
  count: t.int,
  share: t.decimal(2, -1, 1),
  isOld: t.flag,
  mood: t.word('calm', 'very-angry'),
  moods: t.list(t.word('calm', 'very-angry'), 3),
  soil: t.object({ depth: t.int(-9, 9), 'is-wet': t.flag }),
  luck: t.int.optional,
  colour: t.word('red', 'blue').default('blue'),
};

interface Branch {
  readonly name: string;
  readonly branches: readonly Branch[];
}

const timer = feature('linearizable', {
  notes: table({ note: t.id, ...columns }),
  noted: push({ note: t.int, mood: t.word('calm', 'very-angry') }),
  tuning: settings({ winterFair: t.flag.default(true).seen, lootTimes: t.int(1, 5).default(2) }),
})
  .commands({
    set: takes(columns, ({ notes, tell, player }, given) => {
      if (given.title === '') return reject('no-title');
      const note = notes.insert(given);
      tell(player, 'noted', { note: note.note, mood: note.mood });
      return note;
    }),
  })
  .queries({
    all: ({ notes }) => notes.all(),
    get: takes({ note: t.int }, ({ notes }, { note }) => notes.get(note) ?? reject('no-such-note')),
    counts: ({ notes }): Readonly<Record<string, number>> => ({ notes: notes.count }),
    pair: (): readonly [number, string] => [1, 'one'],
    tree: (): Branch => ({ name: 'trunk', branches: [{ name: 'twig', branches: [] }] }),
    shape: takes({ isRound: t.flag }, (_, { isRound }) =>
      isRound ? { kind: 'circle' as const, radius: 1.5 } : { kind: 'box' as const, width: 2 },
    ),
    spot: takes({ at: t.place }, (_, { at }) => ({ at })),
  });

export default world({ timer });
