// Gives this process's bots and clients virtual time and seeded chance, so that a seed always plays the same game.
import { seededFractions } from '../../src/base/sealing/stand-in.ts';
import { VirtualClock } from '../../test/support/virtual-clock.ts';

interface Timer {
  cancel(): void;
}

const replaced: (() => void)[] = [];
let clock = new VirtualClock();
let random = Math.random;

/** Call it before the game loads, because the guards of rules wrap these functions. */
export function useClientTime(): void {
  const after = (ms: number, wake: () => void): (() => void) =>
    clock.wakeAt(clock.monotonicMs() + Math.max(1, Math.ceil(ms)), wake);
  const setTimeout = (wake: () => void, ms = 0): Timer => ({ cancel: after(ms, wake) });
  const setInterval = (wake: () => void, ms: number): Timer => {
    const timer = setTimeout(function again() {
      timer.cancel = after(ms, again);
      wake();
    }, ms);
    return timer;
  };
  const clear = (timer?: Timer): void => timer?.cancel();
  replace(globalThis, { setTimeout, setInterval, clearTimeout: clear, clearInterval: clear });
  replace(performance, { now: () => clock.monotonicMs() });
  replace(Date, { now: () => clock.wallMs() });
  replace(Math, { random: () => random() });
}

/** Call it for each new world. The timers of earlier bots never run. */
export function restartClientTime(seed: number): VirtualClock {
  clock = new VirtualClock();
  random = seededFractions(() => `bots ${seed}`);
  return clock;
}

export function useRealTime(): void {
  for (const restore of replaced.splice(0)) restore();
}

function replace(holder: object, functions: object): void {
  const before = Object.fromEntries(Object.keys(functions).map((name) => [name, Reflect.get(holder, name)]));
  replaced.push(() => Object.assign(holder, before));
  Object.assign(holder, functions);
}
