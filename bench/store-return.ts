// How long a copy of the store stands still while it helps one that was away, or is helped.
//
// Two real copies run in virtual time, with one slice of work in each turn. Each turn is timed on the processor.
import type { Outcome } from '../src/base/errors.ts';
import { nodeId } from '../src/base/id.ts';
import { bondsFeature } from '../test/support/bonds-feature.ts';
import { Stores } from '../test/support/stores.ts';
import type { VirtualClock } from '../test/support/virtual-clock.ts';
import { mustBeDone, mustEqual } from './proof.ts';

const [HELPER, AWAY] = [nodeId(6), nodeId(7)];
/** Each player makes two bonds while both copies run. Then they make two more, and end the first. */
const BEFORE = [1, 2].map((to) => ['bonds.bind', { to: to + 1e9, note: 'a friend' }] as const);
const MEANWHILE = [
  ...[3, 4].map((to) => ['bonds.bind', { to: to + 1e9, note: 'a friend' }] as const),
  ['bonds.part', { to: 1 + 1e9 }] as const,
];

export function benchStoreReturn(thousands: number): Promise<void> {
  const players = thousands * 1_000;
  const limits = { pieceMs: 0, checkpointBytesMin: Number.POSITIVE_INFINITY };
  const stores = new Stores({ features: [bondsFeature()], limits });
  for (const node of stores.copies.slice(2)) stores.kill(node);
  let open: Outcome<unknown>[][] = [];
  const checkAnswers = (): void => {
    for (const outcome of open.flat()) mustBeDone('a change of bonds', outcome);
    open = open.filter((answers) => answers.length === 0);
  };
  for (const [place, [call, args]] of [...BEFORE, ...MEANWHILE].entries()) {
    if (place === BEFORE.length) stores.part([AWAY]);
    for (let player = 1; player <= players; player++) {
      open.push(stores.ask([HELPER, player], call, args, { number: place + 1, answeredBelow: place + 1 }));
      if (player % 1_000 !== 0) continue;
      stores.clock.advance(5);
      checkAnswers();
    }
    for (const { entries } of stores.tapped) entries.length = 0;
  }
  const turnsMs = timeTurns(stores.clock);
  stores.network.mend(HELPER, AWAY);
  stores.clock.advance(2_000);
  checkAnswers();
  mustEqual('the number of changes without an answer', open.length, 0);
  for (const player of [1, players]) {
    mustEqual(`the number of bonds of player ${player}`, stores.list([AWAY, 1], 'bonds.of', { player }).length, 3);
  }
  const longest = turnsMs.toSorted((a, b) => b - a).slice(0, 5);
  const allMs = turnsMs.reduce((sum, ms) => sum + ms, 0);
  console.log(`${players} players: ${allMs.toFixed(0)} ms of work in ${turnsMs.length} turns`);
  console.log(`longest turns: ${longest.map((ms) => ms.toFixed(0)).join(', ')} ms`);
  return Promise.resolve();
}

/** Returns a list that gets the processor time of each later turn. */
function timeTurns(clock: VirtualClock): readonly number[] {
  const turnsMs: number[] = [];
  const timed = (run: () => void) => (): void => {
    const before = process.threadCpuUsage();
    run();
    const { user, system } = process.threadCpuUsage(before);
    turnsMs.push((user + system) / 1_000);
  };
  const [defer, wakeAt] = [clock.defer.bind(clock), clock.wakeAt.bind(clock)];
  clock.defer = (run) => defer(timed(run));
  clock.wakeAt = (atMs, wake) => wakeAt(atMs, timed(wake));
  return turnsMs;
}
