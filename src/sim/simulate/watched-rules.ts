// The rules of a studio's features while a test runs them: each is held to what all copies can come to alike.
//
// `game.ts` has its world made of them. What a rule throws is kept, so that its caller is thrown the author's own
// error: the log answers `faulty-call` alone.
import type { Outcome } from '../../base/errors.ts';
import { RuleError } from '../../base/rule-guard.ts';
import { callClause, reportOf } from '../../world/core/fault-report.ts';
import { JOINED, LEFT } from '../../wire/accounts/visit-calls.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { CommandContext, Feature, QueryContext } from '../../world/core/feature.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { GuardsTrade } from '../../world/ledger/trade-limits.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import { isError } from './story.ts';
import { guarded } from './this-process.ts';
import { TRAVELLED } from '../../wire/accounts/travel.ts';

/** The latest are asked for, right after they were thrown. */
const KEPT_MAX = 1_000;
/** Stands for the entry of a call that shards have carried, because its outcome names none. */
const LATEST = 'latest';
const TO_REPEAT = 'To stop in it, run this test with the same seed under `node --inspect-brk`.';

/** A call that threw several times is paused for its player, as in a real world. */
export class PausedCallError extends RuleError {}

/** A command with costs gets its answer in a later entry than the one in which its rule runs. */
interface PaidRun {
  readonly call: string;
  readonly player: number;
  /** Names the reservation, alike on all copies. */
  readonly id: string;
}

type PaidRule = (state: unknown, args: unknown, context: CommandContext & { payment: { id: string } }) => unknown;

export class WatchedRules {
  readonly #behind: number;
  readonly #calls = new Set<string>();
  /** By reservation. Each answers one call. */
  readonly #paidFaults = new Map<string, PaidRun & { readonly cause: unknown; isAnswered: boolean }>();
  /** It's `undefined` unless the rule that ran last had costs. */
  #lastPaid: PaidRun | undefined;
  /** By call, and by entry where a call has one. */
  readonly #thrown = new Map<string, unknown>();
  /** Of the rule that ran last: what a log reports was thrown there, or right behind it. */
  #lastEntry = '';
  /** Each copy throws its own, and perhaps again and again. */
  readonly #reported = new Set<string>();

  /** `behind`: rules see orders that are so much greater than those that players hear. */
  constructor(behind: number = 0) {
    this.#behind = behind;
  }

  /** In the place of a studio's feature: it does the same, and throws at what would part the copies. */
  readonly watch = (feature: Feature): Feature => {
    if (!isOwnFeature(feature)) return feature;
    const { name, commands, queries, events } = feature;
    for (const call of [...Object.keys(commands), ...Object.keys(queries)]) this.#calls.add(`${name}.${call}`);
    // Its own methods may stand in its prototype.
    return Object.create(feature, {
      commands: {
        value: mapped(commands, (command, call) => ({
          ...command,
          ...('paid' in command && { paid: this.#watchedPaid(`${name}.${call}`, command.paid as { apply: PaidRule }) }),
          apply: (state: unknown, args: unknown, context: CommandContext) =>
            this.#run(`${name}.${call}`, String(context.order - this.#behind), () =>
              command.apply(state, args, context),
            ),
        })),
      },
      queries: {
        value: mapped(queries, (query, call) => ({
          ...query,
          read: (state: unknown, args: unknown, context: QueryContext) =>
            this.#run(`${name}.${call}`, '', () => query.read(state, args, context)),
        })),
      },
      ...(events && {
        events: {
          value: events.map((taker) => ({
            ...taker,
            take: (...words: Parameters<typeof taker.take>) => guarded(taker.event.name, () => taker.take(...words)),
          })),
        },
      }),
      ...(feature.advance.length > 0 && watchedDueWork(feature)),
      ...this.#watchedGuard(feature),
    }) as Feature;
  };

  #watchedPaid(call: string, paid: { readonly apply: PaidRule }): typeof paid {
    const apply: PaidRule = (state, args, context) => {
      this.#lastPaid = { call, player: context.player, id: context.payment.id };
      return paid.apply(state, args, context);
    };
    return { ...paid, apply };
  }

  /** A `.trading` rule runs inside a stock call, so that call's player gets its error. */
  #watchedGuard({ '~trading': guard }: Feature & GuardsTrade): PropertyDescriptorMap {
    if (guard === undefined) return {};
    const value: typeof guard = (state, deal, moment) => {
      this.#calls.add(deal.call);
      return this.#run(deal.call, String(moment.order - this.#behind), () => guard(state, deal, moment));
    };
    return { '~trading': { value } };
  }

  /** Notes a fault that a log reports. Returns `true` if it's new, and has no caller who gets the error. */
  failed(fault: Fault): boolean {
    const { at, cause } = fault;
    if (isError(cause)) cause.stack = withCall(withoutOurs(cause.stack), fault);
    // A value that can't be sent is noticed only after the rule.
    if (this.#calls.has(at) && !isVisitRule(at)) {
      if (this.#lastPaid?.call === at) this.#keepPaid(this.#lastPaid, cause);
      else this.#keep(at, this.#lastEntry, cause);
      this.#thrown.set(`${at} ${LATEST}`, cause);
      return false;
    }
    const what = `${at}: ${String(cause)}`;
    if (this.#reported.has(what)) return false;
    this.#reported.add(what);
    return true;
  }

  /** What the rule of a call threw; `undefined` for a call that ended otherwise. */
  thrownBy(call: string, outcome: Outcome<unknown>, player?: number): Error | undefined {
    if (outcome.kind !== 'rejected' || outcome.reason !== ('faulty-call' satisfies GroupRefusal)) return undefined;
    const thrown =
      this.#thrown.get(`${call} ${outcome.order ?? LATEST}`) ??
      this.#takePaidFault(call, player) ??
      this.#thrown.get(`${call} `);
    if (isError(thrown)) return thrown;
    if (thrown !== undefined) return new Error(`${call} threw ${String(thrown)}`, { cause: thrown });
    return new PausedCallError(
      `${call} was not tried, since it threw several times in a row for this player: await game.pass('10 s') first`,
    );
  }

  #run<Result>(call: string, entry: string, rule: () => Result): Result {
    this.#lastEntry = entry;
    this.#lastPaid = undefined;
    try {
      return guarded(call, () => decidedAtOnce(call, rule()));
    } catch (cause) {
      if (isError(cause)) cause.stack = withoutOurs(cause.stack);
      this.#keep(call, entry, cause);
      throw cause;
    }
  }

  #keep(call: string, entry: string, cause: unknown): void {
    const key = `${call} ${entry}`;
    const known = this.#thrown.get(key);
    // Each copy throws its own, and some logs report the text alone: the first is the best.
    if (known !== undefined && (entry !== '' || String(known) === String(cause))) return;
    this.#thrown.set(key, cause);
    if (this.#thrown.size > KEPT_MAX) this.#thrown.delete(this.#thrown.keys().next().value ?? '');
  }

  #keepPaid(run: PaidRun, cause: unknown): void {
    const faults = this.#paidFaults;
    if (!faults.has(run.id)) faults.set(run.id, { ...run, cause, isAnswered: false });
    if (faults.size > KEPT_MAX) faults.delete(faults.keys().next().value ?? '');
  }

  /** Returns the oldest exception that the player hasn't got yet. */
  #takePaidFault(call: string, player: number | undefined): unknown {
    const fault = this.#paidFaults
      .values()
      .find((each) => each.call === call && each.player === player && !each.isAnswered);
    if (fault !== undefined) fault.isAnswered = true;
    return fault?.cause;
  }
}

/** `joined`, `left` and `travelled` are commands, but the log calls them itself. */
function isVisitRule(at: string): boolean {
  return [JOINED, LEFT, TRAVELLED].some((rule) => at.endsWith(`.${rule}`));
}

export function mapped<Call>(
  calls: Readonly<Record<string, Call>>,
  watched: (call: Call, name: string) => Call,
): Readonly<Record<string, Call>> {
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, watched(call, name)]));
}

/** Below the rule all frames are those of the simulated world, which tell the author nothing. */
function withoutOurs(stack: string = ''): string {
  const lines = stack.split('\n');
  const ours = lines.findIndex((line) => /^ +at guarded /.test(line));
  return lines.slice(0, ours < 0 ? lines.length : ours).join('\n');
}

/** A simulated world has no disks to replay from, but its seed repeats every call. */
function withCall(stack: string, fault: Fault): string {
  const { call, place } = fault;
  if (call === undefined || stack.includes(TO_REPEAT)) return stack;
  const where = place === undefined ? '' : ` ${place.unlogged ? 'after' : 'in'} entry ${place.log}:${place.index}`;
  return `${stack}\n${call.at} ran${callClause(reportOf(fault, 'secrets'))}${where}. ${TO_REPEAT}`;
}

function decidedAtOnce<Result>(call: string, result: Result): Result {
  if (typeof result !== 'object' || result === null || !('then' in result)) return result;
  throw new RuleError(`${call} waits for something. A rule decides at once: use a saga for work that takes time`);
}

/** A home runs only features whose `timers` belong to their `advance`, so both are replaced together. */
function watchedDueWork(feature: Feature): PropertyDescriptorMap {
  const { name, timers } = feature;
  const advance = withLengthOf(feature.advance, (...words: Parameters<Feature['advance']>) =>
    guarded(`due work of ${name}`, () => feature.advance(...words)),
  );
  if (timers?.advance !== feature.advance) return { advance: { value: advance } };
  const run: typeof timers.run = (...words) => guarded(`due work of ${name}`, () => timers.run(...words));
  return { advance: { value: advance }, timers: { value: { ...timers, advance, run } } };
}

/** Logs look how many parameters an `advance` has, and leave out what it doesn't need. */
export function withLengthOf<Work extends object>({ length }: { readonly length: number }, work: Work): Work {
  return Object.defineProperty(work, 'length', { value: length });
}
