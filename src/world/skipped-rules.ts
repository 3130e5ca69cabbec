// Applies an operator's skips to the entries of one log. A skipped rule throws instead of running.
//
// `group-machine.ts` asks it at each entry. A skip names one entry. All later effects go through the log's `Faults`, so a
// copy that begins with a later snapshot decides alike.
import { skipKey } from '../base/running-rule.ts';
import type { Skip } from '../wire/status/hangs.ts';
import type { Faults } from './faults.ts';

export class SkippedRules {
  readonly #byIndex: ReadonlyMap<number, readonly Skip[]>;

  constructor(skips: readonly Skip[]) {
    this.#byIndex = Map.groupBy(skips, ({ index }) => index);
  }

  /** Returns the features and rules that don't run in this entry. Turns a rule off if its skip says so. */
  idleAt(index: number, timeMs: number, faults: Faults): ReadonlySet<string> {
    const found = this.#byIndex.get(index);
    return found === undefined ? faults.idle : withSkips(found, timeMs, faults);
  }
}

function withSkips(found: readonly Skip[], timeMs: number, faults: Faults): ReadonlySet<string> {
  const skips = found.filter((skip) => skip.timeMs === timeMs);
  for (const { rule, isOff } of skips) if (isOff) faults.turnOff(rule);
  return new Set([...faults.idle, ...skips.map(({ rule, event }) => skipKey(rule, event))]);
}
