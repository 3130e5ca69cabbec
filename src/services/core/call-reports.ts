// Follows the calls that one log runs at this node. It gives their exceptions and slow rules a place, and logs their output.
//
// Groups, regions' copies and the CRDT store each open one. A state machine without one prints nothing, so trials,
// restores and checks are silent.
// Invariant: a node logs the lines of an entry only if it has appended that entry, and the entry is committed.
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import { collectOutput, OUTPUT_LINES_MAX, type RuleOutput, takeOutput } from '../../base/rule-output.ts';
import { hearSlowRuns, type SlowRun, type SlowRunListener } from '../../base/slow-runs.ts';
import type { CopySummary } from '../../protocols/primary/copy.ts';
import type { AppliedEntry, StateMachine } from '../../protocols/state-machine.ts';
import { watchedMachine } from '../../runtime/watched-machine.ts';
import { type CallPlace, callNameText, nameOfPlace, type UnloggedCall } from '../../wire/status/call-place.ts';
import { withoutTexts } from '../../wire/status/hidden-values.ts';
import { ConvergentStates, type ConvergentStatesOptions, type Decided } from '../../world/convergent/states.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import { argumentsOf } from '../../world/core/fault-report.ts';
import { failedFeatures } from './failed-features.ts';
import type { NodeSetting } from './node-role.ts';

/** A forgotten `console.log` must not push all other events out of the node's log. */
const OUTPUT_PACE: Pace = { everyMs: 50, burst: 200 };
const LOGGED_LINE_MAX = 2_000;
/** `dev` and tests show whole tables. */
const PRINTED_LINE_MAX = 100_000;
const DROPPED_EVERY_MS = 10_000;
/** Only a primary without a majority holds this many lines. It counts further ones as dropped. */
const HELD_LINES_MAX = 1_000;

/** A slow query is kept for `replay` once in this time, for each rule. */
const KEEP_EVERY_MS = 10_000;

interface HeldLine {
  readonly index: number;
  readonly term: number | undefined;
  write(): void;
}

export class CallReports implements SlowRunListener {
  readonly #setting: NodeSetting;
  readonly #log: string;
  readonly #report: (fault: Fault) => void;
  /** It's `undefined` between calls. */
  #kind: UnloggedCall['kind'] | 'entry' | undefined;
  #request: Uint8Array | undefined;
  #index = 0;
  #term: number | undefined;
  #timeMs = 0;
  #paidAtMs = 0;
  #dropped = 0;
  #silentUntilMs = 0;
  readonly #held: HeldLine[] | undefined;
  /** The slow rules of the call under way. */
  #slow: SlowRun[] | undefined;
  /** Says when each rule's last slow query was kept. */
  readonly #keptAtMs = new Map<string, number>();

  /** A log that applies entries before their commit passes `isEarly`, and calls `release`. */
  constructor(setting: NodeSetting, log: string, { isEarly = false }: { readonly isEarly?: boolean } = {}) {
    this.#held = isEarly ? [] : undefined;
    this.#setting = setting;
    this.#log = log;
    this.#report = failedFeatures(setting);
  }

  /** Give this to the state machine. */
  readonly failed = (fault: Fault): void => this.#report({ ...fault, place: this.#place });

  watch(machine: StateMachine): StateMachine {
    return watchedMachine(machine, {
      apply: (entry) => {
        this.#kind = 'entry';
        this.#index = entry.index;
        this.#term = entry.term;
        this.#timeMs = entry.timeMs;
        hearSlowRuns(this);
        if (entry.isOwn === true) collectOutput();
        try {
          return machine.apply(entry);
        } finally {
          this.end();
        }
      },
      query: (request, index, timeMs) => {
        this.begin('query', request, index, timeMs);
        try {
          return machine.query(request, index, timeMs);
        } finally {
          this.end();
        }
      },
    });
  }

  /** A call without an entry runs next, on the state after entry `index`. */
  begin(kind: UnloggedCall['kind'], request: Uint8Array, index: number, timeMs: number): void {
    this.#kind = kind;
    this.#request = request;
    this.#index = index;
    this.#timeMs = timeMs;
    hearSlowRuns(this);
    collectOutput();
  }

  /** The call under way has become this entry. */
  wasLogged(index: number): void {
    this.#kind = 'entry';
    this.#index = index;
  }

  /** The watchdog may report a run that the meter has measured more exactly. */
  ranSlowly(run: SlowRun): void {
    const slow = (this.#slow ??= []);
    if (!slow.some(({ rule, player }) => rule === run.rule && player === run.player)) slow.push(run);
  }

  end(): void {
    hearSlowRuns(undefined);
    if (this.#slow !== undefined) this.#noteSlow(this.#slow);
    const output = takeOutput();
    if (output !== undefined) this.#print(output);
    this.#kind = undefined;
    this.#request = undefined;
  }

  /** Logs the lines of committed entries. A former primary drops its lines, because their calls may run again. */
  release(copy: { readonly standing: Omit<CopySummary, 'isServing'> }): void {
    if (this.#held === undefined || this.#held.length === 0) return;
    const { role, promised, committed } = copy.standing;
    for (const line of this.#held.splice(0)) {
      if (role !== 'primary' || line.term !== promised) continue;
      if (line.index <= committed) line.write();
      else this.#held.push(line);
    }
  }

  get #place(): CallPlace | undefined {
    const [kind, request, { studio }] = [this.#kind, this.#request, this.#setting];
    if (kind === undefined) return undefined;
    const code = studio?.live?.digest ?? studio?.digest ?? '';
    const unlogged = kind === 'entry' ? undefined : request && { kind, request, timeMs: this.#timeMs, code };
    return { log: this.#log, index: this.#index, unlogged, timeMs: this.#timeMs };
  }

  #noteSlow(runs: readonly SlowRun[]): void {
    const [place, { ports }] = [this.#place, this.#setting];
    this.#slow = undefined;
    if (place === undefined) return;
    const source = { kind: 'slow', log: this.#log, isEntry: place.unlogged === undefined, atMs: this.#timeMs } as const;
    for (const run of runs) {
      const replay = source.isEntry || this.#keep(run.rule, place) ? callNameText(nameOfPlace(place)) : undefined;
      ports.noteIncident?.({ ...source, ...run, replay });
    }
  }

  /** Returns whether the node has kept this call without an entry. */
  #keep(rule: string, place: CallPlace): boolean {
    const { ports } = this.#setting;
    const nowMs = ports.clock.monotonicMs();
    if (ports.keepFailedCall === undefined || nowMs < (this.#keptAtMs.get(rule) ?? -Infinity) + KEEP_EVERY_MS)
      return false;
    this.#keptAtMs.set(rule, nowMs);
    ports.keepFailedCall(place);
    return true;
  }

  #print({ lines, dropped }: RuleOutput): void {
    const { printed, ports } = this.#setting;
    const log = this.#log;
    const entry = this.#kind === 'entry' ? callNameText({ log, index: this.#index }) : undefined;
    for (const { call, text, state } of lines) {
      if (text === undefined || state === 'undone') continue;
      if (printed !== undefined) printed(withoutTexts(text, argumentsOf(call, 'secrets').hidden, PRINTED_LINE_MAX));
      else if (this.#takeRoom()) {
        const shown = withoutTexts(text, argumentsOf(call, 'shown').hidden, LOGGED_LINE_MAX);
        const facts = { log, entry, at: call.at, player: call.player || undefined, text: shown };
        const write = (): void => ports.logger.log('info', 'rule-output', facts);
        if (entry === undefined || this.#held === undefined) write();
        else this.#held.push({ index: this.#index, term: this.#term, write });
      }
    }
    if (printed === undefined) this.#countDropped(dropped);
    else if (dropped > 0) printed(`(${dropped} more lines are left out: one call may print ${OUTPUT_LINES_MAX})`);
  }

  #takeRoom(): boolean {
    const nowMs = this.#setting.ports.clock.monotonicMs();
    const hasRoom = earlyMs(OUTPUT_PACE, this.#paidAtMs, nowMs) === 0 && (this.#held?.length ?? 0) < HELD_LINES_MAX;
    if (hasRoom) this.#paidAtMs = paidAfter(OUTPUT_PACE, this.#paidAtMs, nowMs);
    else this.#dropped += 1;
    return hasRoom;
  }

  #countDropped(more: number): void {
    const { clock, logger } = this.#setting.ports;
    this.#dropped += more;
    if (this.#dropped === 0 || clock.monotonicMs() < this.#silentUntilMs) return;
    logger.log('warn', 'rule-output-dropped', { log: this.#log, lines: this.#dropped });
    this.#dropped = 0;
    this.#silentUntilMs = clock.monotonicMs() + DROPPED_EVERY_MS;
  }
}

/** Only the copy that is asked runs a convergent call, so it reports each one. */
export class ReportedStates extends ConvergentStates {
  readonly #reports: CallReports;

  constructor(reports: CallReports, options: Omit<ConvergentStatesOptions, 'failed'>) {
    super({ ...options, failed: reports.failed });
    this.#reports = reports;
  }

  override decide(command: Uint8Array, entry: Omit<AppliedEntry, 'command'>): Decided {
    this.#reports.begin('command', command, entry.index - 1, entry.timeMs);
    try {
      const decided = super.decide(command, entry);
      if (decided.changed !== undefined) this.#reports.wasLogged(entry.index);
      return decided;
    } finally {
      this.#reports.end();
    }
  }

  override query(request: Uint8Array, index: number, timeMs: number): Uint8Array {
    this.#reports.begin('query', request, index, timeMs);
    try {
      return super.query(request, index, timeMs);
    } finally {
      this.#reports.end();
    }
  }
}
