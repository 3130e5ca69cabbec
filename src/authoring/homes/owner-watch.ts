// Makes each access to an owned table name the owner, and reports them to the guard of a shard.
// Only a rule with `perRealm` may cross owners, and it gets its realm's rows.
//
// `rows.ts` calls it before each access, at any size. So a rule that would miss other shards' rows fails in `dev` too.
import { InvalidInputError } from '../../base/errors.ts';
import { OWNED_ROWS_MAX } from '../../world/partitions/slot-part.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import type { AnyRow as Row } from '../../world/tables/row-form.ts';
import type { AccessWatch } from '../core/rows.ts';
import type { StateExtension } from '../core/state-extension.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import type { ListedRows } from '../../world/partitions/realm-rows.ts';
import { RealmLists } from './realm-lists.ts';

export const ownedTables: StateExtension = {
  open({ tables }) {
    const names = tables.flatMap(({ table, stored }) => (table.owner === undefined ? [] : stored.name));
    for (const { table, stored, views } of tables) {
      if (table.owner === undefined) continue;
      const lists = new RealmLists(stored, table.owner, names);
      for (const view of views) view.watch = new OwnerWatch(stored, table.owner, lists);
    }
  },
};

export class OwnerWatch implements AccessWatch {
  /** It's true if the last owner's slot is elsewhere, so that this run will be undone. */
  isGathering = false;
  readonly #table: Table<Row>;
  readonly #owner: string;
  readonly #hasMany: boolean;
  readonly #lists: RealmLists;

  constructor(table: Table<Row>, owner: string, lists: RealmLists) {
    this.#lists = lists;
    this.#table = table;
    this.#owner = owner;
    this.#hasMany = keysOf(table.plan).length > 1;
  }

  finds(key: Value | Row): void {
    this.#needs(typeof key === 'object' && key !== null ? key[this.#owner] : key);
  }

  writes(values: Row): void {
    const [table, player] = [this.#table, values[this.#owner] as number | undefined];
    if (player === undefined) return;
    this.#needs(player);
    if (!this.#hasMany || table.count(this.#owner, player) < OWNED_ROWS_MAX || table.has(table.keyOf(values))) return;
    throw new InvalidInputError(
      `player ${player} has ${OWNED_ROWS_MAX} rows in ${table.name}, which is the limit: ` +
        `check countBy('${this.#owner}', player), and delete old rows`,
    );
  }

  searches(index: string, value: unknown): ListedRows | void {
    const [first, second] = this.#table.plan.compound?.get(index) ?? [];
    const isCompound = first === this.#owner && second !== undefined;
    const player = isCompound ? (Object(value) as Row)[this.#owner] : index === this.#owner ? value : undefined;
    if (typeof player !== 'number') return this.scans(`by "${index}" without naming one`);
    this.#needs(player);
  }

  scans(how: string): ListedRows {
    if (reach.realm !== undefined) {
      if (how !== 'by age' && how !== 'by place') return this.#lists.rowsOf(reach.realm.residents);
      throw new InvalidInputError(
        `the rows of ${this.#table.name} move with their owners, so a rule can't read them ${how}: use range() with an index`,
      );
    }
    const owner = this.#owner;
    const ways = this.#hasMany ? `get(key), by('${owner}', player) or { where: { ${owner} } }` : 'get(player)';
    throw new InvalidInputError(
      `the rows of ${this.#table.name} live with their owners, so a rule can't read them ${how}: ` +
        `use ${ways}. For a list of all players, keep a table without .ownedBy. ` +
        "For a list of one realm's players, give the rule { perRealm: true }",
    );
  }

  looksAround(): void {
    this.scans('by place');
  }

  lists(): void {}

  counts(): void {}

  startsAt(): void {}

  #needs(player: unknown): void {
    reach.realm?.touches(player as number);
    this.isGathering = this.#table.onUse?.(this.#owner, player as Value) === true;
  }
}
