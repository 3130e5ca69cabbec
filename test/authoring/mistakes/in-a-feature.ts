// Mistakes in a feature, each with what the compiler says. `npm run mistakes` writes the lines with //!.
import { event, feature, holdings, push, reject, t, table, takes, world } from 'bluemarble';

const lots = table({ lot: t.id, title: t.text(40), seller: t.player.index, gold: t.int, endsAt: t.time });

export const auction = feature('linearizable', { lots, outbid: push({ lot: t.int, gold: t.int }) }).commands({
  // A new row lacks a column.
  open: ({ lots, player, now }) => lots.insert({ title: 'a rope', seller: player, endsAt: now }),
  //! Property 'gold' is missing in type '{ title: string; seller: number; endsAt: number; }' but required in type '{ endsAt: number; gold: number; seller: number; title: string; }'.

  // Rows are looked up by a column without an index.
  find: ({ lots }) => lots.by('title', 'a rope'),
  //! Argument of type '"title"' is not assignable to parameter of type '"endsAt" | "seller"'.

  // A call waits for something.
  wait: async ({ lots }) => lots.count,
  //! Type 'Promise<number>' is not assignable to type 'Answer'.
  //!   Type 'Promise<number>' is not assignable to type 'object & NoPromise'.
  //!     Type 'Promise<number>' is not assignable to type 'NoPromise'.
  //!       Types of property 'then' are incompatible.
  //!         Type '<TResult1 = number, TResult2 = never>(onfulfilled?: ((value: number) => TResult1 | PromiseLike<TResult1>) | null | undefined, onrejected?: ((reason: any) => TResult2 | PromiseLike<...>) | null | undefined) => Promise<...>' is not assignable to type '"a call can't wait: every copy must come to the same result at once"'.

  // A push is not described.
  shout: ({ player, tell }) => tell(player, 'outbit', { lot: 1, gold: 5 }),
  //! Argument of type '"outbit"' is not assignable to parameter of type '"outbid"'.

  // A push lacks a value.
  whisper: ({ player, tell }) => tell(player, 'outbid', { lot: 1 }),
  //! Property 'gold' is missing in type '{ lot: number; }' but required in type '{ lot: number; gold: number; }'.

  // A refusal has a reason that the world itself uses.
  refuse: () => reject('bad-arguments'),
  //! Argument of type '"bad-arguments"' is not assignable to parameter of type '"the world itself refuses with \"bad-arguments\": choose another word"'.

  // A command uses a part that the feature does not have.
  pay: ({ holdings, player }) => holdings.hold(player, { gold: 5 }),
  //! Property 'holdings' does not exist on type '{ readonly now: number; readonly random: Chance; readonly tell: Tell<{ outbid: { lot: number; gold: number; }; }>; readonly send: Send<{}>; readonly order: number; readonly here: Surroundings; readonly trySend: TrySend<...>; readonly player: number; readonly lots: Rows<...>; }'.

  // An argument is no column.
  typed: takes({ title: String }, () => null),
  //! Type 'StringConstructor' is not assignable to type 'AnyColumn'.
  //!   Type 'StringConstructor' is missing the following properties from type 'Column<unknown, Trait>': '~column', '~standard', key, index, and 11 more.
});

export const looked = feature('linearizable', { lots }).queries({
  // A query writes.
  clear: ({ lots }) => lots.delete(1),
  //! This expression is not callable.
  //!   Type 'Impossible<"a query only reads: make it a command">' has no call signatures.
});

// Work at a column that is no time.
auction.at('lots.gold', () => {});
//! Argument of type '"lots.gold"' is not assignable to parameter of type '"lots.endsAt"'.

// A table has no key.
export const keyless = table({ title: t.text(40) });
//! Argument of type '{ title: Column<string, never>; }' is not assignable to parameter of type '"a table needs a key: write .key behind a column, or t.id for a number that counts up"'.

// A part has a name that every call has already.
export const named = feature('linearizable', { now: lots });
//! Type 'Table<{ lot: number; title: string; seller: number; gold: number; endsAt: number; }, "lot", never, "endsAt" | "seller", "auto:lot" | "time:endsAt">' is not assignable to type '"\"now\" means something else in every call: give it another name"'.

// A regional feature holds gold.
export const near = feature('regional', { holdings });
//! Type 'HoldingsPart' is not assignable to type '"holdings is linearizable: a regional feature is in another log, and can't change it in one step"'.

// Copies that change apart count a key up.
export const apart = feature('convergent', { lots });
//! Type 'Table<{ lot: number; title: string; seller: number; gold: number; endsAt: number; }, "lot", never, "endsAt" | "seller", "auto:lot" | "time:endsAt">' is not assignable to type '"copies of a convergent feature change apart, so none can count \"lot\" up: choose a key that players bring"'.

// Nothing keeps this guarantee yet.
export const brief = feature('ephemeral', { lots });
//! Argument of type '"ephemeral"' is not assignable to parameter of type '"only positions are ephemeral so far: choose regional for what a region may forget"'.

const counts = table({ player: t.player.key, name: t.text(20), count: t.counter, until: t.time });
export const counted = feature('tunable', { counts }).commands({
  // Two copies can insert the same key.
  begin: ({ counts, player, now }) => counts.insert({ player, name: 'ann', until: now }),
  //! This expression is not callable.
  //!   Type 'Impossible<"two copies can insert the same key at once: write put">' has no call signatures.

  // A row that counts is deleted.
  end: ({ counts, player }) => counts.delete(player),
  //! This expression is not callable.
  //!   Type 'Impossible<"a row with counters stays: a count from another copy would bring it back">' has no call signatures.
});

// Copies that change apart do something at a time.
counted.at('counts.until', () => {});
//! Argument of type '"counts.until"' is not assignable to parameter of type '"copies that change apart have no time in common"'.

// Copies that change apart get another name.
counted.was('tallies');
//! Argument of type '"tallies"' is not assignable to parameter of type '"copies that change apart find a feature by its name alone"'.

// A name shall be unique among copies that change apart.
export const unique = feature('convergent', { names: table({ player: t.player.key, name: t.text(20).unique }) });
//! Type 'Table<{ player: number; name: string; }, "player", never, "name", "unique:name">' is not assignable to type '"copies of a convergent feature change apart, so none can guarantee that \"name\" is unique"'.

// Copies that change apart send an event.
export const sending = feature('convergent', { shot: event({ gold: t.int }) });
//! Type 'Event<{ gold: number; }>' is not assignable to type '"a convergent feature has no log that could send events"'.

// A feature reads the tables of another log.
export const reading = feature('regional', { looked });
//! Type 'Feature<"linearizable", { lots: Table<{ lot: number; title: string; seller: number; gold: number; endsAt: number; }, "lot", never, "endsAt" | "seller", "auto:lot" | "time:endsAt">; }, None, None & ..., unknown>' is not assignable to type '"looked is linearizable: a regional feature is in another log, and can't read it. Send an event"'.

// Copies that change apart take an event.
feature('convergent', {}).on(feature('regional', { shot: event({ gold: t.int }) }), 'shot', () => {});
//! Argument of type 'Feature<"regional", { shot: Event<{ gold: number; }>; }, None, None, unknown>' is not assignable to parameter of type '"only linearizable and regional features have a log that takes events"'.

// A world has something that is no feature.
export default world({ lots });
//! Type 'Table<{ lot: number; title: string; seller: number; gold: number; endsAt: number; }, "lot", never, "endsAt" | "seller", "auto:lot" | "time:endsAt">' is missing the following properties from type 'SomeFeature': guarantee, parts, '~plan'
