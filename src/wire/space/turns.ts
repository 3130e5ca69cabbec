// Describes the nearby players that a region's primary writes into an entry, for rules that need them.
//
// `services/space/turns.ts` collects them ten times a second, and `authoring/places/turns.ts` runs the rules. So every copy
// and every replay sees the same players.
import { LAT_MAX, LON_HALF_TURN } from '../../base/earth.ts';
import { hasHeight, isSamePlace } from '../../base/height.ts';
import { type Shape, shape } from '../calls/call-shape.ts';
import type { Place } from '../calls/calls.ts';
import { withHeight } from '../heights.ts';
import { formOf, integer, layoutOf, list, nothing, object, type Schema, text } from '../schema.ts';

/** Of each feature with such rules: a command that the region's primary makes. */
export const TURN = '$turn';
/** Takes the place of `TURN` in a feature whose rules set `locates` or `max`. */
export const WIDE_TURN = '$wideTurn';
/**
 * A zoned log answers so if it has undone rules of `.met`, because another zone had a player's rows. All other turns
 * count. The `detail` has one digit for each turn, which is 1 for those that the primary must give again.
 */
export const TURNS_WAIT = 'turns-wait';
/** Rows that one entry sees to; the next entry goes on. */
export const TURNS_MAX = 256;
/** Players that one look shows, the nearest ones. */
export const NEAR_MAX = 32;
/** A rule's `max` can raise that to this number. */
export const WIDE_NEAR_MAX = 256;
/** A rule's `locates` names at most this many players. */
export const LOCATED_MAX = 40;

/** A player as a look shows them. */
export interface NearPlayer extends Place {
  readonly player: number;
}

export function nearPlayerAt(player: number, place: Place): NearPlayer {
  const { lat, lon } = place;
  return place.up !== undefined && hasHeight(place) ? { player, lat, lon, up: place.up } : { player, lat, lon };
}

/** The players whom the primary has found for a command. */
export interface OtherPlayers {
  /** The players near the caller. */
  readonly near: readonly NearPlayer[];
  /** The players that `locates` has named, if they are in the region. */
  readonly located: readonly NearPlayer[];
  /** Only a command that sets `rewinds` has it. */
  readonly past?: SeenPast;
}

/** A command looks back at most this far. That covers a ping of 300 ms with jitter. */
export const REWIND_MS_MAX = 400;
/** An entry has the past places of at most this many things, the nearest ones. */
export const PAST_THINGS_MAX = 64;

/** Says where a caller's screen showed players and things. */
export interface SeenPast {
  /** The screen was this far behind the entry. */
  readonly agoMs: number;
  /** It leaves out those who were where `near` or `located` has them. */
  readonly players: readonly NearPlayer[];
  /** It leaves out those whose place hasn't been written of late. `key` is JSON. */
  readonly things: readonly (Place & { readonly table: string; readonly key: string })[];
}

/** A row, and who is near it. */
export interface Turn {
  /** The place of its rule among `rules`. */
  readonly rule: number;
  /** The row's key, as JSON. */
  readonly key: string;
  /** The places of these players among `people`, the nearest first. */
  readonly near: readonly number[];
  /** The positions among `people` of the players that `locates` has named. Only `WIDE_TURN` has them. */
  readonly located?: readonly number[];
}

/** Creatures are near the same players mostly: each of these stands here once. */
export interface Turns {
  /** `table.column`. */
  readonly rules: readonly string[];
  readonly people: readonly NearPlayer[];
  readonly turns: readonly Turn[];
}

const PEOPLE_MAX: number = TURNS_MAX * NEAR_MAX;
const WIDE_PEOPLE_MAX: number = TURNS_MAX * (WIDE_NEAR_MAX + LOCATED_MAX);
const personFurtherOn = withHeight(
  object({
    player: integer(1, Number.MAX_SAFE_INTEGER),
    lat: integer(-2 * LAT_MAX, 2 * LAT_MAX),
    lon: integer(-2 * LON_HALF_TURN, 2 * LON_HALF_TURN),
  }),
);
/** Each is written by how far they are from the former one: those near a creature are near each other, which halves the log. */
const peopleUpTo = (max: number): Schema<readonly NearPlayer[]> =>
  inSteps(
    list(personFurtherOn, max),
    (person, former) => shifted(person, -(former?.lat ?? 0), -(former?.lon ?? 0)),
    (step, former) => shifted(step, former?.lat ?? 0, former?.lon ?? 0),
  );
const placesAmong = (people: number, max: number): Schema<readonly number[]> =>
  inSteps(
    list(integer(-people, people), max),
    (place, former = 0) => place - former,
    (step, former = 0) => step + former,
  );

const ruleNames = list(text(1, 256), TURNS_MAX);
const rowOfRule = { rule: integer(0, TURNS_MAX), key: text(1, 65_536) };

export const turn: Shape<Turns, null, never> = shape(
  object({
    rules: ruleNames,
    people: peopleUpTo(PEOPLE_MAX),
    turns: list(object({ ...rowOfRule, near: placesAmong(PEOPLE_MAX, NEAR_MAX) }), TURNS_MAX),
  }),
  nothing,
  [],
);

const wideRow = object({
  ...rowOfRule,
  near: placesAmong(WIDE_PEOPLE_MAX, WIDE_NEAR_MAX),
  located: placesAmong(WIDE_PEOPLE_MAX, LOCATED_MAX),
});

/** Each of its turns must have `located`. */
export const wideTurn: Shape<Turns, null, never> = shape(
  object({ rules: ruleNames, people: peopleUpTo(WIDE_PEOPLE_MAX), turns: list(wideRow, TURNS_MAX) }),
  nothing,
  [],
);

export const otherPlayers: Schema<OtherPlayers> = object({
  near: peopleUpTo(WIDE_NEAR_MAX),
  located: peopleUpTo(LOCATED_MAX),
});

export const seenPast: Schema<SeenPast> = object({
  agoMs: integer(0, REWIND_MS_MAX),
  players: peopleUpTo(WIDE_NEAR_MAX + LOCATED_MAX),
  things: list(
    withHeight(
      object({
        table: text(1, 256),
        key: rowOfRule.key,
        lat: integer(-LAT_MAX, LAT_MAX),
        lon: integer(-LON_HALF_TURN, LON_HALF_TURN),
      }),
    ),
    PAST_THINGS_MAX,
  ),
});

function shifted(person: NearPlayer, north: number, east: number): NearPlayer {
  const flat = { player: person.player, lat: person.lat + north, lon: person.lon + east };
  return person.up === undefined ? flat : { ...flat, up: person.up };
}

/** A list of which each item is written by what it adds to the former one. */
function inSteps<Item>(
  steps: Schema<readonly Item[]>,
  stepTo: (item: Item, former?: Item) => Item,
  itemAt: (step: Item, former?: Item) => Item,
): Schema<readonly Item[]> {
  return {
    form: { kind: 'any', layout: `steps of ${layoutOf(formOf(steps))}`, looks: formOf(steps) },
    parse: (input, path) => steps.parse(input, path),
    encode: (writer, items) =>
      steps.encode(
        writer,
        items.map((item, at) => stepTo(item, items[at - 1])),
      ),
    decode(reader) {
      let former: Item | undefined;
      return steps.decode(reader).map((step) => (former = itemAt(step, former)));
    },
  };
}

/** A row and who is near it, before what several have in common is written once. */
export interface LookedRow {
  readonly at: string;
  readonly key: string;
  readonly near: readonly NearPlayer[];
  readonly located?: readonly NearPlayer[];
}

export function turnsOf(rows: readonly LookedRow[]): Turns {
  const rules = new Map<string, number>();
  const people = new Map<number, number>();
  const seen: NearPlayer[] = [];
  const placeOf = <Key>(known: Map<Key, number>, key: Key): number => {
    const found = known.get(key) ?? known.size;
    known.set(key, found);
    return found;
  };
  const placeAmongPeople = (person: NearPlayer): number => {
    const found = people.get(person.player) ?? seen.length;
    // A player who has passed a row has another place for that row's rule.
    if (seen[found] !== undefined && isSamePlace(seen[found], person)) return found;
    people.set(person.player, seen.length);
    return seen.push(person) - 1;
  };
  const turns = rows.map(({ at, key, near, located }): Turn => {
    const looked = { rule: placeOf(rules, at), key, near: near.map(placeAmongPeople) };
    return located === undefined ? looked : Object.assign(looked, { located: located.map(placeAmongPeople) });
  });
  return { rules: [...rules.keys()], people: seen, turns };
}
