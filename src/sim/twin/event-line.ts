// Checks that each handler takes a studio's event once, and that the economy takes each log's events in their order.
//
// `twin-judge.ts` has one. Events have no identity across logs, so a handler counts as taking the oldest equal event.
import { textOf } from './effects.ts';
import type { RuleRun } from './rule-run.ts';
import { AT_THE_END, type Contrast, type TwinDifference } from './twin-report.ts';

interface Sent {
  readonly rule: string;
  readonly name: string;
  readonly value: string;
  readonly from: number;
  /** Events with an owner keep their order only among that player's events. */
  readonly owner: number | undefined;
  readonly isAwaited: boolean;
}

export class EventLine {
  /** Events that are sent from now on may still be on their way when the record ends. */
  hasStopped = false;
  /** Has the events on their way, by their whole log and their handler's feature. */
  readonly #lines = new Map<string, Sent[]>();
  /** Counts how often each event was ever sent to a handler. */
  readonly #counts = new Map<string, number>();

  sent(event: Pick<Sent, 'name' | 'value' | 'from' | 'owner'>, to: number, feature: string): void {
    const rule = `${feature} on ${event.name}`;
    const line = this.#lines.get(`${to} ${feature}`) ?? [];
    line.push({ ...event, rule, isAwaited: !this.hasStopped });
    this.#lines.set(`${to} ${feature}`, line);
    const id = `${to} ${rule} ${event.value}`;
    this.#counts.set(id, (this.#counts.get(id) ?? 0) + 1);
  }

  /** Returns how many events equal the one that this handler takes. */
  countOf({ name, args }: RuleRun, log: number): number {
    return this.#counts.get(`${log} ${name} ${textOf(args)}`) ?? 0;
  }

  taken(run: RuleRun, log: number, isOrdered: boolean): Contrast | undefined {
    if (this.countOf(run, log) === 0) return undefined;
    const [line, value] = [this.#lines.get(`${log} ${run.feature}`) ?? [], textOf(run.args)];
    const equal = line.filter((each) => each.name === run.event && each.value === value);
    const event = equal.find(({ from }) => from === run.context.origin) ?? equal[0];
    if (event === undefined)
      return { kind: 'count', divided: 'the handler runs again', whole: 'the handler runs once' };
    const earlier = line.slice(0, line.indexOf(event));
    line.splice(earlier.length, 1);
    if (run.mayOvertake === true) return undefined;
    // The log keeps an event whose handler threw, and an operator may retry it.
    if (run.effects.decision === undefined) this.#counts.delete(`${log} ${run.name} ${value}`);
    const passed = isOrdered && earlier.find((each) => each.from === event.from && each.owner === event.owner);
    if (!passed) return undefined;
    const other = `${passed.name}(${passed.value})`;
    return { kind: 'order', divided: `it overtakes ${other}`, whole: `${other} comes first` };
  }

  /** Returns the events that no handler has taken. */
  lost(): readonly TwinDifference[] {
    const lost = [...this.#lines.values()].flat().filter(({ isAwaited }) => isAwaited);
    const contrast = { kind: 'count', divided: 'the handler never runs', whole: 'the handler runs' } as const;
    return lost.map(({ rule, value }) => ({ rule, where: `for ${value} ${AT_THE_END}`, ...contrast }));
  }
}
