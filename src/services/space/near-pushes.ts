// Finds the players who get a rule's `tellNear`.
//
// `spaces.ts` has one. The log that runs the rule may not know the place, so a push takes one of three ways:
// its own primary finds the listeners, or the primary of the place's zone, or that of the log which the player's gateway
// names. That primary also sees the players beyond its edges. Only gateways know all listeners' groups, so they decide last.
// Invariant: a push by a player whose audience is unknown reaches only that player.
import { type PlayerId, playerId } from '../../base/id.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import { isAmong } from '../../wire/space/audiences.ts';
import {
  FOUND_PUSH,
  type FoundPush,
  foundPush,
  LISTENERS_MAX,
  NEAR_PUSH,
  type NearPush,
  nearPush,
} from '../../wire/space/nearby.ts';
import { parsedJson } from '../../wire/json-checks.ts';
import type { Membership } from '../../world/space/hidden-things.ts';
import type { Territory } from '../../world/space/territory.ts';
import type { Space } from './space.ts';

const NONE: readonly Notice[] = [];

export interface NearPushesOptions {
  readonly territory: Pick<Territory, 'logAt' | 'regionOf'>;
  /** Returns a log's space, if this node has a copy of the log. */
  spaceOf(log: number): Space | undefined;
  /** Carries a push to a log's primary. It may be lost. */
  toLog(log: number, push: NearPush): void;
  /** Returns the log in which a player of this gateway stands. */
  logOf(player: PlayerId): number | undefined;
  membershipOf(player: PlayerId): Membership;
  nowMs(): number;
}

export class NearPushes {
  readonly #o: NearPushesOptions;

  constructor(options: NearPushesOptions) {
    this.#o = options;
  }

  /** Takes a push from a log whose primary is here. Returns the notices that take its place. */
  ofLog(log: number, given: NearPush): readonly Notice[] {
    const { territory } = this.#o;
    const push = this.#withAudience(log, given);
    const region = territory.regionOf(log)?.number;
    if (push.place === null) {
      const isHere = this.#o.spaceOf(log)?.residents?.has(playerId(push.around)) === true;
      return isHere ? this.find(log, push) : [{ player: push.around, push: NEAR_PUSH, value: { region, push } }];
    }
    const owner = territory.logAt(push.place);
    if (owner === log || territory.regionOf(owner)?.number !== region) return this.find(log, push);
    this.#o.toLog(owner, push);
    return NONE;
  }

  /** Takes a `NEAR_PUSH` for a player of this gateway, and sends it to the log in which they stand. */
  passOn(player: PlayerId, value: string): void {
    const log = this.#o.logOf(player);
    if (log === undefined) return;
    const { region, push } = Object(parsedJson(value, NEAR_PUSH)) as Readonly<Record<string, unknown>>;
    if (this.#o.territory.regionOf(log)?.number === region) this.#o.toLog(log, nearPush.parse(push, NEAR_PUSH));
  }

  /** Returns the notices that name a push's listeners to the region's gateways. */
  find(log: number, given: NearPush): readonly Notice[] {
    const { push, value, by, around, place, mm } = this.#withAudience(log, given);
    const [here, region] = [this.#o.spaceOf(log)?.region, this.#o.territory.regionOf(log)?.number];
    if (here === undefined || region === undefined) return NONE;
    const metres = Math.min(mm / 1_000, here.described.sightMetres);
    const there = here.audiences.playersAround(place ?? playerId(around), metres, this.#o.nowMs());
    const players = place === null || around === 0 ? there : [...new Set([...there, around])];
    return Array.from({ length: Math.ceil(players.length / LISTENERS_MAX) }, (_, part) => {
      const some = players.slice(part * LISTENERS_MAX, (part + 1) * LISTENERS_MAX);
      const found: FoundPush = { push, value, by, players: some };
      return { player: 0, region, push: FOUND_PUSH, value: found };
    });
  }

  /** Reads a `FOUND_PUSH`, and leaves out the players of this gateway who may not get it. */
  read(value: string): Pick<FoundPush, 'push' | 'value' | 'players'> {
    const found = foundPush.parse(parsedJson(value, FOUND_PUSH), FOUND_PUSH);
    const { by, players } = found;
    if (by.length === 0) return found;
    const sees = (player: number): boolean => {
      const { groups, isConfirmed } = this.#o.membershipOf(playerId(player));
      return by.every((each) => player === each.player || (isConfirmed && isAmong(each.shownTo ?? [], player, groups)));
    };
    return { ...found, players: players.filter(sees) };
  }

  #withAudience(log: number, push: NearPush): NearPush {
    const space = this.#o.spaceOf(log);
    const by = push.by.flatMap((each) => {
      const shownTo =
        each.shownTo === null && space !== undefined ? space.audienceOf(playerId(each.player)) : 'unknown';
      if (shownTo === undefined) return [];
      return shownTo === 'unknown' ? each : { player: each.player, shownTo };
    });
    return { ...push, by };
  }
}
