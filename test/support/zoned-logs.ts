// A region's log with `$zones` and its zones, whose entries and letters a test moves by hand.
import { QUARTERS } from '../sim/steps/zones/zone-game.ts';
import { EAST, type Said, START_MS, ZonedRegion } from '../sim/steps/zones/zoned-region.ts';
import { EDIT_ROWS, editRows } from '../../src/wire/personal.ts';
import type { ZoneStanding } from '../../src/wire/zones/zones.ts';
import type { Feature } from '../../src/world/core/feature.ts';

export const SEAL = { ...QUARTERS[0], to: EAST, players: [] };
export const text = (said: Said): string =>
  said.kind === 'done' ? 'done' : `${said.reason} ${said.detail ?? ''}`.trim();
export const by = (player: number, number: number) => ({
  player,
  number,
  session: player,
  sessionExpiresAtMs: START_MS + 1e9,
});

export function zoned(features: readonly Feature[]) {
  const all = new ZonedRegion(features);
  all.shapes.set(EDIT_ROWS, editRows);
  all.join();
  const settle = (ms = 0): void => {
    all.nowMs += ms;
    for (let round = 0; round < 8; round++) all.round();
  };
  const standing = (log: number) => ({
    log,
    ...(all.log(log).query('$zones.standing') as { value: ZoneStanding }).value,
  });
  return { all, region: all.region, east: all.log(EAST), settle, standing };
}
