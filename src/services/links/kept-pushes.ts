// Keeps a relay's recent pushes, for a subscription that they have overtaken.
//
// `relay.ts` has one. Keeping a push takes constant time, and a subscription reads only the pushes of its own topics.
import { Queue } from '../../base/queue.ts';
import { noteLimit } from '../../base/reached-limits.ts';

export const KEPT_MS = 1_000;
/** Beyond these bytes the oldest push makes room. */
const KEPT_BYTES_MAX: number = 4 * 1024 * 1024;

export interface KeptPush {
  readonly topic: number;
  readonly group: number;
  /** The realm of this group has had the push already. */
  readonly except?: number | undefined;
  readonly frame: Uint8Array;
  /** Its owner sets this once nobody else may get the push. */
  isTaken: boolean;
}

interface Kept extends KeptPush {
  readonly atMs: number;
  readonly number: number;
}

export class KeptPushes {
  /** In both, the oldest push comes first. */
  #all = Queue.of<Kept>();
  readonly #byTopic = new Map<number, Queue<Kept>>();
  #bytes = 0;
  #count = 0;

  keep({ topic, group, except, frame }: Omit<KeptPush, 'isTaken'>, atMs: number): void {
    // The frame may be a view of a much larger buffer.
    const push: Kept = {
      topic,
      group,
      except,
      frame: new Uint8Array(frame),
      isTaken: false,
      atMs,
      number: this.#count++,
    };
    this.#all = this.#all.with(push);
    this.#byTopic.set(topic, (this.#byTopic.get(topic) ?? Queue.of<Kept>()).with(push));
    this.#bytes += frame.length;
    this.#dropOld(atMs);
  }

  /** Returns the pushes of these topics that nobody has taken, in the order in which they came. */
  of(topics: Iterable<number>, nowMs: number): readonly KeptPush[] {
    this.#dropOld(nowMs);
    const found = [...topics].flatMap((topic) => [...(this.#byTopic.get(topic) ?? [])]);
    return found.filter(({ isTaken }) => !isTaken).sort((one, other) => one.number - other.number);
  }

  #dropOld(nowMs: number): void {
    for (let push = this.#all.at(0); push !== undefined; push = this.#all.at(0)) {
      const isRecent = nowMs - push.atMs < KEPT_MS;
      if (isRecent && this.#bytes <= KEPT_BYTES_MAX) return;
      if (isRecent && !push.isTaken) noteLimit('relayed-pushes');
      this.#all = this.#all.without(1);
      this.#bytes -= push.frame.length;
      const rest = this.#byTopic.get(push.topic)?.without(1);
      if (rest === undefined || rest.size === 0) this.#byTopic.delete(push.topic);
      else this.#byTopic.set(push.topic, rest);
    }
  }
}
