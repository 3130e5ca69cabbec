// Calls of regional features: which region answers, how safe it must be, how new what it says.
//
// Player sessions ask through it, one `SeenPlaces` each. A call goes to the region that its frame names,
// else to that in which the player stands, else to `home`. A frame that is repeated must name
// the region, for each region remembers for itself which commands it has applied.
// A studio's command runs only where its player stands: `foreign-commands.ts`.
// Invariants:
// R1. A session never reads a region as it was before something that it has seen or done there.
// R2. A place that a caller states reaches a copy only if somebody's answer has proven that it exists: any
//     copy may wait for it then. Others are asked of the primary, and what it answers is compared here,
//     so that invented places cost what any query costs.
import type { Outcome } from '../../base/errors.ts';
import type { NodeId, PlayerId } from '../../base/id.ts';
import type { PlaceAtOne } from '../../base/acked-at-one.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { ReadBound } from '../../wire/calls/levels.ts';
import type { PlayerFrame } from '../../wire/clients/player.ts';
import { asRepeatOnly, outcomeOfRepeat, staysWithPlayer } from './foreign-commands.ts';
import type { CallAsk, GroupCall, GroupCalls } from './group-calls.ts';
import { PENDING_ROWS } from '../../wire/calls/under-way.ts';
import { askZones, isRedirect } from './zone-calls.ts';
import type { RegionPlan } from '../topology/topology.ts';
import type { ZoneRouting } from './zone-routing.ts';

/** The region has not come to the place that was stated: perhaps it will, perhaps it never does. */
const NOT_THAT_FAR = { kind: 'unavailable', retryAfterMs: 100 } as const;
const PRIMARY: ReadBound = { kind: 'primary' };

/** A place in a region's log; the epoch is that of the primary that wrote it. */
interface SeenPlace {
  readonly epoch: number;
  readonly sequence: number;
}

/** How far one session has seen each region; at most as many entries as there are regions. */
export class SeenPlaces {
  readonly #byRegion = new Map<number, SeenPlace>();

  of(region: number): SeenPlace | undefined {
    return this.#byRegion.get(region);
  }

  note(region: number, place: SeenPlace): void {
    const known = this.#byRegion.get(region);
    if (known === undefined || isBefore(known, place)) this.#byRegion.set(region, place);
  }
}

export interface RegionalAsk {
  readonly call: GroupCall;
  readonly frame: PlayerFrame;
  readonly player: PlayerId;
  readonly seen: SeenPlaces;
  readonly body: Uint8Array;
  /** With its place where it was answered when one disk had it. */
  settle(outcome: Outcome<unknown>, atOne?: PlaceAtOne): void;
}

export interface RegionCallsOptions {
  readonly calls: Pick<GroupCalls, 'ask'>;
  readonly self: NodeId;
  readonly regions: readonly RegionPlan[];
  /** Returns the region of players without a position. */
  readonly home: () => string;
  readonly standsIn: (player: PlayerId) => string | undefined;
  /** Lists the regions in which the player's client may believe them to be, during a hand-over or a failover. */
  readonly lately: (player: PlayerId) => readonly number[];
  readonly zones: Pick<ZoneRouting, 'clock' | 'firstLog' | 'gather'>;
}

export class RegionCalls {
  readonly #o: RegionCallsOptions;
  /** How far each region was in any answer that came here. */
  readonly #proven = new SeenPlaces();

  constructor(options: RegionCallsOptions) {
    this.#o = options;
  }

  /** False for a frame that names a region which there is not: nothing was asked. */
  ask(given: RegionalAsk): boolean {
    const region = this.#regionOf(given.player, given.frame.region);
    if (region === undefined) return false;
    const ask = this.#isForeign(given, region) ? repeatOnly(given, region) : given;
    const { zones } = this.#o;
    const log = zones.firstLog(region.number, ask.call, ask.player, ask.frame.args);
    if (log !== undefined) this.#askZoned(ask, region, { log, clock: zones.clock });
    else if (ask.call.mode === 'command') this.#command(ask, region);
    else this.#query(ask, region, boundOf(ask, region, this.#proven));
    return true;
  }

  #isForeign({ call, player }: RegionalAsk, region: RegionPlan): boolean {
    if (!staysWithPlayer(call) || this.#regionOf(player) === region) return false;
    return !this.#o.lately(player).includes(region.number);
  }

  /** Rows change logs, so no position of one log bounds a zoned call. The primary answers, and a majority stores. */
  #askZoned(
    ask: RegionalAsk,
    region: RegionPlan,
    { log, clock }: { readonly log: number; readonly clock: Clock },
  ): void {
    const { call, frame, seen, body, settle } = ask;
    const requested = frame.ack ?? call.ack;
    const how: Pick<CallAsk<unknown>, 'level' | 'bound'> = call.mode === 'command'
      ? { level: requested === 'one' ? 'quorum' : requested }
      : { bound: PRIMARY };
    askZones(
      { calls: this.#o.calls, clock, zones: this.#o.zones },
      {
        ...{ call, value: call.value, body, log, ...how },
        settle: (outcome, epoch, answering) => {
          const place = answering === region.number ? placeOf(outcome, epoch) : undefined;
          settle(placed(outcome, this.#noted(seen, region.number, place)));
        },
      },
    );
  }

  /** Returns the number of the named region, or of the one whose pushes the player gets. */
  hears(player: PlayerId, named?: string): number | undefined {
    return this.#regionOf(player, named)?.number;
  }

  #regionOf(player: PlayerId, named?: string): RegionPlan | undefined {
    const { home, regions, standsIn } = this.#o;
    const name = named ?? standsIn(player) ?? home();
    for (let at = 0; at < regions.length; at++) if (regions[at]?.name === name) return regions[at];
    return undefined;
  }

  #command(ask: RegionalAsk, region: RegionPlan): void {
    const { call, frame, seen, body, settle } = ask;
    const { number, name } = region;
    const level = frame.ack ?? call.ack;
    let mayHaveRun = false;
    this.#o.calls.ask({
      call,
      value: call.value,
      body,
      log: number,
      level,
      doubted: () => void (mayHaveRun = true),
      settle: (outcome, epoch) => {
        // The rows are usually free after one round trip to the economy, long before a client would ask again.
        if (isRedirect(outcome) && outcome.detail === PENDING_ROWS && !mayHaveRun)
          return this.#askZoned(ask, region, { log: number, clock: this.#o.zones.clock });
        // This gateway hasn't heard of the region's zones yet. The client repeats the command.
        if (isRedirect(outcome)) return settle({ kind: 'uncertain' });
        const place = this.#noted(seen, number, placeOf(outcome, epoch));
        if (level !== 'one' || place === undefined) return settle(placed(outcome, place));
        const atOne = { region: name, epoch: place.epoch, order: place.sequence };
        settle(placed(outcome, place), atOne);
      },
    });
  }

  #query(ask: RegionalAsk, region: RegionPlan, bound: ReadBound): void {
    const { call, seen, body, settle } = ask;
    const isHere = region.copies.includes(this.#o.self);
    this.#o.calls.ask({
      call,
      value: call.value,
      body,
      log: region.number,
      bound,
      prefer: isHere && bound.kind !== 'primary' ? this.#o.self : undefined,
      settle: (outcome, epoch) => {
        if (isRedirect(outcome)) return settle(NOT_THAT_FAR);
        const place = placeOf(outcome, epoch);
        const before = seen.of(region.number);
        // New enough by the clock may be older than what the player knows, and must not be shown then.
        if (bound.kind === 'atMostMsOld' && place && before && isBefore(place, before)) {
          return this.#query(ask, region, atLeast(before));
        }
        this.#noted(seen, region.number, place);
        const stated = statedIn(ask.frame);
        if (place && stated && isBefore(place, stated)) return settle(NOT_THAT_FAR);
        settle(placed(outcome, place));
      },
    });
  }

  #noted(seen: SeenPlaces, region: number, place: SeenPlace | undefined): SeenPlace | undefined {
    if (place === undefined) return undefined;
    seen.note(region, place);
    this.#proven.note(region, place);
    return place;
  }
}

function repeatOnly(ask: RegionalAsk, { name }: RegionPlan): RegionalAsk {
  const settle: RegionalAsk['settle'] = (outcome, atOne) => ask.settle(outcomeOfRepeat(outcome, name), atOne);
  return { ...ask, body: asRepeatOnly(ask.body), settle };
}

/**
 * As old as the player allows; else as new as they have seen or state, whichever is newer, and the primary's
 * where that is nothing.
 */
function boundOf({ frame, seen }: RegionalAsk, { number }: RegionPlan, proven: SeenPlaces): ReadBound {
  if (frame.bound !== undefined && 'msOld' in frame.bound) {
    return { kind: 'atMostMsOld', ms: frame.bound.msOld };
  }
  const before = seen.of(number);
  const stated = statedIn(frame);
  const isNews = stated !== undefined && (before === undefined || isBefore(before, stated));
  if (!isNews) return before === undefined ? PRIMARY : atLeast(before);
  const known = proven.of(number);
  const exists = known !== undefined && !isBefore(known, stated) && stated.sequence <= known.sequence;
  return exists ? atLeast(stated) : PRIMARY;
}

function atLeast({ epoch, sequence }: SeenPlace): ReadBound {
  return { kind: 'atLeast', epoch, sequence };
}

function statedIn({ bound }: PlayerFrame): SeenPlace | undefined {
  if (bound === undefined || 'msOld' in bound) return undefined;
  return { epoch: bound.epoch, sequence: bound.order };
}

/** A decided outcome with the epoch of its place. */
function placed(outcome: Outcome<unknown>, place: SeenPlace | undefined): Outcome<unknown> {
  if (place === undefined) return outcome;
  const { epoch, sequence: order } = place;
  if (outcome.kind === 'done') return { kind: 'done', order, value: outcome.value, epoch };
  return outcome.kind === 'rejected' ? { ...outcome, epoch } : outcome;
}

/** Where in the region's log a decided outcome stands. */
function placeOf(outcome: Outcome<unknown>, epoch: number = 0): SeenPlace | undefined {
  if (outcome.kind !== 'done' && outcome.kind !== 'rejected') return undefined;
  return outcome.order === undefined ? undefined : { epoch, sequence: outcome.order };
}

function isBefore(a: SeenPlace, b: SeenPlace): boolean {
  return a.epoch === b.epoch ? a.sequence < b.sequence : a.epoch < b.epoch;
}
