// Spawns finds and beasts near players, through the stock feature `wilds` of each region that this node leads.
//
// `region-copies.ts` owns one instance. It regularly checks around a few players, and asks their region's log to add
// what's missing. So the world is alive around its players, and empty areas cost nothing.
import { distanceMm, LAT_MAX, normalPlace, UNITS_PER_METRE } from '../base/earth.ts';
import { Random } from '../base/random.ts';
import type { Clock, Entropy } from '../runtime/ports.ts';
import type { ReplicaSet } from '../runtime/replica-set.ts';
import type { Place } from '../wire/calls.ts';
import { decodeReply, serviceCommand } from '../wire/command.ts';
import { isOwnFeature } from '../world/stock-mark.ts';
import type { Feature } from '../world/feature.ts';
import type { beastKinds, findKinds } from './wilds.ts';
import { forges } from './forges.ts';
import { callOf } from '../world/named-calls.ts';
import type { SeenPerson } from '../world/space/region.ts';
import { wilds } from './wilds.ts';
import type { SeenSpace } from '../services/space/turns.ts';

const GROW_MS = 5_000;
/** Each round checks the surroundings of this many players. */
const PLAYERS = 8;
/** After a while, a player has this many finds and beasts in sight. */
const FINDS = 8;
const BEASTS = 4;
/** A crowd of this many players gets a guard, which keeps wolves and bears away. */
const GUARDED_PLAYERS = 6;
const TOWN_METRES = 40;
const [NEAR_METRES, FAR_METRES] = [12, 70];

type FindKind = (typeof findKinds)[number];
type BeastKind = (typeof beastKinds)[number];
interface Grown<Kind> {
  readonly kind: Kind;
  readonly place: Place;
}

export interface NatureOptions {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly space: SeenSpace;
  isLand(place: Place): boolean;
}

function isStock(feature: Feature, name: string): boolean {
  return feature.name === name && !isOwnFeature(feature);
}

/** Returns whether to spawn here. A studio that places its own things decides for itself what lives there. */
function isWild(features: readonly Feature[]): boolean {
  return (
    features.some((each) => isStock(each, wilds.name)) &&
    !features.some((each) => isOwnFeature(each) && each.seesPlaces === true)
  );
}

interface GrowingLog {
  readonly set: Pick<ReplicaSet, 'number' | 'propose'> & { readonly standing: { readonly committed: number } };
  readonly features: () => readonly Feature[];
  /** This entry spawned things last. The next round waits until it commits, or it would miss them and spawn more. */
  grownIn: number;
}

export class Nature {
  readonly #o: NatureOptions;
  readonly #random: Random;
  readonly #logs: GrowingLog[] = [];
  #cancel: () => void = () => {};

  constructor(options: NatureOptions) {
    this.#o = options;
    this.#random = new Random(`nature ${options.entropy.bytes(8).join()}`);
  }

  add(set: GrowingLog['set'], features: GrowingLog['features']): void {
    this.#logs.push({ set, features, grownIn: 0 });
  }

  start(): void {
    const { clock } = this.#o;
    this.#cancel = clock.wakeAt(clock.monotonicMs() + GROW_MS, () => {
      this.start();
      for (const log of this.#logs)
        if (log.set.standing.committed >= log.grownIn && isWild(log.features())) this.#grow(log);
    });
  }

  stop(): void {
    this.#cancel();
  }

  #grow(log: GrowingLog): void {
    const { set, features } = log;
    const { space } = this.#o;
    // The neighbouring region spawns for players beyond the border.
    const seen: readonly SeenPerson[] = space.people(set.number);
    const people = seen.filter(({ isBeyond }) => isBeyond !== true);
    const finds: Grown<FindKind>[] = [];
    const beasts: Grown<BeastKind>[] = [];
    for (let looks = Math.min(PLAYERS, people.length); looks > 0; looks--) {
      const player = people[this.#random.integer(0, people.length - 1)];
      if (player === undefined) return;
      const near = space
        .thingsNear(set.number, player)
        .map(({ of, row }) => ({ of, isGuard: row.includes('"guard"') }));
      const place = this.#near(player);
      if (place === undefined) continue;
      // Add half of what's missing. The first player soon sees something, and nothing respawns all at once.
      const lie = near.filter(({ of }) => of === 'wilds.finds').length + finds.filter(isNear(player)).length;
      for (const at of this.#places(player, (FINDS - lie) / 2)) finds.push({ kind: this.#findKind(), place: at });
      const live =
        near.filter(({ of, isGuard }) => of === 'wilds.beasts' && !isGuard).length +
        beasts.filter(isNear(player)).length;
      for (const at of this.#places(player, (BEASTS - live) / 2)) beasts.push({ kind: this.#beastKind(), place: at });
      const isTown =
        people.filter((other) => distanceMm(other, player) < TOWN_METRES * 1_000).length >= GUARDED_PLAYERS;
      if (
        isTown &&
        !near.some(({ of }) => of === 'forges.forges') &&
        features().some((each) => isStock(each, forges.name))
      ) {
        const build = callOf(forges, 'build');
        return this.#propose(log, serviceCommand(build, { place }));
      }
      if (isTown && !near.some(({ isGuard }) => isGuard) && !beasts.some(({ kind }) => kind === 'guard'))
        beasts.push({ kind: 'guard', place: player });
    }
    if (finds.length + beasts.length === 0) return;
    const { name, shape } = callOf(wilds, 'grow');
    this.#propose(log, serviceCommand({ name, shape }, { finds, beasts }));
  }

  #propose(log: GrowingLog, command: Uint8Array): void {
    log.set.propose(
      command,
      (answer) => {
        if (answer.kind === 'answered') log.grownIn = decodeReply(answer.reply).order;
      },
      'one',
    );
  }

  #places(player: Place, count: number): readonly Place[] {
    return Array.from({ length: Math.max(0, Math.ceil(count)) }, () => this.#near(player) ?? []).flat();
  }

  #near(player: Place): Place | undefined {
    const reach = Math.round(FAR_METRES * UNITS_PER_METRE);
    const [north, east] = [this.#random.integer(-reach, reach), this.#random.integer(-reach, reach)];
    const place = normalPlace({
      lat: Math.max(-LAT_MAX, Math.min(LAT_MAX, player.lat + north)),
      lon: player.lon + east,
    });
    return distanceMm(player, place) >= NEAR_METRES * 1_000 && this.#o.isLand(place) ? place : undefined;
  }

  #findKind(): FindKind {
    return this.#random.chance(1, 2) ? 'herb' : this.#random.chance(3, 5) ? 'wood' : 'stone';
  }

  #beastKind(): BeastKind {
    return this.#random.chance(3, 5) ? 'deer' : this.#random.chance(9, 10) ? 'wolf' : 'bear';
  }
}

/** Matches things spawned near the player in the same round, because players often stand close together. */
function isNear(player: Place): (grown: Grown<string>) => boolean {
  return ({ place }) => distanceMm(place, player) < 2 * FAR_METRES * 1_000;
}
