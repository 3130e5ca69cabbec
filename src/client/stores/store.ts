// A value that changes, in the form that React, Vue and Svelte can all follow.
import { reporting } from '../reporting.ts';
import type { Stop } from '../world-calls.ts';

/** A value that changes. It fits Svelte's `$store`, and React's `useSyncExternalStore`. */
export interface Store<Value> {
  /** Returns the current value. It stays the same object until it changes. */
  readonly get: () => Value;
  /** Calls the listener at once, and after each change. */
  readonly subscribe: (listener: (value: Value) => void) => Stop;
}

/** Keeps a value, and runs its source while anybody listens. */
export class SharedValue<Value> implements Store<Value> {
  #value: Value;
  readonly #start: (() => Stop) | undefined;
  #stop: Stop | undefined;
  readonly #listeners = new Set<() => void>();

  constructor(value: Value, start?: () => Stop) {
    this.#value = value;
    this.#start = start;
  }

  readonly get = (): Value => this.#value;

  readonly subscribe = (listener: (value: Value) => void): Stop => {
    // One function may listen twice.
    const hears = (): void => listener(this.#value);
    this.#stop ??= this.#start?.();
    this.#listeners.add(hears);
    // A listener that throws here must still be able to stop.
    reporting(hears);
    return () => {
      this.#listeners.delete(hears);
      // StrictMode and hot reloads subscribe again at once, and the source then goes on.
      queueMicrotask(() => {
        if (this.#listeners.size > 0) return;
        this.#stop?.();
        this.#stop = undefined;
      });
    };
  };

  /** A listener that throws keeps no other one from hearing the value. */
  set(value: Value): void {
    this.#value = value;
    for (const hears of [...this.#listeners]) if (this.#listeners.has(hears)) reporting(hears);
  }
}
