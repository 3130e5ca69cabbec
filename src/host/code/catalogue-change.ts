// Tells the operator how a change alters the catalogue, and which goods would prevent a rollback.
//
// `publish` prints it among the changes, and in its JSON.
import { type Catalogue, CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import type { Feature } from '../../world/core/feature.ts';
import { narrowedProps } from '../../world/ledger/changed-props.ts';
import { catalogueOf } from '../../world/core/world-setup.ts';
import { grouped } from '../core/lines.ts';

/** A first catalogue can have thousands of kinds. */
const NAMES_SHOWN_MAX = 10;

interface ChangedNames {
  readonly added: readonly string[];
  readonly changed: readonly string[];
  readonly removed: readonly string[];
}

export interface CatalogueChanges {
  /** Currencies count as kinds. */
  readonly kinds: ChangedNames;
  readonly props: ChangedNames;
  /** It's absent unless the size of the bag changes. */
  readonly bag?: { readonly from: number; readonly to: number };
}

export function catalogueChanges(before: readonly Feature[], after: readonly Feature[]): CatalogueChanges {
  const [from, to] = [catalogueOf(before), catalogueOf(after)];
  const bag = from && to && from.bag !== to.bag ? { bag: { from: from.bag, to: to.bag } } : {};
  return { kinds: changedNames(kindsIn(from), kindsIn(to)), props: changedNames(propsIn(from), propsIn(to)), ...bag };
}

/** Returns no line if the catalogue stays the same. */
export function catalogueLines(before: readonly Feature[], after: readonly Feature[]): readonly string[] {
  const { kinds, props, bag } = catalogueChanges(before, after);
  return [
    ...lineOf('the catalogue adds', kinds.added),
    ...lineOf('the catalogue changes', kinds.changed),
    ...lineOf('the catalogue drops', kinds.removed),
    ...props.added.map((name) => `items get the property "${name}"`),
    ...props.changed.map((name) => `the property "${name}" changes`),
    ...props.removed.map((name) => `the property "${name}" is hidden. Items keep its values in case you add it back`),
    ...(bag === undefined ? [] : [`a bag goes from ${bag.from} to ${bag.to} places`]),
  ];
}

/** Returns a clause for each state of players' goods in which the catalogue of `before` can't return. */
export function catalogueObstacles(before: readonly Feature[], after: readonly Feature[]): readonly string[] {
  const [from, to] = [before, after].map(catalogueOf).map((each) => each && new CatalogueIndex(each));
  if (from === undefined || to === undefined) return [];
  const { added, changed } = catalogueChanges(before, after).kinds;
  const restacked = changed.filter((kind) => from.isStack(kind) !== to.isStack(kind));
  const moved = changed.filter((kind) => ![undefined, from.slotOf(kind)].includes(to.slotOf(kind)));
  return [
    ...lineOf('a player holds', [...added, ...restacked]),
    ...lineOf('a player wears', moved),
    ...narrowedProps(to.data, from.data).map(({ name }) => `an item has one of the new values of "${name}"`),
  ];
}

/** Each name has a text that differs if the definition does. */
type Definitions = ReadonlyMap<string, string>;

function kindsIn(catalogue: Catalogue | undefined): Definitions {
  const { kinds = [], currencies = [] } = catalogue ?? {};
  return new Map([
    ...kinds.map((each) => [each.kind, JSON.stringify(each)] as const),
    ...currencies.map((name) => [name, 'currency'] as const),
  ]);
}

function propsIn(catalogue: Catalogue | undefined): Definitions {
  return new Map(catalogue?.props.map((each) => [each.name, JSON.stringify(each)]));
}

function changedNames(from: Definitions, to: Definitions): ChangedNames {
  return {
    added: [...to.keys()].filter((name) => !from.has(name)),
    changed: [...to.keys()].filter((name) => from.has(name) && from.get(name) !== to.get(name)),
    removed: [...from.keys()].filter((name) => !to.has(name)),
  };
}

function lineOf(start: string, names: readonly string[]): readonly string[] {
  const shown = names.slice(0, NAMES_SHOWN_MAX).map((name) => JSON.stringify(name));
  const more = names.length > shown.length ? ` and ${grouped(names.length - shown.length)} more` : '';
  return names.length === 0 ? [] : [`${start} ${shown.join(', ')}${more}`];
}
