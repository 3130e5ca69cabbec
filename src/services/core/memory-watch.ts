// Says whether this node, or one that it talks to, is short of memory.
//
// `node.ts` has one. The leaders of logs record its answer, and each player's share of storage is then small, or none.
// A follower dies of its leader's entries, and a log grows by other logs' events. So a node tells all linked nodes.
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock, HeapUse } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import { MEMORY, SHORT_SHARE_BYTES, type Shortage } from '../../world/tables/player-shares.ts';
import { CLOSED_MS, LOOK_EVERY_MS, RUNBOOK } from './player-room.ts';
import { RuleBudgets, type RuleBudgetsOptions } from './rule-budgets.ts';

export const SHORT_PERCENT = 70;
/** The shortage ends below this. The gap keeps the logs from changing their marks all the time. */
export const ENOUGH_PERCENT = 60;
/** Beyond this, V8 may end a process that spends most of its time on collecting garbage. */
export const FULL_PERCENT = 80;
export const NOT_FULL_PERCENT = 75;
/** Players can fill a small heap within seconds. So from this use on, the node looks more often. */
const ALERT_PERCENT = 30;
const ALERT_EVERY_MS = 250;
const ABOUT = 'memory';
const TROUBLE = `The heap is nearly full. Players who have lately stored over ${SHORT_SHARE_BYTES / 1e3} kB get storage-used-up, until it's under ${ENOUGH_PERCENT} % again. ${RUNBOOK}`;
const FULL_TROUBLE = `The heap is full. Commands that add rows or send events get storage-used-up, and such timers wait, until it's under ${NOT_FULL_PERCENT} % again. ${RUNBOOK}`;

export interface MemoryWatchOptions extends RuleBudgetsOptions {
  readonly clock: Clock;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  readonly machine: { heap?(): HeapUse };
}

export class MemoryWatch {
  /** Logs read it before each command. */
  shortage: Shortage = MEMORY.enough;
  readonly budgets: RuleBudgets;
  readonly #o: MemoryWatchOptions;
  #own: Shortage = MEMORY.enough;
  #heardShortUntilMs = -Infinity;
  #heardFullUntilMs = -Infinity;
  #tellAtMs = -Infinity;
  #cancel: (() => void) | undefined;

  constructor(options: MemoryWatchOptions) {
    this.#o = options;
    this.budgets = new RuleBudgets(options);
  }

  /** Looks at the heap now, and from then on. */
  start(): void {
    const { clock, machine, troubles, linked, send } = this.#o;
    const heap = machine.heap?.();
    if (heap === undefined) return;
    const [percent, nowMs, before] = [(100 * heap.liveBytes) / heap.limitBytes, clock.monotonicMs(), this.#own];
    this.#own = shortageAt(percent, before);
    this.#combine(nowMs);
    this.budgets.askUnknown();
    if (this.#own === MEMORY.enough) troubles.end(ABOUT);
    else if (nowMs >= this.#tellAtMs || this.#own > before) {
      const isFull = this.#own === MEMORY.full;
      this.#tellAtMs = nowMs + LOOK_EVERY_MS;
      troubles.report(ABOUT, isFull ? FULL_TROUBLE : TROUBLE);
      for (const id of linked()) send(id, encodePeerMessage({ kind: 'short-of-memory', isFull }));
    }
    const everyMs = percent >= ALERT_PERCENT ? ALERT_EVERY_MS : LOOK_EVERY_MS;
    this.#cancel = clock.wakeAt(nextTickMs(nowMs, everyMs), () => this.start());
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Another node has said that it's short of memory. */
  heardShort({ isFull }: { readonly isFull: boolean }): void {
    const nowMs = this.#o.clock.monotonicMs();
    this.#heardShortUntilMs = nowMs + CLOSED_MS;
    if (isFull) this.#heardFullUntilMs = nowMs + CLOSED_MS;
    this.#combine(nowMs);
  }

  #combine(nowMs: number): void {
    if (nowMs < this.#heardFullUntilMs) this.shortage = MEMORY.full;
    else this.shortage = this.#own === MEMORY.enough && nowMs < this.#heardShortUntilMs ? MEMORY.short : this.#own;
  }
}

function shortageAt(percent: number, before: Shortage): Shortage {
  if (percent >= (before === MEMORY.full ? NOT_FULL_PERCENT : FULL_PERCENT)) return MEMORY.full;
  return percent >= (before === MEMORY.enough ? SHORT_PERCENT : ENOUGH_PERCENT) ? MEMORY.short : MEMORY.enough;
}
