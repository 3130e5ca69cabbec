// Collects what rules print with `console.log`, so that each line appears once however often its rule runs.
//
// Only the copy that decides a call first collects. Other copies, replays and trials drop the lines.
// Invariant: every run formats its lines. Formatting may call a studio's code, so copies would otherwise differ.
import { currentCall, noted, type RuleCall } from './rule-call.ts';
import type { Guard } from './sealing/guard.ts';
import { isInLog, runDepth } from './running-rule.ts';

/** One entry or query may print this many lines. The rest are only counted. */
export const OUTPUT_LINES_MAX = 1_000;
/** The other methods of Node's console call these. */
const METHODS = ['log', 'info', 'debug', 'warn', 'error', 'dir'] as const;

export interface OutputLine {
  readonly call: RuleCall;
  /** It's `undefined` for the mark of a call's start. */
  readonly text: string | undefined;
  /** An `undone` line's rule runs again. A `final` line's rule threw, and never does. */
  state: 'printed' | 'undone' | 'final';
}

export interface RuleOutput {
  readonly lines: OutputLine[];
  dropped: number;
}

/** Node's `util` module has these. */
export interface Formatter {
  format(...words: unknown[]): string;
  inspect(value: unknown, options?: object): string;
}

let isCollecting = false;
let isMuted = false;
let output: RuleOutput | undefined;
/** Counts the collected lines. Read it before a try, and pass it to `undoOutput`. */
export let outputMark = 0;

/** Collects until `takeOutput`. */
export function collectOutput(): void {
  isCollecting = true;
}

/** Returns `undefined` if nothing was printed. */
export function takeOutput(): RuleOutput | undefined {
  const taken = output;
  isCollecting = false;
  output = undefined;
  outputMark = 0;
  return taken;
}

/** The rules since this mark were only tried, and will run again. */
export function undoOutput(mark: number): void {
  if (output === undefined) return;
  for (const line of output.lines.slice(mark)) if (line.state === 'printed') line.state = 'undone';
}

/** The last call threw. Its lines stay even if the rest of its entry runs again. */
export function keepOutputOfCall(): void {
  for (const line of output?.lines ?? []) if (line.call.serial === noted.serial) line.state = 'final';
}

/** Runs rules that nobody has called, such as those of a check. */
export function withoutOutput<Result>(run: () => Result): Result {
  const outer = isMuted;
  isMuted = true;
  try {
    return run();
  } finally {
    isMuted = outer;
  }
}

export function addOutput(text: string | undefined): void {
  if (!isCollecting || isMuted) return;
  output ??= { lines: [], dropped: 0 };
  if (text !== undefined && outputMark >= OUTPUT_LINES_MAX) output.dropped += 1;
  else outputMark = output.lines.push({ call: currentCall(), text, state: 'printed' });
}

/** Returns stand-ins for a console's methods. Outside the rules of logs, they call those of `original`. */
export function outputGuards(holder: object, original: object, { format, inspect }: Formatter): readonly Guard[] {
  return METHODS.map((name) => ({
    holder,
    name,
    guard(...words: unknown[]): void {
      if (runDepth > 0 && (isCollecting || isMuted || isInLog()))
        addOutput(name === 'dir' ? inspect(words[0], words[1] as object) : format(...words));
      else Reflect.apply(Reflect.get(original, name) as () => void, holder, words);
    },
  }));
}
