// Events between shards that exceed a limit of their first form: more gold, more items or more bytes.
//
// A wide event has the name and the layout of its first form, without the limits. It always travels in pieces.
import type { EventShape } from './events.ts';
import { CARRIED_BYTES_MAX } from '../economy/journeys.ts';
import { boolean, object, octets, type Schema } from '../schema.ts';

type Fields = Readonly<Record<string, Schema<unknown>>>;

interface WithWideForm<Args> extends EventShape<Args> {
  readonly wide?: EventShape<Args>;
}

/** The pieces of one event follow each other without a gap. */
export interface Piece {
  readonly bytes: Uint8Array;
  readonly isMore: boolean;
}

export const PIECE_BYTES_MAX: number = CARRIED_BYTES_MAX;

export const widePiece: EventShape<Piece> = {
  name: 'shards.widePiece',
  args: object({ bytes: octets(PIECE_BYTES_MAX), isMore: boolean() }),
};

/** Defines an event with a wide form, in which the fields of `wider` replace their namesakes. */
export function widened<Args>(name: string, fields: Fields, wider: Fields): WithWideForm<Args> {
  const shapeOf = (all: Fields): EventShape<Args> => ({ name, args: object(all) as Schema<Args> });
  return { ...shapeOf(fields), wide: shapeOf({ ...fields, ...wider }) };
}

/** Returns the event itself if it has no wide form. */
export function wideFormOf<Args>(event: WithWideForm<Args>): EventShape<Args> {
  return event.wide ?? event;
}
