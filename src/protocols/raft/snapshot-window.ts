// Which chunks of a snapshot may leave for one member now.
//
// `progress.ts` keeps one for each member. A receiver of any release takes only the chunk that comes next, and answers
// each chunk with the offset that it needs. So the window needs no new message.
// The window grows by one chunk with each answer that shows progress. It shrinks to one chunk after a loss.

/** 2 MiB with chunks of the usual size: half of what appends may have on their way. */
export const CHUNKS_IN_FLIGHT_MAX = 8;

export class SnapshotWindow {
  /** The offset that the member last asked for. */
  #needed = 0;
  /** The offset of the next chunk to send. */
  #next = 0;
  #inFlight = 0;
  #size = 1;
  /** When a chunk last left, or was answered. */
  #activeMs = Number.NEGATIVE_INFINITY;

  /** The offsets of the chunks to send now. After `silentMsMax` without an answer, the chunks count as lost. */
  take(o: {
    readonly totalBytes: number;
    readonly chunkBytes: number;
    readonly nowMs: number;
    readonly silentMsMax: number;
  }): readonly number[] {
    if (o.nowMs - this.#activeMs >= o.silentMsMax) [this.#inFlight, this.#size] = [0, 1];
    if (this.#inFlight === 0) this.#next = Math.min(this.#needed, o.totalBytes);
    const offsets: number[] = [];
    // Even an empty state needs one chunk.
    while (this.#inFlight === 0 || (this.#inFlight < this.#size && this.#next < o.totalBytes)) {
      offsets.push(this.#next);
      this.#next += o.chunkBytes;
      this.#inFlight += 1;
      this.#activeMs = o.nowMs;
    }
    return offsets;
  }

  /** The member has answered a chunk, and needs the one at `offset` next. */
  answered(offset: number, nowMs: number): void {
    this.#size = offset > this.#needed ? Math.min(this.#size + 1, CHUNKS_IN_FLIGHT_MAX) : 1;
    this.#needed = offset;
    this.#next = Math.max(this.#next, offset);
    this.#inFlight = Math.max(0, this.#inFlight - 1);
    this.#activeMs = nowMs;
  }
}
