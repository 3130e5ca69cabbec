// Reads all that a drawn world holds and shows, as plain values. `checks.ts` judges them.
import assert from 'node:assert/strict';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { openPastLog } from '../../../src/services/restore/past-log.ts';
import { type Bag, bagNumber } from '../../../src/wire/economy/bags.ts';
import { ItemLedger } from '../../../src/world/ledger/item-ledger.ts';
import { Ledger } from '../../../src/world/ledger/ledger.ts';
import { MAPS, PIT } from './drawn-world.ts';
import type { Life } from './life.ts';
import { ask, type Hero } from './players.ts';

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
}

export async function takeCensus(life: Life, heroes: readonly Hero[]): Promise<Census> {
  const census: Census = { tables: {}, goods: {}, weapons: {}, states: {}, views: new Map(), chests: new Map() };
  const { cluster } = life.game.judged;
  for (const { number, name } of logsOf(life.rules.topology)) {
    const host =
      cluster.globals.get(cluster.leaderOf(number) ?? 0) ?? cluster.regions.get(cluster.primaryOf(number) ?? 0);
    const saved = host?.machines.get(number)?.snapshot() ?? assert.fail(`nobody leads ${name}`);
    const { machine, parts } = openPastLog(life.rules, number).machine;
    machine.restore(saved);
    census.states[name] = Buffer.from(saved).toString('latin1');
    for (const { feature, state } of parts()) {
      for (const table of feature.tables?.(state) ?? []) (census.tables[table.name] ??= []).push(...table);
      if (feature.name === 'holdings' && state instanceof Ledger) countGoods(state, census);
    }
  }
  await Promise.all(heroes.map(async (hero) => census.views.set(hero.player, await viewOf(life, hero))));
  for (const { id, bag } of rowsOf<{ id: number; bag: Bag }>(census, 'camp.chests'))
    census.chests.set(bagNumber(bag), await read(heroes[0] ?? assert.fail(), 'camp.wood', { chest: id }));
  return census;
}

/** Returns the rows of all tables whose names end like this. */
export function rowsOf<Row>({ tables }: Census, end: string): readonly Row[] {
  return Object.entries(tables).flatMap(([name, rows]) => (name.endsWith(end) ? (rows as Row[]) : []));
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
  if (setting.parts.includes('maps')) {
    view['drawnMap'] = position.map?.name;
    view['others'] = [...position.others.keys()].toSorted((a, b) => a - b);
  }
  if (setting.parts.includes('layers')) {
    view['depths'] = await Promise.all(MAPS.map((_, area) => read(hero, 'mine.depth', { area })));
    view['drawnPit'] = { ...position.layer('mine.land').get(PIT) };
  }
  return view;
}

async function read(hero: Hero, call: string, args?: object): Promise<unknown> {
  const outcome = await ask(hero, call, args);
  return outcome.kind === 'done' ? outcome.value : outcome;
}
