// `game.settings`: a test changes and plans settings, by the calls that a designer makes.
//
// `game.ts` makes it. Each change returns once all logs that the hub reaches have it.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import { zoneNamed } from '../../services/settings/zone-offsets.ts';
import { homeIn } from '../../services/topology/surroundings.ts';
import type { OfferOf } from '../../wire/calls/offer.ts';
import { CALENDAR, END_ENTRY, PLAN_ENTRY, type Planned, SET_TIME_ZONE } from '../../wire/settings/calendar-calls.ts';
import { KNOWN_CALENDAR, LATEST_CHANGE } from '../../wire/settings/copy-calls.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { holdsInReachedLogs, read } from './reached-logs.ts';
import { msOf, type Span, type VirtualTime } from './virtual-time.ts';

/** An election ends within this time. After it, a change returns even if a log still lacks it. */
const SPREAD_MS_MAX = 5_000;

type PairsIn<Offer> = Offer extends { readonly settings: infer Pairs } ? Pairs : never;
type Pairs<World> = Extract<PairsIn<OfferOf<World>[keyof OfferOf<World>]>, [string, unknown]>;

/** Values by the full name of a setting or a cell, such as `tuning.lootTimes` or `tuning.wares.medkit.price`. */
export type SettingValues<World> = { readonly [Pair in Pairs<World> as Pair[0]]?: Pair[1] };

/** Says when and where an entry applies. */
export interface PlanOptions {
  /** Its start: a time such as `2027-03-05 18:00`, or a span from now such as `2 h`. The default is now. */
  readonly from?: Span | `${number}-${string}`;
  /** Its end, in the same two forms. Without one, the entry changes the usual values for good. */
  readonly until?: Span | `${number}-${string}`;
  /** Each realm then reads the times on its own clock. The default is UTC. */
  readonly isLocal?: boolean;
  /** The default is all realms, also later ones. */
  readonly realms?: readonly string[];
}

/** The type of `game.settings`. Each method rejects with the calendar's sentence if that refuses the change. */
export interface TestSettings<World> {
  /** Changes settings at once, and for good. */
  set(values: SettingValues<World>, options?: Pick<PlanOptions, 'realms'>): Promise<void>;
  /** Adds an entry to the calendar, and returns its number. */
  plan(values: SettingValues<World>, options: PlanOptions): Promise<number>;
  /** Cancels an entry that hasn't begun, or ends one that runs. */
  end(entry: number): Promise<void>;
  /** Gives a realm a time zone, also before you add it. Without a realm, it sets the zone of all that have none. */
  setTimeZone(timeZone: string, realm?: string): Promise<void>;
}

export interface GameSettingsOptions {
  readonly cluster: Cluster;
  readonly time: VirtualTime;
  nowMs(): number;
  call(name: string, args: object): Promise<Outcome<unknown>>;
  /** Adds the seed and the timeline. */
  failed(error: Error): Error;
}

export class GameSettings implements TestSettings<never> {
  readonly #o: GameSettingsOptions;

  constructor(options: GameSettingsOptions) {
    this.#o = options;
  }

  async set(values: object, options: PlanOptions = {}): Promise<void> {
    const { realms } = checked(options, 'set', ['realms']);
    await this.#change(PLAN_ENTRY, { values, realms });
  }

  async plan(values: object, options: PlanOptions = {}): Promise<number> {
    const { from, until, isLocal = false, realms } = checked(options, 'plan', ['from', 'until', 'isLocal', 'realms']);
    const [start, end] = [from, until].map((time) => time && this.#timeOf(time, isLocal));
    const planned = await this.#change(PLAN_ENTRY, { values, from: start, until: end, isLocal, realms });
    return (planned as Planned).entry;
  }

  async end(entry: number): Promise<void> {
    await this.#change(END_ENTRY, { entry });
  }

  async setTimeZone(timeZone: string, realm?: string): Promise<void> {
    await this.#change(SET_TIME_ZONE, { ...zoneNamed(timeZone, this.#o.nowMs()), realm, isComing: true });
  }

  #timeOf(time: string, isLocal: boolean): string {
    if (/^\d+-/.test(time)) return time;
    if (isLocal) throw new InvalidInputError(`'${time}' is no local time: write it as '2027-03-05 18:00'`);
    return Temporal.Instant.fromEpochMilliseconds(Math.floor(this.#o.nowMs()) + msOf(time)).toString({
      smallestUnit: 'millisecond',
    });
  }

  async #change(call: string, args: object): Promise<unknown> {
    const { cluster, time, failed } = this.#o;
    const hub = homeIn(cluster.world.topology, CALENDAR);
    if (hub === undefined) throw new InvalidInputError('this world has no settings: list settings({ … }) in a feature');
    const outcome = await this.#o.call(call, args);
    if (outcome.kind === 'rejected') throw failed(new InvalidInputError(outcome.detail ?? outcome.reason));
    if (outcome.kind !== 'done') throw failed(new Error(`${call} is ${outcome.kind}: await game.heal() first`));
    await time.untilTrue(() => isSpread(cluster, hub), SPREAD_MS_MAX);
    return outcome.value;
  }
}

/** Node runs tests without checking their types, and a misspelled option would plan another time. */
function checked(options: PlanOptions, method: string, known: readonly (keyof PlanOptions)[]): PlanOptions {
  const unknown = Object.keys(options).find((key) => !known.some((each) => each === key));
  if (unknown === undefined) return options;
  throw new InvalidInputError(`game.settings.${method}() has no option "${unknown}": it has ${known.join(', ')}`);
}

function isSpread(cluster: Cluster, hub: number): boolean {
  const leader = cluster.leaderOf(hub);
  const latest = read(cluster.globals.get(leader ?? 0)?.groups.get(hub), LATEST_CHANGE, {});
  if (leader === undefined || latest === undefined) return false;
  // The older shards run none of the studio's code, and have no copy.
  return holdsInReachedLogs(
    cluster,
    leader,
    (log) => (read(log, KNOWN_CALENDAR, { mark: null }) ?? latest).change === latest.change,
  );
}
