// Follows the audit logs of an economy with a catalogue, and compares the result with its ledgers.
//
// `economy-replay.ts` feeds it. It finds goods that changed past the ledger's methods, even if all sums still balance.
import { type AuditLine, type Fact, linesByCause, type Move } from '../../wire/staff/audit-log.ts';
import { PROPS_FACT, SLOTS_FACT } from '../../wire/economy/goods.ts';
import type { Props } from '../../wire/economy/item-catalogue.ts';
import type { ItemLedger } from '../ledger/item-ledger.ts';
import { HOMES_FACT } from '../../wire/economy/homes.ts';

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
  /** Holds the lines of each log from its first slot on. They only make sense together, sorted by time. */
  readonly #ofHomes = new Map<string, AuditLine[]>();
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
    for (const { call, moves } of linesByCause(line)) for (const move of moves) this.#count(move, call);
    if (line.facts?.some(({ of }) => of === HOMES_FACT) === true) this.#ofHomes.set(log, []);
    const later = this.#ofHomes.get(log);
    if (later === undefined) this.#apply(this.#of(log), line);
    else later.push(line);
  }

  /** Compares all shards of an economy with homes at once. It leaves out the slots that are between two of them. */
  differencesOfHomes(ledgers: readonly ItemLedger[]): readonly string[] {
    const logs = [...this.#logs.values()];
    const all: Followed = {
      stacks: summed(logs.flatMap(({ stacks }) => [...stacks])),
      owners: new Map(logs.flatMap(({ owners }) => [...owners])),
      slots: new Map(logs.flatMap(({ slots }) => [...slots])),
    };
    for (const line of [...this.#ofHomes.values()].flat().sort((a, b) => a.atMs - b.atMs)) this.#apply(all, line);
    return this.#compare(all, ledgers, (player) =>
      ledgers.some(({ guard }) => guard?.holds(player) && !guard.hasStaked(player)),
    );
  }

  /** Returns a sentence for each thing that the ledger holds otherwise than its audit log says. */
  differences(log: string, ledger: ItemLedger): readonly string[] {
    return this.#compare(this.#of(log), [ledger], () => true);
  }

  #compare(
    { stacks, owners, slots }: Followed,
    ledgers: readonly ItemLedger[],
    counts: (player: number) => boolean,
  ): string[] {
    const items = ledgers.flatMap((ledger) => Array.from(ledger.allItems(), (item) => ({ ...item, ledger })));
    const rows = ledgers.flatMap((ledger) => [...ledger.stacks.all()]);
    const held = summed(rows.map((row) => [stackName(row.player, row.kind), row.count + row.locked]));
    const worn = ledgers.flatMap(({ equipment }) => [...equipment.table]);
    const props = items.flatMap(({ id, ledger }) => {
      const noted = JSON.stringify({ ...ledger.catalogue.stored.unpack(''), ...this.#props.get(id) });
      const kept = JSON.stringify(ledger.propsOf(id, ledger.catalogue.stored));
      return noted === kept ? [] : [difference(`the properties of item ${id}`, kept, noted)];
    });
    const countsItem = (id: number): boolean => counts(owners.get(ownerName(id)) ?? 0);
    return [
      ...differing(held, stacks, counts),
      ...differing(new Map(items.map(({ id, owner }) => [ownerName(id), owner])), owners, countsItem),
      ...differing(new Map(worn.map(({ item, slot }) => [slotName(item), slot])), slots, countsItem),
      ...props,
    ];
  }

  #of(log: string): Followed {
    const followed = this.#logs.get(log) ?? { stacks: new Map(), owners: new Map(), slots: new Map() };
    this.#logs.set(log, followed);
    return followed;
  }

  #apply(followed: Followed, { moves, facts = [] }: AuditLine): void {
    for (const move of moves) this.#move(followed, move);
    for (const fact of facts) this.#note(followed, fact);
  }

  #move({ stacks, owners }: Followed, move: Move): void {
    const { from, to } = move;
    if ('item' in move) {
      if (to === 0) owners.delete(ownerName(move.item));
      else owners.set(ownerName(move.item), to);
    }
    if (!('count' in move)) return;
    if (from > 0) add(stacks, stackName(from, move.kind), -move.count);
    if (to > 0) add(stacks, stackName(to, move.kind), move.count);
  }

  #count(move: Move, call: string): void {
    const { from, to, isLocked } = move;
    if ('item' in move) this.#created.add(move.item);
    if ('count' in move && from > 0 && to > 0 && (from !== to || isLocked))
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

function summed(parts: readonly (readonly [string, number])[]): Map<string, number> {
  const sums = new Map<string, number>();
  for (const [name, count] of parts) add(sums, name, count);
  return sums;
}

/** Each name ends with the number of a player or an item, which `counts` gets. */
function differing<Value>(
  kept: ReadonlyMap<string, Value>,
  noted: ReadonlyMap<string, Value>,
  counts: (id: number) => boolean,
): readonly string[] {
  return [...new Set([...kept.keys(), ...noted.keys()])]
    .filter((name) => kept.get(name) !== noted.get(name) && counts(Number(name.split(' ').at(-1))))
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
