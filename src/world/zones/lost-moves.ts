// Finds out whether a log that goes back would forget a move, or has forgotten one.
//
// A log that forgets a move serves rows that another log has too, or loses rows that it had confirmed. So `restore` asks
// before it goes back, and a log that was promoted with lost writes asks before it serves again.
import { tileName, TileOwners } from '../../base/zone-tiles.ts';
import type { ZoneStanding } from '../../wire/zones.ts';
import type { Part } from '../parts.ts';
import { piecesOf } from './tile-moves.ts';
import { zoneStateIn } from './zoned-rule-changes.ts';

/** The answer of one log to `$zones.standing`. */
export interface LogStanding extends Pick<ZoneStanding, 'owners' | 'peers'> {
  readonly log: number;
}

/** Returns the position of the log's last move, or 0. The log may be restored to this position or a later one. */
export function lastMoveIn(parts: readonly Part[]): number {
  return zoneStateIn({ all: parts })?.head.get().movedAt ?? 0;
}

/**
 * Returns a sentence for each move that `own` has forgotten, by what the region's `others` know. Ask `own` after them,
 * and before it takes any command or event: a log that works on reuses the stamps that it has lost.
 */
export function lostMoves(own: LogStanding, others: readonly LogStanding[], region: number): readonly string[] {
  const owners = new TileOwners(region, own.owners);
  return others.flatMap(({ log, owners: known, peers }) => {
    const theirs = peers.find((peer) => peer.log === own.log);
    const mine = own.peers.find((peer) => peer.log === log);
    // Only a log's own letter can tell another log of a newer owner. So newer news of a tile that `own` serves is a lost seal.
    const doubled = known.filter((news) =>
      piecesOf(owners, news).some((piece) => piece.log === own.log && piece.generation < news.generation),
    );
    return [
      ...doubled.map((tile) => `log ${own.log} serves the tile ${tileName(tile)}, which it had given away`),
      ...((theirs?.taken ?? 0) > (mine?.sent ?? 0)
        ? [`log ${own.log} has forgotten that it sent rows to log ${log}`]
        : []),
      ...((theirs?.confirmed ?? 0) > (mine?.taken ?? 0)
        ? [`log ${own.log} has lost rows that it took from log ${log}`]
        : []),
    ];
  });
}
