// Compares all rows and goods of a whole log with those of its shards or zones.
//
// `twin-judge.ts` calls it several times once players have stopped, because a row may be in a letter at any one moment.
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import { Ledger } from '../../world/ledger/ledger.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { contrasted, textOf } from './effects.ts';
import { gameTables } from './feature-roles.ts';
import { AT_THE_END, type TwinDifference } from './twin-report.ts';
import { isBagNumber, ownerText } from '../../wire/economy/bags.ts';

type Parts = readonly RunningFeature[];

/** Returns the rows that differ. Each difference names its table in place of a rule. */
export function differingRows(whole: Parts, logs: readonly Parts[], players: Iterable<number>): TwinDifference[] {
  const differences: TwinDifference[] = [];
  const compare = (about: Pick<TwinDifference, 'rule' | 'kind' | 'where'>, divided: string, expected: string): void => {
    if (divided !== expected) differences.push({ ...about, ...contrasted(divided || 'none', expected || 'none') });
  };
  const tables = Map.groupBy(logs.flat().flatMap(gameTables), ({ name }) => name);
  for (const table of whole.flatMap(gameTables)) {
    const rows = (tables.get(table.name) ?? []).flatMap((each) => [...each]);
    const byKey = Map.groupBy(rows, (row) => table.keyOf(row));
    for (const key of new Set([...byKey.keys(), ...[...table].map((row) => table.keyOf(row))])) {
      const about = { rule: table.name, kind: 'rows', where: `in row ${key} ${AT_THE_END}` } as const;
      compare(about, (byKey.get(key) ?? []).map(textOf).join(' and '), table.has(key) ? textOf(table.get(key)) : '');
    }
  }
  const bags = [whole, ...logs].flat().flatMap(({ state }) => (state instanceof Ledger ? state.filledBags() : []));
  for (const player of new Set([...players, ...bags])) {
    const about = { rule: 'holdings', kind: 'goods', where: `for ${ownerText(player)} ${AT_THE_END}` } as const;
    compare(about, goodsOf(player, logs.flat()), goodsOf(player, whole));
  }
  return differences;
}

/** Adds up what the player has in all ledgers of these features. */
function goodsOf(player: number, parts: Parts): string {
  const amounts = new Map<string, number>();
  const add = (name: string, amount: number = 0): void => {
    if (amount > 0) amounts.set(name, (amounts.get(name) ?? 0) + amount);
  };
  for (const ledger of new Set(parts.map(({ state }) => state).filter((state) => state instanceof Ledger))) {
    const described = ledger instanceof ItemLedger ? ledger : undefined;
    add('gold', isBagNumber(player) ? ledger.bag(player).gold.balance : ledger.rows.balance(player)?.gold);
    add('gold set aside', ledger.rows.balance(player)?.goldLocked);
    for (const { id, kind, lockedIn } of ledger.rows.itemsOf(player)) {
      const place = lockedIn === 0 ? (described?.equipment.slotOf(id) ?? 'bag') : 'set aside';
      add(`${kind} ${id} (${place}) ${textOf(described?.propsOf(id) ?? {})}`, 1);
    }
    for (const { kind, count, locked } of described?.stacks.of(player) ?? []) {
      add(kind, count);
      add(`${kind} set aside`, locked);
    }
  }
  return [...amounts.keys()]
    .sort()
    .map((name) => `${amounts.get(name)} ${name}`)
    .join(', ');
}
