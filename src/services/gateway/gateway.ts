// Serves the players of a region node: it holds their links, and passes on the groups' notices to them.
//
// The WebSocket adapter calls it as its listener, `node.ts` hands in notices. One player has one link
// here: a later log-in or resume takes the place of an earlier one.
// A player's frame can make nothing but their own link fail, whatever is in it.
import { InvariantError, type Outcome } from '../../base/errors.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import type { PlayerLink, PlayerListener } from '../../runtime/ports.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import { parseMove } from '../../wire/space/moves.ts';
import { FOUND_PUSH, NEAR_PUSH } from '../../wire/space/nearby.ts';
import { CALLS_PUSH } from '../../wire/calls/described-calls.ts';
import { formatPush } from '../../wire/clients/player.ts';
import { REALM_PUSH } from '../../wire/clients/realm-list.ts';
import { SANCTIONS_PUSH } from '../../wire/staff/sanction-calls.ts';
import { EVERYBODY } from '../../world/core/sanctions.ts';
import { MOVED_PUSH } from '../../world/hooks/shown-rows.ts';
import type { GatewayStatus, OutcomeCounts } from '../../wire/status/status.ts';
import type { Subscriptions } from '../links/subscriptions.ts';
import { type Rewind, tokenRuleOf } from '../topology/rewind.ts';
import { HoldingsOpener } from './holdings-opener.ts';
import { AnswerTimes } from './answer-times.ts';
import type { AppointedRegion } from './lost-notices.ts';
import { type GatewayParts, PlayerSession } from './player-session.ts';
import type { SessionGateway } from './session-gateway.ts';
import { type BucketLimits, motionLimits } from './token-bucket.ts';
import { WorldDoor } from './world-door.ts';
import type { Visits } from './visits.ts';
import { TRAVELLED_PUSH, type Traveller, travellerSchema } from '../../wire/accounts/travel.ts';

/** WebSocket's own code for an error of the server. */
const INTERNAL_ERROR_CODE = 1011;
/** From this many players on, a push for a whole region is worth no write of its own to each of them. */
const CROWD_PLAYERS = 32;
/** The listeners of all nearby pushes within this time count as one crowd. */
const CROWD_MS = 100;

export interface GatewayOptions extends GatewayParts {
  /** Where features hear of players who come and go. */
  readonly visits?: Visits | undefined;
  /** Tells relays whose pushes this gateway wants. */
  readonly subscriptions?: Subscriptions | undefined;
  /** Returns whether players must leave, because this node is leaving the world, or the world is fenced. */
  readonly isDraining?: () => boolean;
}

export class Gateway implements PlayerListener, SessionGateway<PlayerSession> {
  readonly parts: GatewayOptions;
  readonly motionLimits: BucketLimits;
  readonly worldDoor: WorldDoor;
  readonly opener: HoldingsOpener;
  isDraining: boolean;
  readonly #sessions = new Map<PlayerLink, PlayerSession>();
  readonly #players = new Map<PlayerId, PlayerSession>();
  readonly #appointed = new Map<string, AppointedRegion>();
  readonly #answers = new AnswerTimes();
  readonly #outcomes = { done: 0, rejected: 0, unavailable: 0, uncertain: 0 };
  /** The latest rewind that this gateway has acted on. */
  #rewind: Rewind | undefined;
  #nearCrowd = { listeners: 0, untilMs: -Infinity };
  #bytesIn = 0;
  #bytesOut = 0;

  constructor(parts: GatewayOptions) {
    this.parts = parts;
    this.isDraining = parts.isDraining?.() === true;
    this.#rewind = parts.accounts.guard.rewind;
    this.motionLimits = motionLimits(parts.presences.tickMsMin);
    if (parts.subscriptions !== undefined) {
      parts.subscriptions.regionOf = (player) => parts.regional.hears(player);
      parts.subscriptions.onMissed = () => parts.sanctions.missed();
    }
    this.opener = new HoldingsOpener(parts.clock);
    this.worldDoor = new WorldDoor(parts);
    this.worldDoor.onBanOver = (player) => {
      if (this.#players.has(playerId(player))) this.#visited(playerId(player));
    };
    parts.sanctions.onBarsChanged = () => {
      parts.live.reviewAll();
      this.worldDoor.changed();
    };
    parts.sanctions.onChanged = (players) => {
      if (players.has(EVERYBODY)) for (const session of this.#players.values()) session.sanctioned();
      for (const player of players) {
        this.#players.get(playerId(player))?.sanctioned();
        // A ban was lifted while its player read the reason.
        if (this.#players.has(playerId(player))) this.#visited(playerId(player));
      }
    };
  }

  get links(): number {
    return this.#sessions.size;
  }

  opened(link: PlayerLink): void {
    this.#sessions.set(link, new PlayerSession(link, this));
  }

  text(link: PlayerLink, text: string): void {
    this.#heard(link, text);
  }

  binary(link: PlayerLink, bytes: Uint8Array): void {
    this.#heard(link, bytes);
  }

  closed(link: PlayerLink): void {
    this.#sessions.get(link)?.ended();
    this.#sessions.delete(link);
  }

  /** Whether the player's link ends here. */
  serves(player: PlayerId): boolean {
    return this.#players.has(player);
  }

  /** Tells a player something, or all who are in a region, if they are connected here and read it. */
  notify({ player, region, push, value }: Extract<PeerMessage, { kind: 'notice' }>): void {
    if (push === SANCTIONS_PUSH) return this.parts.sanctions.heard(value);
    if (push === MOVED_PUSH) {
      const { place, stamp } = parseMove(value);
      return this.parts.presences.put(playerId(player), place, stamp);
    }
    if (push === TRAVELLED_PUSH) return this.#sendOn(travellerSchema.parse(JSON.parse(value), push));
    if (push === NEAR_PUSH) return this.parts.nearPushes.passOn(playerId(player), value);
    if (push === FOUND_PUSH) return this.#notifyNear(region, value);
    const frame = formatPush(push, value);
    if (player > 0) this.#players.get(playerId(player))?.offer(frame);
    else if (region !== undefined) this.#notifyRegion(region, frame);
  }

  /** The world has other calls: everybody is told which. */
  callsChanged(): void {
    this.parts.visits?.start();
    const frame = formatPush(CALLS_PUSH, JSON.stringify(this.parts.calls.described));
    const realm = this.parts.door.realm;
    const frames = realm === undefined ? [frame] : [frame, formatPush(REALM_PUSH, JSON.stringify(realm.name))];
    for (const session of this.#players.values()) for (const each of frames) session.offer(each);
    this.parts.live.codeChanged();
    this.parts.door.keep(this.#players);
  }

  /** Tells those whom a promotion cost something that they were told was done. */
  regionAppointed(region: AppointedRegion): void {
    this.#appointed.set(region.name, region);
    for (const session of this.#players.values()) session.regionAppointed(region);
  }

  appointed(region: string): AppointedRegion | undefined {
    return this.#appointed.get(region);
  }

  /** A late push costs the player only a reconnection, because each resume asks where they live. */
  #sendOn({ player, from }: Traveller): void {
    if (from === this.parts.residence.realm?.name) this.#players.get(playerId(player))?.depart();
  }

  #notifyRegion(region: number, frame: string): void {
    const isCrowd = this.#players.size >= CROWD_PLAYERS;
    for (const [player, session] of this.#players) {
      if (this.parts.regional.hears(player) !== region) continue;
      if (isCrowd) session.offerShared(frame);
      else session.offer(frame);
    }
  }

  /** A primary also sees players of the next region. Only some gateways would hear of those, so none of them gets it. */
  #notifyNear(region: number | undefined, value: string): void {
    const found = this.parts.nearPushes.read(value);
    if (found === undefined) return;
    const frame = formatPush(found.push, found.value);
    const isCrowd = this.#countListeners(found.players.length) >= CROWD_PLAYERS;
    for (const player of found.players.map(playerId)) {
      const session = this.#players.get(player);
      if (session === undefined || this.parts.regional.hears(player) !== region) continue;
      if (isCrowd) session.offerShared(frame);
      else session.offer(frame);
    }
  }

  /** Returns the listeners of the last moment, with these. A battle has many pushes, each for a few players. */
  #countListeners(more: number): number {
    const nowMs = this.parts.clock.monotonicMs();
    if (nowMs >= this.#nearCrowd.untilMs) this.#nearCrowd = { listeners: 0, untilMs: nowMs + CROWD_MS };
    return (this.#nearCrowd.listeners += more);
  }

  start(): void {
    this.parts.profiles.start();
    this.parts.visits?.start();
    this.parts.sanctions.start();
    this.parts.accounts.guard.start();
  }

  /** The topology is a later one. If this node is draining, or the world has accepted a loss, all sessions end. */
  adopt(): void {
    this.isDraining = this.parts.isDraining?.() === true;
    if (this.isDraining) this.reconnectAll();
    this.parts.live.reviewAll();
    this.parts.door.adopt();
    this.parts.residence.watch(this.#players);
    const { guard } = this.parts.accounts;
    const before = this.#rewind;
    if (guard.rewind?.id === before?.id) return;
    this.#rewind = guard.rewind;
    guard.start();
    if (tokenRuleOf(guard.rewind).signedFor === tokenRuleOf(before).signedFor) return;
    // After `signed-out`, clients would ask for the password. After this they try their token, then log in again.
    this.reconnectAll();
  }

  /** Closes every link. Clients connect again by themselves. */
  reconnectAll(): void {
    for (const session of this.#sessions.values()) session.close('node-leaving');
  }

  /** Closes every link: the players resume at another node. */
  stop(): void {
    this.parts.profiles.stop();
    this.parts.visits?.stop();
    this.parts.live.stop();
    this.parts.residence.stop();
    this.parts.door.stop();
    this.worldDoor.stop();
    this.parts.sanctions.stop();
    this.parts.accounts.guard.stop();
    this.reconnectAll();
  }

  admitted(player: PlayerId, session: PlayerSession): void {
    this.#players.get(player)?.close('replaced');
    this.#players.set(player, session);
    this.parts.subscriptions?.entered(player);
    this.parts.sanctions.entered(player);
    this.parts.door.keep(this.#players);
    this.parts.residence.watch(this.#players);
    this.#visited(player);
  }

  /** Banned players can log in, and are not in the world. */
  #visited(player: PlayerId): void {
    if (!this.parts.sanctions.isBanned(player)) this.parts.visits?.entered(player);
  }

  ended(session: PlayerSession): void {
    this.#players.delete(session.player);
    this.worldDoor.left(session);
    this.opener.forget(session);
    this.parts.subscriptions?.left(session.player);
    this.parts.presences.leave(session.player);
    this.parts.live.ended(session);
    this.parts.visits?.left(session.player);
  }

  counted(outcome: Outcome<unknown>): void {
    // It waits in line to log in: nothing has failed, and no alert shall say so.
    if (outcome.kind === 'unavailable' && outcome.place !== undefined) return;
    this.#outcomes[outcome.kind] += 1;
  }

  took(milliseconds: number): void {
    this.#answers.took(milliseconds);
  }

  sent(bytes: number): void {
    this.#bytesOut += bytes;
  }

  outcomes(): OutcomeCounts {
    return { ...this.#outcomes };
  }

  /** Text counts as one byte per character, which it nearly always is. */
  status(): GatewayStatus {
    const { maintenance, lowestVersion } = this.worldDoor.common;
    return {
      connections: this.links,
      players: this.parts.presences.count,
      bytesIn: this.#bytesIn,
      bytesOut: this.#bytesOut,
      framesSkipped: this.parts.presences.framesSkipped,
      answers: this.#answers.status(),
      logInsWaiting: this.parts.accounts.waiting(),
      ...(maintenance === null ? {} : { maintenance }),
      ...(lowestVersion === null ? {} : { lowestVersion }),
      ...(this.isDraining ? { isDrained: this.#players.size === 0 && this.parts.visits?.isEmpty !== false } : {}),
    };
  }

  #heard(link: PlayerLink, message: string | Uint8Array): void {
    this.#bytesIn += message.length;
    const session = this.#sessions.get(link);
    if (session === undefined) return;
    try {
      if (typeof message === 'string') session.text(message);
      else session.binary(message);
    } catch (cause) {
      if (cause instanceof InvariantError) throw cause;
      this.parts.logger.log('error', 'player-frame-broke', { player: session.player, cause });
      session.ended();
      link.close(INTERNAL_ERROR_CODE, 'internal-error: this frame could not be handled');
    }
  }
}
