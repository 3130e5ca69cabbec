// What players are called and where they are, for whoever asks about many: out of the cache that gateways share.
//
// The gateway answers `position.of` with it, and says every few seconds who is in the world through it. Names that the
// cache does not have are asked of their log, and kept with their place there. Nothing else in the world reads this: a
// cache that is slow, wrong or gone costs names and regions in lists, for a while.
import { type Outcome } from '../../base/errors.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import type { Cache, CachedValue, Clock } from '../../runtime/ports.ts';
import type { Whereabouts } from '../../wire/space/position-calls.ts';
import { encodeQuery } from '../../wire/calls/command.ts';
import { keptSchema } from '../../wire/columns.ts';
import { encodeWith } from '../../wire/schema.ts';
import { parsedJson } from '../../wire/json-checks.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { findNames, nameChange, nameOf } from '../../system/names.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { NAME_CHANGED } from '../links/pushes.ts';
import type { Presences } from '../space/presences.ts';
import type { KnownName, RealmNames } from '../links/realm-names.ts';

const TELL_MS = 4_000;
/** Whose gateway has been silent for so long is not there. */
const PRESENT_MS = 15_000;
/** A name is this old at most. Only changes by staff are pushed to all gateways, and a push can be lost. */
const NAMED_MS = 60_000;
/** A studio's own `names` takes one query for each name. One question makes this many, and the next gets the rest. */
const LOOK_UPS_MAX = 20;
/** Calls that give a player another name, or none. */
export const NAMING_CALLS: ReadonlySet<string> = new Set(['names.claim', 'names.release']);
const change = keptSchema(nameChange);
/** A player without a name. */
const NAMELESS = '';

export interface ProfilesOptions {
  readonly cache: Cache;
  readonly clock: Clock;
  readonly calls: GroupCalls;
  readonly presences: Pick<Presences, 'regions' | 'regionOf'>;
  /** Has the names while a realm is cut off from their log. */
  readonly realmNames?: Pick<RealmNames, 'keep' | 'find'> | undefined;
  /** A hidden player looks like one who isn't in the world. */
  isHidden?(player: PlayerId): boolean;
}

export class Profiles {
  readonly #o: ProfilesOptions;
  #cancel = (): void => {};

  constructor(options: ProfilesOptions) {
    this.#o = options;
  }

  start(): void {
    const { clock } = this.#o;
    this.#sendPresent();
    this.#cancel = clock.wakeAt(clock.monotonicMs() + TELL_MS, () => this.start());
  }

  stop(): void {
    this.#cancel();
  }

  /** `answer` is called once, with all players in the order of the question. */
  of(players: readonly number[], answer: (value: readonly Whereabouts[]) => void): void {
    void this.#find(players).then(answer);
  }

  /** One of `NAMING_CALLS` was decided here: what it says of its player's name is newer than what is kept. */
  named(player: PlayerId, outcome: Outcome<unknown>): void {
    if (outcome.kind !== 'done') return;
    const { order: place = 0, value } = outcome;
    const name = typeof value === 'object' && value !== null && 'name' in value ? String(value.name) : NAMELESS;
    this.#keepNames([{ player, name, place }]);
  }

  /** Staff have given a player another name, or none. */
  heard({ player, push, value }: Pick<Extract<PeerMessage, { kind: 'notice' }>, 'player' | 'push' | 'value'>): void {
    const { feature } = this.#o.calls.find('names.of') ?? {};
    // A studio may have names of its own, and say something else by it.
    if (push !== NAME_CHANGED || (feature !== undefined && isOwnFeature(feature))) return;
    const { name, order } = change.parse(parsedJson(value, push), push);
    this.#keepNames([{ player, name: name ?? NAMELESS, place: order }]);
  }

  async #find(players: readonly number[]): Promise<readonly Whereabouts[]> {
    const { cache, presences } = this.#o;
    const found = await cache.get(players.flatMap((player) => [nameKey(player), regionKey(player)]));
    const known = found.kind === 'done' ? found.value : [];
    const read = await this.#readNames(players.filter((_, at) => typeof known[2 * at] !== 'string'));
    return players.map((player, at) => {
      const kept = known[2 * at] ?? read.get(player);
      const name = kept === undefined || kept === NAMELESS ? null : kept;
      const region = this.#o.isHidden?.(playerId(player)) === true ? undefined : presences.regionOf(playerId(player));
      return { player, name, region: region?.name ?? known[2 * at + 1] ?? null };
    });
  }

  /** Asks the log, and keeps its answers. */
  async #readNames(players: readonly number[]): Promise<ReadonlyMap<number, string | undefined>> {
    if (players.length > 0 && this.#o.calls.hasStock('names.find')) return this.#lookUpAll(players);
    const some = firstWithin(players, LOOK_UPS_MAX, 'name-lookups');
    return new Map(await Promise.all(some.map(async (player) => [player, await this.#lookUp(player)] as const)));
  }

  #lookUpAll(players: readonly number[]): Promise<ReadonlyMap<number, string | undefined>> {
    return new Promise((resolve) =>
      this.#o.calls.serve('names.find', findNames, { name: null, players }, (outcome) => {
        if (outcome.kind !== 'done') return resolve(this.#o.realmNames?.find(players) ?? new Map());
        const names = new Map(outcome.value.map(({ player, name }) => [player, name]));
        const place = outcome.order ?? 0;
        this.#keepNames(players.map((player) => ({ player, name: names.get(player) ?? NAMELESS, place })));
        resolve(names);
      }),
    );
  }

  #lookUp(player: number): Promise<string | undefined> {
    const { calls } = this.#o;
    const call = calls.find('names.of');
    if (call === undefined) return Promise.resolve(undefined);
    const body = encodeQuery({ player, call: call.name, args: encodeWith(nameOf.args, { player }) });
    return new Promise((resolve) =>
      calls.ask({
        call,
        value: nameOf.value,
        body,
        settle: (outcome) => {
          if (outcome.kind !== 'done') return resolve(undefined);
          const name = outcome.value.name ?? NAMELESS;
          this.#keep([named(player, name, outcome.order ?? 0)]);
          resolve(name);
        },
      }),
    );
  }

  #sendPresent(): void {
    const place = this.#o.clock.wallMs();
    const shown = [...this.#o.presences.regions()].filter(([player]) => this.#o.isHidden?.(playerId(player)) !== true);
    const present = shown.map(([player, value]): CachedValue => {
      return { key: regionKey(player), value, place, forMs: PRESENT_MS };
    });
    if (present.length > 0) this.#keep(present);
  }

  #keepNames(names: readonly KnownName[]): void {
    this.#keep(names.map(({ player, name, place }) => named(player, name, place)));
    if (this.#o.calls.hasStock('names.find')) this.#o.realmNames?.keep(names);
  }

  /** Whether it is kept changes nothing here. */
  #keep(values: readonly CachedValue[]): void {
    void this.#o.cache.put(values);
  }
}

function named(player: number, value: string, place: number): CachedValue {
  return { key: nameKey(player), value, place, forMs: NAMED_MS };
}

/** What belongs to one player lies together. */
function nameKey(player: number): string {
  return `{player/${player}}/name`;
}

function regionKey(player: number): string {
  return `{player/${player}}/region`;
}
