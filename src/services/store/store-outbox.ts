// The commands that features of the CRDT store ask of logs: `errand` in a studio's code.
//
// `store.ts` opens one where the node has a copy. Every copy has all of these tasks. The copy where a task began sends it at
// once. Another copy sends it when it has waited for so long that the first must be gone. Any answer ends it.
// A task for a stock feature stays while the world lacks that feature, because its player may have got `done`.
import type { Clock } from '../../runtime/ports.ts';
import type { StoreCopy } from '../../runtime/store-copy.ts';
import {
  decodeReply,
  encodeCommand,
  OF_A_SERVICE,
  serviceCommand,
  serviceQuery,
  serviceValue,
} from '../../wire/calls/command.ts';
import { STORE } from '../../wire/calls/levels.ts';
import {
  ERRANDS,
  ERRANDS_TOLD_MAX,
  type OutboxTask,
  pendingTasks,
  settleTasks,
} from '../../world/convergent/outbox-tasks.ts';
import { readable } from '../../world/core/replies.ts';
import { ASK_DEADLINE_MS, type Route } from '../calls/route.ts';
import type { LedLog, LogOutbox, Pace, Recording, Task } from '../core/dispatcher.ts';
import type { TaskTargets } from './task-targets.ts';

const PENDING = { name: `${ERRANDS}.pending`, shape: pendingTasks };
const SETTLE = { name: `${ERRANDS}.settle`, shape: settleTasks };
/** A copy that lives has sent its tasks long before. */
const OTHERS_MS = 10_000;
const NO_GROUP = 0;
/** The copy reports each change, so an empty outbox is rarely read. */
const EMPTY_PACE: Pace = { everyMs: 500, readMs: 25, recordMs: 0 };
/** Tasks of other copies become this copy's by time alone, and a long list is read page by page. */
const BUSY_PACE: Pace = { ...EMPTY_PACE, everyMs: 50 };

export interface StoreOutboxOptions {
  readonly clock: Clock;
  readonly copy: StoreCopy;
  readonly route: Pick<Route, 'ask'>;
  readonly targets: Pick<TaskTargets, 'groupOf' | 'unlisted' | 'isStock'>;
  /** No group has such a call, so the task is dropped. */
  readonly unknown: (call: string) => void;
}

interface StoreTask extends OutboxTask, Task {}

/** A task that this copy has. */
interface Known {
  readonly sinceMs: number;
  isUnderWay: boolean;
  isSeen: boolean;
  /** The stock feature that the world must list before the task is sent. */
  unlisted?: string | undefined;
}

export class StoreOutbox implements LogOutbox<StoreTask, string> {
  readonly log: LedLog;
  readonly #o: StoreOutboxOptions;
  readonly #known = new Map<string, Known>();
  /** The next reading begins behind this task, so that tasks for a log that does not answer hold up no others. */
  #lastRead = '';
  #pending = 0;
  /** Whether all tasks waited for unlisted features at the end of the last full reading. */
  #isStalled = false;

  constructor(options: StoreOutboxOptions) {
    const { copy } = options;
    this.#o = options;
    const isEmpty = (): boolean => copy.isOpen && this.#pending === 0;
    this.log = {
      number: STORE,
      get reports() {
        return isEmpty() ? 'all' : undefined;
      },
      leadership: () => (copy.isOpen ? { term: 0, committed: 0 } : undefined),
      read: (request) => copy.read(request),
      propose: (command, answer, level) => copy.propose(command, answer, level),
    };
  }

  get pace(): Pace {
    return this.#pending === 0 || this.#isStalled ? EMPTY_PACE : BUSY_PACE;
  }

  /** How many tasks there were when they were last read, of all copies. */
  get pending(): number {
    return this.#pending;
  }

  /** How many tasks wait for each stock feature that the world doesn't list. */
  get unlisted(): Readonly<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const { unlisted } of this.#known.values()) {
      if (unlisted !== undefined) counts[unlisted] = (counts[unlisted] ?? 0) + 1;
    }
    return counts;
  }

  begin(): void {
    this.#known.clear();
    this.#lastRead = '';
  }

  next(): readonly StoreTask[] {
    const { clock, copy, targets } = this.#o;
    const { replica } = copy.status();
    const read = serviceValue(PENDING, copy.read(serviceQuery(PENDING, { after: this.#lastRead })));
    const { errands, count } = read ?? { errands: [], count: 0 };
    if (count !== this.#pending) this.#isStalled = false;
    this.#pending = count;
    const nowMs = clock.monotonicMs();
    const mine = errands.filter((errand) => {
      const known: Known = this.#known.get(errand.id) ?? { sinceMs: nowMs, isUnderWay: false, isSeen: true };
      this.#known.set(errand.id, known);
      known.isSeen = true;
      known.unlisted = targets.unlisted(errand.call);
      if (known.unlisted !== undefined) return false;
      this.#isStalled = false;
      return !known.isUnderWay && (errand.replica === replica || nowMs - known.sinceMs >= OTHERS_MS);
    });
    this.#lastRead = errands.length < ERRANDS_TOLD_MAX ? '' : (errands.at(-1)?.id ?? '');
    if (this.#lastRead === '') this.#forgetDone();
    return mine.map((errand) => ({ ...errand, to: targets.groupOf(errand.call) ?? NO_GROUP }));
  }

  #forgetDone(): void {
    for (const [id, known] of this.#known) {
      if (!known.isSeen) this.#known.delete(id);
      known.isSeen = false;
    }
    this.#isStalled = this.#known.size > 0 && this.#known.values().every(({ unlisted }) => unlisted !== undefined);
  }

  send({ id, to, call, args }: StoreTask, answered: (id: string | undefined) => void): void {
    const { route, targets, unknown } = this.#o;
    const known = this.#known.get(id);
    if (known !== undefined) known.isUnderWay = true;
    if (to === NO_GROUP) {
      unknown(call);
      return answered(id);
    }
    route.ask({
      group: to,
      mode: 'command',
      body: encodeCommand({ ...OF_A_SERVICE, call, args }),
      deadlineMs: ASK_DEADLINE_MS,
      answer: (said) => {
        const isOver = said.kind === 'answered' && !(isUnknownCall(said.reply) && targets.isStock(call));
        answered(isOver ? id : undefined);
      },
    });
  }

  failed({ id }: StoreTask): void {
    const known = this.#known.get(id);
    if (known !== undefined) known.isUnderWay = false;
  }

  record(ids: readonly string[]): readonly Recording<string>[] {
    return ids.map((id) => ({ command: serviceCommand(SETTLE, [id]), answers: [id] }));
  }
}

function isUnknownCall(bytes: Uint8Array): boolean {
  const reply = readable(bytes, decodeReply);
  return reply?.kind === 'rejected' && reply.reason === 'unknown-call';
}
