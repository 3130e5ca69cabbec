// What a feature gets from its tables: everything of `Feature` but its calls and their rules.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Loading, savedTogether, type Slices } from '../../base/slices.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import type { SingleRow } from './single-row.ts';
import { Table } from './table.ts';
import type { Changed, UndoLog } from './undo-log.ts';
import type { Fields, Plan, RowOf } from './plan.ts';
import type { Value } from './slots.ts';

export interface TablesState {
  readonly undoLog: UndoLog;
  /** What is no table: saved before them. */
  readonly singles?: readonly Pick<SingleRow<never>, 'save' | 'load'>[];
  /** In the order in which they are saved. Each has a name of its own. */
  readonly tables: readonly Pick<Table, 'save' | 'slices' | 'load' | 'dueMs' | 'touchAll' | 'factOf' | 'name'>[];
}

/** It's the same as `NeededStates` of `feature.ts`, which tables don't know. */
type NeededStates = ReadonlyMap<string, unknown>;

/** These members of a `Feature` follow from its tables. */
interface OfTables<State> {
  create(needed: NeededStates): State;
  save(state: State, writer: ByteWriter): void;
  slices(state: State): Slices;
  load(reader: ByteReader, needed: NeededStates): Loading<State>;
  due(state: State): number | undefined;
  undoLog(state: State): UndoLog;
  facts(state: State): readonly Fact[];
  noteAll(state: State): void;
}

const NO_FACTS: readonly Fact[] = [];

/** `create` makes the state with empty tables. */
export function ofTables<State extends TablesState>(create: (needed: NeededStates) => State): OfTables<State> {
  let names: ReadonlySet<string> | undefined;
  return {
    create: (needed) => followed(create(needed)),
    save({ singles = [], tables }, writer: ByteWriter) {
      for (const part of [...singles, ...tables]) part.save(writer);
    },
    slices: ({ singles = [], tables }): Slices =>
      savedTogether([savedAtOnce(singles), ...tables.map((table) => table.slices())]),
    *load(reader: ByteReader, needed): Loading<State> {
      const state = create(needed);
      for (const single of state.singles ?? []) single.load(reader);
      for (const table of state.tables) yield* table.load(reader);
      return followed(state);
    },
    due({ tables }) {
      let least: number | undefined;
      for (const { dueMs } of tables) if (dueMs !== undefined && dueMs < (least ?? Infinity)) least = dueMs;
      return least;
    },
    undoLog: ({ undoLog }) => undoLog,
    facts({ undoLog, tables }): readonly Fact[] {
      if (!undoLog.hasFollowed) return NO_FACTS;
      // The same for all states that it creates.
      names ??= new Set(tables.map(({ name }) => name));
      return factsOf(undoLog.take(names), tables);
    },
    noteAll({ tables }) {
      for (const table of tables) table.touchAll();
    },
  };
}

/** Begins the saved bytes if they end with later tables. It reads as an impossible count. */
const LATER_MARK: number = 2 ** 40;

/**
 * Adds tables to a released feature whose saved bytes begin with a count. They take no bytes while they're empty, so
 * a state that was saved without them still loads. To add more after a release, wrap the result with the next `round`.
 */
export function withLaterTables<State>(
  stored: OfTables<State>,
  laterOf: (state: State) => readonly Pick<Table, 'save' | 'slices' | 'load' | 'size'>[],
  round: number = 1,
): OfTables<State> {
  const mark = new ByteWriter().varint(LATER_MARK + round - 1).finish();
  const isUsed = (state: State): boolean => laterOf(state).some(({ size }) => size > 0);
  return {
    ...stored,
    save(state, writer) {
      if (!isUsed(state)) return stored.save(state, writer);
      stored.save(state, writer.raw(mark));
      for (const table of laterOf(state)) table.save(writer);
    },
    *slices(state) {
      if (!isUsed(state)) return yield* stored.slices(state);
      const later = laterOf(state).map((table) => table.slices());
      return [mark, ...(yield* savedTogether([stored.slices(state), ...later]))];
    },
    *load(reader, needed) {
      const hasLater = reader.skipIfNext(mark);
      const state = yield* stored.load(reader, needed) as Loading<State>;
      if (hasLater) for (const table of laterOf(state)) yield* table.load(reader);
      return state;
    },
  };
}

/** What the archive has of changed rows. */
export function factsOf(
  changed: readonly Changed[],
  tables: readonly Pick<Table, 'factOf' | 'name'>[],
): readonly Fact[] {
  const facts = new Array<Fact>(changed.length);
  let count = 0;
  for (let at = 0; at < changed.length; at++) {
    const { table, key, row } = changed[at] as Changed;
    let place = 0;
    while (place < tables.length && tables[place]?.name !== table) place += 1;
    const stored = tables[place];
    if (stored !== undefined) facts[count++] = stored.factOf(key, row);
  }
  if (count < facts.length) facts.length = count;
  return facts;
}

function* savedAtOnce(singles: Required<TablesState>['singles']): Slices {
  const writer = new ByteWriter();
  for (const single of singles) single.save(writer);
  return [writer.finish()];
}

function followed<State extends TablesState>(state: State): State {
  state.undoLog.follow();
  return state;
}

/** All tables that one call can change share one undo log. */
export function createTable<Columns extends Fields, Key extends keyof Columns>(
  plan: Plan<Columns, Key>,
  undoLog: UndoLog,
): Table<RowOf<Columns>, Extract<RowOf<Columns>[Key], Value>> {
  return new Table(plan as unknown as Plan<Fields>, undoLog);
}
