// Reads a change of the topology from its row in the audit log, and keeps only the fields that changed.
//
// `staff-history.ts` lists these changes among the calls of staff.
import { isDeepStrictEqual } from '../../adapters/node/same-value.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The author of the steps that nodes take by themselves. */
export const THE_WORLD = 'the world';
export const TOPOLOGY_CALL = 'topology.';

/** `args` has the new values of each part as JSON, with `null` for a removed part or field. */
export function topologyChangeIn(row: NonNullable<Fact['row']>): Readonly<Record<'call' | 'by' | 'args', string>> {
  const { by = THE_WORLD, change = 'step' } = fieldsIn(String(row['author']));
  const parts = JSON.parse(String(row['parts'])) as readonly [string, string | null, string | null][];
  const changed = parts.map(([key, before, after]) => {
    const [old, now] = [fieldsIn(before), fieldsIn(after)];
    const all = { ...old, ...now };
    const names = Object.keys(all).filter((name) => !isDeepStrictEqual(old[name], now[name]));
    const label = typeof all['name'] === 'string' && !key.endsWith(` ${all['name']}`) ? `${key} (${all['name']})` : key;
    return [label, after && Object.fromEntries(names.map((name) => [name, now[name] ?? null]))];
  });
  return { call: TOPOLOGY_CALL + String(change), by: String(by), args: JSON.stringify(Object.fromEntries(changed)) };
}

function fieldsIn(json: string | null): Fields {
  return json ? (JSON.parse(json) as Fields) : {};
}
