// Carries the news by which a feature keeps the same rows in every log of a region. `$plots` records its maps so.
//
// Zones tell only the region's own log, which passes the news on. Players' partitions take the same way, and so do
// stray rows.
// Invariant: a log hears of a row before it gets a player or a row that refers to it.
import type { ZoneTile } from '../../base/zone-tiles.ts';
import type { LetterBody } from '../../wire/zones/zone-letters.ts';
import { post } from './letters.ts';
import type { Zone } from './zone.ts';
import type { ZoneLink } from '../partitions/zoning.ts';

export function linkOf(zone: Zone): ZoneLink {
  return {
    number: zone.number,
    region: zone.region,
    get nowMs() {
      return zone.nowMs;
    },
    get owners() {
      return zone.owners;
    },
    has: (player) => zone.has(player),
    tell(feature, news, to) {
      for (const log of to === undefined ? hearersOf(zone) : [to]) post(zone, log, 'news', { feature, news });
    },
  };
}

export function hasCopies({ zoned }: Zone): boolean {
  return zoned.some(({ feature }) => feature.zoning?.copying !== undefined);
}

/** Returns whether the log `to` needs no introduction from this one. */
export function isIntroduced(zone: Zone, to: number): boolean {
  return !zone.isRegion || zone.peer(to).isIntroduced || !hasCopies(zone);
}

/** Call it before a tile or a player goes to the log `to`. */
export function introduce(zone: Zone, to: number): void {
  if (isIntroduced(zone, to)) return;
  zone.setPeer(to, { isIntroduced: true });
  for (const { feature, state } of zone.zoned) feature.zoning?.copying?.introduce(state, to, linkOf(zone));
}

export function beforeSeal(zone: Zone, tile: ZoneTile, to: number): void {
  introduce(zone, to);
  for (const { feature, state } of zone.zoned) feature.zoning?.copying?.seals(state, tile, linkOf(zone));
}

export function afterOpening(zone: Zone, tile: ZoneTile): void {
  for (const { feature, state } of zone.zoned) feature.zoning?.copying?.opens(state, tile);
}

export function takeNews(zone: Zone, body: LetterBody<'news'>, origin: number): void {
  for (const log of hearersOf(zone)) if (log !== origin) post(zone, log, 'news', body);
  const part = zone.zoned.find(({ feature }) => feature.name === body.feature);
  part?.feature.zoning?.copying?.hear(part.state, body.news, linkOf(zone));
}

function hearersOf({ isRegion, region, state }: Zone): readonly number[] {
  return isRegion ? [...state.peers].filter(({ isIntroduced }) => isIntroduced).map(({ log }) => log) : [region];
}
