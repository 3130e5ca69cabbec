// Records which items players wear, and in which slots.
//
// `item-ledger.ts` owns it, and takes an item off before the item is locked, changes hands or leaves the log.
// Invariant: a slot holds one item. An equipped item isn't locked, so staff and undo can take it.
import { SLOTS_FACT } from '../../wire/economy/goods.ts';
import { integer, text } from '../../wire/schema.ts';
import type { RowChanges } from '../tables/row-changes.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import type { Undoable, UndoLog } from '../tables/undo-log.ts';

export interface WornRow {
  readonly item: number;
  readonly player: number;
  readonly slot: string;
}

const id = integer(0, Number.MAX_SAFE_INTEGER);

export class Equipment {
  readonly table: Table<WornRow, number>;
  readonly #undoLog: UndoLog;
  readonly #facts: RowChanges;
  #changed: number[] = [];
  readonly #changedUndo: Undoable = {
    undo: (count) => void (this.#changed.length = Math.min(count, this.#changed.length)),
  };
  readonly #used: (player: number) => number;

  /** `used` hears of each player whose equipment a rule reads, and returns them. */
  constructor(undoLog: UndoLog, facts: RowChanges, used: (player: number) => number) {
    this.#used = used;
    const columns = { item: id, player: id, slot: text(1, 32) };
    this.table = createTable(
      { name: 'worn', columns, key: 'item', by: ['player'], told: [], isFrozen: false },
      undoLog,
    );
    this.#undoLog = undoLog;
    this.#facts = facts;
  }

  /** Lists the players whose equipment, or its properties, the current entry has changed. A player may stand twice. */
  get changed(): readonly number[] {
    return this.#changed;
  }

  of(player: number): readonly WornRow[] {
    return this.table.by('player', this.#used(player));
  }

  countOf(player: number): number {
    return this.table.count('player', this.#used(player));
  }

  /** Returns `undefined` unless the item is equipped. */
  slotOf(item: number): string | undefined {
    return this.table.get(item)?.slot;
  }

  /** The item that was in the slot goes back to the bag. */
  putOn({ item, player, slot }: WornRow): void {
    const former = this.of(player).find((each) => each.slot === slot);
    if (former?.item === item) return;
    if (former !== undefined) this.takeOff(former.item);
    this.table.insert({ item, player, slot });
    this.#facts.note(SLOTS_FACT, item, { player, slot });
    this.touch(item);
  }

  /** Does nothing unless the item is equipped. */
  takeOff(item: number): void {
    this.touch(item);
    if (this.table.delete(item)) this.#facts.note(SLOTS_FACT, item, null);
  }

  /** Adds the item's wearer to `changed`, if it has one. */
  touch(item: number): void {
    const worn = this.table.get(item);
    if (worn !== undefined) this.touchPlayer(worn.player);
  }

  touchPlayer(player: number): void {
    this.#undoLog.begin(this.#changedUndo, this.#changed.length, undefined);
    this.#changed.push(player);
    this.#undoLog.end();
  }

  endEntry(): void {
    if (this.#changed.length > 0) this.#changed = [];
  }
}
