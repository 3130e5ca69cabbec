// Describes the notice by which a log tells gateways that a rule has moved a player on the Earth.
//
// `services/space/recent-moves.ts` stamps and repeats it, and `world/space/taken-moves.ts` lets it count once.
import type { Place } from '../calls/calls.ts';
import { parsedJson } from '../json-checks.ts';
import { type Infer, integer, nullable, object } from '../schema.ts';
import { enter } from './position-calls.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** Names the move's entry. `ageMs` is `null`, unless the primary repeats the move without being asked. */
const moveStamp = object({ log: count, index: count, timeMs: count, ageMs: nullable(count) });
export type MoveStamp = Infer<typeof moveStamp>;

const stampedMove = object({ place: enter.args, stamp: moveStamp });

export interface Move {
  readonly place: Place;
  /** Before its revision, a log sends only the place, and only once. */
  readonly stamp?: MoveStamp;
}

/** Reads a notice's value. Throws `InvalidInputError` for one that is no move. */
export function parseMove(text: string): Move {
  const json = parsedJson(text, 'a move');
  const isStamped = typeof json === 'object' && json !== null && 'stamp' in json;
  return isStamped ? stampedMove.parse(json, 'a move') : { place: enter.args.parse(json, 'a move') };
}
