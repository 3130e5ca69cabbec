// Follows a command's events from log to log, until the logs of a watch have run them.
//
// `catch-ups.ts` drives it. It's pure: it yields the logs to ask, and gets their answers. No log records which command
// has caused an event. So the trail waits for all events that a log had sent when it was asked.
// Invariant: it waits for a fixed set of events at each step, so it also ends in a world that is never quiet.
import { type EventProgress, WAITING_NAMED_MAX } from '../../wire/events/events.ts';

/** The logs that share a feature's rows: a region with its zones, the economy's shards, or one group. */
export interface LogFamily {
  readonly logs: readonly number[];
  /** These logs may run the player's work, or pass it on. The others only matter if another family has written to them. */
  readonly near: readonly number[];
  /** The command has begun in one of these. The default is `near`. */
  readonly first?: readonly number[];
}

/** Has the answers by log. A log that didn't answer is missing. */
export type Answers = ReadonlyMap<number, EventProgress>;
export type Trail = Generator<readonly number[], void, Answers>;

/** An event may go to a home and then to the hub, or to a zone and then to its region. */
const HOPS_WITHIN_MAX = 2;

/** `families` starts with the command's logs, and ends with those of the watch. */
export function* followEvents(families: readonly LogFamily[]): Trail {
  const known = new Map<number, EventProgress>();
  for (const [place, { logs, near, first = near }] of families.entries()) {
    let due = place === 0 ? first : receivers(known, logs);
    for (let hop = 0; hop <= HOPS_WITHIN_MAX && due.length > 0; hop++) {
      yield* untilRun(due, known);
      due = receivers(new Map([...known].filter(([log]) => due.includes(log))), near);
    }
  }
}

function receivers(senders: Answers, among: readonly number[]): readonly number[] {
  const all = new Set([...senders.values()].flatMap(({ sent }) => sent.map(({ to }) => to)));
  return among.filter((log) => all.has(log));
}

/** Waits until these logs have taken and run all events that `known` names. Then it adds their answers to `known`. */
function* untilRun(logs: readonly number[], known: Map<number, EventProgress>): Trail {
  const senders = new Map(known);
  const left = new Set(logs);
  /** A divided log keeps an event that it has taken until the rows arrive. */
  const awaited = new Map<number, readonly number[]>();
  while (left.size > 0) {
    for (const [log, progress] of yield [...left]) {
      if (!hasTakenAll(log, progress, senders)) continue;
      const ids = awaited.get(log) ?? progress.waiting;
      awaited.set(log, ids);
      const waiting = new Set(progress.waiting);
      if (ids.some((id) => waiting.has(id))) continue;
      awaited.delete(log);
      // A full list may have left the command's event out.
      if (ids.length === WAITING_NAMED_MAX) continue;
      known.set(log, progress);
      left.delete(log);
    }
  }
}

function hasTakenAll(log: number, { taken }: EventProgress, senders: Answers): boolean {
  return [...senders].every(([sender, { sent }]) => {
    const due = sent.find(({ to }) => to === log)?.upTo ?? 0;
    return due <= (taken.find(({ origin }) => origin === sender)?.upTo ?? 0);
  });
}
