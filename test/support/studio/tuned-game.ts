// A game with realms whose shop and loot follow settings and a sheet. The browser test of the calendar plays it.
import { dataTable, feature, settings, t, tilemaps, world } from 'bluemarble';

const ROWS = Array.from({ length: 120 }, (_, at) => ({ kind: at === 0 ? 'medkit' : `ware${at}`, price: 10 + at }));
const tuning = settings({
  lootTimes: t.int(1, 5).default(1),
  winterFair: t.flag.default(false).seen,
  greeting: t.text(60).default('Welcome'),
  wares: dataTable(ROWS, { kind: t.text(20).key, price: t.int(1, 999) }, { overridable: ['price'] }),
});
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const field = feature('regional', { tuning, maps: tilemaps({ town }, { start: 'town', realms: true }) }).queries({
  offer: ({ tuning }) => ({ loot: 10 * tuning.lootTimes, price: tuning.wares.get('medkit')?.price ?? 0 }),
});

export default world({ field });
