// Keeps the stacks and currencies of all players in one log. A stack is a balance, like gold.
//
// `item-ledger.ts` owns it. Callers ask the ledger for refusals first, because this file only asserts.
// 1. For each kind, minted equals held plus locked. What leaves for another shard goes back to the mint.
// 2. A kind keeps its number for good, because records of held goods name it by that.
import { invariant } from '../../base/errors.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { NO_STACKS, type StackAudit, type Stacks } from '../../wire/economy/goods.ts';
import { integer, text } from '../../wire/schema.ts';
import { type Counting, eachInSlices } from '../core/counting.ts';
import { compoundKey } from '../tables/compound-key.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';

export interface StackRow {
  readonly player: number;
  readonly kind: string;
  /** The player can spend this many. */
  readonly count: number;
  readonly locked: number;
}

interface KindRow {
  readonly kind: string;
  readonly number: number;
  readonly minted: number;
}

/** A player's free or locked amount of a kind. Player 0 is the mint. */
interface Side {
  readonly player: number;
  readonly isLocked: boolean;
}

const amount = integer(0, Number.MAX_SAFE_INTEGER);
const kindName = text(1, 32);
const KEY = ['player', 'kind'] as const;
const OWN = { told: [], isFrozen: false } as const;
const MINT: Side = { player: 0, isLocked: false };
/** The audit log shows goods that leave for another shard as a locked move to the mint. */
const OTHER_SHARD: Side = { player: 0, isLocked: true };

export class StackBook {
  readonly #kinds: Table<KindRow, string>;
  readonly #rows: Table<StackRow>;
  readonly #book: (move: Move) => void;
  readonly #touched: (player: number) => number;

  /** `touched` hears of each player whose stacks a rule uses, and returns them. */
  constructor(undoLog: UndoLog, book: (move: Move) => void, touched: (player: number) => number) {
    this.#touched = touched;
    const kinds = { kind: kindName, number: amount, minted: amount };
    const rows = { player: amount, kind: kindName, count: amount, locked: amount };
    this.#kinds = createTable({ ...OWN, name: 'stackKinds', columns: kinds, key: 'kind', by: ['number'] }, undoLog);
    this.#rows = createTable({ ...OWN, name: 'stacks', columns: rows, key: KEY, by: ['player'] }, undoLog);
    this.#book = book;
  }

  /** Lists the tables in the order in which they're saved. */
  get tables(): readonly Pick<Table, 'save' | 'slices' | 'load'>[] {
    return [this.#kinds, this.#rows];
  }

  of(player: number): readonly StackRow[] {
    return this.#rows.by('player', this.#touched(player));
  }

  all(): Iterable<StackRow> {
    return this.#rows;
  }

  free(player: number, kind: string): number {
    return this.#row(player, kind)?.count ?? 0;
  }

  locked(player: number, kind: string): number {
    return this.#row(player, kind)?.locked ?? 0;
  }

  /** Returns how many of a kind exist in this log. */
  minted(kind: string): number {
    return this.#kinds.get(kind)?.minted ?? 0;
  }

  /** Kinds count from 1. Returns 0 for a kind that was never here. */
  numberOf(kind: string): number {
    return this.#kinds.get(kind)?.number ?? 0;
  }

  kindNumbered(number: number): string | undefined {
    return this.#kinds.by('number', number)[0]?.kind;
  }

  mint(player: number, stacks: Stacks | undefined): void {
    this.#move(MINT, { player, isLocked: false }, stacks);
  }

  burn(player: number, stacks: Stacks | undefined): void {
    this.#move({ player, isLocked: false }, MINT, stacks);
  }

  /** Removes free stacks that move to another shard. */
  release(player: number, stacks: Stacks | undefined): void {
    this.#move({ player, isLocked: false }, OTHER_SHARD, stacks);
  }

  /** Removes all of a player's stacks, because their slot leaves this log. */
  takeSlot(player: number): readonly Omit<StackRow, 'player'>[] {
    return this.of(player).map((row) => {
      const { kind, count, locked } = row;
      this.#rows.delete(this.#rows.keyOf(row));
      this.#add(MINT, kind, count + locked);
      return { kind, count, locked };
    });
  }

  /** Kinds that were only locked here come last, as the player has seen them. */
  putSlot(player: number, stacks: readonly Omit<StackRow, 'player'>[]): void {
    for (const { kind, count, locked } of [...stacks, ...this.takeSlot(player)]) {
      this.#add(MINT, kind, -count - locked);
      if (count > 0) this.#add({ player, isLocked: false }, kind, count);
      if (locked > 0) this.#add({ player, isLocked: true }, kind, locked);
    }
  }

  lock(player: number, stacks: Stacks | undefined): void {
    this.#move({ player, isLocked: false }, { player, isLocked: true }, stacks);
  }

  unlock(player: number, stacks: Stacks | undefined): void {
    this.pass(player, player, stacks);
  }

  /** Gives free stacks to another player. */
  give(from: number, to: number, stacks: Stacks | undefined): void {
    this.#move({ player: from, isLocked: false }, { player: to, isLocked: false }, stacks);
  }

  /** Gives locked stacks to another player, who gets them free. */
  pass(from: number, to: number, stacks: Stacks | undefined): void {
    this.#move({ player: from, isLocked: true }, { player: to, isLocked: false }, stacks);
  }

  /** Reads what was minted from the mint, and counts the rest from every holder. It shows the state at the first step. */
  *count(): Counting<readonly StackAudit[]> {
    const sums = new Map([...this.#kinds].map(({ kind, minted }) => [kind, { kind, minted, held: 0, locked: 0 }]));
    const rows = this.#rows.snapshot();
    yield* eachInSlices(rows.rows(), ({ kind, count, locked }) => {
      const sum = sums.get(kind) ?? { kind, minted: 0, held: 0, locked: 0 };
      sum.held += count;
      sum.locked += locked;
      sums.set(kind, sum);
    });
    rows.end();
    return [...sums.values()].filter(({ minted, held, locked }) => minted + held + locked > 0);
  }

  #move(from: Side, to: Side, stacks: Stacks = NO_STACKS): void {
    for (const { kind, count } of stacks) {
      invariant(Number.isSafeInteger(count) && count > 0, 'stacks are moved in whole amounts');
      this.#add(from, kind, -count);
      this.#add(to, kind, count);
      this.#book({ from: from.player, to: to.player, isLocked: to.isLocked, kind, count });
    }
  }

  #add({ player, isLocked }: Side, kind: string, more: number): void {
    if (player === MINT.player) {
      const known = this.#kinds.get(kind) ?? { kind, number: this.#kinds.size + 1, minted: 0 };
      return void this.#kinds.put({ ...known, minted: known.minted - more });
    }
    const { count = 0, locked = 0 } = this.#row(player, kind) ?? {};
    const row = { player, kind, count: isLocked ? count : count + more, locked: isLocked ? locked + more : locked };
    invariant(row.count >= 0 && row.locked >= 0, 'no stack is overdrawn');
    if (row.count + row.locked === 0) this.#rows.delete(this.#rows.keyOf(row));
    else this.#rows.put(row);
  }

  #row(player: number, kind: string): StackRow | undefined {
    return this.#rows.get(compoundKey({ player: this.#touched(player), kind }, KEY));
  }
}
