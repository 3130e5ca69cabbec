// Pages: where the rows of a table lie, 256 to a page, each with the slot of the row that comes after it.
//
// A snapshot keeps the list of pages. From then on the first write to a page copies it, so a snapshot never changes. When a
// table's columns change, its rows take no time: a page that is touched gets today's columns, and `renew` does the others.
import { rowsRead } from '../../base/step-budget.ts';
import type { RowPacking } from './row-packing.ts';

export const PAGE_BITS = 8;
const PAGE: number = 1 << PAGE_BITS;
const PAGE_MASK: number = PAGE - 1;

interface Page {
  /** The number of the latest snapshot when it was made. */
  readonly since: number;
  /** How many changes of columns its rows have been through. */
  readonly changes: number;
  /** The slot of the next row; -1 behind the last. */
  readonly next: number[];
  readonly rows: (object | string | undefined)[];
  /** If the page has one, its rows are packed by it. */
  readonly packing: RowPacking | undefined;
}

/** What a row of former columns is under those that came next. */
export type ChangedRow = (row: object) => object;

export class RowPages<Row extends object> {
  #pages: Page[] = [];
  #changes: readonly ChangedRow[] = [];
  readonly #isFrozen: boolean;
  readonly #packing: RowPacking | undefined;
  #snapshots = 0;
  /** Snapshots that are still read. */
  #readers = 0;
  /** Pages from before it belong to a snapshot. */
  #keptBelow = 0;

  /** `isFrozen`: rows that get a new column are frozen like all others. */
  constructor(isFrozen: boolean, packing?: RowPacking) {
    this.#packing = packing;
    this.#isFrozen = isFrozen;
  }

  get slots(): number {
    return this.#pages.length << PAGE_BITS;
  }

  row(slot: number): Row {
    rowsRead.count = (rowsRead.count + 1) | 0;
    const page = this.#pages[slot >>> PAGE_BITS] as Page;
    if (page.changes === this.#changes.length && page.packing === undefined) return page.rows[slot & PAGE_MASK] as Row;
    return rowIn(this.#page(slot >>> PAGE_BITS), slot) as Row;
  }

  next(slot: number): number {
    return (this.#pages[slot >>> PAGE_BITS] as Page).next[slot & PAGE_MASK] as number;
  }

  setRow(slot: number, row: Row | undefined): void {
    const { rows, packing } = this.#writable(slot >>> PAGE_BITS);
    rows[slot & PAGE_MASK] = kept(row, packing);
  }

  setNext(slot: number, next: number): void {
    this.#writable(slot >>> PAGE_BITS).next[slot & PAGE_MASK] = next;
  }

  /** Makes room for a row in the slot. */
  reach(slot: number): void {
    while (slot >= this.slots) {
      const next = new Array<number>(PAGE).fill(-1);
      const rows = new Array<undefined>(PAGE).fill(undefined);
      this.#pages.push({ since: this.#snapshots, changes: this.#changes.length, next, rows, packing: this.#packing });
    }
  }

  /**
   * The same rows for the table that has `empty`, changed by `change` where it is given. Whoever goes on with one of both must let go of
   * the other. A snapshot of these that is still read stays whole.
   */
  successor(empty: RowPages<Row>, change?: ChangedRow): RowPages<Row> {
    const next = new RowPages<Row>(empty.#isFrozen, empty.#packing);
    next.#pages = this.#pages.slice();
    next.#changes = change === undefined ? this.#changes : [...this.#changes, change];
    next.#snapshots = this.#snapshots;
    next.#keptBelow = this.#keptBelow;
    return next;
  }

  /** Whether some rows still have former columns. */
  get isOld(): boolean {
    return this.#pages.some(({ changes }) => changes < this.#changes.length);
  }

  /** Brings rows up to date that nobody has touched since the columns changed, so many pages a slice. */
  *renew(pagesPerSlice: number): Generator<undefined, undefined> {
    for (let place = 0; place < this.#pages.length; place++) {
      this.#page(place);
      if (place % pagesPerSlice === pagesPerSlice - 1) yield undefined;
    }
  }

  /** Rows and their order as they are now, however slowly they are read. */
  snapshot(): PagesSnapshot<Row> {
    this.#snapshots += 1;
    this.#keptBelow = this.#snapshots;
    this.#readers += 1;
    const pages = this.#pages.slice();
    const changes = this.#changes.length;
    const pageOf = (slot: number): Page => {
      const place = slot >>> PAGE_BITS;
      const page = pages[place] as Page;
      if (page.changes === changes) return page;
      return (pages[place] = this.#renewed(page, changes));
    };
    return {
      row: (slot) => rowIn(pageOf(slot), slot) as Row,
      *rowsFrom(first) {
        for (let slot = first; slot >= 0;) {
          const page = pageOf(slot);
          yield rowIn(page, slot) as Row;
          slot = page.next[slot & PAGE_MASK] as number;
        }
      },
      end: () => {
        this.#readers -= 1;
        if (this.#readers === 0) this.#keptBelow = 0;
      },
    };
  }

  #page(place: number): Page {
    const page = this.#pages[place] as Page;
    if (page.changes === this.#changes.length) return page;
    return (this.#pages[place] = this.#renewed(page, this.#changes.length));
  }

  #writable(place: number): Page {
    const page = this.#page(place);
    const packing = this.#packing;
    if (page.since >= this.#keptBelow && page.packing === packing) return page;
    // A page from a former table is packed again, since that table's columns may not fit a new row.
    const rows =
      page.packing === packing ? page.rows.slice() : page.rows.map((_, at) => kept(rowIn(page, at), packing));
    return (this.#pages[place] = {
      since: this.#snapshots,
      changes: page.changes,
      next: page.next.slice(),
      rows,
      packing,
    });
  }

  /** The new page is not packed, because the packing knows only the former columns. */
  #renewed(page: Page, to: number): Page {
    const { since, changes, next, rows } = page;
    const due = this.#changes.slice(changes, to);
    const renewed = rows.map((_, at) => {
      const row = rowIn(page, at);
      if (row === undefined) return undefined;
      const today = due.reduce((former, change) => change(former), row);
      return this.#isFrozen ? Object.freeze(today) : today;
    });
    return { since, changes: to, next, rows: renewed, packing: undefined };
  }
}

function kept(row: object | undefined, packing: RowPacking | undefined): object | string | undefined {
  return packing === undefined || row === undefined ? row : packing.pack(row);
}

function rowIn({ rows, packing }: Page, slot: number): object | undefined {
  const row = rows[slot & PAGE_MASK];
  return typeof row === 'string' ? packing?.unpack(row) : row;
}

export interface PagesSnapshot<Row> {
  row(slot: number): Row;
  /** From the row in this slot to the last. */
  rowsFrom(first: number): Generator<Row>;
  /** To be called when nobody reads it any more. */
  end(): void;
}
