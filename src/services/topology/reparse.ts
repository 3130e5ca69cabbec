// Parses a changed topology, and keeps the nodes, logs and tiles that were parsed before.
//
// Every node does this at every change, which alters only a few of up to 100,000 items.
import { InvalidInputError } from '../../base/errors.ts';
import { isFields, LONG_LISTS, wasParsedIn } from './growth-fields.ts';
import { parseTopology, type Topology } from './topology.ts';

/** Gives the same result as `parseTopology`, and throws the same errors. */
export function reparseTopology(input: unknown): Topology {
  if (!isFields(input)) return parseTopology(input);
  const lists = [...LONG_LISTS].flatMap(([name, max]) => {
    const items: unknown = input[name];
    if (!Array.isArray(items) || items.length > max) return [];
    return { name, items: items as unknown[], fresh: items.filter((item) => !wasParsedIn(name, item)) };
  });
  try {
    const parsed = parseTopology({ ...input, ...Object.fromEntries(lists.map(({ name, fresh }) => [name, fresh])) });
    const whole = lists.map(({ name, items, fresh }) => {
      let next = 0;
      return [name, items.map((item) => (item === fresh[next] ? parsed[name]?.[next++] : item))];
    });
    return { ...parsed, ...Object.fromEntries(whole) };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    // The message must name the item's true place.
    return parseTopology(input);
  }
}
