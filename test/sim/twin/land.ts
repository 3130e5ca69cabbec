// This world's rules break at the edge of a zone, each in its own way.
import { feature, reject, t, table, takes, world } from 'bluemarble';

const land = feature('regional', {
  stores: table({ id: t.id, place: t.place, ore: t.int }),
  carts: table({ id: t.id, place: t.place, to: t.int, arrivesAt: t.time }),
})
  .commands({
    build: takes({ place: t.place }, ({ stores }, { place }) =>
      stores.near(place, 20).length > 0 ? reject('taken') : stores.insert({ place, ore: 10 }).id,
    ),
    compare: takes(
      { one: t.int, other: t.int },
      ({ stores }, { one, other }) => stores.get(one)?.ore === stores.get(other)?.ore,
    ),
    send: takes({ from: t.int, to: t.int }, ({ stores, carts, now }, { from, to }) => {
      const store = stores.get(from);
      return store ? void carts.insert({ place: store.place, to, arrivesAt: now + 500 }) : reject('gone');
    }),
  })
  .at('carts.arrivesAt', ({ stores, carts }, { id, to }) => {
    const store = stores.get(to);
    if (store) stores.update(to, { ore: store.ore + 1 });
    carts.delete(id);
  });

export default world({ land }, { stock: [] });
