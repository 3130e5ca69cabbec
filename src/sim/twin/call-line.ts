// Checks players' commands from outside: each is decided once and in its order, and its player gets the rule's answer.
//
// `twin-judge.ts` has one. A divided world may refuse a command before its rule runs. That is right only if the whole
// world would have given the same refusal at some moment of the call.
import type { Outcome } from '../../base/errors.ts';
import { type CommandEnvelope, groupRefusals } from '../../wire/calls/command.ts';
import { AWAITS_REPLY } from '../../wire/events/requests.ts';
import { ACROSS_ZONES } from '../../wire/zones/zones.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { AWAY_MS } from '../../world/homes/letters.ts';
import { contrasted, type Effects, textOf } from './effects.ts';
import type { RecordedCall } from './play-record.ts';
import type { RuleRun } from './rule-run.ts';
import type { Contrast } from './twin-report.ts';

/** Gateways, sessions and sanctions give these refusals at any size, and no rule knows of them. */
const NOT_OF_RULES: ReadonlySet<string> = new Set([
  ...groupRefusals.filter((reason) => reason !== 'invalid-input'),
  ...['player-banned', 'player-muted', 'call-closed', 'goods-held', 'may-not-give', 'not-logged-in', 'shard-away'],
]);

export interface OpenCall extends RecordedCall {
  /** Returns the whole world's answer at this moment, and changes nothing. Only commands of the economy have it. */
  readonly tryOut: (() => Effects) | undefined;
}

interface Decided {
  /** Names the player, the call and its arguments. */
  readonly call: string;
  /** The effects of the command, or of its request once that is decided. */
  effects: Effects;
}

interface Arrival {
  /** Names the session, and the log that the command reached first. */
  readonly line: string;
  readonly log: number;
  readonly timeMs: number;
  /** Names that log's secret at that time. */
  readonly secret: string;
  /** The command has drawn random numbers and needs a shard that is away, so it has left its line. */
  isLate?: true;
  /** Names a later command that was decided too early. */
  overtaker?: string;
}

export class CallLine {
  /** Has the answers that the whole world could have given to each open call. */
  readonly #open = new Map<RecordedCall, OpenCall & { readonly possible: Set<string> }>();
  /** Has the decisions that no player has heard yet, by command. */
  readonly #unheard = new Map<string, Decided>();
  readonly #decided = new Set<string>();
  /** Has the commands that have reached the economy. */
  readonly #arrivals = new Map<string, Arrival>();
  /** Has each line's arrivals behind its last decided one, oldest first. */
  readonly #lines = new Map<string, Arrival[]>();
  /** Has each log's time. The clocks of logs differ, so a wait counts by the clock of the log where it began. */
  readonly #clocks = new Map<number, number>();
  /** Counts each log's secrets. */
  readonly #secrets = new Map<number, number>();

  asked(call: RecordedCall, open: OpenCall): void {
    this.#open.set(call, { ...open, possible: new Set() });
    this.tryOut();
  }

  /** Call it whenever the whole economy has changed. */
  tryOut(): void {
    for (const { outcome, tryOut, possible } of this.#open.values())
      if (tryOut !== undefined && outcome?.kind === 'rejected' && !possible.has(`rejected: ${outcome.reason}`))
        possible.add(tryOut().answer);
  }

  /** Call it with each entry, before the entry's commands arrive or are decided. */
  advance(log: number, timeMs: number): void {
    this.#clocks.set(log, timeMs);
  }

  arrived({ session, number }: CommandEnvelope, log: number): void {
    const id = `${session}.${number}`;
    if (this.#arrivals.has(id)) return;
    const arrival = { line: `${session} ${log}`, log, timeMs: this.#timeOf(log), secret: this.#secretIn(log) };
    this.#arrivals.set(id, arrival);
    const line = this.#lines.get(arrival.line) ?? [];
    line.push(arrival);
    this.#lines.set(arrival.line, line);
  }

  /** The log has given the command up without an effect, so the client's repeat arrives anew. */
  undone({ session, number }: Pick<CommandEnvelope, 'session' | 'number'>): void {
    this.#arrivals.delete(`${session}.${number}`);
  }

  renewedSecret(log: number): void {
    this.#secrets.set(log, (this.#secrets.get(log) ?? 0) + 1);
  }

  /** Names the secret from which a try in this log must draw. A command keeps its first, until a log gives it up. */
  secretOf({ session, number }: Pick<CommandEnvelope, 'session' | 'number'>, log: number): string {
    return this.#arrivals.get(`${session}.${number}`)?.secret ?? this.#secretIn(log);
  }

  /** Later commands may overtake this one at once. */
  leftLine({ session, number }: Pick<CommandEnvelope, 'session' | 'number'>): void {
    const arrival = this.#arrivals.get(`${session}.${number}`);
    if (arrival !== undefined) arrival.isLate = true;
  }

  decided({ kind, name, args, context, effects }: RuleRun, wholeLog: number): Contrast | undefined {
    const { session, number } = nestedContextOf(context);
    if (context.player === 0 || session === 0) return undefined;
    const id = `${session}.${number}`;
    if (this.#decided.has(`${wholeLog} ${kind} ${id}`))
      return { kind: 'count', divided: 'the rule runs again', whole: 'the rule runs once' };
    this.#decided.add(`${wholeLog} ${kind} ${id}`);
    if (kind === 'request') return void Object.assign(this.#unheard.get(id) ?? {}, { effects });
    this.#unheard.set(id, { call: textOf([context.player, name, args]), effects });
    const arrival = this.#arrivals.get(id);
    if (arrival === undefined) return undefined;
    const line = this.#lines.get(arrival.line) ?? [];
    for (const passed of line.splice(0, line.indexOf(arrival) + 1))
      if (passed !== arrival && this.#holdsUpLine(passed)) passed.overtaker = name;
    if (arrival.overtaker === undefined) return undefined;
    return { kind: 'order', divided: `the player's later ${arrival.overtaker} overtakes it`, whole: 'it runs first' };
  }

  answered(recorded: RecordedCall): Contrast | undefined {
    const { outcome } = recorded;
    const open = this.#open.get(recorded);
    this.#open.delete(recorded);
    if (outcome?.kind === 'rejected' && outcome.reason === ACROSS_ZONES)
      return { kind: 'answer', divided: `rejected: ${ACROSS_ZONES}`, whole: 'the rule decides' };
    if (open === undefined || outcome === undefined) return undefined;
    const call = textOf([open.player, open.call, open.args]);
    const equal = [...this.#unheard].filter(([, each]) => each.call === call);
    const [id] = equal.find(([, { effects }]) => fits(outcome, effects)) ?? [];
    if (id !== undefined) return void this.#unheard.delete(id);
    if (outcome.kind !== 'rejected' || NOT_OF_RULES.has(outcome.reason)) return undefined;
    const heard = `rejected: ${outcome.reason}`;
    const last = equal.at(-1)?.[1].effects;
    const whole = last?.decision === AWAITS_REPLY ? undefined : (last?.answer ?? [...open.possible].at(-1));
    return whole === undefined || open.possible.has(heard)
      ? undefined
      : { kind: 'answer', ...contrasted(heard, whole) };
  }

  /** A command that waits for a shard holds up its player's later ones only for a while. */
  #holdsUpLine({ isLate, log, timeMs }: Arrival): boolean {
    return isLate !== true && this.#timeOf(log) - timeMs < AWAY_MS;
  }

  #secretIn(log: number): string {
    return `${log} ${this.#secrets.get(log) ?? 0}`;
  }

  #timeOf(log: number): number {
    return this.#clocks.get(log) ?? 0;
  }
}

function fits(outcome: Outcome<unknown>, { decision }: Effects): boolean {
  if (outcome.kind === 'done') return decision?.kind === 'done';
  if (outcome.kind !== 'rejected') return true;
  return decision?.kind !== 'done' && outcome.reason === (decision?.reason ?? 'faulty-call');
}
