// Carries the news of players' connections between region nodes, and hands it to `claims.ts` and `quitters.ts`.
//
// `spaces.ts` has one. As a gateway, this node reports the players who enter and quit. As a primary, it remembers the
// quitters of its regions.
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { type ConnectionNews, connectionNews, NO_REGION } from '../../wire/peers/connections.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { NEAR_MAX, type NearPlayer, nearPlayerAt } from '../../wire/space/turns.ts';
import { Quitters } from '../../world/space/quitters.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import { type BatchedSender, EVEN_IF_SILENT } from '../calls/batched-sender.ts';
import { Claims, type ClaimsOptions } from './claims.ts';
import type { PlayerPlaces } from './find-players.ts';
import type { Presences } from './presences.ts';

export interface ConnectionsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly sender: BatchedSender;
  /** Returns the gateways that must hear of each player who enters. Without it, none does. */
  gateways?(): readonly NodeId[];
  /** Finds the few gateways that have a player, in a sparse world. */
  readonly search?: ClaimsOptions['search'];
  /** Whether the world's rules go on seeing players who quit. */
  seesQuitters?(): boolean;
}

/** The parts of this node's `Spaces` that connections need. */
interface OwnSpaces extends Pick<PlayerPlaces, 'seenAt'> {
  readonly presences: Presences;
  primaryOf(region: number): NodeId | undefined;
  residentsOf(region: number): Residents | undefined;
}

export class Connections {
  readonly #o: ConnectionsOptions;
  readonly #spaces: OwnSpaces;
  readonly #claims: Claims;
  readonly #quitters = new Map<number, Quitters>();

  constructor(options: ConnectionsOptions, spaces: OwnSpaces) {
    this.#o = options;
    this.#spaces = spaces;
    this.#claims = new Claims({
      self: options.self,
      clock: options.clock,
      presences: spaces.presences,
      gateways: () => options.gateways?.() ?? [],
      search: options.search,
      send: (to, kind, stays) => this.#send(to, { kind, region: NO_REGION, stays }),
    });
  }

  /** A player of this gateway has the answer to their call to enter. */
  settled(player: PlayerId): void {
    this.#claims.claim(player);
  }

  /** A player of this gateway is about to leave the world. Their region must hear this while it still has them. */
  leaving(player: PlayerId): void {
    this.#claims.withdraw(player);
    const stay = this.#spaces.presences.presenceOf(player)?.stays[0];
    if (stay === undefined || this.#o.seesQuitters?.() !== true) return;
    const { region, epoch } = stay;
    const primary = this.#spaces.primaryOf(region);
    if (primary !== undefined) this.#send(primary, { kind: 'quit', region, stays: [{ player, epoch }] });
  }

  /** Throws `InvalidInputError` for bytes that are no such news. */
  received(from: NodeId, body: Uint8Array): void {
    this.#hear(from, decodeWith(connectionNews, body));
  }

  /** Returns where rules still see a player who has quit. */
  quitAt(region: number, player: PlayerId): Place | undefined {
    return this.#quitters.get(region)?.placeOf(player, this.#nowMs);
  }

  /** Adds the quitters to the players that a look has found. */
  withQuitters(
    region: number,
    near: readonly NearPlayer[],
    look: { readonly place: Place; readonly metres: number; readonly max: number | undefined },
  ): readonly NearPlayer[] {
    const all = this.#quitters.get(region)?.among(near, look.place, look.metres, this.#nowMs) ?? near;
    return all === near ? near : all.slice(0, look.max ?? NEAR_MAX);
  }

  stop(): void {
    this.#claims.stop();
  }

  #hear(from: NodeId, { kind, region, stays }: ConnectionNews): void {
    if (kind === 'claim') return this.#claims.claimed(from, stays);
    if (kind === 'heard') return this.#claims.heard(from, stays);
    for (const { player } of stays) {
      // A later connection may have the player here by now.
      if (this.#spaces.residentsOf(region)?.gatewayOf(playerId(player)) === from) this.#remember(region, player);
    }
  }

  #remember(region: number, player: number): void {
    const place = this.#seenAt(region, player);
    if (place === undefined) return;
    const quitters = this.#quitters.get(region) ?? new Quitters((each) => this.#seenAt(region, each) !== undefined);
    this.#quitters.set(region, quitters);
    quitters.add(nearPlayerAt(player, place), this.#nowMs);
  }

  #seenAt(region: number, player: number): Place | undefined {
    const seen = this.#spaces.seenAt(region, playerId(player));
    return seen === undefined || 'inMs' in seen ? undefined : seen;
  }

  #send(to: NodeId, news: ConnectionNews): void {
    const { self, sender } = this.#o;
    if (to === self) return this.#hear(self, news);
    const body = encodeWith(connectionNews, news);
    sender.send(to, encodePeerMessage({ kind: 'space', region: NO_REGION, body }), EVEN_IF_SILENT);
  }

  get #nowMs(): number {
    return this.#o.clock.monotonicMs();
  }
}
