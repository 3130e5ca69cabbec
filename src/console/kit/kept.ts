// Keeps values through a reload of this tab. The browser forgets them when the tab closes.
//
// Each value belongs to one person, because a colleague may sign in here next.
import { parseJson } from '../../base/typed-amounts.ts';
import { me, world } from './server.ts';

/** Only this page writes the values, so they have the type that they were kept with. */
export function readKept<Value>(name: string): Value | undefined {
  return parseJson(sessionStorage.getItem(keyOf(name)) ?? '') as Value | undefined;
}

/** `undefined` removes the value. */
export function keep(name: string, value: unknown): void {
  if (value === undefined) sessionStorage.removeItem(keyOf(name));
  else sessionStorage.setItem(keyOf(name), JSON.stringify(value));
}

function keyOf(name: string): string {
  return JSON.stringify([world().name, me().name, name]);
}
