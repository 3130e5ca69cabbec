// Finds out whether an uncaught error comes from work that a studio's code started and never awaited.
//
// Nodes and `dev` ask before they end. Such an error has interrupted none of BlueMarble's code, so they go on.
// A stack isn't enough: a failed `fetch` has no frame of its caller, and a thrown text has no stack.
import { AsyncLocalStorage } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';
import { ruleUnderWay } from '../../../base/rule-guard.ts';
import { watchOutsideWork, withStandIn } from '../../../base/sealing/stand-in.ts';
import { isWithinBudget } from '../../../base/step-budget.ts';
import type { LogIns, StoreLogIn } from '../../../wire/accounts/log-ins.ts';
import { isFromAsyncCode, isFromCallback } from '../code/counted-source.ts';

const studioWork = new AsyncLocalStorage<boolean>();
watchOutsideWork(() => studioWork.getStore() === true && ruleUnderWay() === '');

export interface FaultHandlers {
  ofStudio(cause: unknown): void;
  ofEngine(cause: unknown): void;
}

/** Runs a studio's code. Every timer, socket and promise that it starts belongs to the studio. */
export function asStudioWork<Result>(run: () => Result): Result {
  // A module that throws while it loads would leave its stand-in behind.
  return studioWork.run(true, () => withStandIn(undefined, run));
}

/** Returns the same log-ins, whose functions run as the studio's work. */
export function trackedLogIns(logIns: LogIns): LogIns {
  return Object.fromEntries(
    Object.entries(logIns).map(([name, logIn]) => [name, typeof logIn === 'function' ? tracked(logIn) : logIn]),
  );
}

function tracked(logIn: StoreLogIn): StoreLogIn {
  // Some libraries begin their work only when `then` is called.
  return (given) => asStudioWork(() => Promise.resolve(logIn(given)));
}

/** Passes each uncaught exception and unhandled rejection of this process to one handler. Call it once. */
export function catchStrayFaults({ ofStudio, ofEngine }: FaultHandlers): void {
  // A context for each rule would slow every command, and rules rarely make promises.
  const ofRules = new WeakSet<Promise<unknown>>();
  promiseHooks.onInit((promise) => {
    if (isWithinBudget() || ruleUnderWay() !== '') ofRules.add(promise);
  });
  catchInTimers(ofStudio);
  const pass = (cause: unknown, isOfRule: boolean): void => {
    const isOfStudio = isOfRule || studioWork.getStore() === true || isFromCallback(cause);
    // Node.js leaves a callback's context in place if it throws. BlueMarble's next work must not inherit it.
    studioWork.enterWith(false);
    (isOfStudio ? ofStudio : ofEngine)(cause);
  };
  process.on('uncaughtException', (cause) => pass(cause, false));
  process.on('unhandledRejection', (cause, promise) => pass(cause, ofRules.has(promise) || isFromAsyncCode(cause)));
}

/** Schemas and hand-written rules may set timers. Whatever such a callback throws goes to `caught`. */
function catchInTimers(caught: FaultHandlers['ofStudio']): void {
  const guarded = (callback: (...words: unknown[]) => unknown) =>
    function (this: unknown, ...words: unknown[]): void {
      try {
        asStudioWork(() => callback.apply(this, words));
      } catch (cause) {
        caught(cause);
      }
    };
  for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'] as const) {
    const timer = new Proxy(globalThis[name], {
      apply(original, self, words): unknown {
        const isOfStudio = isWithinBudget() && typeof words[0] === 'function';
        return Reflect.apply(original, self, isOfStudio ? words.with(0, guarded(words[0])) : words);
      },
    });
    Reflect.set(globalThis, name, timer);
  }
}
