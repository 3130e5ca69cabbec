// A studio's game with a feature for each part.
import { effect, event, feature, holdings, layer, mirror, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';
import { bagNumber, FIRST_BAG } from '../../../src/wire/economy/bags.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { PLACES } from '../backup/noted-players.ts';
import { appStore, type Payment } from './app-store.ts';
import { arrivalOn, BRIDGE, CLIFFS, cliffs } from './bridge.ts';
import { CHANNEL_SIZE, fame, ferry, PLAZA, smithy, square } from './later-features.ts';
import { gemShop, storerooms, tolls, tourney } from './live-features.ts';
import { catalogue, mark, markColumns, markOwn, note, noted, ownedMarks, zonedMarks } from './marks.ts';

export const PARTS = [
  'catalogue',
  'containers',
  'characters',
  'requests',
  'mirrors',
  'maps',
  'layers',
  'instances',
  'parties',
  'effects',
  'guesses',
  'orders',
  'channels',
  'email',
  'realms',
  'levels',
  'settings',
  'purchases',
  'seasons',
  'shares',
] as const;
/** A world that begins on one node runs the same code as any other. */
export type Part = (typeof PARTS)[number] | 'one node';

export const NEEDS: Partial<Record<Part, Part>> = {
  containers: 'catalogue',
  layers: 'maps',
  instances: 'maps',
  orders: 'catalogue',
  channels: 'maps',
  realms: 'maps',
  levels: 'maps',
  settings: 'catalogue',
  purchases: 'catalogue',
};
/** Some worlds lack all of these at once. */
export const LATER_PARTS: readonly Part[] = ['orders', 'channels', 'email', 'realms', 'levels'];
export const MAPS = ['town', 'woods', 'shore'] as const;
export const FIRST_REALM = 'eu';
export const FIRST_GOLD = 500;
export const LOOT_GOLD = 100;
/** Only these rules use the tables that a publish gives another column. */
export const RESHAPED = ['heroes.sign', 'heroes.mottos', 'field.sign', 'field.mottos'];
/** Players dig at this tile of each map. */
export const PIT = { x: 2, y: 1 };

const room = { rows: ['######', '#....#', '#....#', '######'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };

export interface Edition {
  /** The later edition pays another bounty, and has another column in an owned and a zoned table. */
  readonly isLater: boolean;
  readonly hasFair: boolean;
}

/** Publishes add and remove these features. */
export const FAIR = ['booths', 'raffle'];

/** All editions of a seed's world share this. */
export interface Design {
  readonly parts: readonly Part[];
  /** The store has got these. */
  readonly payments: Payment[];
  /** The first season ends then. */
  readonly seasonEndsAtMs: number;
}

export function worldOf(
  { parts, payments, seasonEndsAtMs }: Design,
  { isLater, hasFair }: Edition,
): readonly Feature[] {
  const has = (part: Part) => parts.includes(part);
  // Without a catalogue, rules use only the methods for gold.
  const goods = has('catalogue') ? catalogue : (holdings as never);
  const party = parties({ max: 3, queues: { raid: { size: 2 } } });
  const core = coreOf(goods, isLater);
  const maps = mapsOf(parts);
  const [shop, season] = [gemShop(appStore(payments)), tourney(seasonEndsAtMs)];
  const features = {
    ...core,
    ...(has('maps') ? roadsOnMaps(maps) : roadsOnEarth()),
    ...(has('catalogue') && armory()),
    ...(has('containers') && containers()),
    ...(has('requests') && requests(goods)),
    ...(has('mirrors') && mirrors(core.heroes)),
    ...(has('mirrors') && has('catalogue') && mirroredGear()),
    ...(has('layers') && layers(maps, has('channels') || has('levels'))),
    ...(has('instances') && instances(maps)),
    ...(has('parties') && matches(party, maps, has('instances'))),
    ...(has('effects') && effects()),
    ...(has('guesses') && fame()),
    ...(has('orders') && smithy()),
    ...(has('channels') && square(maps)),
    ...(has('realms') && ferry(goods)),
    ...(has('levels') && cliffs(maps)),
    ...(has('settings') && tolls()),
    ...(has('purchases') && shop.features),
    ...(has('seasons') && season.features),
    ...(has('shares') && storerooms()),
    ...(hasFair && fair()),
  };
  return world(features as typeof core, {
    stock: [has('parties') && party, has('purchases') && shop.stock, has('seasons') && season.stock].filter(
      (each) => each !== false,
    ),
    newPlayers: { gold: FIRST_GOLD, items: [] },
    ...(has('characters') && { characters: 3 }),
    ...(has('email') && { email: { send: () => Promise.reject(new Error('the game keeps the mails')) } }),
  });
}

type Maps = ReturnType<typeof mapsOf>;

function mapsOf(parts: readonly Part[]) {
  const hasChannels = parts.includes('channels');
  const high = parts.includes('levels') ? BRIDGE : room;
  const shore = parts.includes('layers') ? room : high;
  const rooms = {
    town: room,
    woods: room,
    shore,
    vault: high,
    ...(hasChannels && { [PLAZA]: high }),
    ...(parts.includes('levels') && { [CLIFFS]: BRIDGE }),
  };
  // The rules do nothing that differs between tiles and levels.
  return tilemaps(rooms as unknown as Record<string, typeof room>, {
    start: 'town',
    instanced: ['vault'],
    ...(hasChannels && { channels: { [PLAZA]: CHANNEL_SIZE } }),
    ...(parts.includes('realms') && { realms: true }),
  });
}

function coreOf(goods: typeof catalogue, isLater: boolean) {
  const bounty = isLater ? 5 : 3;
  const motto = { text: t.text(40).personal };
  const mottos = () => table({ player: t.player.key, ...((isLater ? { likes: t.counter } : {}) as object), ...motto });
  const field = feature('regional', {
    marks: zonedMarks(),
    mottos: mottos(),
    fuses: table({ player: t.player.key, note: t.int.key, endsAt: t.time }).zonedBy('player'),
    slain: event(noted),
  })
    .joined((it) => markOwn(it, 0, 'joined'))
    .left((it) => markOwn(it, 0, 'left'))
    .commands({
      sign: takes({ ...note, ...motto }, (it, { note, text }) => {
        it.mottos.put({ player: it.player, text });
        markOwn(it, note, 'signed');
      }),
      slay: takes(note, (it, { note }) => {
        it.fuses.insert({ player: it.player, note, endsAt: it.now + 400 });
        markOwn(it, note, 'lit');
      }),
    })
    .at('fuses.endsAt', (it, { player, note }) => {
      it.fuses.delete({ player, note });
      it.send('slain', { player, note });
      mark(it, { player, note }, 'slain');
    });
  const heroes = feature('linearizable', {
    goods,
    marks: ownedMarks(),
    mottos: mottos().ownedBy('player'),
    levels: table({ player: t.player.key, level: t.counter }).ownedBy('player'),
  })
    .commands({
      sign: takes({ ...note, ...motto }, (it, { note, text }) => {
        it.mottos.put({ player: it.player, text });
        markOwn(it, note, 'signed');
      }),
      tip: takes({ ...note, to: t.player }, (it, { note, to }) => {
        if (it.goods.hold(it.player, { gold: 1 })) return reject('no-deal');
        it.goods.pass(it.player, to, { gold: 1 });
        markOwn(it, note, 'paid', 1);
        return mark(it, { player: to, note }, 'earned', 1);
      }),
      loot: takes(note, (it, { note }) => {
        it.goods.earn(it.player, LOOT_GOLD);
        it.levels.add(it.player, { level: 1 });
        markOwn(it, note, 'looted');
      }),
    })
    .queries({ level: ({ levels, player }) => levels.get(player)?.level ?? 0 })
    .on(
      field,
      'slain',
      (it, slain) => {
        it.goods.earn(slain.player, bounty);
        mark(it, slain, 'earned', bounty);
      },
      { owner: 'player' },
    );
  return { heroes, field };
}

/** Only a feature with a place can move players on the Earth. */
function roadsOnEarth() {
  const roads = feature('regional', { marks: zonedMarks(), signs: table({ id: t.id, place: t.place }) }).commands({
    travel: takes({ ...note, area: t.int }, (it, { note, area }) => {
      for (const place of PLACES.slice(area, area + 1)) it.move(it.player, place);
      markOwn(it, note, 'moved', area);
    }),
  });
  return { roads };
}

function roadsOnMaps(maps: Maps) {
  const roads = feature('regional', { maps, marks: zonedMarks() })
    .commands({
      travel: takes({ ...note, area: t.int }, (it, { note, area }) => {
        it.move(it.player, arrivalOn(it.maps.get(MAPS[area] ?? 'town')));
        markOwn(it, note, 'moved', area);
      }),
    })
    .queries({ map: ({ maps, player }) => maps.of(player).name });
  return { roads };
}

function armory() {
  const armory = feature('linearizable', { goods: catalogue, marks: ownedMarks() }).commands({
    forge: takes({ ...note, to: t.player }, (it, { note, to }) => {
      const { goods, player } = it;
      const sword = goods.make(player, 'sword', { note });
      if (goods.equip(player, sword) ?? goods.give(to, 'gems')) return reject('no-deal');
      markOwn(it, note, 'forged', sword);
      return mark(it, { player: to, note }, 'adorned');
    }),
  });
  return { armory };
}

/** The builder of a chest is its heir. */
function containers() {
  const goods = catalogue;
  const bank = feature('linearizable', {
    goods,
    marks: ownedMarks(),
    vaults: table({ player: t.player.key, bag: goods.bag(4) }),
  }).commands({
    deposit: takes(note, (it, { note }) => {
      const { bag } = it.vaults.put({ player: it.player });
      return it.goods.move(it.player, bag, { gold: 1 })
        ? reject('no-deal')
        : markOwn(it, note, 'banked', bagNumber(bag) - FIRST_BAG);
    }),
  });
  const camp = feature('regional', {
    goods,
    marks: zonedMarks(),
    chests: table({ id: t.id, place: t.place.seen, heir: t.player, bag: goods.bag(4, { heir: 'heir' }) }),
  })
    .commands({
      chop: takes(note, (it, { note }) => {
        markOwn(it, note, 'asked');
        const report = { player: it.player, note, step: 'chopped', value: 3 };
        return it.goods.give(it.player, 'wood', { count: 3 }).reportTo('decided', report);
      }),
      build: takes(
        note,
        (it, { note }) => {
          if (!it.standsAt) return reject('no-deal');
          markOwn(it, note, 'paid', 2);
          const { id, bag } = it.chests.insert({ place: it.standsAt, heir: it.player });
          markOwn(it, note, 'built', bagNumber(bag) - FIRST_BAG);
          return id;
        },
        { costs: () => ({ gold: 2 }) },
      ),
      shift: takes({ ...note, chest: t.int, wood: t.int(-2, 2) }, (it, { note, chest, wood }) => {
        const { goods, player } = it;
        const bag = it.chests.get(chest)?.bag;
        if (!bag) return reject('no-deal');
        markOwn(it, note, 'asked', bagNumber(bag) - FIRST_BAG);
        const stake = { stacks: { wood: Math.abs(wood) } };
        const order = wood > 0 ? goods.move(player, bag, stake) : goods.move(bag, player, stake);
        return order.reportTo('decided', {
          player,
          note,
          step: wood > 0 ? 'stored' : 'fetched',
          value: Math.abs(wood),
        });
      }),
    })
    .queries({
      wood: takes({ chest: t.int }, ({ goods, chests }, { chest }) => {
        const bag = chests.get(chest)?.bag;
        return bag ? (goods.of(bag)?.stacks?.['wood'] ?? 0) : reject('no-deal');
      }),
    })
    .reported(
      'decided',
      { ...noted, step: t.word('chopped', 'stored', 'fetched'), value: t.int },
      (it, { kind }, report) => mark(it, report, kind === 'done' ? report.step : 'refused', report.value),
    );
  return { bank, camp };
}

function requests(goods: typeof catalogue) {
  const shop = feature('linearizable', { goods, marks: ownedMarks() }).requests({
    sell: takes(note, (it, { note }) =>
      note % 5 === 0 || it.goods.spend(it.player, 3) ? reject('no-deal') : markOwn(it, note, 'paid', 3),
    ),
  });
  const stalls = feature('regional', { marks: zonedMarks() })
    .commands({
      buy: takes(note, (it, { note }) => {
        markOwn(it, note, 'asked');
        return it.ask(shop, 'sell', { note });
      }),
    })
    .replied(shop, 'sell', (it, { kind }, { note }) => markOwn(it, note, kind === 'done' ? 'bought' : 'refused'));
  return { shop, stalls };
}

function mirrors(heroes: ReturnType<typeof coreOf>['heroes']) {
  const arena = feature('regional', {
    marks: zonedMarks(),
    levels: mirror(heroes, 'levels'),
    badges: table({ player: t.player.key, level: t.int }),
  })
    .changed(
      'levels',
      ({ levels, badges, player }) => void badges.put({ player, level: levels.get(player)?.level ?? 0 }),
    )
    .commands({ strike: takes(note, (it, { note }) => markOwn(it, note, 'struck', it.levels.get(it.player)?.level)) })
    .queries({
      levels: ({ levels, badges, player }) => [levels.get(player)?.level ?? 0, badges.get(player)?.level ?? 0],
    });
  return { arena };
}

function mirroredGear() {
  const parade = feature('regional', { gear: mirror(catalogue) }).queries({
    weapon: ({ gear, player }) => gear.equipped(player).weapon?.id ?? 0,
  });
  return { parade };
}

function layers(maps: Maps, isOnSome: boolean) {
  const pitIn = (area: number) => ({ ...PIT, map: MAPS[area] ?? 'town' });
  // Neither a map with channels nor a level can have layers.
  const land = layer({ depth: t.int(0, 999).default(0).seen }, isOnSome ? { on: MAPS } : {});
  const mine = feature('regional', { maps, marks: zonedMarks(), land })
    .commands({
      dig: takes({ ...note, area: t.int }, (it, { note, area }) => {
        it.land.set(pitIn(area), { depth: (it.land.get(pitIn(area))?.depth ?? 0) + 1 });
        markOwn(it, note, 'dug', area);
      }),
    })
    .queries({ depth: takes({ area: t.int }, ({ land }, { area }) => land.get(pitIn(area))?.depth ?? 0) });
  return { mine };
}

function instances(maps: Maps) {
  const keep = feature('regional', { maps, marks: zonedMarks(), wardens: table({ id: t.id, place: t.place.seen }) })
    .opened(({ wardens }, map) => void (map.isInstance && wardens.insert({ place: map.spawn })))
    .commands({
      descend: takes(note, (it, { note }) => {
        const run = it.maps.open('vault', { lastsMs: 2_000 });
        if (!run) return reject('no-deal');
        it.move(it.player, arrivalOn(run));
        return markOwn(it, note, 'descended', run.id);
      }),
    });
  return { keep };
}

function matches(party: ReturnType<typeof parties>, maps: Maps, hasInstances: boolean) {
  const roster = feature('linearizable', { marks: ownedMarks() }).on(party, 'matched', (it, { players }) => {
    for (const player of players) mark(it, { player, note: 0 }, 'matched');
  });
  const raids = feature('regional', { marks: zonedMarks(), party: mirror(party) })
    .on(party, 'matched', (it, { players }) => {
      for (const player of players) mark(it, { player, note: 0 }, 'raided');
    })
    .queries({ party: ({ party, player }) => party.of(player) });
  const dungeon = feature('regional', { maps }).on(party, 'matched', ({ maps, move }, { players }) => {
    const run = maps.open('vault', { lastsMs: 2_000 });
    if (run) for (const player of players) move(player, run.spawn);
  });
  return { roster, raids, ...(hasInstances && { dungeon }) };
}

function effects() {
  // A world with seasons is down for a day before each life, and an effect gives up after an hour by default.
  const withinMs = 7 * 86_400_000;
  const post = () => effect({ takes: noted, withinMs }, () => Promise.reject(new Error('a stand-in answers')));
  const herald = feature('regional', { marks: zonedMarks(), post: post() })
    .commands({
      boast: takes(note, (it, { note }) => {
        it.post.start({ player: it.player, note });
        markOwn(it, note, 'started');
      }),
    })
    .finished('post', (it, { kind }, input) => mark(it, input, kind));
  const till = feature('linearizable', { marks: ownedMarks(), post: post() })
    .commands({
      redeem: takes(note, (it, { note }) => {
        it.post.start({ player: it.player, note });
        markOwn(it, note, 'started');
      }),
    })
    .finished('post', (it, { kind }, input) => mark(it, input, kind));
  return { herald, till };
}

function fair() {
  const motto = { text: t.text(40).personal };
  const mottos = () => table({ player: t.player.key, ...motto });
  const booths = feature('regional', { marks: zonedMarks(), mottos: mottos() }).commands({
    sign: takes({ ...note, ...motto }, (it, { note, text }) => {
      it.mottos.put({ player: it.player, text });
      markOwn(it, note, 'signed');
    }),
  });
  // A world with shards refuses to lose a feature with owned tables.
  const raffle = feature('linearizable', { marks: table(markColumns), mottos: mottos() }).commands({
    sign: takes({ ...note, ...motto }, (it, { note, text }) => {
      it.mottos.put({ player: it.player, text });
      markOwn(it, note, 'signed');
    }),
  });
  return { booths, raffle };
}
