// Splits a region into zones, and merges a zone back: `bluemarble region zone split`, `merge` and `auto`.
//
// It only writes the goal. The primaries move the tiles (`services/zones/tile-mover.ts`).
import { boolean, integer, nullable, object, oneOf } from '../../wire/schema.ts';
import { takenAround, takenMap } from '../topology/growth-fields.ts';
import type { RegionPlan, Topology } from '../topology/topology.ts';
import {
  hasMovedBefore,
  isFilling,
  noCellThere,
  RETURN_MS_MAX,
  type ZoneSplit,
  withZoneMerged,
  withZoneSplit,
  zoneOfSplit,
} from './zone-edits.ts';
import { plainName } from './log-members.ts';
import { tileClauses } from './unfinished-changes.ts';
import type { ChangeKind } from './change-kind.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import { featuresNow } from '../topology/log-rules.ts';

export interface SplitZone extends ZoneSplit {
  readonly kind: 'split-zone';
}

export interface MergeZone {
  readonly kind: 'merge-zone';
  readonly zone: string;
}

export interface ZonesByLoad {
  readonly kind: 'zones-by-load';
  readonly isOn: boolean;
}

export const zonesByLoad: ChangeKind<ZonesByLoad> = {
  schema: object({ kind: oneOf(['zones-by-load']), isOn: boolean() }),
  edit(now, { isOn }, { code }) {
    if (isOn === (now.zonesByLoad === true)) return now;
    const faults = isOn && code ? zonedFeatures(featuresNow(code), now.regions[0]?.features ?? []).faults : [];
    return faults.length > 0 ? `This world can't have zones: ${faults.join('. ')}.` : { ...now, zonesByLoad: isOn };
  },
  awaited: () => [],
};

export const splitZone: ChangeKind<SplitZone> = {
  schema: object({
    kind: oneOf(['split-zone']),
    from: plainName,
    on: nullable(plainName),
    around: nullable(takenAround),
    map: nullable(takenMap),
    nonce: integer(0, Number.MAX_SAFE_INTEGER),
  }),
  edit: (now, change, { code, running }) =>
    code === undefined ? "Only a node knows the world's features." : withZoneSplit(now, change, { code, running }),
  awaited(now, change) {
    const zone = zoneOfSplit(now, change);
    if (zone?.tooLarge !== undefined) return zone.isMerging === true ? clausesOf(now, zone) : tooLarge(zone);
    if (zone === undefined || zone.isMerging === true) return 'Another command has merged the new zone meanwhile.';
    return zone.isSpare === true ? `${noTiles(now, change, zone)} ${staysSpare(zone)}` : clausesOf(now, zone);
  },
};

export const mergeZone: ChangeKind<MergeZone> = {
  schema: object({ kind: oneOf(['merge-zone']), zone: plainName }),
  edit: (now, { zone }) => withZoneMerged(now, zone),
  awaited(now, change) {
    const zone = now.regions.find(({ name }) => name === change.zone);
    if (zone?.isMerging === true) return clausesOf(now, zone);
    // A later split may fill the merged zone again.
    if (zone === undefined || zone.isSpare === true || isFilling(now, zone)) return [];
    return (
      `The merge has stopped, because a cell or a single thing has more rows than one move can carry. ${zone.name} goes on ` +
      'with all that has not moved. Remove some rows, and merge again.'
    );
  },
};

function clausesOf(now: Topology, zone: RegionPlan): readonly string[] {
  return tileClauses(now, [zone]);
}

function staysSpare({ name }: RegionPlan): string {
  return `The empty zone ${name} stays as a spare, and a later split uses it again.`;
}

function tooLarge(zone: RegionPlan): string {
  const rest =
    zone.isSpare === true ? staysSpare(zone) : `${zone.name} goes on with the cells that it couldn't give back.`;
  return (
    `The split has stopped, because cell ${zone.tooLarge}, or a single thing in it, has more rows than one move can carry. ` +
    `Remove some rows, or name another place with --at or --map. ${rest}`
  );
}

function noTiles(now: Topology, { from, around, map = null }: ZoneSplit, made: RegionPlan): string {
  const others = now.regions.filter(({ zoneOf, isSpare }) => zoneOf === made.zoneOf && isSpare !== true);
  if (map !== null)
    return others.length > 0
      ? hasMovedBefore(map, others)
      : `Nothing has moved, because "${map}" isn't open in ${from}.`;
  return around === null
    ? `No cell has moved, because the players of ${from} can't be divided. For ${RETURN_MS_MAX / 1_000} s, they were away, or all in one cell or map. ` +
        'To move one place whole, name it with --at or --map.'
    : noCellThere(from);
}
