// every-form.ts: columns of every kind, and calls that return and refuse in every way.
import { feature, push, reject, t, table, takes, world } from 'bluemarble';

const columns = {
  name: t.visibleText(20).unique,
  kind: t.word('oak', 'elm'),
  age: t.int(1, 900).default(1),
  isOld: t.flag,
  owner: t.player.index,
  plantedAt: t.time,
  rings: t.counter,
  tags: t.set(t.text(8)),
  fruits: t.items(3),
  place: t.parcel,
  heights: t.list(t.int, 4),
  soil: t.object({ depth: t.int(-9, 9), 'is-wet': t.flag }).optional,
};

export const trees = feature('linearizable', {
  trees: table({ tree: t.id, ...columns }),
  leaves: table({ tree: t.int.key, leaf: t.int.key, colour: t.text(9) }),
  crashed: push({ tree: t.int, at: t.parcel }),
})
  .commands({
    plant: takes(
      { at: t.parcel, name: t.text(20), age: t.int(1, 900).default(1), kind: t.word('oak', 'elm').optional },
      ({ trees, player, now }, { at, name, age, kind }) => {
        if (!at.isLand) return reject('at-sea');
        if (trees.by('name', name).length > 0) return reject('name-taken');
        return trees.insert({
          name,
          kind: kind ?? 'oak',
          age,
          isOld: age > 99,
          owner: player,
          plantedAt: now,
          fruits: [],
          place: at,
          heights: [],
          soil: null,
        });
      },
    ),
    fell: takes({ tree: t.int }, ({ trees }, { tree }) => (trees.delete(tree) ? undefined : reject('no-such-tree'))),
    shake: ({ trees, random }) =>
      trees.count === 0 ? { fell: false as const } : { fell: true as const, apples: random.int(1, 9) / 2 },
  })
  .queries({
    all: ({ trees }) => trees,
    tree: takes({ tree: t.int }, ({ trees }, { tree }) => trees.get(tree)),
    counts: ({ trees }): Readonly<Record<string, number>> => ({
      oak: [...trees].filter(({ kind }) => kind === 'oak').length,
    }),
    anything: ({ trees }): { readonly known: unknown } => ({ known: trees.count }),
  });

export default world({ trees });
