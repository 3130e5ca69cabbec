// Describes a rule's move as logs keep it, and the notice by which gateways learn of one on the Earth.
//
// `services/space/recent-moves.ts` stamps and repeats the notice, and `world/space/taken-moves.ts` lets it count once.
import { shape } from '../calls/call-shape.ts';
import type { Place } from '../calls/calls.ts';
import { withHeight } from '../heights.ts';
import { parsedJson } from '../json-checks.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object, type Schema } from '../schema.ts';
import { enter } from './position-calls.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);

const coordinate = integer(-(2 ** 31), 2 ** 31);
const target = withHeight(object({ lat: coordinate, lon: coordinate }));
const sentFields = { player: count, place: target, timeMs: count, isOnMap: boolean() };

/** One zone tells another this much of a move. */
export const sentMove = object(sentFields);
export type SentMove = Infer<typeof sentMove>;

/** The entry `index` has made the move if `isOwn`, and has otherwise brought it from another zone. */
const lastMove = object({ ...sentFields, index: count, untilMs: count, isOwn: boolean() });
export type LastMove = Infer<typeof lastMove>;

const keptMove = object({ move: lastMove, isPending: boolean() });
export type KeptMove = Infer<typeof keptMove>;

/** A log has fewer players than this. Beyond it, the log forgets its oldest move. */
export const KEPT_MOVES_MAX = 25_000;
export const savedMoves: Schema<readonly KeptMove[]> = list(keptMove, KEPT_MOVES_MAX);

/** This many players fit in a command. */
export const ARRIVED_MAX = 4_096;
const arrived = object({ players: list(count, ARRIVED_MAX), applied: count });
export type Arrived = Infer<typeof arrived>;

/** A primary reports that its places of these players follow all moves up to the entry `applied`. */
export const ARRIVED = { name: '$arrived', shape: shape(arrived, nothing, []) };

/** Names the move's entry. `ageMs` is `null`, unless the primary repeats the move without being asked. */
const moveStamp = object({ log: count, index: count, timeMs: count, ageMs: nullable(count) });
export type MoveStamp = Infer<typeof moveStamp>;

const stampedMove = object({ place: enter.args, stamp: moveStamp });

export interface Move {
  readonly place: Place;
  /** A rule's own notice has only the place. The log's copy adds the stamp. */
  readonly stamp?: MoveStamp;
}

/** Reads a notice's value. Throws `InvalidInputError` for one that is no move. */
export function parseMove(text: string): Move {
  const json = parsedJson(text, 'a move');
  const isStamped = typeof json === 'object' && json !== null && 'stamp' in json;
  return isStamped ? stampedMove.parse(json, 'a move') : { place: enter.args.parse(json, 'a move') };
}
