// Runs one call on a state in memory, and reports what its rules did.
//
// `log-replay.ts` and `store-replay.ts` make the states. Nothing here reaches a disk, a node or a player.
import type { Decision } from '../../base/errors.ts';
import { failedCall, noted, type RuleCall, watchCalls } from '../../base/rule-call.ts';
import { addOutput, collectOutput, type OutputLine, takeOutput } from '../../base/rule-output.ts';
import { decodeReply } from '../../wire/calls/command.ts';
import { LATER } from '../../wire/economy/journeys.ts';
import { decodeWith } from '../../wire/schema.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { showValue, withoutTexts } from '../../wire/status/hidden-values.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import { argumentsOf, reportOf } from '../../world/core/fault-report.ts';
import type { Feature } from '../../world/core/feature.ts';

const TEXT_MAX = 100_000;

/** Maps each table's name to its rows, by their keys. */
export type Tables = ReadonlyMap<string, ReadonlyMap<unknown, object>>;

/** A call, with the state before it. */
export interface Replay {
  /** It's `undefined` for an entry without a command. */
  readonly asked: { readonly call: string; readonly player: number } | undefined;
  /** It's set if a former engine decides the entry. That engine's thread reports only the reply and the exceptions. */
  readonly former?: { readonly call: RuleCall | undefined } | undefined;
  readonly timeMs: number;
  /** Makes a new copy of the state. The result runs the call on it. */
  prepare(failed: (fault: Fault) => void): () => CallResult;
}

export interface CallResult {
  readonly reply: Uint8Array;
  readonly features: readonly Feature[];
  readonly moves: readonly Move[];
  /** Returns the tables of the changed features, before and after the call. */
  tables(): readonly [Tables, Tables];
}

export interface RuleReport {
  readonly rule: string;
  readonly player?: number | undefined;
  readonly args?: string | undefined;
  readonly output: readonly string[];
  readonly answer?: string | undefined;
  readonly stack?: string | undefined;
  /** The log only tried the rule. It runs again in a later entry, or in another log. */
  readonly isUndone: boolean;
}

export interface ChangedRow {
  readonly table: string;
  readonly before: string | null;
  readonly after: string | null;
}

export interface ReplayReport {
  readonly call: string | undefined;
  readonly timeMs: number;
  readonly answer: string;
  readonly rules: readonly RuleReport[];
  /** A former engine ran the entry. `rules` then has only the entry's own call and the rules that threw. */
  readonly isFormer?: true;
  readonly droppedLines: number;
  readonly rows: readonly ChangedRow[];
  readonly moves: readonly Move[];
}

/** Holds what one run has shown. The maps go by the calls' serials. */
class Trace {
  readonly started: number[] = [];
  readonly decisions = new Map<number, string>();
  readonly faults = new Map<number, Fault>();
  /** The engine reported these outside any rule. */
  readonly strayFaults: Fault[] = [];

  readonly failed = (fault: Fault): void => {
    const call = failedCall(fault.at, fault.cause);
    if (call !== undefined && this.started.includes(call.serial)) this.faults.set(call.serial, { ...fault, call });
    else this.strayFaults.push({ ...fault, call });
  };
}

/**
 * `began` gets the position of each rule in the call, just before it runs. `thrown` has the positions of those that
 * threw. Positions are the same in each run.
 */
export function runReplay(
  replay: Replay,
  began?: (position: number) => void,
): { readonly report: ReplayReport; readonly thrown: readonly number[] } {
  const trace = new Trace();
  const run = replay.prepare(trace.failed);
  watchCalls({
    began() {
      addOutput(undefined);
      began?.(trace.started.length);
      trace.started.push(noted.serial);
    },
    decided: (decision) => trace.decisions.set(noted.serial, decisionText(decision)),
  });
  collectOutput();
  try {
    const result = run();
    const { lines = [], dropped = 0 } = takeOutput() ?? {};
    const { former } = replay;
    const calls = [former?.call, ...lines.flatMap(({ call, text }) => (text === undefined ? [call] : []))];
    const hidden = calls.flatMap((call) => argumentsOf(call, 'secrets').hidden);
    const masked = (text: string): string => withoutTexts(text, hidden, TEXT_MAX);
    const answer = masked(answerText(replay.asked?.call ?? '', result));
    const report: ReplayReport = {
      call: replay.asked?.call,
      timeMs: replay.timeMs,
      answer,
      rules: former ? formerRules(former.call, answer, trace.strayFaults) : rulesOf(lines, trace, masked),
      ...(former && { isFormer: true }),
      droppedLines: dropped,
      rows: [...changedRows(...result.tables(), masked)],
      moves: result.moves,
    };
    return { report, thrown: Array.from(trace.faults.keys(), (serial) => trace.started.indexOf(serial)) };
  } finally {
    takeOutput();
    watchCalls(undefined);
  }
}

function rulesOf(lines: readonly OutputLine[], trace: Trace, masked: (text: string) => string): readonly RuleReport[] {
  const rules = Array.from(Map.groupBy(lines, ({ call }) => call.serial)).flatMap(([serial, own]) => {
    const [last, fault, answer] = [own.at(-1) as OutputLine, trace.faults.get(serial), trace.decisions.get(serial)];
    const output = own.flatMap(({ text }) => (text === undefined ? [] : [masked(text)]));
    // The engine's own calls only carry the others.
    if (fault === undefined && answer === undefined && output.length === 0 && last.call.player === 0) return [];
    const stack = fault && reportOf(fault, 'secrets').stack;
    const isUndone = last.state === 'undone';
    return [{ ...headOf(fault?.call ?? last.call), output, answer: answer && masked(answer), stack, isUndone }];
  });
  const stray = trace.strayFaults.map((fault) => ({
    rule: fault.at,
    output: [],
    stack: reportOf(fault, 'secrets').stack,
    isUndone: false,
  }));
  return [...rules, ...stray];
}

/** The entry itself says who has called, and with which arguments. */
function formerRules(call: RuleCall | undefined, answer: string, faults: readonly Fault[]): readonly RuleReport[] {
  const quiet = { output: [], isUndone: false };
  const stackOf = (fault: Fault): string => reportOf({ ...fault, call }, 'secrets').stack;
  const own = faults.findLast(({ at }) => at === call?.at);
  const others = faults.flatMap((fault) => (fault === own ? [] : { ...quiet, rule: fault.at, stack: stackOf(fault) }));
  if (call === undefined) return others;
  const isUndone = answer.startsWith(`rejected: ${LATER}`);
  return [...others, { ...headOf(call), ...quiet, isUndone, ...(own ? { stack: stackOf(own) } : { answer }) }];
}

function headOf(call: RuleCall): Pick<RuleReport, 'rule' | 'player' | 'args'> {
  return { rule: call.at, player: call.player || undefined, args: argumentsOf(call, 'secrets').text || undefined };
}

function answerText(call: string, { reply: bytes, features }: CallResult): string {
  if (bytes.length === 0) return 'none';
  const reply = decodeReply(bytes);
  if (reply.kind === 'rejected') return decisionText(reply);
  const dot = call.indexOf('.');
  const { commands, queries } = features.find(({ name }) => name === call.slice(0, dot)) ?? {};
  const shape = commands?.[call.slice(dot + 1)] ?? queries?.[call.slice(dot + 1)];
  return decisionText({ kind: 'done', value: shape && decodeWith(shape.value, reply.value) });
}

function decisionText(decision: Decision<unknown>): string {
  if (decision.kind === 'rejected')
    return `rejected: ${decision.reason}${decision.detail === undefined ? '' : ` (${decision.detail})`}`;
  return (decision.value ?? null) === null ? 'done' : `done: ${showValue(decision.value, 'secrets').text}`;
}

function* changedRows(before: Tables, after: Tables, masked: (text: string) => string): Generator<ChangedRow> {
  const textOf = (row: object | undefined): string | null => (row ? masked(showValue(row, 'secrets').text) : null);
  for (const table of new Set([...before.keys(), ...after.keys()])) {
    const [earlier = new Map<unknown, object>(), later = new Map<unknown, object>()] = [
      before.get(table),
      after.get(table),
    ];
    for (const key of new Set([...earlier.keys(), ...later.keys()])) {
      if (JSON.stringify(earlier.get(key)) !== JSON.stringify(later.get(key)))
        yield { table, before: textOf(earlier.get(key)), after: textOf(later.get(key)) };
    }
  }
}
