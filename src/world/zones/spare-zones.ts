// Empties a zone whose tiles were merged, and says what it still has.
//
// A zone never closes, because other logs may have events for it at any time. It stays as a spare log, passes on what
// reaches it along its pointers, and can get tiles again.
import { type Decision, done, rejected } from '../../base/errors.ts';
import { sendRows, takeRows } from './moving-rows.ts';
import { letGo } from './player-moves.ts';
import { tilesOf } from './tile-moves.ts';
import type { Zone } from './zone.ts';

export function empty(zone: Zone): Decision<null, 'has-tiles' | 'not-a-zone'> {
  if (zone.isRegion) return rejected('not-a-zone');
  if (tilesOf(zone.owners, zone.number).length > 0) return rejected('has-tiles');
  zone.set({ isSpare: true });
  const players = Array.from(zone.state.held, ({ player }) => player);
  letGo(zone, players, 0);
  const orphans = takeRows(zone, { kind: 'orphans' });
  if (orphans.length > 0) sendRows(zone, zone.region, orphans);
  return done(null);
}

/** Names all that keeps a zone from being empty. */
export function leftIn(zone: Zone): readonly string[] {
  const { held, kept, waiting, letters, peers } = zone.state;
  const counted = {
    tiles: tilesOf(zone.owners, zone.number).length,
    players: held.size,
    'rows that fit no table': kept.size,
    'waiting events': waiting.size,
    'unread letters': letters.size,
    'logs that have rows to confirm': [...peers].filter(({ sent, confirmed }) => sent > confirmed).length,
  };
  const withRows = zone.zoned.filter(({ feature, state }) => feature.zoning?.isEmpty(state) === false);
  return [
    ...Object.entries(counted).flatMap(([what, count]) => (count === 0 ? [] : [`${what}: ${count}`])),
    ...withRows.map(({ feature }) => `rows of "${feature.name}"`),
  ];
}
