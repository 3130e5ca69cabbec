// Keeps the latest answers to commands, for copies that have missed them or have lost their disks.
//
// `gossip.ts` has one. It holds this copy's own answers, and those that it has learnt from others.

/** About 8,000 short answers. A copy that needs an older one asks for it when the session arrives. */
const BYTES_MAX: number = 256 * 1024;

export class RecentAnswers {
  /** Marks never fall along this list. */
  #all: { readonly mark: number; readonly answer: Uint8Array }[] = [];
  #first = 0;
  #bytes = 0;

  add(answer: Uint8Array, mark: number): void {
    this.#all.push({ mark, answer });
    this.#bytes += answer.length;
    while (this.#bytes > BYTES_MAX) this.#bytes -= this.#all[this.#first++]?.answer.length ?? 0;
    if (2 * this.#first <= this.#all.length) return;
    this.#all = this.#all.slice(this.#first);
    this.#first = 0;
  }

  /** Returns the answers that a copy may lack if it has confirmed only this mark. */
  after(mark: number): readonly Uint8Array[] {
    const from = Math.max(this.#first, this.#all.findLastIndex((each) => each.mark <= mark) + 1);
    return this.#all.slice(from).map(({ answer }) => answer);
  }
}
