// Says which log of a region a gateway asks first: the one with the thing that a call names, or the player's own.
//
// `region-calls.ts` and `live-requests.ts` ask it. A wrong guess costs a hop, because logs send a call on.
import type { PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { serviceCommand } from '../../wire/calls/command.ts';
import { UNDER_WAY } from '../../wire/calls/under-way.ts';
import { GATHER } from '../../wire/zones/zones.ts';
import type { Feature } from '../../world/core/feature.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import type { AskingRoute, GroupCall } from './group-calls.ts';
import { ASK_DEADLINE_MS } from './route.ts';
import { type Gathering, nextLogOf, type Redirect } from './zone-calls.ts';
import type { Topology } from '../topology/topology.ts';

/** A call names its target among its first values, so a long list costs no more. */
const VALUES_MAX = 16;

export interface ZoneRoutingOptions {
  readonly clock: Clock;
  topology(): Topology;
  features(): readonly Feature[];
  readonly route: AskingRoute;
  /** Returns the log in whose tiles a player of this gateway stands. */
  logOf(player: PlayerId): number | undefined;
  /** Returns the log of the thing with this key, if the player sees one. */
  logOfThing(player: PlayerId, key: number | string): number | undefined;
}

interface ZonedRegion {
  readonly logs: ReadonlySet<number>;
  readonly features: ReadonlySet<string>;
}

export class ZoneRouting implements Gathering {
  readonly clock: Clock;
  readonly #o: ZoneRoutingOptions;
  #known: { readonly topology: Topology; readonly features: readonly Feature[] } | undefined;
  #regions: ReadonlyMap<number, ZonedRegion> = new Map();

  constructor(options: ZoneRoutingOptions) {
    this.clock = options.clock;
    this.#o = options;
  }

  /** Returns `undefined` if the region has no zones, or if the call's feature stays in the region's own log. */
  firstLog(region: number, { feature }: GroupCall, player: PlayerId, args?: unknown): number | undefined {
    const zoned = this.#now().get(region);
    if (zoned?.features.has(feature.name) !== true) return undefined;
    const own = this.#o.logOf(player);
    if (own === undefined || !zoned.logs.has(own)) return region;
    for (const key of valuesIn(args)) {
      const log = this.#o.logOfThing(player, key);
      if (log !== undefined && zoned.logs.has(log)) return log;
    }
    return own;
  }

  gather(log: number, refusal: Redirect): void {
    const players = refusal.detail?.split(' ')[refusal.reason === UNDER_WAY ? 0 : 1] ?? '';
    if (!/^\d+(,\d+)*$/.test(players)) return;
    const [group, body] = [nextLogOf(refusal, log), serviceCommand(GATHER, players.split(',').map(Number))];
    // The query is asked again in any case, and then names the players again.
    this.#o.route.ask({ group, mode: 'command', body, deadlineMs: ASK_DEADLINE_MS, answer() {} });
  }

  #now(): ReadonlyMap<number, ZonedRegion> {
    const [topology, features] = [this.#o.topology(), this.#o.features()];
    if (this.#known?.topology === topology && this.#known.features === features) return this.#regions;
    this.#known = { topology, features };
    const byRegion = Map.groupBy(topology.regions, ({ number, zoneOf }) => zoneOf ?? number);
    const divided = [...byRegion].filter(([, logs]) => logs.length > 1);
    this.#regions = new Map(
      divided.map(([region, logs]) => {
        const { zoned } = zonedFeatures(features, logs.find(({ number }) => number === region)?.features);
        return [
          region,
          { logs: new Set(logs.map(({ number }) => number)), features: new Set(zoned.map(({ name }) => name)) },
        ];
      }),
    );
    return this.#regions;
  }
}

/** Returns the numbers and texts in a call's arguments, the outer ones first. */
function valuesIn(args: unknown): readonly (number | string)[] {
  const values: unknown[] = [args];
  for (const value of values) {
    if (typeof value === 'object' && value !== null)
      values.push(...Object.values(value).slice(0, VALUES_MAX - values.length));
    if (values.length >= VALUES_MAX) break;
  }
  return values.filter((value) => typeof value === 'number' || typeof value === 'string');
}
