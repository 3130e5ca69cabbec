// Counts who has lately caused which later work, so that the rows of that work can be billed to them.
//
// `player-shares.ts` has one. An event doesn't say who sent it, so its most frequent senders pay first.
// A sender can be a rule without a player. Its part of a bill goes on to those who have caused that rule.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';

export const CAUSE_BYTES_MAX = 256;
/** A bill goes back through this many rules without a player. They may form a circle. */
export const HOPS_MAX = 8;
/** No rule adds more, and products of it stay exact. */
export const RUN_BYTES_MAX: number = 2 ** 32;
const RELAY_BYTES_MAX: number = CAUSE_BYTES_MAX + 40;

/** Rules without a player have added these bytes for good. */
export interface Bill {
  /** Names an event, or a feature whose timers have run. */
  readonly cause: string;
  readonly bytes: number;
  /** Counts what one run has added. Nobody pays for more runs than they have caused. */
  readonly runBytes: number;
  /** Counts the rules that have passed the bill on. */
  readonly hops: number;
}

/** Says what has caused a rule without a player. `log` knows the senders, and is 0 for the rule's own log. */
export interface Source {
  readonly log: number;
  readonly cause: string;
}

/** A rule without a player has caused later work. */
export interface Relayed {
  readonly source: Source;
  readonly causes: readonly string[];
}

export interface PassedBill {
  readonly log: number;
  readonly bill: Bill;
}

/** A player, or the text of `relayOf`. */
type Sender = number | string;

export class RecentSenders {
  /** By cause and sender. A cause has at least one sender. */
  readonly #counts = new Map<string, Map<Sender, number>>();

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  add(cause: string, sender: Sender, count: number = 1): void {
    let senders = this.#counts.get(cause);
    if (senders === undefined) this.#counts.set(cause, (senders = new Map()));
    const sum = (senders.get(sender) ?? 0) + count;
    if (sum > 0) senders.set(sender, sum);
    else if (senders.delete(sender) && senders.size === 0) this.#counts.delete(cause);
  }

  addRelayed({ source, causes }: Relayed): void {
    for (const [cause, { length }] of Map.groupBy(causes, (each) => each))
      if (source.log !== 0 || source.cause !== cause) this.add(cause, relayOf(source, length), length);
  }

  /** Returns what each player pays of the bill, and the parts that go on. Nobody pays the rest. */
  split(bill: Bill): (PassedBill | { readonly player: number; readonly bytes: number })[] {
    const { cause, runBytes, hops } = bill;
    const parts: ReturnType<RecentSenders['split']> = [];
    let left = bill.bytes;
    for (const [sender, count] of [...(this.#counts.get(cause) ?? [])].sort((one, other) => other[1] - one[1])) {
      if (left === 0) break;
      const bytes = Math.min(left, count * runBytes);
      // A passed bill may cover only a part of a run, and the other parts follow.
      this.add(cause, sender, -(hops === 0 ? Math.ceil : Math.floor)(bytes / runBytes));
      if (typeof sender === 'number') parts.push({ player: sender, bytes });
      else if (hops < HOPS_MAX) parts.push(passedOn({ ...bill, bytes }, sender));
      left -= bytes;
    }
    return parts;
  }

  /** Halves all counts. */
  fade(): void {
    for (const [cause, senders] of this.#counts)
      for (const [sender, count] of senders) this.add(cause, sender, -Math.ceil(count / 2));
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#counts.size);
    for (const [cause, senders] of this.#counts) {
      writer.text(cause).varint(senders.size);
      for (const [sender, count] of senders) {
        if (typeof sender === 'number') writer.varint(sender);
        else writer.varint(0).text(sender);
        writer.varint(count);
      }
    }
  }

  load(reader: ByteReader): void {
    for (let causes = reader.varint(); causes > 0; causes--) {
      const cause = reader.text(CAUSE_BYTES_MAX);
      for (let senders = reader.varint(); senders > 0; senders--)
        this.add(cause, reader.varint() || reader.text(RELAY_BYTES_MAX), reader.varint());
    }
  }
}

/** Each run of the rule has caused `times` runs of the later work. */
function relayOf({ log, cause }: Source, times: number): string {
  return `${log} ${times} ${cause}`;
}

function passedOn({ bytes, runBytes, hops }: Bill, relay: string): PassedBill {
  const [log, times, ...words] = relay.split(' ');
  const ofSource = Math.min(runBytes * Number(times), RUN_BYTES_MAX);
  return { log: Number(log), bill: { cause: words.join(' '), bytes, runBytes: ofSource, hops: hops + 1 } };
}

export function savePassed(writer: ByteWriter, bills: readonly PassedBill[]): void {
  writer.varint(bills.length);
  for (const { log, bill } of bills)
    writer.varint(log).text(bill.cause).varint(bill.bytes).varint(bill.runBytes).u8(bill.hops);
}

export function loadPassed(reader: ByteReader): readonly PassedBill[] {
  return Array.from({ length: reader.varint() }, () => ({
    log: reader.varint(),
    bill: { cause: reader.text(CAUSE_BYTES_MAX), bytes: reader.varint(), runBytes: reader.varint(), hops: reader.u8() },
  }));
}
