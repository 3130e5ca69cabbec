// Checks a new catalogue against the goods that players hold, and records it in the ledger.
//
// `next-features.ts` calls it when a log is founded, and in the entry that changes the log's rules. So no command
// can come between the check and the change.
//
// Shards must all take a catalogue or all refuse it, so they don't look at their goods. The trial before a publish does.
// Goods that a player gets after that trial stay theirs, like goods of a kind that no catalogue lists.
import { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { HUB_MARK, SHARDS } from '../../wire/economy/journeys.ts';
import type { FeatureRegistry } from '../core/feature-versions.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { catalogueOf } from '../core/world-setup.ts';
import { ItemLedger } from './item-ledger.ts';
import { Ledger } from './ledger.ts';
import { allows, narrowedProps, propFaults, withStoredProps } from './changed-props.ts';

/** A refusal names at most this many faults, so that it fits into an answer. */
const NAMED_MAX = 3;

interface HasState {
  readonly feature: Feature;
  readonly state: unknown;
}

/** A part of `Shards`, which depends on the ledger. A studio's older feature of that name lacks it. */
interface ShardsState {
  readonly tables?: { readonly homes?: { readonly size: number } };
}

export function recordCatalogue(parts: readonly HasState[]): void {
  const catalogue = catalogueOf(parts.map(({ feature }) => feature));
  if (catalogue === undefined) return;
  for (const { state } of parts) {
    if (state instanceof ItemLedger)
      state.catalogue = new CatalogueIndex(withStoredProps(state.catalogue.data, catalogue));
  }
}

/**
 * Returns why a log with these parts can't change to the features `next`, or `undefined` if it can. A trial passes no
 * `here`, and so checks a shard's goods too.
 */
export function catalogueRefusal(
  parts: readonly HasState[],
  next: readonly Pick<HasState, 'feature'>[],
  here?: Surroundings,
): string | undefined {
  const ledger = parts.map(({ state }) => state).find((state) => state instanceof Ledger);
  if (ledger === undefined) return undefined;
  const catalogue = catalogueOf(next.map(({ feature }) => feature));
  if (catalogue === undefined) {
    if (!(ledger instanceof ItemLedger)) return undefined;
    return "this world has a catalogue, and can't go back to having none: keep holdings.with() in one of your features";
  }
  const after = new CatalogueIndex(catalogue);
  const props = ledger instanceof ItemLedger ? propFaults(ledger.catalogue.data, catalogue) : [];
  const isAmongShards = here !== undefined && hasOtherShards(parts, here);
  const faults = isAmongShards
    ? props
    : [...itemFaults(ledger, after), ...(ledger instanceof ItemLedger ? laterFaults(ledger, after, props) : [])];
  const more = faults.length > NAMED_MAX ? ` (and ${faults.length - NAMED_MAX} more)` : '';
  return faults.length === 0 ? undefined : faults.slice(0, NAMED_MAX).join('. ') + more;
}

/** A shard takes a catalogue whatever its players hold, so the trials of `publish` and `game.publish` check that. */
export function trialRefusal(parts: readonly HasState[], { wanted = [], find }: FeatureRegistry): string | undefined {
  const next = wanted.flatMap((each) => find(each) ?? []).map((feature) => ({ feature }));
  return catalogueRefusal(parts, next);
}

/** The hub goes by its mark and its players' homes, because a replay may have a topology with more shards. */
export function hasOtherShards(parts: readonly HasState[], { shard = 0 }: Surroundings): boolean {
  const shards = parts.find(({ feature }) => feature.name === SHARDS)?.state as ShardsState | undefined;
  return shard > 0 || (shards?.tables?.homes?.size ?? 0) > 0 || parts.some(({ feature }) => feature.name === HUB_MARK);
}

/** Items of a kind that no catalogue has listed may stay, because an older world can hold any text as a kind. */
function itemFaults(ledger: Ledger, after: CatalogueIndex): readonly string[] {
  const before = ledger instanceof ItemLedger ? ledger.catalogue : undefined;
  const lost = new Set([
    ...kindsIn(after).filter((kind) => after.isStack(kind) && before?.isStack(kind) !== true),
    ...(before === undefined ? [] : kindsIn(before).filter((kind) => before.isItem(kind) && !after.has(kind))),
  ]);
  // Most changes lose no kind, and need no look at the items.
  if (lost.size === 0) return [];
  const held = new Set<string>();
  for (const { kind } of ledger.allItems()) if (lost.has(kind)) held.add(kind);
  return [...held].map((kind) =>
    after.has(kind) ? `players hold numbered items of "${kind}", so it can't stack: add a new kind` : dropped(kind),
  );
}

function laterFaults(ledger: ItemLedger, after: CatalogueIndex, props: readonly string[]): readonly string[] {
  const before = ledger.catalogue;
  const stacks = kindsIn(before)
    // A stack that an earlier change has left over must not block every later one.
    .filter((kind) => before.isStack(kind) || !after.has(kind))
    .filter((kind) => ledger.stacks.minted(kind) > 0 && !after.isStack(kind))
    .map((kind) =>
      after.has(kind) ? `players hold stacks of "${kind}", so it must still stack: add a new kind` : dropped(kind),
    );
  return [...stacks, ...(props.length > 0 ? props : valueFaults(ledger, after)), ...slotFaults(ledger, after)];
}

function valueFaults(ledger: ItemLedger, after: CatalogueIndex): readonly string[] {
  return narrowedProps(ledger.catalogue.data, after.data).flatMap(({ name, form }) => {
    for (const { id } of ledger.allItems()) {
      const value = ledger.propsOf(id, ledger.catalogue.stored)[name];
      if (!allows(form, value))
        return `item ${id} has ${JSON.stringify(value)}, so the property "${name}" must still allow that`;
    }
    return [];
  });
}

function slotFaults({ catalogue: before, equipment, rows }: ItemLedger, after: CatalogueIndex): readonly string[] {
  const isMoved = ({ kind, slot }: { kind: string; slot: string | null }): boolean =>
    slot !== null && after.isItem(kind) && after.slotOf(kind) !== slot;
  const moved = new Set(before.data.kinds.filter(isMoved).map(({ kind }) => kind));
  if (moved.size === 0) return [];
  const worn = new Set(Array.from(equipment.table, ({ item }) => rows.item(item)?.kind ?? ''));
  return [...worn]
    .filter((kind) => moved.has(kind))
    .map((kind) => `players wear "${kind}", so it must keep the slot "${before.slotOf(kind)}"`);
}

function kindsIn({ data }: CatalogueIndex): readonly string[] {
  return [...data.kinds.map(({ kind }) => kind), ...data.currencies];
}

function dropped(kind: string): string {
  return `players still hold "${kind}": keep it in the catalogue`;
}
