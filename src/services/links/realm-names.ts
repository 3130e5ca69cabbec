// Keeps the names that a realm's gateways have read at the realm's relays, for the time of a cut.
//
// `node-links.ts` has one at every node. `gateway/profiles.ts` asks only if the log of names doesn't answer.
// So a gateway that restarts during a cut still knows the names. Nothing here is stored.
import type { NodeId } from '../../base/id.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { decodeWith, encodeWith, type Infer, integer, list, nullable, object, text } from '../../wire/schema.ts';
import { WHEREABOUTS_MAX } from '../../wire/space/position-calls.ts';
import { NAME_BYTES_MAX } from '../../world/names/world-name.ts';
import { MemoryCache } from '../cache/memory-cache.ts';
import type { Neighbours } from './neighbours.ts';
import type { NodeRequests } from './node-requests.ts';

export const REALM_NAMES = 'realm-names';
/** A cut shows an erased player's name for this long at most. */
const KEPT_MS = 3_600_000;
/** The relays are in the gateway's own site. */
const REPLY_MS = 250;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const anyName = text(0, NAME_BYTES_MAX);
/** `place` is a position in the log of names, and the highest wins. */
const knownName = object({ player: count, name: anyName, place: count });
const request = object({ known: list(knownName, WHEREABOUTS_MAX), sought: list(count, WHEREABOUTS_MAX) });
const reply = list(nullable(anyName), WHEREABOUTS_MAX);

export type KnownName = Infer<typeof knownName>;

export interface RealmNamesOptions {
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected'>;
  readonly requests: Pick<NodeRequests, 'ask' | 'serve'>;
}

export class RealmNames {
  readonly #o: RealmNamesOptions;
  readonly #kept: MemoryCache;
  #relays: readonly NodeId[] = [];

  constructor(options: RealmNamesOptions) {
    this.#o = options;
    this.#kept = new MemoryCache(options.clock);
    options.requests.serve(REALM_NAMES, (body) => this.#serve(body));
  }

  /** The members of `world` are no nearer than the log of names, so they keep none. */
  adopt({ relays, realms }: Pick<Neighbours, 'relays' | 'realms'>): void {
    this.#relays = realms?.directory.relays.every((relay) => relays.includes(relay)) === false ? relays : [];
  }

  keep(known: readonly KnownName[]): void {
    for (const relay of this.#relays) void this.#ask(relay, { known, sought: [] });
  }

  /** Asks all relays, because one may have restarted. */
  async find(sought: readonly number[]): Promise<ReadonlyMap<number, string | undefined>> {
    const replies = await Promise.all(this.#relays.map((relay) => this.#ask(relay, { known: [], sought })));
    const lists = replies.flatMap((bytes) => (bytes === undefined ? [] : [decodeWith(reply, bytes)]));
    return new Map(sought.map((player, at) => [player, lists.flatMap((names) => names[at] ?? [])[0]]));
  }

  async #ask(relay: NodeId, asked: Infer<typeof request>): Promise<Uint8Array | undefined> {
    const { peers, requests } = this.#o;
    return peers.connected(relay) ? requests.ask(relay, REALM_NAMES, encodeWith(request, asked), REPLY_MS) : undefined;
  }

  async #serve(body: Uint8Array): Promise<Uint8Array> {
    const { known, sought } = decodeWith(request, body);
    await this.#kept.put(
      known.map(({ player, name, place }) => ({ key: `${player}`, value: name, place, forMs: KEPT_MS })),
    );
    const found = await this.#kept.get(sought.map(String));
    return encodeWith(reply, found.kind === 'done' ? found.value.map((name) => name ?? null) : []);
  }
}
