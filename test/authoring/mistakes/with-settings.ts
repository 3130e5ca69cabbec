// Mistakes with settings, each with what the compiler says. `npm run mistakes` writes the lines with //!.
import { dataTable, feature, holdings, settings, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const columns = { kind: t.slug(8).key, price: t.int };
const WARES = dataTable([{ kind: 'axe', price: 5 }], columns, { overridable: ['price'] });
const tuning = settings({ loot: t.int.default(1), fair: t.flag.default(false).seen, wares: WARES });

// A setting has no default.
settings({ loot: t.int });
//! Type 'WholeColumn' is not assignable to type 'WholeColumn & "a setting needs a value until staff set one: write .default(value)"' with 'exactOptionalPropertyTypes: true'. Consider adding 'undefined' to the types of the target's properties.
//!   Type 'WholeColumn' is not assignable to type '"a setting needs a value until staff set one: write .default(value)"'.

// A sheet doesn't say which columns staff may change.
settings({ wares: dataTable([], columns) });
//! Type 'DataTable<{ kind: string; price: number; }, "kind", never>' is not assignable to type 'DataTable<{ kind: string; price: number; }, "kind", never> & "a setting is a column, or a dataTable with { overridable: ['price'] }"'.
//!   Type 'DataTable<{ kind: string; price: number; }, "kind", never>' is not assignable to type '"a setting is a column, or a dataTable with { overridable: ['price'] }"'.

// Copies that change apart read settings.
feature('convergent', { tuning });
//! Type 'Settings<{ readonly loot: number; readonly fair: boolean; readonly wares: DataTable<{ kind: string; price: number; }, "kind", never>; } & SettingsMark, { readonly fair: boolean; }, NamedOf<...>>' is not assignable to type '"a convergent feature has no log, so its copies couldn't agree on when a setting changes: make it regional or linearizable"'.

const shop = feature('regional', { tuning, goods: holdings.with({ kinds: WARES }) }).commands({
  // A setting is misspelled.
  kill: ({ tuning }) => tuning.lot,
  //! Property 'lot' does not exist on type '{ readonly loot: number; readonly fair: boolean; readonly wares: DataTable<{ kind: string; price: number; }, "kind", never>; } & SettingsMark'. Did you mean 'loot'?

  // A rule changes a setting.
  cheat: ({ tuning }) => void (tuning.loot = 5),
  //! Cannot assign to 'loot' because it is a read-only property.

  // A cost takes the price from the file.
  buy: takes({}, () => null, { costs: () => ({ gold: WARES.get('axe')?.price ?? 0 }) }),
  //! Type '() => { gold: number | Impossible<"staff can override it: read this table through settings()">; }' is not assignable to type '(args: ObjectOf<{}>, settings: SettingsIn<NoInfer<{ placeOf: (player: number | null | undefined) => Place | undefined; walk: (from: Spot, to: Spot, metresPerSecond: number) => Spot; ... 16 more ...; readonly tuning: ... & SettingsMark; }>>) => Cost | undefined'.
  //!   Type '{ gold: number | Impossible<"staff can override it: read this table through settings()">; }' is not assignable to type 'Cost'.
  //!     Types of property 'gold' are incompatible.
  //!       Type 'number | Impossible<"staff can override it: read this table through settings()">' is not assignable to type 'number'.
  //!         Type 'Impossible<"staff can override it: read this table through settings()">' is not assignable to type 'number'.

  // A cost reads a part that is no setting.
  rent: takes({}, () => null, { costs: (_args, { goods }) => ({ gold: goods ? 1 : 2 }) }),
  //! Property 'goods' does not exist on type 'SettingsIn<NoInfer<{ placeOf: (player: number | null | undefined) => Place | undefined; walk: (from: Spot, to: Spot, metresPerSecond: number) => Spot; move: (player: number, to: Spot) => void; ... 15 more ...; readonly tuning: ... & SettingsMark; }>>'.
});

const me = await (await simulate(world({ shop }))).player('ann');

// A client reads a setting without .seen.
me.shop.tuning.watch(({ loot }) => loot);
//! Property 'loot' does not exist on type '{ readonly fair: boolean; }'.
