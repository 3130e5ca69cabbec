// Takes linked shards back to an earlier state, and lets them recover as their leaders would.
import { SEARCH_MS } from '../../src/world/homes/letters.ts';
import type { LinkedHomes, Loose, WatchedLog } from './linked-homes.ts';

export function loses(log: WatchedLog, play: () => unknown) {
  const before = log.machine.snapshot();
  play();
  log.restore(before);
}

/** Takes the logs back, and returns the loss that `realm restore` would tell the shards of. */
export function losesSite(homes: LinkedHomes, site: readonly WatchedLog[], play: () => unknown) {
  const [fromMs, before] = [homes.hub.timeMs, site.map((log) => log.machine.snapshot())];
  play();
  homes.wait(1_000);
  for (const [at, log] of site.entries()) log.restore(before[at] as Uint8Array);
  const loss = lossIn(homes);
  return { ...loss, isOfSite: true, lostTimes: [{ logs: site.map(({ number }) => number), fromMs, toMs: loss.atMs }] };
}

function lossIn({ hub, shards }: LinkedHomes) {
  return { atMs: hub.timeMs, shards: shards.map(({ number }) => number), lostTimes: [] as Loose[], isOfSite: false };
}

/** Tells each shard of the loss, as its leader does. */
export function accept(homes: LinkedHomes, given?: ReturnType<typeof lossIn>) {
  homes.wait(1_000);
  const loss = given ?? lossIn(homes);
  for (const log of homes.shards) log.serve('$homes.accept', loss);
}

export function recover(homes: LinkedHomes) {
  for (let round = 0; round < 5; round++) {
    homes.pass(1_000);
    homes.wait(SEARCH_MS);
  }
  return namedIn(homes);
}

export function namedIn({ shards }: LinkedHomes): number[] {
  return [...new Set<number>(shards.flatMap((log) => log.query(0, '$homes.audit').value.repaired))].toSorted(
    (a, b) => a - b,
  );
}

export const doubtsOf = (log: WatchedLog): Loose[] => [...log.stateOf('$homes').doubts];

export function closeDoubts(homes: LinkedHomes) {
  for (homes.settle(); homes.shards.some((log) => doubtsOf(log).length > 0); homes.settle())
    for (const log of homes.shards)
      log.serve(
        '$homes.close',
        doubtsOf(log)
          .slice(0, 64)
          .map(({ id }) => id),
      );
}
