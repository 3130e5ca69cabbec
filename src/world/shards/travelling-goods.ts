// Counts the goods that need places in a player's bag while they are between shards.
//
// `item-shards.ts` owns it. Without it, each of several parallel calls would find the same free places.
// 1. A shard numbers the goods that it sends home, and keeps a row for each number.
// 2. Home's view of a bag names the last number that it includes. The deciding shard adds the later rows to that view.
// 3. Home counts the goods that its open commands took along, because they may come back.
import { NO_STACKS, type Stacks, summedStacks } from '../../wire/economy/goods.ts';
import { integer, list, object, text } from '../../wire/schema.ts';
import type { PlacesElsewhere } from '../goods/stake.ts';
import { compoundKey } from '../tables/compound-key.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { CommandOf, LastTaken } from './events.ts';

/** A shard keeps this many rows for each other shard. Then it forgets the oldest, whose goods have long arrived. */
const HOMEWARD_MAX = 4_096;

const MANY = Number.MAX_SAFE_INTEGER;
const OWN = { told: [], isFrozen: false } as const;
const HOMEWARD_KEY = ['log', 'serial'] as const;
const id = integer(0, MANY);
const load = { places: id, stacks: list(object({ kind: text(1, 128), count: id }), MANY) };

type CommandId = Pick<CommandOf, 'session' | 'number'>;
/** `log` decides the command. It's 0 if the command follows its partner. */
type TakenAlong = CommandId & PlacesElsewhere & { readonly log: number };

export class TravellingGoods {
  /** Holds the last number that this shard sent to each other shard, and the last that it took from there. */
  readonly #serials: Table<{ readonly log: number; readonly sent: number; readonly taken: number }, number>;
  readonly #homeward: Table<PlacesElsewhere & LastTaken & { readonly player: number }>;
  readonly #along: Table<{ readonly player: number; readonly commands: readonly TakenAlong[] }, number>;

  constructor(undoLog: UndoLog) {
    const serials = { log: id, sent: id, taken: id };
    const homeward = { log: id, serial: id, player: id, ...load };
    const along = { player: id, commands: list(object({ session: id, number: id, log: id, ...load }), MANY) };
    this.#serials = createTable({ ...OWN, name: 'serials', columns: serials, key: 'log' }, undoLog);
    this.#homeward = createTable(
      { ...OWN, name: 'homeward', columns: homeward, key: HOMEWARD_KEY, by: ['player'] },
      undoLog,
    );
    this.#along = createTable({ ...OWN, name: 'along', columns: along, key: 'player' }, undoLog);
  }

  get tables(): readonly Pick<Table, 'save' | 'slices' | 'load'>[] {
    return [this.#serials, this.#homeward, this.#along];
  }

  /** Returns the number of goods that leave for a player's home, or 0 if they need no place. */
  sendHome(player: number, log: number, goods: PlacesElsewhere): number {
    if (needsNoPlace(goods)) return 0;
    const { sent = 0, taken = 0 } = this.#serials.get(log) ?? {};
    const serial = sent + 1;
    this.#serials.put({ log, sent: serial, taken });
    this.#homeward.insert({ log, serial, player, ...goods });
    this.#forgetUpTo(log, serial - HOMEWARD_MAX);
    return serial;
  }

  /** Notes that numbered goods from another shard have arrived. */
  arrived(log: number, serial: number): void {
    this.#serials.put({ log, sent: this.#serials.get(log)?.sent ?? 0, taken: serial });
  }

  /** Returns the last number that has arrived from each shard. */
  lastTaken(): readonly LastTaken[] {
    return Array.from(this.#serials, ({ log, taken }) => ({ log, serial: taken }));
  }

  /** Returns a player's goods that were sent home after this number. Forgets all earlier rows for that shard. */
  sentAfter(player: number, home: number, serial: number): PlacesElsewhere {
    this.#forgetUpTo(home, serial);
    return summedPlaces(this.#homeward.by('player', player).filter(({ log }) => log === home));
  }

  takeAlong(player: number, command: TakenAlong): void {
    if (needsNoPlace(command)) return;
    this.#along.put({ player, commands: [...(this.#along.get(player)?.commands ?? []), command] });
  }

  /** Does nothing if the command took no goods along. */
  answered(player: number, { session, number }: CommandId): void {
    const open = this.#along.get(player)?.commands;
    if (open === undefined) return;
    const commands = open.filter((each) => each.session !== session || each.number !== number);
    if (commands.length === 0) this.#along.delete(player);
    else this.#along.put({ player, commands });
  }

  /** Returns what a resident's open commands took along. `except` names a shard that counts those goods by itself. */
  takenAlong(player: number, except?: number): PlacesElsewhere {
    return summedPlaces((this.#along.get(player)?.commands ?? []).filter(({ log }) => log !== except));
  }

  #forgetUpTo(log: number, last: number): void {
    for (let serial = last; serial > 0; serial--) {
      const key = compoundKey({ log, serial }, HOMEWARD_KEY);
      if (!this.#homeward.has(key)) return;
      this.#homeward.delete(key);
    }
  }
}

export function summedPlaces(parts: readonly { places: number; stacks?: Stacks | undefined }[]): PlacesElsewhere {
  return {
    places: parts.reduce((sum, { places }) => sum + places, 0),
    stacks: summedStacks(parts.flatMap(({ stacks = NO_STACKS }) => stacks)),
  };
}

function needsNoPlace({ places, stacks }: PlacesElsewhere): boolean {
  return places === 0 && stacks.length === 0;
}
