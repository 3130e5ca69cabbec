// Reads the notes of this machine's watchdogs, and says which nodes hang or have ended in a rule.
//
// `run.ts` runs it from the first start of the nodes on, because a node may hang before it's ever ready.
import { readHang, removeHang } from '../../adapters/node/processes/watchdog.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type Hang, hasCause } from '../../wire/status/hangs.ts';
import type { NodeFacts } from '../../wire/status/world-view.ts';
import { RAN_WELL_MS } from '../supervisor/node-process.ts';
import { repeat } from '../core/waits.ts';

/** Other nodes have long taken over by then. */
export const HANG_MS = 2_000;
const LOOK_EVERY_MS = 1_000;
/** A restart doesn't repeat a query, but the next caller does. So the operator gets time to see it. */
const READ_SHOWN_MS = 600_000;

export interface HangWatchOptions {
  readonly folder: string;
  readonly clock: Clock;
  facts(): readonly NodeFacts[];
  /** It's called once for each new hang of a node. */
  found(node: string, hang: Hang): void;
  /** It's called at each look while the hang lasts. `isFatal` says that the rule has just ended its node. */
  lasts?(node: string, hang: Hang, isFatal: boolean): void;
}

export class HangWatch {
  readonly #o: HangWatchOptions;
  /** `troubledAtMs` is when the node was last seen not running well. */
  readonly #hangs = new Map<string, { readonly hang: Hang; troubledAtMs: number }>();
  #looks: ReturnType<typeof repeat> | undefined;

  constructor(options: HangWatchOptions) {
    this.#o = options;
  }

  /** Call this before any node starts. It drops the notes of an earlier run. */
  start(): void {
    for (const { name } of this.#o.facts()) this.forget(name);
    this.#looks = repeat(this.#o.clock, LOOK_EVERY_MS, () => this.#look());
  }

  async stop(): Promise<void> {
    const looks = this.#looks;
    this.#looks = undefined;
    await looks?.stop();
  }

  /** The facts about this machine's nodes, each with its hang. */
  get facts(): readonly NodeFacts[] {
    return this.#o.facts().map((facts) => {
      const known = this.#hangs.get(facts.name);
      return known === undefined ? facts : { ...facts, hang: known.hang };
    });
  }

  #look(): void {
    const nowMs = this.#o.clock.monotonicMs();
    for (const { name, condition } of this.#o.facts()) {
      const [hang, known] = [readHang(`${this.#o.folder}/${name}`), this.#hangs.get(name)];
      const isSame = hang !== undefined && known !== undefined && isSameRun(hang, known.hang);
      if (hang !== undefined && hang.forMs >= HANG_MS)
        this.#note(name, { ...hang, hasEnded: isSame && known.hang.hasEnded });
      else if (known === undefined) continue;
      // A node that starts is on its way to the same entry.
      else if (condition !== 'up' || isSame) known.troubledAtMs = nowMs;
      else if (nowMs - known.troubledAtMs >= shownMs(known.hang)) this.#hangs.delete(name);
    }
  }

  /** A node's process has ended by itself. Call this before the next one starts, which removes the note. */
  ended(name: string): void {
    const hang = readHang(`${this.#o.folder}/${name}`);
    if (hang === undefined || this.#looks === undefined) return;
    const isKilled = this.#o.facts().some((each) => each.name === name && each.lastExit !== each.cause);
    // A kill may hit any rule by chance, and so may a heap that the world's rows have filled.
    // So it takes a second end in the same rule to blame a kill on it, or to turn it off for everybody.
    const before = this.#hangs.get(name)?.hang;
    const isFatal = (before?.hasEnded === true && before.rule === hang.rule) || (!isKilled && hasCause(hang));
    if (isFatal || !isKilled || hang.index > 0 || hang.forMs >= HANG_MS)
      this.#note(name, { ...hang, hasEnded: true }, isFatal);
  }

  forget(name: string): void {
    removeHang(`${this.#o.folder}/${name}`);
    this.#hangs.delete(name);
  }

  #note(name: string, hang: Hang, isFatal = false): void {
    const before = this.#hangs.get(name)?.hang;
    this.#hangs.set(name, { hang, troubledAtMs: this.#o.clock.monotonicMs() });
    if (before === undefined || !isSameRun(before, hang)) this.#o.found(name, hang);
    this.#o.lasts?.(name, hang, isFatal);
  }
}

function isSameRun(one: Hang, other: Hang): boolean {
  return one.log === other.log && one.index === other.index && one.rule === other.rule;
}

/** Returns how long a hang stays in `status` while its node runs well. */
function shownMs({ hasEnded, index }: Hang): number {
  if (!hasEnded) return 0;
  return index === 0 ? READ_SHOWN_MS : RAN_WELL_MS;
}
