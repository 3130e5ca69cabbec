// Three copies sell swords at a price that isn't in the log. Each process that restarts finds another price.
//
// The reply never shows the price, so only the moved gold differs. A copy must not replay a recorded purchase at the new
// price. In the end, no copy may still run whose results contradict both others.
import { CorruptionError } from '../../../src/base/errors.ts';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import { RECORD_AFTER_MS } from '../../../src/runtime/outcomes/checked-log.ts';
import { OutcomeChecks } from '../../../src/services/core/outcome-checks.ts';
import type { AuditLine } from '../../../src/wire/staff/audit-log.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { playersCommand } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const NAMES = ['a', 'b', 'c'];
const NODES: readonly NodeId[] = NAMES.map((_, at) => nodeId(at + 1));
const LOG = { number: 1, name: 'economy' };
const PURCHASES = 4;
const BUY_EVERY_MS = 200;
const [FIRST_PRICE, EDITED_PRICE] = [5, 500];
const NOTHING = new Uint8Array(0);

export const outcomeScenario: Scenario = {
  name: 'a price that changes beside the log',
  invariant: 'OUTCOME',
  parties: NAMES,
  shipped: NAMES,
  play: (faults) => new Shop(faults).play(),
};

interface Copy {
  readonly node: NodeId;
  readonly disk: VirtualDisk;
  /** The price of each purchase that this copy has had time to record, by its index. */
  readonly recorded: Map<number, number>;
  price: number | undefined;
  applied: number;
  isStopped: boolean;
  checks: OutcomeChecks | undefined;
}

class Shop {
  readonly #harness: Harness;
  readonly #copies: readonly Copy[];
  #broken: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
    const unstarted = { price: undefined, applied: 0, isStopped: false, checks: undefined };
    this.#copies = NODES.map((node) => ({ node, disk: new VirtualDisk(), recorded: new Map(), ...unstarted }));
    for (const copy of this.#copies) this.#harness.join(nameOf(copy.node), (life) => this.#start(copy, life));
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#copies.every(({ applied, isStopped }) => isStopped || applied === PURCHASES),
      state: () => `the copies have applied ${this.#copies.map(({ applied }) => applied).join(', ')} purchases`,
      wrong: () => this.#broken ?? this.#unnoticed(),
    });
  }

  #start(copy: Copy, life: VirtualProcess): void {
    if (copy.isStopped) return;
    copy.price = copy.price === undefined ? FIRST_PRICE : EDITED_PRICE;
    copy.applied = 0;
    const checks = new OutcomeChecks({
      self: copy.node,
      clock: life.clock,
      peers: { send: (to, frame) => this.#deliver(copy, to, frame), flush: () => {} },
      logger: { log: () => {} },
      troubles: { report: () => {}, end: () => {} },
      fail: () => void (copy.isStopped = true),
      openDisk: () => copy.disk,
      holders: () => NODES,
      nameOf,
    });
    copy.checks = checks;
    const checked = checks.of(LOG);
    const machine = checked.guard(selling(copy.price, checked.listener(undefined)));
    for (const other of this.#copies) other.checks?.forget(copy.node);
    checks.start();
    this.#buy(copy, life, machine);
  }

  /** Links lose no frame without breaking, so only the deaths of this harness apply to them. */
  #deliver(from: Copy, to: NodeId, frame: Uint8Array): void {
    const message = decodePeerMessage(frame);
    if (from.isStopped || message.kind !== 'outcomes') return;
    this.#harness.queue.after(1_000, () => this.#copies[to - 1]?.checks?.received(from.node, message));
  }

  /** Asks for the next entry of the log until it comes. */
  #buy(copy: Copy, life: VirtualProcess, machine: StateMachine): void {
    if (copy.isStopped || copy.applied === PURCHASES) return;
    const index = copy.applied + 1;
    this.#harness.send(life, () => {
      if (index === copy.applied + 1 && !copy.isStopped) this.#apply(copy, life, machine);
    });
    life.clock.wakeAt(life.clock.monotonicMs() + BUY_EVERY_MS, () => this.#buy(copy, life, machine));
  }

  #apply(copy: Copy, { clock }: VirtualProcess, machine: StateMachine): void {
    const { applied, price = 0, recorded } = copy;
    const index = applied + 1;
    try {
      machine.apply({ index, timeMs: index, command: playersCommand(1, index, 'shop.buy', NOTHING) });
    } catch (cause) {
      if (!(cause instanceof CorruptionError)) throw cause;
      if (price === FIRST_PRICE) this.#broken = `${nameOf(copy.node)} stops although its price is the first one`;
      copy.isStopped = true;
      return;
    }
    copy.applied = index;
    const paid = recorded.get(index) ?? price;
    if (paid !== price)
      this.#broken = `${nameOf(copy.node)} sold sword ${index} for ${paid}, and replays it for ${price}`;
    clock.wakeAt(clock.monotonicMs() + 2 * RECORD_AFTER_MS, () => recorded.set(index, price));
  }

  #unnoticed(): string | undefined {
    const running = this.#copies.filter(({ isStopped }) => !isStopped);
    const prices = new Set(running.map(({ price }) => price));
    if (running.length === NODES.length && prices.size > 1)
      return `all copies run, with the prices ${[...prices].join(' and ')}`;
    const isFirstPriceMost = this.#copies.filter(({ price }) => price === FIRST_PRICE).length > NODES.length / 2;
    const wronged = this.#copies.find(({ isStopped, price }) => isStopped && price === FIRST_PRICE && isFirstPriceMost);
    return wronged && `${nameOf(wronged.node)} stopped although most copies agree with it`;
  }
}

function nameOf(node: NodeId): string {
  return NAMES[node - 1] ?? '';
}

function selling(price: number, auditLog: (line: AuditLine) => void): StateMachine {
  return {
    apply({ index: order, timeMs: atMs }) {
      const moves = [{ from: 1, to: 0, gold: price, isLocked: false }];
      auditLog({ order, atMs, call: 'shop.buy', player: 1, commandId: '', moves });
      return { reply: NOTHING, notices: [] };
    },
    query: () => NOTHING,
    snapshot: () => NOTHING,
    restore: () => {},
  };
}
