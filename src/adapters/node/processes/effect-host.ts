// Gives a studio's effects their secrets from the environment, and keeps their faults from ending the process.
//
// Nodes and `dev` open it. `fault chaos` and `world load` start their nodes with `WITHOUT_EFFECTS`.
import { AsyncLocalStorage } from 'node:async_hooks';
import { checkFreeSteps } from '../../../base/step-budget.ts';
import type { EffectHost } from '../../../runtime/ports.ts';
import { asStudioWork } from './stray-faults.ts';

const VARIABLE = 'BLUEMARBLE_EFFECTS';
/** A node with this environment runs no effect. */
export const WITHOUT_EFFECTS: Readonly<Record<string, string>> = { [VARIABLE]: 'off' };
/** A function may compute for this long without letting the node work. */
const BLOCKING_MS_MAX = 250;

const inEffect = new AsyncLocalStorage<boolean>();
let blocksSinceMs: number | undefined;

interface HostOptions {
  readonly environment?: NodeJS.ProcessEnv;
  readonly logsMessages?: boolean;
  readonly pretends?: EffectHost['pretends'];
}

/** Returns `undefined` if the environment turns effects off. */
export function openEffectHost({ environment = process.env, logsMessages = false, pretends }: HostOptions = {}):
  | EffectHost
  | undefined {
  if (environment[VARIABLE] === 'off') return undefined;
  return {
    logsMessages,
    pretends,
    secret: (name) => (Object.hasOwn(environment, name) ? environment[name] : undefined),
    contain(run) {
      checkFreeSteps(endEndlessLoop);
      return inEffect.run(true, () => asStudioWork(run));
    },
  };
}

/** A function's step budget ends at its first `await`, and no timer can interrupt a loop after that. */
function endEndlessLoop(): void {
  if (inEffect.getStore() !== true) return;
  if (blocksSinceMs === undefined) setImmediate(() => (blocksSinceMs = undefined));
  blocksSinceMs ??= performance.now();
  if (performance.now() - blocksSinceMs > BLOCKING_MS_MAX)
    throw new Error(`an effect has blocked its node for ${BLOCKING_MS_MAX} ms. Look for an endless loop`);
}
