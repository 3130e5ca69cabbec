// What a player of a studio's features does in a drill, and what is written down of it.
//
// `own-drill.ts` has some. Deeds come from the studio's `drawDeed`, as they do in the simulator. Calls of its own
// features are recorded in the history `own`, with the place in the log that each answer names, or in that of the store,
// where there is no log; calls of the stock world are not.
import type { Outcome } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import type { CallOptions } from '../client/index.ts';
import type { Note, Player } from '../crowd/player.ts';
import { worldFeatures } from '../presets/registry.ts';
import { shardsOf } from '../services/topology/surroundings.ts';
import type { Topology } from '../services/topology/topology.ts';
import { groupRefusals, isSessionRefusal } from '../wire/calls/command.ts';
import type { OwnCall as AskedCall } from '../wire/calls/feature-calls.ts';
import { type AckLevel, ackLevels } from '../wire/calls/levels.ts';
import type { Schema } from '../wire/schema.ts';
import { learn } from '../presets/stock-deeds.ts';
import { type Deed, type DrawDeed, type Known, noGoodsKnown, sound } from '../world/test-players/deed.ts';
import type { Feature } from '../world/core/feature.ts';
import { namedCalls, playerCalls } from '../world/core/named-calls.ts';
import { lookAround, walkNear } from './own-walks.ts';
import { OWN_BOOK, type Recorder } from './recorder.ts';
import type { ShardBook } from './shard-book.ts';
import type { StoreBook } from './store-book.ts';
import type { ZoneBook } from './zone-book.ts';
import { hasHomes } from '../services/topology/homes.ts';
import { guardedFeatures } from '../world/homes/home-features.ts';
import { atlasOf } from '../world/maps/maps-change.ts';
import type { Atlas } from '../world/terrain/atlas.ts';

/** Deeds that are drawn before a drill begins, to see whether they can be done at all. */
const DEEDS_TRIED = 200;
/** How old a reading of a region may be; half of them state nothing. */
const AGES_MS: readonly (number | undefined)[] = [undefined, undefined, undefined, 0, 100, 2_000];
/** Residents must know every message in the stock chat's channels, so nobody else writes there. */
const NOT_DONE = 'chat.say';

/** A call of a studio's feature that players may ask. */
export interface OwnCall extends Pick<AskedCall, 'kind' | 'promise'> {
  /** Of a command to a region, and of any call of a `tunable` feature, unless it asks for another level. */
  readonly ack: AckLevel;
  readonly args: Schema<unknown>;
  /** The group that decides it; `undefined` where a region does. */
  readonly group: string | undefined;
  /** The call travels between shards, so its answer names no place in a log. */
  readonly isCarried?: boolean;
}

/** What players do by one file of their world's features. */
export interface Played {
  readonly drawDeed: DrawDeed;
  readonly calls: ReadonlyMap<string, OwnCall>;
  /** The names of all calls that players may make in the world, with those of its stock features. */
  readonly offered: ReadonlySet<string>;
  readonly atlas?: Atlas | undefined;
}

/** Returns what players can do in the world of this file. */
export function playedBy(
  topology: Pick<Topology, 'groups'>,
  { drawDeed, features }: { readonly drawDeed: DrawDeed; readonly features: readonly Feature[] },
): Played {
  const offered = new Set(Object.keys(playerCalls(worldFeatures(features))));
  return { drawDeed, calls: ownCalls(topology, features), offered, atlas: atlasOf(features) };
}

/** The calls of a studio's features that players may ask, by name. */
export function ownCalls(
  { groups }: Pick<Topology, 'groups'>,
  features: readonly Feature[],
): ReadonlyMap<string, OwnCall> {
  const asked = playerCalls(features);
  const hasShards = shardsOf({ groups }).length > 0;
  const inHomes = hasHomes({ groups }) ? guardedFeatures(worldFeatures(features)).map(({ name }) => name) : [];
  return new Map(
    namedCalls(features).flatMap(({ name, feature, ack = 'quorum', args, travels }) => {
      const call = asked[name];
      const group = groups.find((plan) => plan.features.includes(feature.name))?.name;
      const isCarried = hasShards && group !== undefined && (travels !== undefined || inHomes.includes(feature.name));
      return call === undefined ? [] : [[name, { ...call, ack, args, group, isCarried }] as const];
    }),
  );
}

/** Draws a deed and does it. Resolves to true if it was decided. Rejects with `InvalidInputError` if nobody can do it. */
export async function playOwn(
  player: Player,
  random: Random,
  o: {
    readonly played: Played;
    readonly known: Known;
    readonly regions: readonly string[];
    readonly unlike: ReadonlySet<string>;
  },
): Promise<boolean> {
  const { played, known, regions, unlike } = o;
  lookAround(player.client, known);
  const deed = played.drawDeed(random, player.number, known);
  const args = mustFit(deed, played);
  const { call } = deed;
  const own = played.calls.get(call);
  if ((own === undefined && call === NOT_DONE) || unlike.has(call)) return false;
  if (deed.at !== undefined) await walkNear(player.client, deed.at, played.atlas);
  const outcome = await player.ask({ call, args }, optionsOf(own, regions, random));
  // A studio's call can have the name of a stock call, and return something else.
  if (own === undefined && outcome.kind === 'done') learn(known, { player: player.number }, call, outcome.value);
  return outcome.kind === 'done' || outcome.kind === 'rejected';
}

/** Throws `InvalidInputError` for deeds that nobody can do: every promise about them would be kept. */
export function tryDeeds(played: Played, random: Random): void {
  const known: Known = { players: [1], items: new Map(), offers: [], jobs: new Map(), goods: noGoodsKnown() };
  for (let count = 0; count < DEEDS_TRIED; count++) mustFit(played.drawDeed(random, 1, known), played);
}

/** Writes down what players of own features ask and are answered. */
export function ownBooks(o: {
  played(): Pick<Played, 'calls'>;
  readonly recorder: Pick<Recorder, 'asks'>;
  readonly store: Pick<StoreBook, 'answered'>;
  readonly zones?: ZoneBook | undefined;
  readonly shards?: Pick<ShardBook, 'add'>;
  /** A call was decided. */
  readonly decided: (call: string) => void;
  /** A call was refused before its feature saw it, or at a fault in it. */
  readonly refused: (call: string, reason: string) => void;
}): Note {
  return ({ player, call: f, args, region, ack, bound }) => {
    const own = o.played().calls.get(f);
    if (own === undefined) return () => {};
    const { kind, promise, group, isCarried = false } = own;
    const [process, askedMs] = [String(player), performance.now()];
    const level = promise === 'convergent' ? 'one' : (ack ?? own.ack);
    const isStored = promise === 'convergent' || promise === 'tunable';
    const how = promise === 'regional' ? (kind === 'command' ? { level } : bound) : {};
    const entry = { book: OWN_BOOK, f, key: group ?? region ?? '', value: { [kind]: args, ...how } } as const;
    const zones = o.zones?.covers(entry.key, f) === true ? o.zones : undefined;
    // A refusal without a place is a gateway's, and nothing happened.
    const answered =
      isStored || isCarried || zones !== undefined
        ? undefined
        : o.recorder.asks(process, entry, {
            reasonOf: ({ reason, order }) => (order === undefined ? undefined : reason),
          });
    return (outcome) => {
      // A refusal by the session says nothing of former attempts: one that went another way may have been applied.
      const isUnknown = outcome.kind === 'rejected' && isSessionRefusal(outcome);
      const known: Outcome<unknown> = isUnknown ? { kind: 'uncertain' } : outcome;
      answered?.(known);
      if (isCarried) o.shards?.add({ process, f, args, outcome: known });
      zones?.add({ process, f, args, kind, isAtOne: level === 'one', outcome: known });
      if (isUnknown || (outcome.kind !== 'done' && outcome.kind !== 'rejected')) return;
      const isLogRefusal = outcome.kind === 'rejected' && groupRefusals.some((reason) => reason === outcome.reason);
      if (isLogRefusal) o.refused(f, outcome.reason);
      const { order } = outcome;
      if (isCarried && !isLogRefusal) o.decided(f);
      if (order === undefined || isCarried) return;
      o.decided(f);
      // Of what has no order nothing is known of an answer yet but the place in the log of whatever copy gave it.
      if (isStored) o.store.answered({ process, f, kind, args, level, order, askedMs, answeredMs: performance.now() });
    };
  };
}

/** In some region, at every level and age, or as its feature and their session have it. */
function optionsOf(call: OwnCall | undefined, regions: readonly string[], random: Random): CallOptions {
  const ack = (): AckLevel | undefined => random.pick([undefined, ...ackLevels]);
  if (call?.promise === 'tunable') return { ack: ack() };
  if (call?.promise !== 'regional') return {};
  const region = random.pick(regions);
  if (call.kind === 'command') return { region, ack: ack() };
  const msOld = random.pick(AGES_MS);
  return { region, bound: msOld === undefined ? undefined : { msOld } };
}

/** The arguments as the call has them. */
function mustFit(deed: Deed, { calls, offered }: Played): unknown {
  const own = calls.get(deed.call);
  const args = deed.args ?? null;
  return sound(deed, offered.has(deed.call), () => (own === undefined ? args : own.args.parse(args, 'args')));
}
