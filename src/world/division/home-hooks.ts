// Hands the hooks of `$homes` to features, by way of the surroundings of each rule.
//
// `log-division.ts` attaches one holder to its surroundings. The holder has hooks while homes are on in the log.
import type { Decision } from '../../base/errors.ts';
import type { LATER } from '../../wire/economy/journeys.ts';
import type { EventTaker, Feature, Surroundings } from '../core/feature.ts';
import type { NestedCommand } from '../core/nested-context.ts';
import type { Residents, SlotGuard } from '../partitions/slot-part.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { ShardsAudit } from '../../wire/economy/shard-calls.ts';
import { type Served, SERVICES } from '../core/engine-services.ts';
import { type FeaturesService, runningFeaturesOf } from '../core/log-features.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';

export interface DueTimer {
  readonly feature: string;
  readonly rule: string;
  /** Names the row's owner. It's 0 for a shared row. */
  readonly player: number;
  /** Names the row as `rowName` does. */
  readonly row: string;
  /** `RowTimers` gets these bytes back. */
  readonly body: Uint8Array;
}

export interface TakenEvent {
  readonly feature: string;
  readonly taker: EventTaker;
  readonly origin: number;
  readonly body: Uint8Array;
}

export type HomeTraffic = Pick<ShardsAudit, 'residents' | 'openVisits' | 'oldestVisitMs'> &
  Partial<Pick<ShardsAudit, 'miscounts'>>;

export interface HomeHooks {
  readonly guard: SlotGuard;
  /** Names the undo logs of the tables that say where slots are. */
  readonly placesOfSlots: ReadonlyMap<string, UndoLog>;
  /** It's true if the rule under way will be undone. An exception is then no fault of its feature. */
  readonly isLacking: boolean;
  /** It's true once the rule under way has used a player's goods or owned rows. */
  readonly usesSlots: boolean;
  /** It's true while work that waits for an absent shard has left its line. Later events may then overtake it. */
  readonly hasLateWork: boolean;
  /** Row numbers skip this many. Rows from lost entries may live on in other shards, and return with their owners. */
  readonly lostIds: number;
  /** Returns whether this log has exchanged letters with another shard of that number. */
  isShard(log: number): boolean;
  /** Lists the shards with which this log has exchanged letters. */
  peers(): readonly number[];
  /** Lists the IDs of the jobs that this feature has for events of these logs. */
  jobsFrom(origins: ReadonlySet<number>, feature: string): readonly number[];
  /** Returns whether the guard watches this feature's rules. */
  watches(feature: string): boolean;
  /** Decides the call inside a `shards.carry`. */
  carry(command: NestedCommand): Decision<Uint8Array, typeof LATER>;
  /** Takes the reply of the request under way. The shard that got the request sends it to the region. */
  replies(reply: Uint8Array): void;
  /** Runs a `joined` or `left` now or later. Returns `false` inside another rule, where the caller runs it. */
  handles(call: string, player: number): boolean;
  /** Runs the rule of a due row. Returns `false` if the row has to wait. */
  runsTimer(timer: DueTimer, run: () => void): boolean;
  /** Returns whether the feature's due work waits for slots. */
  isPaused(feature: Feature): boolean;
  /** Returns whether a player has holdings in any shard. A home knows that only while it has their slot. */
  hasHoldings(player: number): boolean;
  /** Returns a player's home. Only the hub always knows it, and other shards guess. */
  homeOf(player: number): number;
  /** Returns whether a shard takes no more players. Only the hub knows. */
  isDrained(log: number): boolean;
  /** Returns the counts of `shards.audit` that `$homes` keeps. */
  traffic(nowMs: number): HomeTraffic;
  /** Returns the log to ask for a player's slot, which may be this one. Returns `undefined` if the caller must wait. */
  seek(player: number): number | undefined;
  /** Returns the realm of the rule under way. Throws unless this log is the home of the rule's player. */
  residents(): Residents;
  /** Undoes the rule with `perRealm` that is under way, and tries it again soon. */
  tryLater(): void;
  /** Gives a player another home. Only the hub can. */
  move(player: number, to: number): void;
  /** Keeps a borrowed slot until the hub has handled the events that it has sent itself so far. */
  keepForEvents(player: number): void;
  /** A handler with `keptFor` asks whether its player's home has its changes already. */
  readonly isEventAtHome: boolean;
}

export interface HomeHooksHolder {
  readonly hooks: HomeHooks | undefined;
}

export interface HomesService {
  readonly homes: HomeHooksHolder;
}

/** Takes the context of a command, event, timer or query. Returns `undefined` in a log without homes. */
export function homeHooksOf(context: {
  readonly here?: (Surroundings & Served<HomesService>) | undefined;
}): HomeHooks | undefined {
  return context.here?.[SERVICES]?.homes?.hooks;
}

/** The twin test tells its whole log who lives in a rule's realm. */
export interface ResidentsService {
  readonly residents: () => Residents | undefined;
  /** Names the log that ran the rule, and the realms that it knew. */
  readonly knownRealms: () => { readonly log: number; readonly realms: readonly RealmPlan[] } | undefined;
  readonly realmOf: (player: number) => string | undefined;
}

const EVERYBODY: Residents = { has: () => true, lent: () => [], guests: () => [], follow() {} };

/** Returns the realm of a rule with `perRealm`. One log is one realm, and watches its shared tables from then on. */
export function residentsIn(
  here: (Surroundings & Served<HomesService & FeaturesService & ResidentsService>) | undefined,
): Residents {
  const homes = homeHooksOf({ here });
  if (homes !== undefined) return homes.residents();
  for (const { feature, state } of here === undefined ? [] : runningFeaturesOf({ here }))
    if (feature.isEverywhere !== true) feature.slots?.watchShared?.(state);
  return here?.[SERVICES]?.residents?.() ?? EVERYBODY;
}
