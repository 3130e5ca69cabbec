// Measures how often each rule and query runs in this process, and how long it takes.
//
// A node starts it, and reports the figures in its status. No decision reads them, and simulations have no meter.
import { currentCall } from '../../../base/rule-call.ts';
import { type RuleTimer, timeRules } from '../../../base/rule-guard.ts';
import { noteSlowRun } from '../../../base/slow-runs.ts';
import type { RuleCost } from '../../../wire/status/status.ts';

/** So many runs of a rule are timed in each second. Further ones are sampled. */
export const TIMED_RUNS_MAX = 100;
/** It's a prime, so that batches of equal size don't always show the same run. */
export const SAMPLE_EVERY = 31;
/** Half a region's tick. The node serves nobody else meanwhile. */
export const SLOW_RULE_MS = 50;
/** A rule's first long run has no processor time. From this length on, it's listed as slow all the same. */
export const SURELY_SLOW_MS = 250;
/** A rule counts as slow for this long after a slow run. */
export const SLOW_SHOWN_MS = 60_000;
/** A single slow run within this time may be the garbage collector's. */
const SLOW_REPEAT_MS = 600_000;
/** Each status lists all rules. Further ones are counted together. */
export const RULES_MAX = 500;
const OTHERS = 'other rules';

export interface MeterClocks {
  elapsedMs(): number;
  /** The processor time of this thread. Reading it takes a system call. */
  processorMs(): number;
}

class Tally {
  runs = 0;
  totalMs = 0;
  secondAtMs = -Infinity;
  timedInSecond = 0;
  /** The next timed run stands for so many runs. */
  weight = 1;
  runsToSkip = 0;
  /** A run has taken long. A busy machine can cause that too, so later runs also read the processor time. */
  isSuspect = false;
  slowAtMs = -Infinity;
  slowMs: number | undefined = undefined;
}

/** Call it once in a process. Returns the function that reads the figures. */
export function startRuleMeter(): () => readonly RuleCost[] {
  const meter = new RuleMeter({
    elapsedMs: () => performance.now(),
    processorMs() {
      const { user, system } = process.threadCpuUsage();
      return (user + system) / 1_000;
    },
  });
  timeRules(meter);
  return () => meter.costs();
}

export class RuleMeter implements RuleTimer {
  readonly #clocks: MeterClocks;
  readonly #tallies = new Map<string, Tally>();
  #timed = new Tally();
  #rule = '';
  #beganMs = 0;
  #beganProcessorMs = 0;

  constructor(clocks: MeterClocks) {
    this.#clocks = clocks;
  }

  begin(rule: string): boolean {
    const tally = this.#tallies.get(rule) ?? this.#add(rule);
    tally.runs += 1;
    if (tally.runsToSkip-- > 0) return false;
    this.#timed = tally;
    this.#rule = rule;
    if (tally.isSuspect) this.#beganProcessorMs = this.#clocks.processorMs();
    this.#beganMs = this.#clocks.elapsedMs();
    return true;
  }

  end(): void {
    const tally = this.#timed;
    const nowMs = this.#clocks.elapsedMs();
    const tookMs = nowMs - this.#beganMs;
    tally.totalMs += tookMs * tally.weight;
    if (tookMs >= SLOW_RULE_MS) this.#noteLongRun(tally, nowMs, tookMs);
    if (nowMs >= tally.secondAtMs + 1_000) {
      tally.secondAtMs = nowMs;
      tally.timedInSecond = 0;
    }
    tally.weight = ++tally.timedInSecond < TIMED_RUNS_MAX ? 1 : SAMPLE_EVERY;
    tally.runsToSkip = tally.weight - 1;
  }

  costs(): readonly RuleCost[] {
    const nowMs = this.#clocks.elapsedMs();
    return Array.from(this.#tallies, ([rule, { runs, totalMs, slowMs, slowAtMs }]) => ({
      rule,
      runs,
      totalMs: Math.round(totalMs * 1_000) / 1_000,
      slowMs: nowMs < slowAtMs + SLOW_SHOWN_MS ? slowMs : undefined,
    }));
  }

  #add(rule: string): Tally {
    const name = this.#tallies.size < RULES_MAX ? rule : OTHERS;
    const tally = this.#tallies.get(name) ?? new Tally();
    this.#tallies.set(name, tally);
    return tally;
  }

  #noteLongRun(tally: Tally, nowMs: number, tookMs: number): void {
    const workedMs = tally.isSuspect ? this.#clocks.processorMs() - this.#beganProcessorMs : 0;
    if (tally.isSuspect ? workedMs >= SLOW_RULE_MS : tookMs >= SURELY_SLOW_MS)
      noteSlowRun({ rule: this.#rule, player: currentCall().player, tookMs: Math.round(tookMs) });
    tally.isSuspect = true;
    if (workedMs < SLOW_RULE_MS) return;
    tally.slowMs = nowMs < tally.slowAtMs + SLOW_REPEAT_MS ? Math.round(workedMs) : undefined;
    tally.slowAtMs = nowMs;
  }
}
