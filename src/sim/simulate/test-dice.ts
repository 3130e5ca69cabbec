// Gives the rules of a test random numbers that no release changes.
//
// A number follows from the seed, the rule's name, its player, how many such runs have drawn before, and its place in
// the run. The log's own first draw only recognises a run, because all copies and all tries of that run share it.
// Invariant: a run keeps its numbers, so copies agree. Runs that a failover has dropped don't count for later ones.
import { Random } from '../../base/random.ts';
import { entryTimeMs } from '../../base/running-rule.ts';
import { seededFractions, type StandIn, standIn } from '../../base/sealing/stand-in.ts';
import { restoredInSlices, type StateMachine } from '../../protocols/state-machine.ts';
import { watchedMachine } from '../../runtime/watched-machine.ts';
import { replaceDraws } from '../../world/core/chance.ts';

interface EntryPlace {
  readonly log: number;
  readonly index: number;
  readonly term: number;
}

/** Numbers the runs of one rule for one player. */
interface Series {
  next: number;
  readonly dropped: Set<number>;
}

interface Run {
  readonly series: Series;
  readonly number: number;
  entry: EntryPlace | undefined;
  counts: boolean;
}

export class TestDice {
  readonly #seed: number;
  readonly #series = new Map<string, Series>();
  /** It grows with the logs' histories, which a game keeps whole too. */
  readonly #runs = new Map<string, Run>();
  readonly #outcomes = new Map<string, number>();
  readonly #terms = new Map<number, number>();
  readonly #streams = new WeakMap<StandIn, () => number>();
  #entry: EntryPlace | undefined;

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Runs work whose rules draw from these dice. */
  during<Result>(run: () => Result): Result {
    const outer = replaceDraws(this.#draw);
    try {
      return run();
    } finally {
      replaceDraws(outer);
    }
  }

  /** Returns the source of the next drawn outcome of an effect, or of a saga's external step. */
  forOutcome(call: string): Random {
    const count = this.#outcomes.get(call) ?? 0;
    this.#outcomes.set(call, count + 1);
    return new Random(`${this.#seed} outcome ${call} ${count}`);
  }

  /** Returns a copy of a log whose rules draw from these dice. */
  watched(log: number, machine: StateMachine): StateMachine {
    let applied: number | undefined;
    const watched = watchedMachine(machine, {
      apply: (entry) => {
        const { index, term = 0 } = entry;
        if (term > (this.#terms.get(log) ?? 0)) this.#beginTerm(log, term, Math.min(applied ?? index, index - 1));
        applied = index;
        this.#entry = { log, index, term };
        try {
          return this.during(() => machine.apply(entry));
        } finally {
          this.#entry = undefined;
        }
      },
    });
    const restoring = (): StateMachine => {
      applied = undefined;
      return machine;
    };
    return {
      ...watched,
      restore: (bytes) => restoring().restore(bytes),
      restoreInSlices: (bytes) => restoredInSlices(restoring(), bytes),
    };
  }

  /** The entries after `kept` belong to a primary that has failed. */
  #beginTerm(log: number, term: number, kept: number): void {
    this.#terms.set(log, term);
    for (const run of this.#runs.values()) {
      if (!run.counts || run.entry?.log !== log || run.entry.index <= kept) continue;
      run.counts = false;
      run.series.dropped.add(run.number);
    }
  }

  readonly #draw = (ofLog: number): number => {
    if (standIn?.isSealed !== true) return ofLog;
    const stream = this.#streams.get(standIn) ?? this.#streamOf(`${standIn.name} ${standIn.player}`, ofLog);
    this.#streams.set(standIn, stream);
    return stream() * 2 ** 53;
  };

  #streamOf(subject: string, ofLog: number): () => number {
    const entry = this.#entry;
    const series = this.#series.get(subject) ?? { next: 0, dropped: new Set() };
    const free = series.dropped.values().reduce((least, each) => Math.min(least, each), series.next);
    // Only the rules of entries run more than once.
    const known = entryTimeMs() > 0 ? this.#runs.get(`${subject} ${ofLog}`) : undefined;
    const run = known ?? { series, number: free, entry, counts: false };
    this.#series.set(subject, series);
    if (entryTimeMs() > 0) this.#runs.set(`${subject} ${ofLog}`, run);
    // A primary that is cut off goes on in its old term.
    if (!run.counts && (entry === undefined || entry.term >= (this.#terms.get(entry.log) ?? 0))) {
      [run.counts, run.entry] = [true, entry];
      series.dropped.delete(run.number);
      series.next = Math.max(series.next, run.number + 1);
    }
    return seededFractions(() => `${this.#seed} ${subject} ${run.number}`);
  }
}
