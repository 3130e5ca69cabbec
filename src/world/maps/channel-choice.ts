// Chooses a channel for a player, and opens one if all are full.
//
// `channels.ts` asks. A log can count only its own players, so it doesn't know if another log's channel has room.
import { MIRRORS } from '../../wire/events/mirrors.ts';
import type { EntryContext } from '../core/feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import type { Instances } from './instances.ts';
import type { LaidMap } from './laid-map.ts';
import type { PlotCopies } from './plot-copies.ts';
import type { PlotRegister } from './plot-register.ts';
import type { Seats } from './seats.ts';

// Logs are replayed to what they came to, so this figure stays as it is.
/** A channel takes companions and returning players until it has this many times its size. */
const SPARE_SHARE = 1.25;

/** The state of a region's mirrors has this method. */
export interface Companions {
  /** Lists the group that should share this player's channel, in the same order for each member. A lone player has none. */
  companionsOf(player: number): readonly number[];
}

export interface Seating extends Companions {
  readonly nowMs: number;
}

export function seatingOf(context: EntryContext): Seating {
  const mirrors = runningFeaturesOf(context).find(({ feature }) => feature.name === MIRRORS);
  const companions = mirrors?.state as Companions | undefined;
  return { nowMs: context.nowMs, companionsOf: (player) => companions?.companionsOf(player) ?? [] };
}

export interface ChoiceParts {
  readonly register: PlotRegister;
  readonly seats: Seats;
  readonly instances: Instances;
  readonly copies: PlotCopies;
}

export class ChannelChoice {
  readonly #plots: ChoiceParts;

  constructor(plots: ChoiceParts) {
    this.#plots = plots;
  }

  hasRoom({ id, channelSize = 0 }: LaidMap): boolean {
    return this.#plots.seats.takenOn(id) < channelSize;
  }

  hasSpareRoom({ id, channelSize = 0 }: LaidMap): boolean {
    return this.#plots.seats.takenOn(id) + 1 <= channelSize * SPARE_SHARE;
  }

  /** Returns the channel of the first companion who has a seat on this map, and room beside them. */
  withCompanion({ name }: LaidMap, player: number, seating: Seating): LaidMap | undefined {
    const { register, seats } = this.#plots;
    const seatOf = (whose: number): LaidMap | undefined => register.open(seats.rows.get(whose)?.map ?? 0);
    const channels = seating.companionsOf(player).map(seatOf);
    return channels.find((each) => each?.name === name && (each === seatOf(player) || this.hasSpareRoom(each)));
  }

  /** The oldest channels fill first, so the newest ones empty. Without a free plot, the emptiest takes the player. */
  withRoom(map: LaidMap, player: number, seating: Seating): LaidMap {
    const { register, seats, copies } = this.#plots;
    const own = register.channelsOf(map.name).filter(({ plot }) => copies.serves(plot));
    return (
      own.find((channel) => this.hasRoom(channel)) ??
      this.#open(map, copies.link?.number, seating.nowMs) ??
      own.toSorted((one, other) => seats.takenOn(one.id) - seats.takenOn(other.id))[0] ??
      this.inEmptierLog(map, player, seating) ??
      register.firstChannelOf(map)
    );
  }

  /** Returns a channel in one of the emptiest logs, unless that is this one. */
  inEmptierLog(map: LaidMap, player: number, { nowMs }: Seating): LaidMap | undefined {
    const { register, copies } = this.#plots;
    const own = copies.link?.number;
    const channels = Map.groupBy(register.channelsOf(map.name), ({ plot }) => copies.logOf(plot));
    const open = Map.groupBy(register.rows.by('isInstance', true), ({ plot }) => copies.logOf(plot));
    const loadOf = (log: number | undefined): number => open.get(log)?.length ?? 0;
    const logs = copies.logsWithPlots().filter((log) => channels.has(log) || copies.freePlotIn(log) !== undefined);
    // News of further channels takes a moment, so a burst of players must not go to one log.
    const least = Math.min(...logs.map(loadOf));
    const isAmongEmptiest = (log: number | undefined): boolean => loadOf(log) <= least + 1;
    const emptiest = logs.filter(isAmongEmptiest);
    // The few players of a quiet world should meet.
    const first = register.firstChannelOf(map);
    if (copies.serves(first.plot) && this.hasRoom(first) && isAmongEmptiest(own)) return undefined;
    const log = emptiest[player % emptiest.length];
    return log === undefined || log === own ? undefined : (channels.get(log)?.[0] ?? this.#open(map, log, nowMs));
  }

  #open({ blueprint }: LaidMap, log: number | undefined, nowMs: number): LaidMap | undefined {
    const { register, instances, copies } = this.#plots;
    const beside = log === undefined ? undefined : copies.freePlotIn(log);
    if (log !== undefined && beside === undefined) return undefined;
    return register.withId(instances.open(blueprint, nowMs, { beside }) ?? 0);
  }
}
