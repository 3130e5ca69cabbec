// Checks a new catalogue against the goods that players hold, and records it in the ledger.
//
// `parts.ts` calls it when a log is founded, and in the entry that changes the log's rules. So no command can come
// between the check and the change. Every shard checks its own goods.
import { CatalogueIndex, type ItemProp } from '../../wire/item-catalogue.ts';
import type { Form } from '../../wire/schema.ts';
import type { Feature } from '../feature.ts';
import { catalogueOf } from '../world-setup.ts';
import { ItemLedger } from './item-ledger.ts';
import { Ledger } from './ledger.ts';

/** A refusal names at most this many faults, so that it fits into an answer. */
const NAMED_MAX = 3;

interface HasState {
  readonly feature: Feature;
  readonly state: unknown;
}

export function recordCatalogue(parts: readonly HasState[]): void {
  const catalogue = catalogueOf(parts.map(({ feature }) => feature));
  if (catalogue === undefined) return;
  for (const { state } of parts) if (state instanceof ItemLedger) state.catalogue = new CatalogueIndex(catalogue);
}

/** Returns why a log with these parts can't change to the features `next`, or `undefined` if it can. */
export function catalogueRefusal(
  parts: readonly HasState[],
  next: readonly Pick<HasState, 'feature'>[],
): string | undefined {
  const ledger = parts.map(({ state }) => state).find((state) => state instanceof Ledger);
  if (ledger === undefined) return undefined;
  const catalogue = catalogueOf(next.map(({ feature }) => feature));
  if (catalogue === undefined) {
    if (!(ledger instanceof ItemLedger)) return undefined;
    return "this world has a catalogue, and can't go back to having none: keep holdings.with() in one of your features";
  }
  const after = new CatalogueIndex(catalogue);
  const faults = [...itemFaults(ledger, after), ...(ledger instanceof ItemLedger ? laterFaults(ledger, after) : [])];
  return faults.length === 0 ? undefined : faults.slice(0, NAMED_MAX).join('. ');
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

function laterFaults(ledger: ItemLedger, after: CatalogueIndex): readonly string[] {
  const before = ledger.catalogue;
  const stacks = kindsIn(before)
    .filter((kind) => ledger.stacks.minted(kind) > 0 && !after.isStack(kind))
    .map((kind) =>
      after.has(kind) ? `players hold stacks of "${kind}", so it must still stack: add a new kind` : dropped(kind),
    );
  const props = before.data.props.flatMap((prop, place) => propFault(prop, after.data.props[place]) ?? []);
  return [...stacks, ...props, ...slotFaults(ledger, after)];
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

function propFault({ name, form, initial }: ItemProp, next: ItemProp | undefined): string | undefined {
  if (next?.name !== name)
    return `the property "${name}" must keep its name and place: add new ones at the end of props`;
  if (!isWithin(form, next.form)) return `the property "${name}" must still allow all its values, with the same type`;
  if (next.initial === initial) return undefined;
  return `the property "${name}" must keep its default: write .default(${JSON.stringify(initial)})`;
}

/** Returns whether `next` reads every value of `form` from the same bytes. */
function isWithin(form: Form, next: Form): boolean {
  if (form.kind === 'optional') return next.kind === 'optional' && isWithin(form.of, next.of);
  if (form.kind === 'word') return next.kind === 'word' && form.words.every((word, at) => next.words[at] === word);
  if (form.kind !== 'integer' && form.kind !== 'text') return next.kind === form.kind;
  if (next.kind !== form.kind) return false;
  return next.min <= form.min && next.max >= form.max && next.min < 0 === form.min < 0;
}

function kindsIn({ data }: CatalogueIndex): readonly string[] {
  return [...data.kinds.map(({ kind }) => kind), ...data.currencies];
}

function dropped(kind: string): string {
  return `players still hold "${kind}": keep it in the catalogue`;
}
