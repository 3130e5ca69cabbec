// A world on the Earth. `meadow-script.ts` plays it.
import { feature, positions, t, table, takes, world } from 'bluemarble';

const meadow = feature('regional', {
  herbs: table({ name: t.text(8).key, place: t.place, kind: t.text(8).seen, visits: t.counter.seen }),
  hats: table({ player: t.player.key, isOn: t.flag.seen }),
})
  .commands({
    plant: takes(
      { kind: t.text(8), place: t.place },
      ({ herbs }, herb) => void herbs.put({ ...herb, name: herb.kind }),
    ),
    dress: ({ hats, player }) => void hats.put({ player, isOn: true }),
    leap: takes({ to: t.place }, ({ move, player }, { to }) => move(player, to)),
    count: takes({}, ({ near, standsAt }) => standsAt && near(standsAt, 30).length, { sees: 30 }),
  })
  .met('herbs.place', 15, ({ herbs }, { name, ...herb }) => void herbs.add(name, { ...herb, visits: 1 }));

const stall = feature('regional', { positions }).commands({
  isAt: takes({ place: t.place }, ({ isNear }, { place }) => isNear(place, 5)),
});

export default world({ meadow, stall }, { stock: [] });
