// A player has seen an entry that only the failed primary had, and reads at the new primary while its epoch opens.
//
// The answer must carry the new epoch. With the old one, the player would see the same log run backwards.
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { RegionCopy } from '../../../src/protocols/primary/copy.ts';
import { COPY_DEFAULTS } from '../../../src/protocols/primary/state.ts';
import { Harness } from './harness.ts';
import { nameOf } from './peer-steps.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [FAILED, PRIMARY, REPLICA] = [nodeId(6), nodeId(7), nodeId(8)];
const [OLD_EPOCH, NEW_EPOCH] = [1, 2];
/** Both surviving copies have applied the entries up to here. */
const KEPT = 1;
const SEEN = { kind: 'atLeast', epoch: OLD_EPOCH, sequence: KEPT + 1 } as const;
const TICK_US = 500_000;
/** A copy that has just started waits for the others, so these started long ago. */
const RUNNING_MS = 60_000;

export const openingScenario: Scenario = {
  name: 'a read of a lost entry at a new primary',
  invariant: 'BOUND',
  parties: [],
  shipped: [],
  play: (faults) => new OpeningEpoch(faults).play(),
};

class OpeningEpoch {
  readonly #harness: Harness;
  readonly #copies = new Map<NodeId, RegionCopy>();
  #answeredEpoch: number | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
    for (const self of [PRIMARY, REPLICA]) this.#harness.join(nameOf(self), () => this.#start(self), true);
  }

  play(): Played {
    const state = (): string => `the answer has epoch ${this.#answeredEpoch}`;
    const wrong = (): string | undefined => (this.#answeredEpoch === NEW_EPOCH ? undefined : state());
    return this.#harness.play({ isOver: () => this.#answeredEpoch !== undefined, state, wrong });
  }

  get #now() {
    return { nowMs: RUNNING_MS + this.#harness.queue.nowMs, wallMs: this.#harness.wallMs };
  }

  #start(self: NodeId): void {
    const mark = { epoch: OLD_EPOCH, sequence: KEPT, timeMs: 1, digest: 0, runs: [{ epoch: OLD_EPOCH, first: 1 }] };
    const options = { ...COPY_DEFAULTS, self, copies: [FAILED, PRIMARY, REPLICA], life: 1 };
    const recovered = { promised: OLD_EPOCH, isBlank: false, mark, entries: [] };
    const copy = new RegionCopy(options, recovered, { ...this.#now, nowMs: 0 });
    this.#copies.set(self, copy);
    copy.promise(NEW_EPOCH, 1);
    copy.appoint({ epoch: NEW_EPOCH, primary: PRIMARY, start: KEPT }, this.#now);
    copy.lease(NEW_EPOCH, Infinity);
    this.#tick(self, copy);
  }

  #tick(self: NodeId, copy: RegionCopy): void {
    if (this.#answeredEpoch !== undefined) return;
    copy.tick(this.#now.nowMs);
    this.#settle(self, copy);
    this.#harness.queue.after(TICK_US, () => this.#tick(self, copy));
  }

  /** Writes, sends and applies what the copy asks for. The player tries their read before each such step. */
  #settle(self: NodeId, copy: RegionCopy): void {
    if (self === PRIMARY && copy.read(this.#harness.steps, SEEN, this.#now.nowMs)?.serves)
      this.#answeredEpoch ??= copy.epochAt(copy.status.applied);
    const { write, afterWrite, sendNow, sendAfterWrite } = copy.collect();
    if (write !== undefined) copy.persisted(afterWrite, this.#now.nowMs);
    for (const { to, message } of [...sendNow, ...sendAfterWrite]) {
      this.#harness.send(nameOf(to), () => {
        const other = this.#copies.get(to);
        other?.receive(self, message, this.#now);
        if (other !== undefined) this.#settle(to, other);
      });
    }
    copy.noteApplied(copy.applicable);
    if (write !== undefined) this.#settle(self, copy);
  }
}
