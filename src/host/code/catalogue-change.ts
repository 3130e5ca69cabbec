// Tells the operator which kinds of goods a change adds or drops.
//
// `publish` prints it among the changes.
import type { Feature } from '../../world/feature.ts';
import { catalogueOf } from '../../world/world-setup.ts';
import { grouped } from '../lines.ts';

/** A first catalogue can have thousands of kinds. */
const KINDS_SHOWN_MAX = 10;

/** Returns a line for the added kinds and currencies, and one for the dropped ones, if there are any. */
export function catalogueLines(before: readonly Feature[], after: readonly Feature[]): readonly string[] {
  const [from, to] = [kindsIn(before), kindsIn(after)];
  return [...kindsLine('adds', [...to.difference(from)]), ...kindsLine('drops', [...from.difference(to)])];
}

function kindsIn(features: readonly Feature[]): ReadonlySet<string> {
  const { kinds = [], currencies = [] } = catalogueOf(features) ?? {};
  return new Set([...kinds.map(({ kind }) => kind), ...currencies]);
}

function kindsLine(verb: string, kinds: readonly string[]): readonly string[] {
  const shown = kinds.slice(0, KINDS_SHOWN_MAX).map((kind) => JSON.stringify(kind));
  const more = kinds.length > shown.length ? ` and ${grouped(kinds.length - shown.length)} more` : '';
  return kinds.length === 0 ? [] : [`the catalogue ${verb} ${shown.join(', ')}${more}`];
}
