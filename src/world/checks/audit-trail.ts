// Follows the audit logs of an economy with a catalogue, and compares the result with its ledgers.
//
// `economy-replay.ts` feeds it. It finds goods that changed past the ledger's methods, even if all sums still balance.
import { type AuditLine, type Fact, linesByCause, type Move } from '../../wire/staff/audit-log.ts';
import { PROPS_FACT, SLOTS_FACT } from '../../wire/economy/goods.ts';
import type { Props } from '../../wire/economy/item-catalogue.ts';
import type { ItemLedger } from '../ledger/item-ledger.ts';

/** Counts what happened to goods. An item counts once, however often it travels between shards. */
export interface GoodsActivity {
  readonly itemsCreated: number;
  readonly itemsWithProps: number;
  readonly itemsEquipped: number;
  /** Counts the stacks that each call gave to another player or set aside. */
  readonly stacksMovedBy: Readonly<Record<string, number>>;
}

/** What the audit log of one shard says that the shard holds. */
interface Followed {
  /** Has free and locked amounts together, by `stackName`. */
  readonly stacks: Map<string, number>;
  readonly owners: Map<string, number>;
  readonly slots: Map<string, string>;
}

export class AuditTrail {
  readonly #logs = new Map<string, Followed>();
  /** Properties aren't noted when an item travels, so all shards share these. */
  readonly #props = new Map<number, Props>();
  readonly #created = new Set<number>();
  readonly #equipped = new Set<number>();
  readonly #stacksMovedBy: Record<string, number> = {};

  get activity(): GoodsActivity {
    return {
      itemsCreated: this.#created.size,
      itemsWithProps: this.#props.size,
      itemsEquipped: this.#equipped.size,
      stacksMovedBy: { ...this.#stacksMovedBy },
    };
  }

  follow(log: string, line: AuditLine): void {
    const followed = this.#of(log);
    for (const { call, moves } of linesByCause(line)) for (const move of moves) this.#move(followed, move, call);
    for (const fact of line.facts ?? []) this.#note(followed, fact);
  }

  /** Returns a sentence for each thing that the ledger holds otherwise than its audit log says. */
  differences(log: string, ledger: ItemLedger): readonly string[] {
    const { stacks, owners, slots } = this.#of(log);
    const items = [...ledger.allItems()];
    const held = Array.from(ledger.stacks.all(), (row) => [stackName(row.player, row.kind), row.count + row.locked]);
    const worn = Array.from(ledger.equipment.table, ({ item, slot }) => [slotName(item), slot] as const);
    const props = items.flatMap(({ id }) => {
      const noted = JSON.stringify({ ...ledger.catalogue.stored.unpack(''), ...this.#props.get(id) });
      const kept = JSON.stringify(ledger.propsOf(id, ledger.catalogue.stored));
      return noted === kept ? [] : [difference(`the properties of item ${id}`, kept, noted)];
    });
    return [
      ...differing(new Map(held as [string, number][]), stacks),
      ...differing(new Map(items.map(({ id, owner }) => [ownerName(id), owner])), owners),
      ...differing(new Map(worn), slots),
      ...props,
    ];
  }

  #of(log: string): Followed {
    const followed = this.#logs.get(log) ?? { stacks: new Map(), owners: new Map(), slots: new Map() };
    this.#logs.set(log, followed);
    return followed;
  }

  #move({ stacks, owners }: Followed, move: Move, call: string): void {
    const { from, to, isLocked } = move;
    if ('item' in move) {
      this.#created.add(move.item);
      if (to === 0) owners.delete(ownerName(move.item));
      else owners.set(ownerName(move.item), to);
    }
    if (!('count' in move)) return;
    if (from > 0) add(stacks, stackName(from, move.kind), -move.count);
    if (to > 0) add(stacks, stackName(to, move.kind), move.count);
    if (from > 0 && to > 0 && (from !== to || isLocked))
      this.#stacksMovedBy[call] = (this.#stacksMovedBy[call] ?? 0) + 1;
  }

  #note({ slots }: Followed, { of, key, row }: Fact): void {
    const item = Number(key);
    if (of === PROPS_FACT && row !== null) this.#props.set(item, JSON.parse(String(row['props'])) as Props);
    if (of !== SLOTS_FACT) return;
    if (row === null) return void slots.delete(slotName(item));
    slots.set(slotName(item), String(row['slot']));
    this.#equipped.add(item);
  }
}

function add(counts: Map<string, number>, name: string, more: number): void {
  const count = (counts.get(name) ?? 0) + more;
  if (count === 0) counts.delete(name);
  else counts.set(name, count);
}

function differing<Value>(kept: ReadonlyMap<string, Value>, noted: ReadonlyMap<string, Value>): readonly string[] {
  return [...new Set([...kept.keys(), ...noted.keys()])]
    .filter((name) => kept.get(name) !== noted.get(name))
    .map((name) => difference(name, String(kept.get(name) ?? 'none'), String(noted.get(name) ?? 'none')));
}

function difference(what: string, kept: string, noted: string): string {
  return `${what}: the ledger has ${kept}, and the audit log ${noted}`;
}

function stackName(player: number, kind: string): string {
  return `"${kind}" of player ${player}`;
}

function ownerName(item: number): string {
  return `the owner of item ${item}`;
}

function slotName(item: number): string {
  return `the slot of item ${item}`;
}
