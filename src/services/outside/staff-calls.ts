// Makes calls for a studio's people and programs by way of the log that records them, and waits for their outcomes.
//
// `outside-calls.ts` hands them in, checked. The log has them made (`system/staff.ts`), so a call is done also if this gateway or
// its caller dies. Whoever asks again under the same key learns what came of it.
// The reply to a record usually has the outcome (`calls/staff-replies.ts`). Otherwise the gateway polls for it.
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { serviceQuery } from '../../wire/calls/command.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { decodeWith, type Schema } from '../../wire/schema.ts';
import {
  BEFORE_LOSS,
  type CallerOf,
  confirmCall,
  DONE_IN,
  heldCall,
  mayAsk,
  outcomeOfCall,
  ownedByStaff,
  PLAYERS_MAX,
  recordCall,
  STAFF,
  type StaffOutcome,
  staffSteps,
  type WantedCall,
  WENT_BACK,
} from '../../wire/staff/staff-calls.ts';
import type { GroupCall, GroupCalls } from '../calls/group-calls.ts';
import type { RewindGuard } from '../log-ins/rewind-guard.ts';
import type { RegionPlan } from '../topology/topology.ts';
import type { GoodsMeter } from './goods-meter.ts';
import { rowCallNamed } from './row-calls.ts';

/** Looks wait for a multiple of this, so that those of many calls share their messages and one round of the quorum. */
const LOOK_TICK_MS = 5;
/** A call takes two more entries after its record. So the first look waits twice as long as the record took. */
const ENTRIES_AFTER_RECORD = 2;
/** A distant log makes the record slow, but not the entries after it. */
const FIRST_LOOK_MS_MAX = 50;
const LOOK_MS_MAX = 250;
const DECIDED_MS_MAX = 8_000;

export interface StaffCallsOptions {
  readonly calls: Pick<GroupCalls, 'find' | 'hasStock' | 'ask'>;
  readonly regions: readonly RegionPlan[];
  readonly clock: Clock;
  /** Keeps calls back until the log knows of a restore or a loss. */
  readonly guard: Pick<RewindGuard, 'serve'>;
}

export class StaffCalls {
  readonly #o: StaffCallsOptions;
  /** The questions of `mayAsk` that wait for the end of this turn, by their JSON. */
  readonly #unsent = new Map<string, Promise<Outcome<null>>>();

  constructor(options: StaffCallsOptions) {
    this.#o = options;
  }

  /** A world whose own feature has the name `staff` lacks the stock one. */
  get isThere(): boolean {
    return this.#o.calls.hasStock(`${STAFF}.record`);
  }

  /** Returns the name and the state of a recorded call. */
  find(staffCall: number): Promise<Outcome<StaffOutcome>> {
    return this.#ask('outcome', outcomeOfCall, { staffCall });
  }

  /** Returns the arguments of a call. It's refused once the call no longer waits. */
  async heldArgs({ staffCall, call }: Pick<StaffOutcome, 'staffCall' | 'call'>): Promise<Outcome<unknown>> {
    const held = await this.#ask('held', heldCall, { staffCall });
    return held.kind === 'done' ? done(decoded(this.#named(call)?.args, held.value.args)) : held;
  }

  /** Returns the arguments of each call with this name that its log hasn't answered yet. */
  async argsUnderWay(call: string): Promise<Outcome<readonly unknown[]>> {
    const found: unknown[] = [];
    for (let after = 0; ;) {
      const page = await this.#ask('steps', staffSteps, { after });
      if (page.kind !== 'done') return page;
      const last = page.value.at(-1);
      if (last === undefined) return done(found);
      for (const step of page.value) if (step.call === call) found.push(decoded(this.#named(call)?.args, step.args));
      after = last.ticket;
    }
  }

  async make(wanted: WantedCall): Promise<StaffAnswer> {
    return this.#outcomeOf(() => this.#ask('record', recordCall, wanted));
  }

  /** Equal questions of one turn share a read. It begins after all of them, so it misses no revocation. */
  mayAsk(question: ReturnType<typeof mayAsk.args.decode>): Promise<Outcome<null>> {
    const text = JSON.stringify(question);
    const unsent = this.#unsent.get(text);
    if (unsent !== undefined) return unsent;
    const answer = new Promise<void>((resolve) => this.#o.clock.defer(resolve)).then(() => {
      this.#unsent.delete(text);
      return this.#ask('mayAsk', mayAsk, question);
    });
    this.#unsent.set(text, answer);
    return answer;
  }

  /** Returns those of the players that belong to somebody of the staff. A world without `staff` has none. */
  async ownedAmong(players: readonly number[]): Promise<Outcome<ReadonlySet<number>>> {
    const owned = new Set<number>();
    for (let first = 0; first < players.length; first += PLAYERS_MAX) {
      const page = await this.#ask('owned', ownedByStaff, { players: players.slice(first, first + PLAYERS_MAX) });
      if (page.kind === 'rejected') break;
      if (page.kind !== 'done') return page;
      for (const player of page.value.players) owned.add(player);
    }
    return done(owned);
  }

  /** By another person than the one who wants it. */
  async confirm(staffCall: number, { by, keyNumber }: Pick<CallerOf, 'by' | 'keyNumber'>): Promise<StaffAnswer> {
    return this.#outcomeOf(() => this.#ask('confirm', confirmCall, { staffCall, by, keyNumber }));
  }

  /** Returns the `args` of a waiting call, if they can be read. A call for a group also gets `moved`. */
  async wholeArgs(waiting: Pick<StaffOutcome, 'staffCall' | 'call'>, meter: GoodsMeter): Promise<object> {
    const held = await this.#ask('held', heldCall, { staffCall: waiting.staffCall });
    const args = held.kind === 'done' ? decoded(this.#named(waiting.call)?.args, held.value.args) : undefined;
    if (held.kind !== 'done' || args === undefined) return {};
    const call = this.#o.calls.find(waiting.call);
    const moved = call?.group === undefined ? undefined : await meter.measure(call, call.group, held.value.args);
    const hasGoods = moved?.kind === 'done' && moved.value.gold + moved.value.items > 0;
    return { args, ...(hasGoods ? { moved: moved.value } : {}) };
  }

  #named(call: string): Pick<GroupCall, 'args' | 'value'> | undefined {
    return this.#o.calls.find(call) ?? rowCallNamed(call);
  }

  async #outcomeOf(record: () => Promise<Outcome<StaffOutcome>>): Promise<StaffAnswer> {
    const beganMs = this.#o.clock.monotonicMs();
    const recorded = await record();
    if (recorded.kind !== 'done') return recorded;
    const { staffCall } = recorded.value;
    let latest = await this.#waitForAnswer(recorded.value, this.#o.clock.monotonicMs() - beganMs);
    if (latest === undefined) return { kind: 'uncertain', staffCall };
    // The log did this call earlier, perhaps before a restore. So the call counts as a repeat.
    if (latest.state === 'done' && latest.reason.startsWith('already-answered')) {
      const repeat = await record();
      if (repeat.kind !== 'done') return { kind: 'uncertain', staffCall };
      latest = repeat.value;
    }
    const doubt = latest.state === 'done' && latest.reason.startsWith(DONE_IN) ? await this.#doubt(latest) : undefined;
    return { ...(doubt ?? this.#answerIn(latest)), staffCall };
  }

  /** Looks until the call's log has answered. Returns `undefined` if the outcome stays unknown. */
  async #waitForAnswer(recorded: StaffOutcome, recordMs: number): Promise<StaffOutcome | undefined> {
    const { clock } = this.#o;
    const endsAtMs = clock.monotonicMs() + DECIDED_MS_MAX;
    let pauseMs = Math.min(ENTRIES_AFTER_RECORD * recordMs, FIRST_LOOK_MS_MAX);
    let latest = recorded;
    while (latest.state === 'asked') {
      const nowMs = clock.monotonicMs();
      if (nowMs >= endsAtMs) return undefined;
      await new Promise<void>((resolve) => void clock.wakeAt(nextTickMs(nowMs + pauseMs, LOOK_TICK_MS), resolve));
      const seen = await this.find(recorded.staffCall);
      if (seen.kind === 'done') latest = seen.value;
      // The call was recorded, so its log may have made it.
      else if (seen.kind === 'rejected') return undefined;
      pauseMs = Math.min(Math.max(2 * pauseMs, LOOK_TICK_MS), LOOK_MS_MAX);
    }
    return latest;
  }

  /** Returns the answer to a repeat, if its region or zone may have gone back since the call. */
  async #doubt({ reason }: StaffOutcome): Promise<StaffAnswer | undefined> {
    const { calls, regions } = this.#o;
    const [, log = 0, mark = 0] = reason.split(' ').map(Number);
    const ofStaff = calls.find(`${STAFF}.outcome`);
    if (ofStaff === undefined || !regions.some(({ number }) => number === log)) return undefined;
    const body = serviceQuery(WENT_BACK, null);
    const call = { ...ofStaff, name: WENT_BACK.name };
    const wentBack = await new Promise<Outcome<number>>((settle) =>
      calls.ask({ call, value: WENT_BACK.shape.value, body, log, bound: { kind: 'primary' }, settle }),
    );
    if (wentBack.kind !== 'done') return { kind: 'uncertain' };
    return wentBack.value === mark ? undefined : { kind: 'uncertain', mayBeLost: true };
  }

  #answerIn({ state, reason, value, call }: StaffOutcome): StaffAnswer {
    if (state === 'waiting') return { kind: 'waiting' };
    if (state === 'refused') {
      const [word = '', ...detail] = reason.split(': ');
      return detail.length === 0 ? rejected(word) : rejected(word, detail.join(': '));
    }
    if (reason === BEFORE_LOSS) return { kind: 'uncertain', mayBeLost: true };
    // A value that was too long isn't kept.
    return done(value.length === 0 ? null : (decoded(this.#named(call)?.value, value) ?? null));
  }

  #ask<Args, Value>(call: string, shape: Shape<Args, Value>, args: Args): Promise<Outcome<Value>> {
    return new Promise((settle) => this.#o.guard.serve(`${STAFF}.${call}`, shape, args, settle));
  }
}

/** Returns `undefined` if the call is gone, or has another description by now. */
function decoded(schema: Schema<unknown> | undefined, bytes: Uint8Array): unknown {
  try {
    return schema && decodeWith(schema, bytes);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}
