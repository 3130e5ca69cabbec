// Finds the rows that can't go back, because another log has the other half of what they record.
//
// `later-history.ts` tells it of each replayed entry. An entry ties all rows that it writes to each other. A group of
// tied rows stays if one of its entries exchanged something with another log.
// Invariant: a restore keeps all writes of an entry, or none. So goods that a rule has moved between rows exist once.
import { REPLIES } from '../../wire/events/requests.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import { visitorsIn } from '../../world/visits/region-visits.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { visitedFeatures } from './kept-visits.ts';
import { LaterPlots } from './later-plots.ts';
import type { MovedPaths } from './later-renames.ts';
import { ORDERS } from '../../wire/economy/orders.ts';

interface Tie {
  parent: Tie | undefined;
  /** It counts only in a tie without a parent. */
  stays: boolean;
}

interface TableTies {
  readonly rows: Map<Value, Tie>;
  /** Rows that have had the same unique value must stay together, or both could end with it. They're listed by column. */
  readonly values: Map<string, Map<string, Tie>>;
}

/** Returns the tables that a studio's rules write. Stock features declare what stays of theirs. */
export function tiedTablesOf({ feature, state }: RunningFeature): readonly Table[] {
  if (feature.name === REPLIES || feature.name === ORDERS || feature.name === PLOTS)
    return feature.tables?.(state) ?? [];
  return isOwnFeature(feature) ? (feature.keeping?.tables(state) ?? []) : [];
}

export class TiedRows {
  /** Names the features that reloaded their state after an exception. That entry's writes are unknown. */
  readonly reloaded: Set<string> = new Set();
  readonly #byTable = new Map<string, TableTies>();
  readonly #followed = new WeakMap<RunningFeature, unknown>();
  /** Lists by plot the entries that have written a row on it. */
  readonly #byPlot = new Map<number, Set<Tie>>();
  readonly #visitors = new Map<number, Tie>();
  #plots: LaterPlots | undefined;
  #entry: Tie | undefined;

  /** Call it before the first entry, and after each. `parts` are the features that the next entry finds. */
  endEntry(stays: boolean, parts: readonly RunningFeature[], moved: MovedPaths | undefined): void {
    if (stays && this.#entry !== undefined) this.#entry.stays = true;
    this.#entry = undefined;
    if (moved !== undefined) this.#rename(moved);
    (this.#plots ??= new LaterPlots(parts)).follow(parts);
    const changed = parts.filter((part) => this.#followed.get(part) !== part.state);
    for (const part of changed) this.#follow(part);
    if (changed.length > 0 && visitedFeatures(parts).length > 0) this.#followVisits(parts);
  }

  /** Returns the keys of the rows that stay, by their table's newest name. */
  staying(): ReadonlyMap<string, ReadonlySet<Value>> {
    for (const plot of this.#plots?.changed ?? []) [...(this.#byPlot.get(plot) ?? [])].reduce(join, newTie());
    const keys = Array.from(this.#byTable, ([table, { rows }]) => {
      return [table, new Set([...rows].filter(([, tie]) => rootOf(tie).stays).map(([key]) => key))] as const;
    });
    return new Map(keys.filter(([, { size }]) => size > 0));
  }

  /** Returns the players whose runs of `joined` and `left` stay. Call it after `staying`. */
  stayingVisitors(): readonly number[] {
    return [...this.#visitors].flatMap(([player, tie]) => (rootOf(tie).stays ? player : []));
  }

  #followVisits(parts: readonly RunningFeature[]): void {
    const visitors = visitorsIn(parts);
    if (visitors === undefined) return;
    visitors.undoLog.onKeptChange = (table, slot, before) => {
      if (table.name !== visitors.players.name) return;
      const { player, told } = table.rowIn(slot) as AnyRow;
      // A short absence runs no rule. It would tie all players of a gateway that was away.
      if (before === undefined || String((before as AnyRow)['told']) !== String(told))
        this.#tie(this.#visitors, Number(player));
    };
  }

  #follow(part: RunningFeature): void {
    const { feature, state } = part;
    const tables = new Map(tiedTablesOf(part).map((table) => [table.name, table]));
    if (tables.size > 0 && this.#followed.has(part)) this.reloaded.add(feature.name);
    this.#followed.set(part, state);
    const undoLog = feature.undoLog?.(state);
    if (tables.size === 0 || undoLog === undefined) return;
    const timedRow = feature.keeping?.followTimers(state);
    undoLog.onKeptRow = (row, name) => {
      const table = tables.get(name);
      if (table !== undefined) return this.#tieRow(table, row);
      const timed = timedRow?.(row, name);
      if (timed !== undefined) this.#tie(this.#tiesOf(timed.table).rows, timed.key);
    };
  }

  #rename(moved: MovedPaths): void {
    const renamed = [...this.#byTable].filter(([name]) => moved.has(name));
    for (const [name] of renamed) this.#byTable.delete(name);
    for (const [name, { rows, values }] of renamed) {
      const columns = Array.from(values, ([path, ties]) => [moved.get(path) ?? path, ties] as const);
      this.#byTable.set(moved.get(name) ?? name, { rows, values: new Map(columns) });
    }
  }

  #tieRow(table: Table, row: AnyRow): void {
    const write = this.#plots?.see(table.name, row);
    if (write === 'ties-nothing') return;
    const { rows, values } = this.#tiesOf(table.name);
    const entry = this.#tie(rows, table.keyOf(row));
    entry.stays ||= write === 'stays';
    for (const partner of this.#plots?.partnersOf(table.name) ?? [])
      this.#tie(this.#tiesOf(partner).rows, table.keyOf(row));
    for (const plot of this.#plots?.of(table.name, row) ?? [])
      this.#byPlot.set(plot, (this.#byPlot.get(plot) ?? new Set<Tie>()).add(entry));
    for (const column of table.plan.unique ?? []) {
      const path = `${table.name}.${column}`;
      const ties = values.get(path) ?? new Map<string, Tie>();
      values.set(path, ties);
      if (row[column] !== null) this.#tie(ties, String(row[column]));
    }
  }

  /** Returns the tie of the entry under way. */
  #tie<Key>(ties: Map<Key, Tie>, key: Key): Tie {
    const known = ties.get(key);
    const entry = (this.#entry ??= known === undefined ? newTie() : rootOf(known));
    ties.set(key, entry);
    return known === undefined ? entry : join(entry, known);
  }

  #tiesOf(table: string): TableTies {
    const ties = this.#byTable.get(table) ?? { rows: new Map(), values: new Map() };
    this.#byTable.set(table, ties);
    return ties;
  }
}

function newTie(): Tie {
  return { parent: undefined, stays: false };
}

/** Returns `root`, which must have no parent. */
function join(root: Tie, other: Tie): Tie {
  const joined = rootOf(other);
  if (joined !== root) joined.parent = root;
  root.stays ||= joined.stays;
  return root;
}

/** It halves the path on its way, so that long logs take linear time. */
function rootOf(tie: Tie): Tie {
  let at = tie;
  while (at.parent !== undefined) at = at.parent = at.parent.parent ?? at.parent;
  return at;
}
