// Mistakes with things that stand somewhere, each with what the compiler says. `npm run mistakes` writes the lines with //!.
import { feature, t, table, takes } from 'bluemarble';

const herbs = table({ id: t.id, place: t.place, kind: t.text(32).seen, until: t.time });

export const woods = feature('regional', { herbs })
  .commands({
    // A call looks around.
    look: ({ herbs, near }) => herbs.all().map(({ place }) => near(place, 40)),
    //! This expression is not callable.
    //!   Type 'Impossible<"say behind the rule how far it looks: { sees: 40 }. For the caller alone, ask isNear(place, metres)">' has no call signatures.

    // A place lacks its longitude.
    plant: ({ herbs, now }) => herbs.insert({ place: { lat: 5 }, kind: 'sage', until: now }),
    //! Property 'lon' is missing in type '{ lat: number; }' but required in type 'Spot'.
  })
  .queries({
    // A query finds rows by place.
    close: takes({ place: t.place }, ({ herbs }, { place }) => herbs.near(place, 30)),
    //! This expression is not callable.
    //!   Type 'Impossible<"only commands find rows by place, in a table with a column t.place">' has no call signatures.
  });

// A rule looks around without saying how far.
woods.at('herbs.until', ({ near }, { place }) => void near(place, 40));
//! This expression is not callable.
//!   Type 'Impossible<"say behind the rule how far it looks: { sees: 40 }. For the caller alone, ask isNear(place, metres)">' has no call signatures.

// Players are to come near a column that is no place.
woods.met('herbs.kind', 30, () => {});
//! Argument of type '"herbs.kind"' is not assignable to parameter of type '"herbs.place"'.

// Players see rows of a feature that has no region.
export const everywhere = feature('linearizable', { herbs });
//! Type 'Table<{ id: number; place: Spot; kind: string; until: number; }, "id", never, "until", "auto:id" | "place:place" | "seen:kind" | "time:until">' is not assignable to type '"players see \"kind\" where they stand, in a region: make the feature regional"'.

const flags = table({ name: t.text(9).key, place: t.place.seen });
// The same, where copies change apart.
export const apart = feature('convergent', { flags });
//! Type 'Table<{ name: string; place: Spot; }, "name", never, never, "place:place" | "seen:place">' is not assignable to type '"players see \"place\" where they stand, in a region: make the feature regional"'.

// Players come near something that has no region.
feature('linearizable', { pits: table({ id: t.id, place: t.place }) }).met('pits.place', 30, () => {});
//! Argument of type '"pits.place"' is not assignable to parameter of type '"players stand in regions: make the feature regional"'.
