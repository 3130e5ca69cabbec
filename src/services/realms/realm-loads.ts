// Finds out how full all realms are, while somebody wants to know.
//
// A gateway asks a keeper of its realm, which asks one node of the world, which asks every realm. Each remembers the
// answer for a moment. So only that one node's traffic grows with the number of realms, and an idle world sends nothing.
import type { NodeId } from '../../base/id.ts';
import { LOADS_TOPIC, loadsRequest, type RealmCounts, realmCounts } from '../../wire/peers/seat-requests.ts';
import { decodeWith, encodeWith, type Infer } from '../../wire/schema.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import type { LinkedSetting } from '../links/node-links.ts';
import { realmsOf } from '../topology/realms.ts';
import { KEEPER_MS_MAX, seatKeepersOf, type RealmSeats } from './realm-seats.ts';

const FRESH_MS = 2_000;
/** Each step waits longer than the one that it asks. Clients wait 6 s for an answer. */
const WITHIN_MS = { gather: KEEPER_MS_MAX + 1_500, 'pass-on': KEEPER_MS_MAX + 2_000 };
/** The keepers of this many realms may gather, so that the world's list survives the loss of one. */
const GATHERING_REALMS = 2;

type Step = Infer<typeof loadsRequest>;

export class RealmLoads {
  readonly #setting: LinkedSetting;
  readonly #seats: RealmSeats;
  readonly #known = new Map<Step | 'own', { readonly counts: Promise<RealmCounts>; untilMs: number }>();

  constructor(setting: LinkedSetting, seats: RealmSeats) {
    this.#setting = setting;
    this.#seats = seats;
    setting.links.requests.serve(LOADS_TOPIC, async (body) => {
      const step = decodeWith(loadsRequest, body);
      const find = (): Promise<RealmCounts> =>
        step === 'gather' ? this.#count(this.open) : this.#ask('gather', this.open.slice(0, GATHERING_REALMS));
      return encodeWith(realmCounts, await this.#remembered(step, find));
    });
  }

  /** The realms that take players. */
  get open(): readonly RealmPlan[] {
    return realmsOf(this.#setting.topology).filter(({ state }) => state === 'open');
  }

  /** Returns the counts of the realms that answer. A realm that is cut off still knows its own, which come last. */
  counts(): Promise<RealmCounts> {
    const own = this.#seats.realm === undefined ? [] : [this.#seats.realm];
    return this.#remembered('own', async () =>
      (await Promise.all([this.#ask('pass-on', own), this.#count(own)])).flat(),
    );
  }

  /** The realms may be others now. */
  adopt(): void {
    this.#known.clear();
  }

  #remembered(step: Step | 'own', find: () => Promise<RealmCounts>): Promise<RealmCounts> {
    const { clock } = this.#setting.ports;
    const known = this.#known.get(step);
    if (known !== undefined && clock.monotonicMs() < known.untilMs) return known.counts;
    const counts = find().finally(() => void (next.untilMs = clock.monotonicMs() + FRESH_MS));
    const next = { counts, untilMs: Infinity };
    this.#known.set(step, next);
    return counts;
  }

  async #count(realms: readonly RealmPlan[]): Promise<RealmCounts> {
    const counted = realms.map(async (realm) => {
      const reply = await this.#seats.ask(realm, 'keep', []);
      return reply === undefined ? [] : [{ ...reply, name: realm.name }];
    });
    return (await Promise.all(counted)).flat();
  }

  /** Asks the keepers of these realms in turn. */
  async #ask(step: Step, realms: readonly RealmPlan[]): Promise<RealmCounts> {
    const { topology, links, ports } = this.#setting;
    const untilMs = ports.clock.monotonicMs() + WITHIN_MS[step];
    const nodes: readonly NodeId[] = realms.flatMap((realm) => seatKeepersOf(topology, realm));
    for (const node of nodes) {
      const leftMs = untilMs - ports.clock.monotonicMs();
      if (leftMs <= 0 || !ports.peers.connected(node)) continue;
      const reply = await links.requests.ask(node, LOADS_TOPIC, encodeWith(loadsRequest, step), leftMs);
      if (reply !== undefined) return decodeWith(realmCounts, reply);
    }
    return [];
  }
}
