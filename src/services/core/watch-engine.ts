// Tells the operator what is wrong with an engine for as long as it lasts.
//
// `stream-events`, `archive-watch` and `region-node` have one for what each uses. Nobody waits for an engine here.
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';

const LOOK_MS = 1_000;

export interface WatchedEngine {
  readonly clock: Clock;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  readonly about: string;
  /** What the engine's adapter is to know before each look. */
  readonly notify?: () => void;
  /** The whole sentence; `undefined` while nothing is wrong. */
  readonly trouble: () => string | undefined;
}

export interface EngineWatch {
  start(): void;
  stop(): void;
}

export function watchEngine({ clock, troubles, about, notify, trouble }: WatchedEngine): EngineWatch {
  let cancel = (): void => {};
  const look = (): void => {
    notify?.();
    const text = trouble();
    if (text === undefined) troubles.end(about);
    else troubles.report(about, text);
    cancel = clock.wakeAt(nextTickMs(clock.monotonicMs(), LOOK_MS), look);
  };
  return { start: look, stop: () => cancel() };
}
