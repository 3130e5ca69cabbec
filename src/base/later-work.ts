// Tells a leader which timers and events its rules cause, and when their rules run.
//
// Outboxes, handlers and timers call the watcher. `runtime/later-time.ts` is one. It returns nothing that a rule can see.

/** A checksum names a piece of work within the log that has caused it: an event's bytes, or a timer's row. */
export interface LaterWatcher {
  /** The running rule has sent this event, or set this timer. */
  caused(work: number): void;
  /** A handler or timer begins. `log` is `undefined` for the entry's own log. Each call needs its `end`. */
  begin(log: number | undefined, work: number, player: number): void;
  end(): void;
}

/** It's `undefined` unless a leader applies its own entry. */
export let laterWatcher: LaterWatcher | undefined;

export function watchLaterWork(watcher: LaterWatcher | undefined): void {
  laterWatcher = watcher;
}

/** Names a row's timer as work. */
export function timerWork(table: string, key: unknown): number {
  const text = `${table} ${String(key)}`;
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 65_599) + text.charCodeAt(at)) >>> 0;
  return hash;
}
