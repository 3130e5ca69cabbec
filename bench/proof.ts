// Checks with which a benchmark proves its work. A refused call is quick, so a figure that counts one is too good.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Outcome } from '../src/base/errors.ts';
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { decodeReply } from '../src/wire/calls/command.ts';

const PLAYERS_AT_ONCE = 256;
const RETRY_MS = 50;
const RETRIES_MS_MAX = 60_000;

/** Ends the benchmark unless the claim holds. `fault` says what went wrong. */
export function prove(claim: boolean, fault: string): asserts claim {
  if (!claim) throw new Error(`The benchmark has no valid figures: ${fault}.`);
}

export function mustEqual(what: string, found: unknown, expected: number | string): void {
  prove(found === expected, `${what} is ${String(found)}, and should be ${expected}`);
}

/** Returns the value of a call that was done. */
export function mustBeDone<Value>(call: string, outcome: Outcome<Value>): Value {
  if (outcome.kind === 'done') return outcome.value;
  prove(false, `${call} ended as ${JSON.stringify(outcome)}`);
}

/** Applies an entry whose command must be done, and returns the bytes of its value. */
export function mustApply(machine: StateMachine, entry: Parameters<StateMachine['apply']>[0]): Uint8Array {
  return mustBeDone('a command', decodeReply(machine.apply(entry).reply));
}

/** Repeats a call while the world is busy. Use it for set-up and checks, with calls that are safe to repeat. */
export async function untilDone<Value>(call: string, ask: () => Promise<Outcome<Value>>): Promise<Value> {
  for (const untilMs = performance.now() + RETRIES_MS_MAX; ; await sleep(RETRY_MS)) {
    const outcome = await ask();
    const isDecided = outcome.kind === 'done' || outcome.kind === 'rejected';
    if (isDecided || performance.now() > untilMs) return mustBeDone(call, outcome);
  }
}

/** Runs `work` for the players 1 to `players`, many at a time. */
export async function forEachPlayer(players: number, work: (player: number) => Promise<unknown>): Promise<void> {
  let next = 1;
  const worker = async (): Promise<void> => {
    while (next <= players) await work(next++);
  };
  await Promise.all(Array.from({ length: PLAYERS_AT_ONCE }, worker));
}
