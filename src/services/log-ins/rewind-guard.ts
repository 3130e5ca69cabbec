// Keeps log-ins back after a restore or a loss, until the numbers of players and sessions have jumped ahead.
//
// `account-log.ts` and `staff-calls.ts` ask the log of accounts through it. A world that was never rewound passes
// straight through.
// 1. No player is made before the log has the jump for the latest rewind. Every gateway asks for it, and the log
//    makes it once.
// 2. A log-in that began before a loss may still be on its way. `staleLogIns` counts those, and no survivor takes
//    a group over before they have ended (`host/status/awaited-members.ts`).
import type { Outcome } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { commandsWith } from '../../system/call-rights.ts';
import { JUMP_NUMBERS, jumpNumbers } from '../../system/accounts.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { Timers } from '../core/timers.ts';
import type { Rewind } from '../topology/rewind.ts';

const RETRY_MS = 500;
/** The calls that may make a player. */
const MAKING_PLAYERS = commandsWith('makesPlayer');

export interface RewindGuardOptions {
  readonly calls: Pick<GroupCalls, 'find' | 'hasStock' | 'serve'>;
  readonly clock: Clock;
  /** Returns the latest rewind that this node knows. */
  readonly rewind?: (() => Rewind | undefined) | undefined;
}

/** `refused`: the log has no room for another jump. */
type Jumped = 'done' | 'refused' | 'unanswered';
type Settle<Value> = (outcome: Outcome<Value>) => void;

export class RewindGuard {
  readonly #o: RewindGuardOptions;
  readonly #timers: Timers;
  /** The rewind whose jump the log has. */
  #jumpedFor: Rewind | undefined;
  /** Who waits for the log's answer, by rewind. The lines of log-ins limit how many that are. */
  readonly #waiting = new Map<string, ((jumped: Jumped) => void)[]>();
  /** How many calls wait for their answers, by the rewind under which they began. */
  readonly #underWay = new Map<string | undefined, number>();
  #isRefused = false;

  constructor(options: RewindGuardOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  get rewind(): Rewind | undefined {
    return this.#o.rewind?.();
  }

  get staleLogIns(): number {
    return [...this.#underWay].reduce((sum, [id, count]) => (id === this.rewind?.id ? sum : sum + count), 0);
  }

  trouble(): string | undefined {
    if (!this.#isRefused) return undefined;
    return 'nobody can sign up, because the world was restored too often to give new players safe numbers. Restore an earlier backup';
  }

  /** Asks for the jump until the log has it. That also covers a gateway which hasn't learned of the rewind yet. */
  start(): void {
    const id = this.#awaited();
    if (id === undefined) return;
    this.#jump(id, () => this.#timers.after(RETRY_MS, () => this.start()));
  }

  stop(): void {
    this.#timers.stop();
  }

  /** Makes a call of the log of accounts once that is safe. Calls `settle` exactly once. */
  serve<Args, Value>(name: string, shape: Shape<Args, Value>, args: Args, settle: Settle<Value>): void {
    this.whenSafe(name, (answered) => this.#o.calls.serve(name, shape, args, answered), settle);
  }

  /** Does the same for a call that `send` makes. */
  whenSafe<Value>(name: string, send: (answered: Settle<Value>) => void, settle: Settle<Value>): void {
    const id = this.rewind?.id;
    const ask = (): void => {
      this.#count(id, 1);
      send((outcome) => {
        this.#count(id, -1);
        // The members that answered may be the lost ones.
        settle(id === this.rewind?.id ? outcome : { kind: 'uncertain' });
      });
    };
    const awaited = this.#awaited();
    if (awaited === undefined) return ask();
    this.#jump(awaited, (jumped) => {
      const mayGoOn = jumped === 'done' || (jumped === 'refused' && !MAKING_PLAYERS.includes(name));
      if (mayGoOn && id === this.rewind?.id) ask();
      else settle({ kind: 'unavailable', retryAfterMs: RETRY_MS });
    });
  }

  #awaited(): string | undefined {
    const { rewind } = this;
    // A studio's own `accounts` has no such call.
    return rewind === this.#jumpedFor || !this.#o.calls.hasStock(JUMP_NUMBERS) ? undefined : rewind?.id;
  }

  /** All log-ins that wait share one call. */
  #jump(id: string, then: (jumped: Jumped) => void): void {
    const known = this.#waiting.get(id);
    if (known !== undefined) return void known.push(then);
    const waiting = [then];
    const answered = (jumped: Jumped): void => {
      this.#waiting.delete(id);
      if (jumped === 'done' && id === this.rewind?.id) this.#jumpedFor = this.rewind;
      this.#isRefused = jumped === 'refused';
      for (const each of waiting) each(jumped);
    };
    this.#waiting.set(id, waiting);
    const keepsKeys = this.rewind?.keepsKeys === true;
    this.#o.calls.serve(JUMP_NUMBERS, jumpNumbers, { rewind: id, keepsKeys }, ({ kind }) => {
      answered(kind === 'done' ? kind : kind === 'rejected' ? 'refused' : 'unanswered');
    });
  }

  #count(id: string | undefined, more: 1 | -1): void {
    const count = (this.#underWay.get(id) ?? 0) + more;
    if (count > 0) this.#underWay.set(id, count);
    else this.#underWay.delete(id);
  }
}
