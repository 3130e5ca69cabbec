// Counts which players have lately caused which later work, so that the rows of that work can be billed to them.
//
// `player-shares.ts` has one. An event doesn't say who sent it, so its most frequent senders pay first.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';

export const CAUSE_BYTES_MAX = 256;

/** Rules without a player have added these bytes for good. */
export interface Bill {
  /** Names an event, or a feature whose timers have run. */
  readonly cause: string;
  readonly bytes: number;
  /** Counts what one run has added. Nobody pays for more runs than they have caused. */
  readonly runBytes: number;
}

export class RecentSenders {
  /** By cause and player. A cause has at least one player. */
  readonly #counts = new Map<string, Map<number, number>>();

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  add(cause: string, player: number, count: number = 1): void {
    let players = this.#counts.get(cause);
    if (players === undefined) this.#counts.set(cause, (players = new Map()));
    const sum = (players.get(player) ?? 0) + count;
    if (sum > 0) players.set(player, sum);
    else if (players.delete(player) && players.size === 0) this.#counts.delete(cause);
  }

  /** Returns who pays how much of the bill. Nobody pays the rest. */
  split({ cause, bytes, runBytes }: Bill): (readonly [player: number, bytes: number])[] {
    const parts: (readonly [number, number])[] = [];
    let left = bytes;
    for (const [player, count] of [...(this.#counts.get(cause) ?? [])].sort((one, other) => other[1] - one[1])) {
      if (left === 0) break;
      const part = Math.min(left, count * runBytes);
      this.add(cause, player, -Math.ceil(part / runBytes));
      parts.push([player, part]);
      left -= part;
    }
    return parts;
  }

  /** Halves all counts. */
  fade(): void {
    for (const [cause, players] of this.#counts)
      for (const [player, count] of players) this.add(cause, player, -Math.ceil(count / 2));
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#counts.size);
    for (const [cause, players] of this.#counts) saveCounts(writer.text(cause), players);
  }

  load(reader: ByteReader): void {
    for (let left = reader.varint(); left > 0; left--)
      this.#counts.set(reader.text(CAUSE_BYTES_MAX), loadCounts(reader, new Map()));
  }
}

export function saveCounts(writer: ByteWriter, counts: ReadonlyMap<number, number>): void {
  writer.varint(counts.size);
  for (const [player, count] of counts) writer.varint(player).varint(count);
}

export function loadCounts(reader: ByteReader, counts: Map<number, number>): Map<number, number> {
  for (let left = reader.varint(); left > 0; left--) counts.set(reader.varint(), reader.varint());
  return counts;
}
