// Mistakes with settings, each with what the compiler says. `npm run mistakes` writes the lines with //!.
import { dataTable, feature, holdings, settings, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const columns = { kind: t.slug(8).key, price: t.int };
const WARES = dataTable([{ kind: 'axe', price: 5 }], columns, { overridable: ['price'] });
const tuning = settings({ loot: t.int.default(1), fair: t.flag.default(false).seen, wares: WARES });

// A setting has no default.
settings({ loot: t.int });

// A sheet doesn't say which columns staff may change.
settings({ wares: dataTable([], columns) });

// Copies that change apart read settings.
feature('convergent', { tuning });

const shop = feature('regional', { tuning, goods: holdings.with({ kinds: WARES }) }).commands({
  // A setting is misspelled.
  kill: ({ tuning }) => tuning.lot,

  // A rule changes a setting.
  cheat: ({ tuning }) => void (tuning.loot = 5),

  // A cost takes the price from the file.
  buy: takes({}, () => null, { costs: () => ({ gold: WARES.get('axe')?.price ?? 0 }) }),

  // A cost reads a part that is no setting.
  rent: takes({}, () => null, { costs: (_args, { goods }) => ({ gold: goods ? 1 : 2 }) }),
});

const me = await (await simulate(world({ shop }))).player('ann');

// A client reads a setting without .seen.
me.shop.tuning.watch(({ loot }) => loot);
