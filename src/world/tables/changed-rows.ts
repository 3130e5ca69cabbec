// The rows that have changed since somebody last took them, for the audit log and the archive.
//
// `undo-log.ts` adds a row at each commit. Every command passes through here, so the list is reused.
import type { Value } from './slots.ts';

/** A table whose changed rows `take` returns. */
export interface FollowedTable {
  readonly name: string;
  get(key: Value): object | undefined;
  keyAt(slot: number): Value;
}

/** A row as it is now, or `undefined` when it is deleted. */
export interface Changed {
  readonly table: string;
  readonly key: Value;
  readonly row: object | undefined;
}

export const NO_CHANGES: readonly Changed[] = [];
/** Up to so many changes are compared with each other, which is faster than a set. */
const FEW_MAX = 12;
/** Longer lists aren't kept for the next entry. */
const KEPT_MAX = 1_024;

export class ChangedRows {
  readonly #tables: FollowedTable[] = [];
  readonly #keys: Value[] = [];
  #count = 0;
  /** These rows have gone to another log, perhaps after a change in this one. */
  #left: Map<string, object | undefined> | undefined;

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  add(table: FollowedTable, key: Value): void {
    this.#tables[this.#count] = table;
    this.#keys[this.#count++] = key;
  }

  leaves(table: FollowedTable, slot: number, row: object | undefined): void {
    if (this.#count > 0) (this.#left ??= new Map()).set(`${table.name}/${table.keyAt(slot)}`, row);
  }

  /** Returns each row once, in the order of their latest changes. With `names`, rows of other tables stay. */
  take(names?: ReadonlySet<string>): readonly Changed[] {
    const taken = this.#count > FEW_MAX ? this.#latestOfMany(names) : this.#latestOfFew(names);
    const count = this.#count;
    this.#count = 0;
    for (let at = 0; at < count && names !== undefined; at++) {
      const table = this.#tables[at] as FollowedTable;
      if (!names.has(table.name)) this.add(table, this.#keys[at] as Value);
    }
    if (count > KEPT_MAX) this.#tables.length = this.#keys.length = this.#count;
    return this.#left === undefined ? taken : this.#withLeft(taken);
  }

  #withLeft(taken: readonly Changed[]): readonly Changed[] {
    const left = this.#left;
    if (this.#count === 0) this.#left = undefined;
    return taken.map(({ table, key, row }) => ({ table, key, row: row ?? left?.get(`${table}/${key}`) }));
  }

  #latestOfFew(names: ReadonlySet<string> | undefined): readonly Changed[] {
    const tables = this.#tables;
    const keys = this.#keys;
    const count = this.#count;
    let latest: Changed[] | undefined;
    let found = 0;
    for (let at = 0; at < count; at++) {
      const table = tables[at] as FollowedTable;
      if (names?.has(table.name) === false) continue;
      const key = keys[at] as Value;
      let later = at + 1;
      while (later < count && (tables[later] !== table || keys[later] !== key)) later += 1;
      if (later < count) continue;
      // A list that grows by `push` takes room for 17.
      latest ??= new Array<Changed>(count - at);
      latest[found++] = { table: table.name, key, row: table.get(key) };
    }
    if (latest !== undefined && found < latest.length) latest.length = found;
    return latest ?? NO_CHANGES;
  }

  #latestOfMany(names: ReadonlySet<string> | undefined): readonly Changed[] {
    const seen = new Map<FollowedTable, Set<Value>>();
    const latest: Changed[] = [];
    for (let at = this.#count - 1; at >= 0; at--) {
      const table = this.#tables[at] as FollowedTable;
      if (names?.has(table.name) === false) continue;
      const key = this.#keys[at] as Value;
      const known = seen.get(table) ?? new Set();
      if (known.has(key)) continue;
      seen.set(table, known.add(key));
      latest.push({ table: table.name, key, row: table.get(key) });
    }
    return latest.reverse();
  }
}
