// Limits the bytes that the players of one cell get about things that they already see.
//
// `scenes.ts` has one for each view. A change that finds no room waits, and players later get the thing's newest state.
// Tables take turns, so a boss or a door doesn't wait behind the rows of a thousand players.
// Invariant: a thing waits at most once, and keeps its position. So the things in sight limit the lines, and none starves.
import { bytesOf, type NumberedThing } from '../../wire/space/things.ts';

/** A raid of 40 players fits, if each changes a row of ten columns three times a second. */
export const CHANGED_BYTES_PER_SECOND = 32_000;
/** After a quiet time, this many bytes leave at once. */
export const CHANGED_BYTES_MAX = 128_000;

export class WaitingChanges {
  /** Each table has a line, and the next one comes first. A thing has `true` if more is new than its place. */
  readonly #lines = new Map<string, Map<NumberedThing, boolean>>();
  #roomBytes: number = CHANGED_BYTES_MAX;
  #filledAtMs = Number.NEGATIVE_INFINITY;

  get isEmpty(): boolean {
    return this.#lines.size === 0;
  }

  /** The caller must keep `shown` up to date while it waits. */
  add(shown: NumberedThing, isWhole: boolean): void {
    const line = this.#lines.get(shown.thing.of);
    if (line === undefined) this.#lines.set(shown.thing.of, new Map([[shown, isWhole]]));
    else if (isWhole || !line.has(shown)) line.set(shown, isWhole);
  }

  /** A player comes from another view, and still lacks the changes that wait there. */
  adopt(other: WaitingChanges, isInSight: (number: number) => boolean): void {
    for (const line of other.#lines.values())
      for (const [shown, isWhole] of line) if (isInSight(shown.number)) this.add(shown, isWhole);
  }

  delete(shown: NumberedThing): void {
    const line = this.#lines.get(shown.thing.of);
    if (line?.delete(shown) === true && line.size === 0) this.#lines.delete(shown.thing.of);
  }

  /** Returns the changes that fit by now. The last one may exceed the room, and later ones pay for that. */
  take(nowMs: number): readonly NumberedThing[] {
    const gainedBytes = ((nowMs - this.#filledAtMs) * CHANGED_BYTES_PER_SECOND) / 1_000;
    this.#roomBytes = Math.min(CHANGED_BYTES_MAX, this.#roomBytes + gainedBytes);
    this.#filledAtMs = nowMs;
    const taken: NumberedThing[] = [];
    // The loop meets a table again after it has moved to the end.
    for (const [table, line] of this.#lines) {
      const [first] = line;
      if (first === undefined || this.#roomBytes <= 0) break;
      const [shown, isWhole] = first;
      const change = isWhole ? shown : { ...shown, isMoved: true };
      taken.push(change);
      this.#roomBytes -= bytesOf(change);
      line.delete(shown);
      this.#lines.delete(table);
      if (line.size > 0) this.#lines.set(table, line);
    }
    return taken;
  }
}
