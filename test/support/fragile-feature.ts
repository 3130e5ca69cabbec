// A feature of a studio's that changes all it can reach and then throws, in every way there is.
import { done } from '../../src/base/errors.ts';
import { playerId } from '../../src/base/id.ts';
import type { EventShape } from '../../src/wire/events/events.ts';
import { boolean, integer, list, nothing, object, oneOf, type Schema } from '../../src/wire/schema.ts';
import { command, type CommandContext, type Feature, query, taker } from '../../src/world/core/feature.ts';
import { Ledger } from '../../src/world/ledger/ledger.ts';
import { createTable } from '../../src/world/tables/of-tables.ts';
import { SingleRow } from '../../src/world/tables/single-row.ts';
import { UndoLog } from '../../src/world/tables/undo-log.ts';

export interface Fragile {
  readonly ledger: Ledger | undefined;
  readonly undoLog: UndoLog;
  readonly counts: Pick<Map<number, number>, 'get' | 'set' | 'has' | 'size' | 'values' | typeof Symbol.iterator>;
  /** `advance` throws while it is set. */
  isStuck: boolean;
}

const ways = [
  'not',
  'throw',
  'recurse',
  'answer-nothing',
  'answer-too-much',
  'answer-otherwise',
  'tell-nobody',
  'tell-too-much',
  'tell-in-circles',
  'emit-too-much',
  'emit-nowhere',
] as const;
export type Way = (typeof ways)[number];
export const faultyWays: readonly Way[] = ways.slice(1);

const count = integer(0, 1_000_000);
const counts = list(count, 3);
const text: Schema<readonly number[]> = list(count, 10_000);
export const poked: EventShape<number> = { name: 'fragile.poked', args: count };
const large: EventShape<readonly number[]> = { name: 'fragile.large', args: text };

interface FragileOptions {
  /** `holdings`: then it takes gold, too. */
  readonly needs?: boolean;
  readonly promise?: Feature['promise'];
  /** Its state is in tables, and undone by their undo log; else all states are loaded again when it throws. */
  readonly isLogged?: boolean;
}

/** Events of the number 13 are its bane. */
export function fragile({
  needs = false,
  promise = 'linearizable',
  isLogged = false,
}: FragileOptions = {}): Feature<Fragile> {
  const shape = {
    args: object({ key: count, how: oneOf(ways) }),
    value: object({ counts }),
    refusals: [],
  } as const;
  return {
    name: 'fragile',
    promise,
    version: 1,
    needs: needs ? ['holdings'] : [],
    commands: {
      add: command('player', shape, add),
      serve: command('operator', shape, add),
      stick: command('operator', { args: nothing, value: nothing, refusals: [] }, (state: Fragile) => {
        state.isStuck = !state.isStuck;
        return done(null);
      }),
    },
    queries: {
      look: query('player', { args: nothing, value: list(count, 1_000), refusals: [] }, (state: Fragile) => {
        if (state.counts.has(13)) throw new Error('thirteen');
        return done([...state.counts.values()]);
      }),
      audit: query('operator', { args: nothing, value: nothing, refusals: [] }, () => {
        throw new Error('nobody counts');
      }),
    },
    events: [
      taker(poked, (state: Fragile, key, { chance, tell }) => {
        state.counts.set(key, 1);
        tell(playerId(1), 'fragile.poked', chance?.int(0, 1_000));
        if (key === 13) throw new Error('thirteen');
      }),
    ],
    create: (needed) => emptyState(needed, isLogged),
    ...(isLogged ? { undoLog: ({ undoLog }) => undoLog } : {}),
    advance(state, nowMs) {
      if (!state.isStuck) return;
      state.counts.set(nowMs % 1_000, 1);
      throw new Error('stuck');
    },
    save({ counts: saved, isStuck }, writer) {
      writer.u8(isStuck ? 1 : 0).varint(saved.size);
      for (const [key, times] of saved) writer.varint(key).varint(times);
    },
    *load(reader, needed) {
      const state = emptyState(needed, isLogged);
      state.isStuck = reader.u8() === 1;
      for (let left = reader.varint(); left > 0; left--) state.counts.set(reader.varint(), reader.varint());
      return state;
    },
  };
}

function emptyState(needed: ReadonlyMap<string, unknown>, isLogged: boolean): Fragile {
  const holdings = needed.get('holdings');
  const ledger = holdings instanceof Ledger ? holdings : undefined;
  const undoLog = new UndoLog();
  return isLogged ? inTables(ledger, undoLog) : { ledger, undoLog, counts: new Map(), isStuck: false };
}

function inTables(ledger: Ledger | undefined, undoLog: UndoLog): Fragile {
  const counts = createTable({ name: 'counts', columns: { key: count, times: count }, key: 'key' }, undoLog);
  const mood = new SingleRow({ name: 'mood', columns: { isStuck: boolean() }, first: { isStuck: false } }, undoLog);
  return {
    ledger,
    undoLog,
    counts: {
      get: (key) => counts.get(key)?.times,
      set(key, times) {
        if (counts.has(key)) counts.update(key, { times });
        else counts.insert({ key, times });
        return this as Map<number, number>;
      },
      has: (key) => counts.has(key),
      get size() {
        return counts.size;
      },
      values: () => Array.from(counts, ({ times }) => times).values(),
      [Symbol.iterator]: () => Array.from(counts, ({ key, times }): [number, number] => [key, times]).values(),
    },
    get isStuck() {
      return mood.get().isStuck;
    },
    set isStuck(isStuck) {
      mood.update({ isStuck });
    },
  };
}

function add(
  state: Fragile,
  { key, how }: { readonly key: number; readonly how: Way },
  context: CommandContext,
): ReturnType<typeof done<{ readonly counts: readonly number[] }>> {
  state.counts.set(key, (state.counts.get(key) ?? 0) + 1);
  const holder = state.ledger?.holder(1);
  if (state.ledger !== undefined && holder !== undefined) state.ledger.move(holder.gold, state.ledger.mint, 1);
  context.tell(playerId(1), 'fragile.added', key);
  context.emit(poked, key, { to: 2, keep: 'always' });
  const wrong = fail(how, context);
  return done({ counts: (wrong ?? [state.counts.size]) as readonly number[] });
}

function fail(how: Way, { tell, emit }: CommandContext): unknown {
  const circle: { own?: unknown } = {};
  circle.own = circle;
  switch (how) {
    case 'not':
      return undefined;
    case 'throw':
      throw new Error('as asked');
    case 'recurse':
      return [fail(how, { tell, emit } as CommandContext)];
    case 'answer-nothing':
      return {};
    case 'answer-too-much':
      return [1, 2, 3, 4];
    case 'answer-otherwise':
      return [1.5];
    case 'tell-nobody':
      return tell(playerId(Number.NaN), 'fragile.added', 1);
    case 'tell-too-much':
      return tell(playerId(1), 'fragile.added', 'x'.repeat(70_000));
    case 'tell-in-circles':
      return tell(playerId(1), 'fragile.added', circle);
    case 'emit-too-much':
      return emit(large, new Array<number>(9_000).fill(1), { to: 2, keep: 'always' });
    case 'emit-nowhere':
      return emit(poked, 1, { to: 1.5, keep: 'always' });
  }
}
