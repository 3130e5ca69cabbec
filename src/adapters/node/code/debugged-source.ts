// Lets a debugger stop in the first line of a studio's rule, and show the source as its author wrote it.
//
// `bluemarble replay --inspect` switches it on before any code loads. `counted-source.ts` then begins each function with
// a conditional `debugger`. Steps count as always, so the replay stays exact. A source map hides the inserted text.
import { countStep } from '../../../base/step-budget.ts';
import { StartError } from '../start-error.ts';
import type { WrittenSource } from './written-source.ts';

const STOPPER = '$bluemarbleStops';
/** Counts a step, and perhaps stops. */
export const STOPPING_STEP: string = `if(globalThis.${STOPPER}?.())debugger;`;
const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

export let isDebugged = false;
let mustStop = false;

export function prepareForDebugger(): void {
  isDebugged = true;
  const value = (): boolean => {
    countStep();
    const stops = mustStop;
    mustStop = false;
    return stops;
  };
  Object.defineProperty(globalThis, STOPPER, { value, configurable: true });
}

export function stopInNextFunction(isWanted: boolean): void {
  mustStop = isWanted;
}

/** Waits for a debugger, and then runs `work`. A debugger can run any code, so only this machine may attach one. */
export function withDebugger(port: number, waiting: () => void, work: () => void): void {
  const inspector = process.getBuiltinModule('node:inspector');
  if (inspector.url() === undefined) inspector.open(port, '127.0.0.1');
  if (inspector.url() === undefined) throw new StartError(`Port ${port} is in use. Choose another one with --port.`);
  waiting();
  inspector.waitForDebugger();
  try {
    work();
  } finally {
    inspector.close();
  }
}

interface Inserted {
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/** Returns the comment that maps each word and sign back to the written text (ECMA-426). A compiled module has an `origin`. */
export function sourceMapComment(
  url: string,
  uncounted: string,
  insertions: readonly Inserted[],
  origin?: WrittenSource,
): string {
  const byLine = Map.groupBy(insertions, ({ line }) => line - 1);
  const last = { line: 0, column: 0 };
  const mappings = uncounted.split(/\r\n|[\n\r\u2028\u2029]/).map((text, line) => {
    const ahead = (byLine.get(line) ?? []).toReversed();
    let [shift, lastShown] = [0, 0];
    const segments = Array.from(text.matchAll(/[\w$]+|\S/g), ({ index: column }) => {
      // Text that was inserted right before a word counts as a part of it.
      while ((ahead.at(-1)?.column ?? Infinity) < column) shift += ahead.pop()?.text.length ?? 0;
      const written = origin?.placeOf({ line, column }) ?? { line, column };
      const steps = [column + shift - lastShown, 0, written.line - last.line, written.column - last.column];
      [lastShown, last.line, last.column] = [column + shift, written.line, written.column];
      return steps.map(vlq).join('');
    });
    return segments.join(',');
  });
  const sources = [url.split('?')[0]];
  const map = JSON.stringify({
    version: 3,
    sources,
    sourcesContent: [origin?.text ?? uncounted],
    names: [],
    mappings: mappings.join(';'),
  });
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}\n`;
}

function vlq(number: number): string {
  let [rest, text] = [number < 0 ? 1 - 2 * number : 2 * number, ''];
  for (; rest >= 32; rest >>>= 5) text += BASE64[32 + (rest % 32)];
  return text + BASE64[rest];
}
