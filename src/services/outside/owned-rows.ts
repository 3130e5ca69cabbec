// Answers staff's `rows-of` and `row-counts` from all shards, for a feature with owned tables.
//
// Gateways and `simulate` ask it. Each shard answers at its own moment, and none has a slot that is between two shards.
import { done, type Outcome } from '../../base/errors.ts';
import { SHOWN_ROWS } from '../../wire/calls/world-description.ts';
import { compoundKey } from '../../world/tables/compound-key.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { NamedCall } from '../../world/named-calls.ts';

type Merge = (values: readonly unknown[]) => unknown;

/** `ask` sends the query to one shard. Returns `undefined` if the hub alone has the answer. */
export function readOwnedRows(
  call: Pick<NamedCall, 'name' | 'feature'>,
  args: unknown,
  shards: readonly number[],
  ask: (log: number) => Promise<Outcome<unknown>>,
): Promise<Outcome<unknown>> | undefined {
  const { name, slots, shownTables } = call.feature;
  if (shards.length === 0 || slots === undefined || slots.owned.length === 0) return undefined;
  if (call.name.endsWith('.row-counts')) return merged([shards], ask, summed);
  if (!call.name.endsWith('.rows-of')) return undefined;
  const { table, max } = Object(args) as { readonly table: string; readonly max: number | null };
  if (!slots.owned.includes(`${name}.${table}`)) return undefined;
  const key = shownTables?.[table]?.key ?? [];
  // The second round finds the slots that were under way during the first.
  return merged([shards, shards], ask, (pages) => {
    const rows = new Map((pages as readonly AnyRow[][]).flat().map((row) => [compoundKey(row, key), row]));
    return [...rows.keys()]
      .toSorted()
      .slice(0, max ?? SHOWN_ROWS)
      .map((each) => rows.get(each));
  });
}

async function merged(
  rounds: readonly (readonly number[])[],
  ask: (log: number) => Promise<Outcome<unknown>>,
  merge: Merge,
): Promise<Outcome<unknown>> {
  const values: unknown[] = [];
  for (const logs of rounds) {
    for (const outcome of await Promise.all(logs.map(ask))) {
      if (outcome.kind !== 'done') return outcome;
      values.push(outcome.value);
    }
  }
  return done(merge(values));
}

function summed(values: readonly unknown[]): unknown {
  const all = (values as readonly Readonly<Record<string, number>>[]).flatMap((counts) => Object.entries(counts));
  const sums = new Map<string, number>();
  for (const [table, count] of all) sums.set(table, (sums.get(table) ?? 0) + count);
  return Object.fromEntries(sums);
}
