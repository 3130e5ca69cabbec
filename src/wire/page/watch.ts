// Messages between the supervisor and the dashboards that watch its world.
//
// `host/page` sends them to the browser. Text frames are JSON of `FromWorld`. A binary frame begins with its kind:
// `CROWD`, or a tick frame of `motion.ts` for the area in view. The page acknowledges each `look` by its number. A slow
// page gets fewer messages, and delays nobody.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { Velocity } from '../../base/dead-reckoning.ts';
import { LAT_MAX, LON_HALF_TURN, LON_TURN } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { ZoneTile } from '../../base/zone-tiles.ts';
import type { Place } from '../calls/calls.ts';
import type { OwnCall, PromiseKind } from '../calls/feature-calls.ts';
import { type FollowedRealm, type MapList, type MapScene, type SceneRequest, sceneRequest } from './map-views.ts';
import { boolean, type Form, integer, list, nullable, object, type Schema, text } from '../schema.ts';
import type { WorldView } from '../status/world-view.ts';

/** A page of another build than the world's loads itself anew. */
export interface WorldFacts {
  readonly kind: 'world';
  readonly build: string;
  readonly world: string;
  /** In the order that the crowd's frames count by. */
  readonly regions: readonly RegionFacts[];
  /** It's absent in a world without zones. */
  readonly zones?: readonly ZoneFacts[];
  readonly nodes: readonly NodePlace[];
  readonly features: readonly FeatureFacts[];
  /** What players can ask, a studio's own calls first. */
  readonly calls: readonly CallFacts[];
  /** Servers of the studio's that the world uses: `archive` is `postgres`, for example. */
  readonly engines: Readonly<Record<string, string>>;
  /** All nodes share one process: none of them can be killed or cut off. */
  readonly isOneProcess?: boolean;
  /** The world has maps, which the page shows in place of the globe. */
  readonly hasMaps?: boolean;
  /** Names the realms that aren't merged. It's absent while the world is one realm. */
  readonly realms?: readonly string[];
  /** The address of the staff console, without a key. */
  readonly console?: string;
}

/** Units of 1e-7 degree; from west (included) eastward to east (excluded). */
export interface RegionFacts {
  readonly name: string;
  readonly westLon: number;
  readonly eastLon: number;
}

export interface ZoneFacts {
  readonly name: string;
  /** The largest first. In a world with very many tiles, the smallest are missing. */
  readonly tiles: readonly ZoneTile[];
  /** How many tiles are missing. It's absent if none are. */
  readonly omitted?: number;
}

/** The data centre that a node stands in, or stands for where all are on one machine. */
export interface NodePlace extends Place {
  readonly name: string;
}

export interface FeatureFacts {
  readonly name: string;
  readonly promise: PromiseKind;
  /** A studio's own. */
  readonly isOwn: boolean;
  /** Its players' rows live in their realm. Only a world with realms says so. */
  readonly hasOwnedRows?: boolean;
}

/** Returns true if players can call this stock feature. A studio's feature of that name doesn't count. */
export function offersStock(features: readonly FeatureFacts[], name: string): boolean {
  return features.some((feature) => feature.name === name && !feature.isOwn);
}

/** A call as a player is asked for it. */
export interface CallFacts extends Required<OwnCall> {
  /** `feature.call`. */
  readonly name: string;
  readonly args: Form;
  /** The field `at` is a place: `lat` and `lon`. */
  readonly isSurveyed: boolean;
  /** Of a studio's feature. */
  readonly isOwn: boolean;
}

export const happeningKinds = [
  'election',
  'promotion',
  'killed',
  'stopped',
  'back',
  'failed',
  'cut',
  'healed',
  'broken',
  'other',
] as const;
export type HappeningKind = (typeof happeningKinds)[number];

export interface Happening {
  readonly number: number;
  /** Unix ms. */
  readonly atMs: number;
  readonly kind: HappeningKind;
  /** One sentence. */
  readonly text: string;
}

/** What the players of a region can do at this moment, by the word of the gateway that they come through. */
export interface RegionStanding {
  readonly region: string;
  /** `undefined`: no gateway is there for them. */
  readonly gateway: string | undefined;
  /** Features whose calls are not decided now. */
  readonly waiting: readonly string[];
}

/** A promise of the whole world that is counted all the time. */
export interface LiveInvariant {
  readonly name: string;
  /** Once broken it stays so. */
  readonly isHeld: boolean;
  /** What was counted, or what broke it. */
  readonly text: string;
}

/** What a feature's audit says, a studio's among them, at the copy of its log that has come farthest. */
export interface AuditFact {
  readonly log: string;
  /** `feature.query`. */
  readonly call: string;
  readonly value: unknown;
}

/** What is being worked on across logs and copies. */
export interface PendingWork {
  /** Calls that wait for a log's or a copy's decision. */
  readonly calls: number;
  /** Changes of convergent features, once for each copy that lacks them. */
  readonly changes: number;
  /** What convergent features want of a log that has not answered yet. */
  readonly errands: number;
  readonly sagas: { readonly running: number; readonly undoing: number; readonly stuck: number };
}

/** What comes with each second, besides its number and what happened since the one before. */
export interface LookBody {
  readonly atMs: number;
  readonly view: WorldView;
  readonly standings: readonly RegionStanding[];
  readonly invariants: readonly LiveInvariant[];
  readonly audits: readonly AuditFact[];
  readonly underWay: PendingWork;
  /** When the crowd of each region was told of last; Unix ms, 0 for never. */
  readonly crowdAtMs: readonly number[];
}

export interface Look {
  readonly kind: 'look';
  readonly number: number;
  /** Oldest first. */
  readonly happenings: readonly Happening[];
  readonly body: LookBody;
}

export interface ChatLine {
  readonly player: number;
  readonly region: number;
  readonly text: string;
}

/** What players did in the last quarter of a second, as many as a page can show. */
export interface PlayerActions {
  readonly kind: 'deeds';
  /** Who gave something to whom. */
  readonly trades: readonly (readonly [from: number, to: number])[];
  readonly said: readonly ChatLine[];
  /** So many more. */
  readonly others: number;
}

/** Players' names. A player without a name has `null`. */
export interface PlayerNameList {
  readonly kind: 'named';
  readonly names: readonly (readonly [player: number, name: string | null])[];
}

export interface PlayerFound {
  readonly kind: 'found';
  /** As the page has asked. */
  readonly name: string;
  readonly player: number | null;
}

/** What somebody owns: its middle, and how far north and east of that each corner is. */
export interface ParcelFacts extends Place {
  readonly owner: number;
  /** What it can be bought for; 0 when it is not for sale. */
  readonly gold: number;
  readonly corners: readonly number[];
}

export interface Land {
  readonly kind: 'land';
  readonly count: number;
  /** Those that were claimed last, where there are many. */
  readonly parcels: readonly ParcelFacts[];
}

export type FromWorld =
  | WorldFacts
  | Look
  | PlayerActions
  | PlayerNameList
  | PlayerFound
  | Land
  | MapList
  | MapScene
  | FollowedRealm;

/** What a page says, one thing or several. */
export interface FromPage {
  /** Which look it has shown. */
  readonly seen: number | null;
  /** Whose surroundings it looks at; 0 for nobody's. */
  readonly near: number | null;
  /** Whose names it wants to know. One question at a time is answered: ask again where no answer comes. */
  readonly who: readonly number[] | null;
  /** Who has this name. */
  readonly find: string | null;
  /** Which map it looks at from now on. */
  readonly map: SceneRequest | null;
  /** Whose maps it looks at from now on. The default is the first realm. */
  readonly realm: string | null;
  /** It's true once the page shows no map any more. */
  readonly hidesMap: boolean | null;
}

export const WHO_MAX = 32;
export const FROM_PAGE_BYTES_MAX = 1_024;
const count: Schema<number> = integer(0, Number.MAX_SAFE_INTEGER);
export const fromPage: Schema<FromPage> = object({
  seen: nullable(count),
  near: nullable(count),
  who: nullable(list(count, WHO_MAX)),
  find: nullable(text(1, 64)),
  map: nullable(sceneRequest),
  realm: nullable(text(1, 32)),
  hidesMap: nullable(boolean()),
});

/** First byte of a frame that tells of players. */
export const CROWD = 0x43;
export const DOT_BYTES = 9;
/** A binary message to a page is below 64 KiB. */
export const CROWD_DOTS_MAX: number = Math.floor(60_000 / DOT_BYTES);
const LAT_STEPS = 65_535;
const LON_STEPS = 65_536;
const WALKS = 0x40;
const GONE = 0xff;
/** Regions that a dot can name. */
export const DOT_REGIONS_MAX = 64;

/** A player on the whole Earth: their place to some 600 metres, as steps from the south pole and the antimeridian. */
export interface Dot {
  readonly player: number;
  readonly north: number;
  readonly east: number;
  /** Place of their region in the world's list; `undefined` for one who is not in the world any more. */
  readonly region: number | undefined;
  readonly walks: boolean;
}

/** Players who came, left or strayed. */
export interface Crowd {
  /** Whoever was told of before is forgotten first. */
  readonly isWhole: boolean;
  readonly dots: readonly Dot[];
}

/** At most `CROWD_DOTS_MAX` of them. */
export function encodeCrowd({ isWhole, dots }: Crowd): Uint8Array {
  const writer = new ByteWriter(2 + dots.length * DOT_BYTES).u8(CROWD).u8(Number(isWhole));
  for (const dot of dots) writeDot(writer, dot);
  return writer.finish();
}

/** Throws `InvalidInputError` for anything else. */
export function decodeCrowd(bytes: Uint8Array): Crowd {
  const reader = new ByteReader(bytes);
  if (reader.u8() !== CROWD) throw new InvalidInputError('a frame that is no crowd');
  const isWhole = reader.u8() === 1;
  const dots: Dot[] = [];
  while (reader.remaining > 0) dots.push(readDot(reader));
  return { isWhole, dots };
}

/** The steps of a place. */
export function stepsOf({ lat, lon }: Place): Pick<Dot, 'north' | 'east'> {
  const north = Math.round(((lat + LAT_MAX) * LAT_STEPS) / (2 * LAT_MAX));
  return { north, east: Math.floor(((lon + LON_HALF_TURN) * LON_STEPS) / LON_TURN) % LON_STEPS };
}

/** How somebody in a region, by its place in the world's list, is shown who goes there at some speed. */
export function dotOf(
  { player, lat, lon, north, east }: Place & Velocity & { readonly player: number },
  region: number,
): Dot {
  return { player, ...stepsOf({ lat, lon }), region, walks: north !== 0 || east !== 0 };
}

/** The place in degrees: of the east the middle of the step. */
export function degreesOf({ north, east }: Pick<Dot, 'north' | 'east'>): Place {
  return { lat: (north * 180) / LAT_STEPS - 90, lon: ((east + 0.5) * 360) / LON_STEPS - 180 };
}

export function writeDot(writer: ByteWriter, { player, north, east, region, walks }: Dot): void {
  writer.u32(player).u16(north).u16(east);
  writer.u8(region === undefined ? GONE : region + (walks ? WALKS : 0));
}

/** Throws `InvalidInputError` where there are fewer bytes. */
export function readDot(reader: ByteReader): Dot {
  const [player, north, east, state] = [reader.u32(), reader.u16(), reader.u16(), reader.u8()];
  if (state === GONE) return { player, north, east, region: undefined, walks: false };
  if (state >= 2 * WALKS) throw new InvalidInputError(`a dot in the state ${state}`);
  return { player, north, east, region: state % WALKS, walks: state >= WALKS };
}
