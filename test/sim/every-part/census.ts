// Reads all that a drawn world holds and shows, as plain values. `checks.ts` judges them.
import assert from 'node:assert/strict';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { openPastLog } from '../../../src/services/restore/past-log.ts';
import { realmOfLog, realmsOf } from '../../../src/services/topology/realms.ts';
import { shardsOf } from '../../../src/services/topology/shards.ts';
import { type Bag, bagNumber } from '../../../src/wire/economy/bags.ts';
import { ItemLedger } from '../../../src/world/ledger/item-ledger.ts';
import { Ledger } from '../../../src/world/ledger/ledger.ts';
import { FIRST_REALM, MAPS, PIT } from './drawn-world.ts';
import { ask, type Hero } from './hero.ts';
import type { Life } from './life.ts';
import type { LogIns } from './mailboxes.ts';
import type { Mark } from './marks.ts';
import type { Players, Sighting } from './players.ts';

/** `realm` is empty for a row that isn't regional. */
export type InRealm<Row> = Row & { readonly realm: string };

export interface Standings {
  readonly season: number;
  readonly state: string;
  readonly beginsAt: number;
  readonly endsAt: number;
  readonly rows: readonly { readonly rank: number; readonly player: number; readonly points: number }[];
}

export interface Census {
  /** Has the rows of all logs, by table. */
  readonly tables: Record<string, object[]>;
  /** Has the amounts in all ledgers, under names such as `7 has gold`. */
  readonly goods: Record<string, number>;
  /** Has each hero's weapon. */
  readonly weapons: Record<number, number>;
  /** Has each log's saved state as text, by the log's name. */
  readonly states: Record<string, string>;
  /** Has the results of each hero's queries, and what their client draws. */
  readonly views: Map<number, Record<string, unknown>>;
  /** Has the wood that a player sees in each chest, by its bag. */
  readonly chests: Map<number, unknown>;
  /** Has the realm that each hero's client names. */
  readonly realms: Map<number, string>;
  readonly mergedRealms: readonly string[];
  /** Has the ID of each hero's map, in a world with channels. */
  readonly channels: Map<number, unknown>;
  /** Has all that the watches with guesses have shown in this life. */
  readonly sightings: Sighting[];
  /** Says who gets in at each address. */
  readonly logIns: Map<string, LogIns>;
  /** Has the player whom each erased account's password lets in, or 0. */
  readonly erasedLogIns: number[];
  /** Has the settings that each hero sees: by a watch in their region, and by a query at their home. */
  readonly edicts: Map<number, readonly unknown[]>;
  /** Has the ended seasons, as each hero sees them. */
  readonly standings: Map<number, readonly Standings[]>;
  /** Counts the logs that have ever had each table of junk, by its feature. */
  readonly logsWithJunk: Record<string, number>;
}

export async function takeCensus(life: Life, players: Players, erasedNames: ReadonlySet<string>): Promise<Census> {
  const [{ topology }, { everybody: heroes, mailboxes }] = [life.rules, players];
  const hasEmail = life.setting.parts.includes('email');
  const census: Census = {
    ...{ tables: {}, goods: {}, weapons: {}, states: {}, views: new Map(), chests: new Map(), channels: new Map() },
    ...{ edicts: new Map(), standings: new Map(), logsWithJunk: logsWithJunk(life) },
    logIns: hasEmail ? await mailboxes.tryAll() : new Map(),
    erasedLogIns: hasEmail ? await Promise.all(Array.from(erasedNames, (name) => mailboxes.tryHero(name))) : [],
    realms: new Map(heroes.map(({ player, face }) => [player, face.session.realm ?? FIRST_REALM])),
    mergedRealms: realmsOf(topology).flatMap(({ name, into }) => (into === null ? [] : name)),
    sightings: [...players.sightings],
  };
  const { cluster } = life.game.judged;
  for (const { number, name } of logsOf(life.rules.topology)) {
    const host =
      cluster.globals.get(cluster.leaderOf(number) ?? 0) ?? cluster.regions.get(cluster.primaryOf(number) ?? 0);
    const saved = host?.machines.get(number)?.snapshot() ?? assert.fail(`nobody leads ${name}`);
    const { machine, parts } = openPastLog(life.rules, number).machine;
    machine.restore(saved);
    census.states[name] = Buffer.from(saved).toString('latin1');
    const isRegion = topology.regions.some((region) => region.number === number);
    const realm = isRegion ? (realmOfLog(topology, number)?.name ?? FIRST_REALM) : '';
    for (const { feature, state } of parts()) {
      for (const table of feature.tables?.(state) ?? [])
        (census.tables[table.name] ??= []).push(...Array.from(table, (row) => ({ ...row, realm })));
      if (feature.name === 'holdings' && state instanceof Ledger) countGoods(state, census);
    }
  }
  await Promise.all(heroes.map(async (hero) => census.views.set(hero.player, await viewOf(life, hero))));
  if (life.setting.parts.includes('channels'))
    for (const hero of heroes) census.channels.set(hero.player, await read(hero, 'square.channel'));
  if (life.setting.parts.includes('settings'))
    for (const hero of heroes) census.edicts.set(hero.player, [hero.watchedEdict, await read(hero, 'court.tuning')]);
  if (life.setting.parts.includes('seasons'))
    await Promise.all(heroes.map(async (hero) => census.standings.set(hero.player, await standingsOf(hero))));
  for (const { id, bag, realm } of rowsOf<{ id: number; bag: Bag }>(census, 'camp.chests')) {
    const hero = heroes.find(({ player }) => census.realms.get(player) === realm);
    if (hero) census.chests.set(bagNumber(bag), await read(hero, 'camp.wood', { chest: id }));
  }
  return census;
}

/** Returns the rows of all tables whose names end like this. */
export function rowsOf<Row>({ tables }: Census, end: string): readonly InRealm<Row>[] {
  return Object.entries(tables).flatMap(([name, rows]) => (name.endsWith(end) ? (rows as InRealm<Row>[]) : []));
}

export function marksOf(census: Census): readonly InRealm<Mark>[] {
  return rowsOf(census, '.marks');
}

export function count(census: Census, like: Partial<InRealm<Mark>>): number {
  const fields = Object.keys(like) as (keyof InRealm<Mark>)[];
  return marksOf(census).reduce(
    (sum, mark) => sum + (fields.every((name) => mark[name] === like[name]) ? mark.times : 0),
    0,
  );
}

export function addGoods(goods: Census['goods'], owner: number, what: string, amount: number): void {
  const name = `${owner} has ${what}`;
  goods[name] = (goods[name] ?? 0) + amount;
  if (goods[name] === 0) delete goods[name];
}

function countGoods(ledger: Ledger, { goods, weapons }: Census): void {
  for (const bag of ledger.filledBags()) addGoods(goods, bag, 'gold', ledger.bag(bag).gold.balance);
  for (const { player, gold, goldLocked } of ledger.allBalances()) {
    addGoods(goods, player, 'gold', gold);
    addGoods(goods, player, 'locked gold', goldLocked);
  }
  if (!(ledger instanceof ItemLedger)) return;
  for (const { id, owner } of ledger.allItems())
    addGoods(goods, owner, `sword ${id} of call ${ledger.propsOf(id)['note']}`, 1);
  for (const { player, item } of ledger.equipment.table) weapons[player] = item;
  for (const { player, kind, count, locked } of ledger.stacks.all()) {
    addGoods(goods, player, kind, count);
    addGoods(goods, player, `locked ${kind}`, locked);
  }
}

async function viewOf({ game, setting }: Life, hero: Hero): Promise<Record<string, unknown>> {
  const { position } = hero.face;
  const view: Record<string, unknown> = { watchedLevel: hero.watchedLevel };
  view['gold'] = ((await read(hero, 'holdings.mine')) as { readonly gold?: number }).gold;
  for (const call of ['arena.levels', 'parade.weapon', 'raids.party', 'roads.map'])
    if (game.judged.workload.calls.has(call)) view[call] = await read(hero, call);
  if (setting.parts.includes('guesses')) view['watchedCheers'] = hero.watchedCheers;
  if (setting.parts.includes('maps')) {
    view['drawnMap'] = position.map?.name;
    if (position.point && 'z' in position.point) view['drawnHeight'] = position.point.y;
    view['others'] = [...position.others.keys()].toSorted((a, b) => a - b);
  }
  if (setting.parts.includes('layers')) {
    view['depths'] = await Promise.all(MAPS.map((_, area) => read(hero, 'mine.depth', { area })));
    view['drawnPit'] = { ...position.layer('mine.land').get(PIT) };
  }
  return view;
}

async function standingsOf(hero: Hero): Promise<readonly Standings[]> {
  const list = await read(hero, 'seasons.list');
  assert.ok(Array.isArray(list), `the seasons are ${JSON.stringify(list)}`);
  const ended = (list as readonly Standings[]).slice(1);
  return Promise.all(ended.map(({ season }) => read(hero, 'seasons.top', { season }) as Promise<Standings>));
}

/** A merged zone stays in the topology as a spare one. */
function logsWithJunk({ rules: { topology } }: Life): Census['logsWithJunk'] {
  return { attic: Math.max(1, shardsOf(topology).length), cellar: topology.regions.length };
}

async function read(hero: Hero, call: string, args?: object): Promise<unknown> {
  const outcome = await ask(hero, call, args);
  return outcome.kind === 'done' ? outcome.value : outcome;
}
