// Describes a world's realms, as the topology lists them and as logs learn them.
import type { ServiceCall } from '../calls/command.ts';
import { boolean, integer, list, nothing, nullable, object, oneOf, type Schema, text } from '../schema.ts';
import { LOG_NUMBER_MAX } from './topology-calls.ts';

export const REALMS = '$realms';
/** Each realm has a shard, and the hub is one more. Merged realms count too. */
export const REALMS_MAX = 255;
/** The name of a realm's region has six characters more. */
export const REALM_NAME_MAX = 26;
/** One home shard is proven to carry this many players online. */
export const DEFAULT_REALM_PLAYERS_MAX = 5_000;

const STATES = ['opening', 'open', 'merging', 'merged'] as const;

/** One realm of a world. Its name, region, shard and site never change. */
export interface RealmPlan {
  /** The name that players see, such as `asia`. */
  readonly name: string;
  /** The number of the region with this realm's copy of the maps. */
  readonly region: number;
  /** The number of its players' home. Only the first realm may have `null`: it then has all shards of no other realm. */
  readonly shard: number | null;
  /** The site of its nodes. The first realm has `null`, and all nodes of no other realm. */
  readonly site: string | null;
  /** Only an `open` realm takes further players. */
  readonly state: (typeof STATES)[number];
  /** The realm that gets the players of a realm that is merging or merged. */
  readonly into: string | null;
  /** Whether the operator accepts that its merge leaves regional rows behind. */
  readonly acceptsLoss: boolean;
  /** With this many players online, the realm is full. */
  readonly playersMax: number;
  /** Counts the changes of this plan, so that a node with an older topology can't undo one in a log. */
  readonly edition: number;
}

const log = integer(1, LOG_NUMBER_MAX);
export const realmName: Schema<string> = text(1, 32, /^[a-z0-9-]+$/, 'a-z, 0-9 and -');
export const realmPlayersMax: Schema<number> = integer(1, 1_000_000);

export const realmPlans: Schema<readonly RealmPlan[]> = list(
  object({
    name: realmName,
    region: log,
    shard: nullable(log),
    site: nullable(realmName),
    state: oneOf(STATES),
    into: nullable(realmName),
    acceptsLoss: boolean(),
    playersMax: realmPlayersMax,
    edition: integer(1, Number.MAX_SAFE_INTEGER),
  }),
  REALMS_MAX,
);

export const LEARN_REALMS: ServiceCall<readonly RealmPlan[], null> = {
  name: `${REALMS}.learn`,
  shape: { args: realmPlans, value: nothing, refusals: [] },
};

export const KNOWN_REALMS: ServiceCall<null, readonly RealmPlan[]> = {
  name: `${REALMS}.known`,
  shape: { args: nothing, value: realmPlans, refusals: [] },
};

/** Returns the realm that has this region or shard. Every other log counts as the first realm's. */
export function realmWithLog(realms: readonly RealmPlan[], number: number): RealmPlan | undefined {
  return realms.find(({ region, shard }) => region === number || shard === number) ?? realms[0];
}

/** Follows a realm's merges to the realm that has its players. A merge counts once its realm is in one of these states. */
export function heirOf(
  realms: readonly RealmPlan[],
  realm: RealmPlan,
  states: readonly RealmPlan['state'][],
): RealmPlan {
  const heir = states.includes(realm.state) ? realms.find(({ name }) => name === realm.into) : undefined;
  return heir === undefined ? realm : heirOf(realms, heir, states);
}

/** Names the region of an added realm. The prefix keeps it apart from regions of the Earth, such as `asia`. */
export function realmRegionName(realm: string): string {
  return `realm-${realm}`;
}
