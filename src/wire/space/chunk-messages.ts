// Describes the space messages that carry chunks from a primary to a gateway.
//
// `space.ts` carries them among its own. They may be lost, doubled or late, so the primary repeats unconfirmed batches.
import { type Infer, integer, list, object, type Schema, text } from '../schema.ts';

/** One message has at most this many batches. */
export const BATCHES_MAX = 4_096;
/** The primary's limits in bytes keep a message far below these. */
const PIECES_MAX: number = 2 ** 16;
const PIECE_LENGTH_MAX: number = 2 ** 24;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** A later batch of a stay has a higher `serial`. */
const mark = { player: count, epoch: count, serial: count };

const SHAPES = {
  /** A batch becomes one push. Its first piece is the JSON of the fields before `chunks`, and the others are chunks. */
  chunks: object({
    pieces: list(text(0, PIECE_LENGTH_MAX), PIECES_MAX),
    batches: list(object({ ...mark, pieces: list(count, PIECES_MAX) }), BATCHES_MAX),
  }),
  /** The gateway has passed these batches on. */
  'chunks-heard': object({ batches: list(object(mark), BATCHES_MAX) }),
};

type ChunkKind = keyof typeof SHAPES;
export type ChunkMessageOf<Kind extends ChunkKind> = { readonly kind: Kind } & Infer<(typeof SHAPES)[Kind]>;
export type ChunkMessage = ChunkMessageOf<'chunks'> | ChunkMessageOf<'chunks-heard'>;

/** Returns the layout of a message's fields, without its kind. */
export function chunkLayoutOf(kind: ChunkKind): Schema<object> {
  return SHAPES[kind] as Schema<object>;
}
