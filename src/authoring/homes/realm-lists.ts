// Finds the rows by which a log's owned table differs from its realm's: those of lent and of borrowed slots.
//
// `owner-watch.ts` has one for each table. A home keeps a copy of each slot that is away, and this file reads those.
import type { Slot } from '../../wire/economy/home-letters.ts';
import { decodeWith } from '../../wire/schema.ts';
import { converted, decodeCarried, fieldsOf } from '../../world/partitions/carried-values.ts';
import { RealmRows } from '../../world/partitions/realm-rows.ts';
import type { Residents } from '../../world/partitions/slot-part.ts';
import { type AnyRow as Row, deepFrozen } from '../../world/tables/row-form.ts';
import type { Table } from '../../world/tables/table.ts';
import { carriedRows } from './table-slots.ts';

export class RealmLists {
  readonly #table: Table<Row>;
  readonly #owner: string;
  /** A copy never changes, so it's read once. */
  readonly #copies = new WeakMap<Slot, readonly Row[]>();
  readonly #formerName: string | undefined;

  /** `names` has the feature's owned tables. One of them may have taken this table's former name. */
  constructor(table: Table<Row>, owner: string, names: readonly string[]) {
    this.#formerName = names.includes(table.plan.wasNamed ?? '') ? undefined : table.plan.wasNamed;
    this.#table = table;
    this.#owner = owner;
  }

  rowsOf(residents: Residents): RealmRows {
    const lent = residents.lent().flatMap((slot) => this.#rowsIn(slot));
    const borrowed = residents.guests(this.#table).flatMap((player) => this.#table.peek(this.#owner, player));
    for (const row of [...lent, ...borrowed]) residents.follow(row[this.#owner] as number);
    return new RealmRows(this.#table, { lent, borrowed });
  }

  /** A copy may be older than a publish, so its rows convert like those of an arriving slot. */
  #rowsIn(slot: Slot): readonly Row[] {
    const known = this.#copies.get(slot);
    if (known !== undefined) return known;
    const { name, plan } = this.#table;
    const fields = fieldsOf(plan);
    const part = slot.parts.find(({ feature }) => name.startsWith(`${feature}.`));
    const carried = part === undefined ? [] : decodeWith(carriedRows, part.bytes);
    const rows = carried
      .filter(({ table }) => table === name || table === this.#formerName)
      .flatMap(({ bytes }) => decodeCarried(bytes) ?? [])
      .map((values) => deepFrozen(converted(values, fields).row));
    this.#copies.set(slot, rows);
    return rows;
  }
}
