// The parts of a node that all sessions of its gateway share. `gateway.ts` hands them to each `PlayerSession`.
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { RegionCalls } from '../calls/region-calls.ts';
import type { KnownShards } from '../calls/shard-calls.ts';
import type { GatewayPoses } from '../space/gateway-poses.ts';
import type { NearPushes } from '../space/near-pushes.ts';
import type { Presences } from '../space/presences.ts';
import type { Sights } from '../space/sights.ts';
import type { WorldRank } from '../../wire/clients/world-rank.ts';
import type { Accounts } from '../log-ins/accounts.ts';
import type { CatchUps } from './catch-ups.ts';
import type { GatewayFinder } from './gateway-finder.ts';
import type { LiveQueries } from './live-queries.ts';
import type { Profiles } from './profiles.ts';
import type { Sanctions } from './sanctions.ts';
import type { Survey } from './survey.ts';
import type { Residence } from './residence.ts';
import type { Travels } from './travels.ts';
import type { RealmDoor } from './realm-door.ts';

/** All sessions of a gateway share these parts. */
export interface GatewayParts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly calls: GroupCalls;
  readonly regional: RegionCalls;
  readonly accounts: Accounts;
  readonly shards?: KnownShards | undefined;
  readonly presences: Presences;
  /** Things that players see. */
  readonly sights: Pick<Sights, 'watch' | 'unwatch'>;
  readonly poses: GatewayPoses;
  readonly nearPushes: NearPushes;
  readonly profiles: Profiles;
  /** Names other gateways to clients. */
  readonly finder: GatewayFinder;
  /** Returns the rank by which clients notice a replaced world, if this world has one. */
  readonly rank?: () => WorldRank | undefined;
  /** Queries that players watch. */
  readonly live: LiveQueries;
  /** Brings watches up to date with their player's commands. */
  readonly catchUps: CatchUps;
  readonly sanctions: Sanctions;
  readonly door: RealmDoor;
  readonly residence: Residence;
  readonly travels: Travels;
  /** Puts the parcel into the arguments of a call about a place; throws `InvalidInputError` where they name none. */
  readonly survey: Survey;
  /** Learns what other nodes know of a session, then calls `welcome`. */
  arrive(session: number, welcome: () => void): void;
}
