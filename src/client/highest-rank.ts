// Remembers the latest restore that this device has met, so that it never plays in the world which that one replaced.
//
// `session.ts` asks at each log-in. `HighestRank.cs` has the same rule. A world that was never restored writes nothing.
import type { DeviceStore } from './device-store.ts';
import { readPlayers, readRank, writePlayers } from './remembered-players.ts';
import type { WorldRank } from '../wire/clients/world-rank.ts';

/** Returns a check that says whether a world is still the latest one. */
export function rankCheck(store: () => DeviceStore): (world: WorldRank) => boolean {
  let highest: WorldRank | undefined;
  return (world) => {
    const rankOf = (known?: WorldRank): number => (known?.origin === world.origin ? known.rank : 0);
    if (rankOf(highest) > world.rank) return false;
    try {
      const stored = rankOf(readRank(store()));
      if (stored > world.rank) return false;
      if (stored < world.rank) writePlayers(store(), readPlayers(store()), world);
    } catch {
      // A full or blocked store must keep no player out, so only this program remembers the rank.
      highest = world;
    }
    return true;
  };
}
