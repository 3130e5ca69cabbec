// Answers staff's `rows-of` and `row-counts` from all shards, for a feature with owned tables. It also joins the
// lists of bags, which realms keep in their own shards.
//
// Gateways and `simulate` ask it. Each shard answers at its own moment, and none has a slot that is between two shards.
// Invariant: a gateway's answer is exact, or has the field `incomplete`.
import { done, type Outcome } from '../../base/errors.ts';
import { serviceQuery } from '../../wire/calls/command.ts';
import { SHOWN_ROWS } from '../../wire/calls/world-description.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { FIND_ROWS, findRows, type LogRows } from '../../wire/staff/row-search.ts';
import { compoundKey } from '../../world/tables/compound-key.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { NamedCall } from '../../world/core/named-calls.ts';
import { awaitsRows, type LogTraffic } from './table-search.ts';
import { BAGS_PER_PAGE } from '../../wire/economy/bags.ts';
import { GOODS } from '../../wire/economy/orders.ts';

/** Busy shards never rest, so the answer then comes with a warning. */
const LOOKS_MAX = 3;
/** It names both a query and its table. */
const ABANDONED = `${GOODS}.abandoned`;
const INCOMPLETE = 'Rows kept moving between shards, so this answer may miss some, or count them twice.';

export interface ShardReads {
  readonly shards: readonly number[];
  /** Sends the query to one shard. */
  ask(log: number): Promise<Outcome<unknown>>;
  /** Sends a `$find-rows` to one shard. `simulate` has no such call. */
  search?(log: number, body: Uint8Array): Promise<Outcome<unknown>>;
}

type Merged = Outcome<unknown> & Pick<StaffAnswer, 'incomplete'>;
/** Each look has one value for each shard. */
type Merge = (looks: readonly (readonly unknown[])[]) => unknown;

/** Returns `undefined` if the hub alone has the answer. */
export function readOwnedRows(
  call: Pick<NamedCall, 'name' | 'feature'>,
  args: unknown,
  reads: ShardReads,
): Promise<Merged> | undefined {
  const { name, slots, shownTables = {} } = call.feature;
  if (reads.shards.length === 0 || slots === undefined || slots.owned.length === 0) return undefined;
  const anyTable = `${name}.${Object.keys(shownTables)[0]}`;
  if (call.name.endsWith('.row-counts')) return merged(reads, anyTable, (looks) => summed(looks.at(-1) ?? []));
  if (!call.name.endsWith('.rows-of')) return undefined;
  const { table, max } = Object(args) as { readonly table: string; readonly max: number | null };
  if (!slots.owned.includes(`${name}.${table}`)) return undefined;
  const key = shownTables[table]?.key ?? [];
  // A later look finds the slots that were under way during an earlier one.
  return merged(reads, anyTable, (looks) => {
    const rows = new Map((looks as readonly AnyRow[][][]).flat(2).map((row) => [compoundKey(row, key), row]));
    return [...rows.keys()]
      .toSorted()
      .slice(0, max ?? SHOWN_ROWS)
      .map((each) => rows.get(each));
  });
}

/** `shards` are those that keep bags. Returns `undefined` if the hub alone has the answer. */
export function readBagLists({ name }: Pick<NamedCall, 'name'>, reads: ShardReads): Promise<Merged> | undefined {
  if (reads.shards.length < 2 || (name !== 'holdings.bags' && name !== ABANDONED)) return undefined;
  return merged(reads, ABANDONED, (looks) => {
    const rows = new Map((looks as readonly { readonly bag: number }[][][]).flat(2).map((row) => [row.bag, row]));
    return [...rows.values()].toSorted((one, other) => one.bag - other.bag).slice(0, BAGS_PER_PAGE);
  });
}

async function merged(reads: ShardReads, table: string, merge: Merge): Promise<Merged> {
  const looks: (readonly unknown[])[] = [];
  let before = await trafficIn(reads, table);
  while (looks.length < LOOKS_MAX) {
    const values: unknown[] = [];
    for (const outcome of await Promise.all(reads.shards.map((log) => reads.ask(log)))) {
      if (outcome.kind !== 'done') return outcome;
      values.push(outcome.value);
    }
    const after = await trafficIn(reads, table);
    // No row has moved if all that was sent by the end had arrived before the start.
    if (after !== undefined && before?.every((each) => !awaitsRows(each, after)) === true) return done(merge([values]));
    looks.push(values);
    before = after;
  }
  return { ...done(merge(looks)), ...(reads.search && { incomplete: INCOMPLETE }) };
}

/** Any search reports its log's traffic. Returns `undefined` unless all shards answer. */
async function trafficIn({ shards, search }: ShardReads, of: string): Promise<readonly LogTraffic[] | undefined> {
  const wanted = { of, where: null, after: null, max: 1, hidden: null };
  const body = serviceQuery({ name: FIND_ROWS, shape: findRows }, wanted);
  const answers = shards.map(async (number) => {
    const outcome = await search?.(number, body);
    return outcome?.kind === 'done' ? { number, traffic: (outcome.value as LogRows).traffic } : undefined;
  });
  const all = await Promise.all(answers);
  return all.every((each) => each !== undefined) ? all : undefined;
}

function summed(values: readonly unknown[]): unknown {
  const all = (values as readonly Readonly<Record<string, number>>[]).flatMap((counts) => Object.entries(counts));
  const sums = new Map<string, number>();
  for (const [table, count] of all) sums.set(table, (sums.get(table) ?? 0) + count);
  return Object.fromEntries(sums);
}
