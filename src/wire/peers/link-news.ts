// Encodes the messages of on-demand links: a link's end, a player's gateway, and which nodes are up to date.
//
// `peer.ts` carries these as `link` messages, and `services/links` acts on them. Release 418a08b never gets one.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { boolean, type Infer, integer, list, object, octets, type Schema, text } from '../schema.ts';
import { LOG_NUMBER_MAX, NODES_MAX } from '../topology/topology-calls.ts';

/** Of one gateway. Their numbers fit into one frame. */
const PLAYERS_MAX = 200_000;
/** One question asks for the gateways of this many players. */
export const SOUGHT_MAX = 1_000;
export const TOPOLOGY_PIECE_BYTES_MAX: number = 256 * 1024;
/** The largest topology fits several times. */
const TOPOLOGY_PIECES_MAX = 256;
/** Limits a request, and each piece of its reply. */
export const REQUEST_BYTES_MAX: number = 512 * 1024;
const RELAYED_BYTES_MAX: number = 128 * 1024;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const log = integer(0, LOG_NUMBER_MAX);
const nodes = list(integer(1, 65_535) as Schema<NodeId>, NODES_MAX);
const topics = object({ players: list(count, PLAYERS_MAX), regions: list(log, LOG_NUMBER_MAX) });
const relayed = { group: log, player: count, region: log, frame: octets(RELAYED_BYTES_MAX) };

/** The position of a kind is its tag, so add new kinds at the end. */
const BODIES = {
  /** The sender has no use for the link, and sends nothing more over it. */
  bye: object({}),
  /** The sender agrees, and sends nothing more either. */
  'bye-heard': object({}),
  /** Opens a link or keeps it open, and says nothing else. */
  stay: object({}),
  /** A gateway tells a relay whose pushes it wants. Unless it `isWhole`, this changes the message `number - 1`. */
  subscribe: object({ number: count, isWhole: boolean(), added: topics, removed: topics }),
  subscribed: object({ number: count }),
  /** A frame for those gateways of the placement group that have the player or region. With neither, it's for all. */
  relay: object(relayed),
  /** Asks a relay which gateways of the placement group have these players. */
  seek: object({ number: count, group: log, players: list(count, SOUGHT_MAX) }),
  /** `holders` has a list for each player. The gateways in `unknown` may have any of them. */
  found: object({ number: count, holders: list(nodes, SOUGHT_MAX), unknown: nodes }),
  /** Asks whether all nodes have the receiver's rules. */
  'survey-asked': object({}),
  /** `awaited` names the nodes that don't. */
  survey: object({ awaited: text(0, 4_096) }),
  /** Asks for the receiver's whole topology. */
  'map-asked': object({}),
  /** The pieces make up a topology as JSON. */
  'map-piece': object({
    at: integer(0, TOPOLOGY_PIECES_MAX - 1),
    isLast: boolean(),
    bytes: octets(TOPOLOGY_PIECE_BYTES_MAX),
  }),
  /** As `relay`, from a relay that can't reach these gateways. It's only for them. */
  detour: object({ ...relayed, gateways: nodes }),
  /** Belongs to `services/links/node-requests.ts`. */
  request: object({ number: count, topic: text(1, 32), body: octets(REQUEST_BYTES_MAX) }),
  reply: object({ number: count, at: count, isLast: boolean(), bytes: octets(REQUEST_BYTES_MAX) }),
  /** As `relay`, for a player. If no gateway of the group has them, the relay sends `relay-beyond`. */
  'relay-first': object(relayed),
  /** Asks the directory to pass a frame on to its player's gateways, outside the realm of the group. */
  'relay-beyond': object(relayed),
  /** Answers `relay-beyond` if another realm has the player. The sender then drops the pushes that it keeps for them. */
  'found-beyond': object({ player: relayed.player }),
} as const;

type Kind = keyof typeof BODIES;
export type LinkNews = { [Each in Kind]: { readonly kind: Each } & Infer<(typeof BODIES)[Each]> }[Kind];
export type NewsOf<Each extends Kind> = Extract<LinkNews, { kind: Each }>;
export type Topics = Infer<typeof topics>;

const KINDS = Object.keys(BODIES) as readonly Kind[];

export function writeLinkNews(writer: ByteWriter, news: LinkNews): ByteWriter {
  (BODIES[news.kind] as Schema<object>).encode(writer.u8(KINDS.indexOf(news.kind)), news);
  return writer;
}

export function readLinkNews(reader: ByteReader): LinkNews {
  const tag = reader.u8();
  const kind = KINDS[tag];
  if (kind === undefined) throw new InvalidInputError(`link message ${tag}`);
  return { ...BODIES[kind].decode(reader), kind } as LinkNews;
}
