// Knows which copies of the CRDT store have learnt the answer to a command, and so which must not run it again.
//
// `store-invariants.ts` has one. A command's key is `session.number`.
import { ByteReader } from '../../base/bytes.ts';
import { majority } from '../../base/quorum.ts';
import { readSession } from '../../protocols/session-table.ts';

export class StoreAnswers {
  /** For each running process, the commands whose answers it has learnt, and when. */
  readonly #learnt = new Map<number, Map<string, number>>();
  /** When each copy last lost its data, if it can notice that loss. */
  readonly #lostAt = new Map<number, number>();
  /** Stands in for the time: it counts losses. */
  #now = 0;

  learnt(node: number, sessions: readonly Uint8Array[]): void {
    const learnt = this.#learnt.get(node) ?? new Map<string, number>();
    this.#learnt.set(node, learnt);
    for (const { id, answers } of sessions.map((bytes) => readSession(new ByteReader(bytes)))) {
      for (const { number } of answers) learnt.set(`${id}.${number}`, this.#now);
    }
  }

  died(node: number): void {
    this.#learnt.delete(node);
  }

  /** A copy that gets an older folder can't know it, so it may answer before the others have told it anything. */
  loses(node: number, isOlder: boolean): void {
    if (isOlder) this.#lostAt.delete(node);
    else this.#lostAt.set(node, ++this.#now);
  }

  /**
   * Whether the copy must have the answer. It has learnt it, or it has lost its data while most copies had the answer.
   * Then one of the copies that brought it up to date must have sent the answer, too.
   */
  mustKnow(node: number, key: string, copies: readonly number[]): boolean {
    if (this.#learnt.get(node)?.has(key) === true) return true;
    const lostAt = this.#lostAt.get(node) ?? 0;
    const holders = copies.filter((copy) => (this.#learnt.get(copy)?.get(key) ?? Infinity) < lostAt);
    return holders.length > 0 && holders.length + 1 >= majority(copies.length);
  }
}
