// Lists the calls that the dashboard's own player must name to their client.
import type { OwnCalls } from '../wire/calls/feature-calls.ts';
import { stockCalls } from '../wire/calls/stock-facts.ts';
import type { CallFacts } from '../wire/page/watch.ts';

/** The calls that the page's client has to be told of: a studio's, and those of later stock features. */
export function callsToName(calls: readonly CallFacts[]): OwnCalls {
  const told = calls.filter(({ name, isOwn }) => isOwn || !stockCalls.has(name));
  return Object.fromEntries(told.map(({ name, ...call }) => [name, call]));
}
