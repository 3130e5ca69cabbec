// Asks the keepers of a realm for seats, and answers as one of them.
//
// A realm's keepers are the nodes with a copy of its region. Each gets every request, and the answer of the one that has
// counted longest is valid. So seats and the queue survive a keeper's death, and need no log and no other realm.
import type { NodeId } from '../../base/id.ts';
import {
  type SeatReply,
  seatReply,
  type SeatRequest,
  seatRequest,
  SEATS_TOPIC,
} from '../../wire/peers/seat-requests.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import type { LinkedSetting } from '../links/node-links.ts';
import { findRegion } from '../topology/growth.ts';
import { realmOfNode, realmsOf } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';
import { Seats } from './seats.ts';

/** This includes opening a link across an ocean. */
export const KEEPER_MS_MAX = 2_000;
/** Gateways with players report them this often. */
export const KEEP_EVERY_MS = 5_000;
/** A keeper that has heard nothing for this long may have missed requests, so it counts as new. */
const GAP_MS = 2 * KEEP_EVERY_MS;

export function seatKeepersOf(topology: Topology, { region }: RealmPlan): readonly NodeId[] {
  return findRegion(topology, region)?.copies ?? [];
}

export class RealmSeats {
  readonly #setting: LinkedSetting;
  /** Has the last valid reply of each realm. While its keeper answers, nobody waits for the others. */
  readonly #valid = new Map<string, SeatReply>();
  readonly #seats = new Seats();
  #sinceMs = 0;
  #askedAtMs = -Infinity;
  #own: { readonly topology: Topology; readonly realm: RealmPlan | undefined } | undefined;

  constructor(setting: LinkedSetting) {
    this.#setting = setting;
    setting.links.requests.serve(SEATS_TOPIC, async (body) =>
      encodeWith(seatReply, this.#answer(decodeWith(seatRequest, body))),
    );
  }

  /** This node's realm. */
  get realm(): RealmPlan | undefined {
    const { topology, node } = this.#setting;
    if (this.#own?.topology !== topology)
      this.#own = { topology, realm: realmOfNode(topology, node) ?? realmsOf(topology)[0] };
    return this.#own.realm;
  }

  /** Returns `undefined` if no keeper answers. */
  ask(realm: RealmPlan, kind: SeatRequest['kind'], players: readonly number[]): Promise<SeatReply | undefined> {
    const { topology, links, ports } = this.#setting;
    const body = encodeWith(seatRequest, { kind, players });
    const keepers = seatKeepersOf(topology, realm).filter((node) => ports.peers.connected(node));
    const former = this.#valid.get(realm.name);
    return new Promise((resolve) => {
      const asked = keepers.map(async (node) => {
        const bytes = await links.requests.ask(node, SEATS_TOPIC, body, KEEPER_MS_MAX);
        const reply = bytes && decodeWith(seatReply, bytes);
        if (node === former?.keeper && reply?.sinceMs === former.sinceMs) resolve(reply);
        return reply;
      });
      void Promise.allSettled(asked).then((results) => {
        const replies = results.flatMap((result) => (result.status === 'fulfilled' ? (result.value ?? []) : []));
        const [valid] = replies.toSorted((one, other) => one.sinceMs - other.sinceMs);
        if (valid !== undefined) this.#valid.set(realm.name, valid);
        resolve(valid);
      });
    });
  }

  #answer({ kind, players }: SeatRequest): SeatReply {
    const { node: keeper, ports } = this.#setting;
    const [seats, nowMs] = [this.#seats, ports.clock.monotonicMs()];
    if (nowMs - this.#askedAtMs > GAP_MS) this.#sinceMs = Math.floor(ports.clock.wallMs());
    this.#askedAtMs = nowMs;
    seats.advance(nowMs, this.realm?.playersMax ?? Infinity);
    const [place = 0] = players.map((player) => seats[kind](player));
    return { keeper, sinceMs: this.#sinceMs, place, ...seats.load };
  }
}
