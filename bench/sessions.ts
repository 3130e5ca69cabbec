// What a day's log-ins cost a log: memory for each session, and how long commands and a snapshot take among so many.
//
// One state machine alone, without disk or network. Its words are numbers of sessions.
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { myHoldings } from '../src/wire/calls/calls.ts';
import { decodeReply, encodeCommand, encodeQuery } from '../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../src/wire/schema.ts';
import { FIRST_GOLD } from '../src/system/holdings.ts';
import { give } from '../src/system/trade.ts';
import { heapBytes } from './heap.ts';
import { mustApply, mustBeDone, mustEqual } from './proof.ts';
import { realLog } from './real-log.ts';
import { table } from './spread.ts';

const DAY_MS = 86_400_000;
const BEGAN_MS = 1_790_000_000_000;
const NO_ARGS = new Uint8Array(0);
/** Players 1 and 2 have the sessions by turns, and give each other gold. */
const GIFTS: readonly Uint8Array[] = [2, 1].map((to) => encodeWith(give.args, { to, gold: 1, items: [] }));

export async function benchSessions(_rounds: number, words: readonly string[]): Promise<void> {
  const counts = words.length === 0 ? [100_000, 1_000_000, 3_900_000] : words.map(Number);
  process.stdout.write(table(counts.map(measure), 'CPU time of the thread'));
}

/** A day in which they come one after the other, with two commands each; then the first hundred thousand of the next. */
function measure(count: number): Record<string, string> {
  const machine = realLog('economy');
  let [index, timeMs] = [0, BEGAN_MS];
  for (const player of [1, 2]) {
    const head = {
      session: 2 * count + 100_000 + player,
      sessionExpiresAtMs: timeMs + DAY_MS,
      number: 1,
      answeredBelow: 1,
      player,
    };
    mustApply(machine, {
      index: ++index,
      timeMs,
      command: encodeCommand({ ...head, call: 'holdings.open', args: NO_ARGS }),
    });
  }
  const ask = (session: number, number: number): void => {
    const player = 2 - (session % 2);
    timeMs = BEGAN_MS + Math.floor((session * DAY_MS) / count);
    const head = { session, sessionExpiresAtMs: timeMs + DAY_MS, number, answeredBelow: number, player };
    const command = encodeCommand({ ...head, call: 'trade.give', args: GIFTS[player - 1] ?? NO_ARGS });
    mustApply(machine, { index: ++index, timeMs, command });
    if (session % 10_000 === 0) widen(machine, () => ++index, timeMs);
  };
  const come = (from: number, to: number): number => {
    const beganMs = cpuMs();
    for (let session = from; session <= to; session++) for (const number of [1, 2]) ask(session, number);
    return (1_000 * (cpuMs() - beganMs)) / (2 * (to - from + 1));
  };
  // The last size's log stayed reachable until this one had applied an entry.
  const before = heapBytes();
  const first = come(1, count);
  const bytes = (heapBytes() - before) / count;
  // The last session is one of player 1, who has then given two gold more than they got.
  const next = come(count + 1, count + 100_001 - (count % 2));
  const mine = machine.query(encodeQuery({ player: 1, call: 'holdings.mine', args: NO_ARGS }), index, timeMs);
  const { gold } = decodeWith(myHoldings.value, mustBeDone('holdings.mine', decodeReply(mine)));
  mustEqual('the gold of player 1', gold, FIRST_GOLD - 2);
  const beganMs = cpuMs();
  const snapshot = machine.snapshot();
  return {
    sessions: String(count),
    'bytes of memory each': bytes.toFixed(0),
    'µs a command': first.toFixed(1),
    'µs a command while as many end': next.toFixed(1),
    'snapshot, MB': (snapshot.length / 1e6).toFixed(0),
    'snapshot, ms': (cpuMs() - beganMs).toFixed(0),
  };
}

function widen(machine: StateMachine, nextIndex: () => number, timeMs: number): void {
  const command = machine.opening?.();
  if (command !== undefined) machine.apply({ index: nextIndex(), timeMs, command });
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
