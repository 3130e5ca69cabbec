// The API level of a studio's code: which corrections of this package apply to it.
//
// Kept code imports the running package, so a replay would decide old entries by today's corrections. To prevent that, kept
// code has a level, which is part of its digest. `feature()` notes the level while the code loads. A correction that changes
// what a call answers or stores asks `supports` first.

/** Code that was kept before 0.2.0 has this level. Stock features have it too. */
export const FIRST_API_LEVEL = 1;
/** New code loads at this level, and keeps it unless it names another. A named level is in the source, and so in the digest. */
export const API_LEVEL: number = 2;
/** The highest level that this release can run. */
export const NEWEST_API_LEVEL = 4;
/** The highest level of 0.3.0. Every machine that can run beside this release has it. */
export const ASSURED_API_LEVEL = 3;

/** Each behaviour that depends on the level, with the first level that has it. Never change a released number. */
export const FIRST_LEVELS = {
  /** Corrects how tables treat keys, `null` and counters. */
  'corrected-tables': 2,
  /** Tables have indexes over several columns. */
  'compound-indexes': 2,
  /** Tables have `rank` and `top`. */
  ranks: 2,
  /** Values and hidden state follow each rename. */
  renames: 2,
  /** Other features may read a feature's parts. */
  'lent-parts': 2,
  /** A part may have the name `__proto__`. */
  'any-part-name': 2,
  /** The log records which feature holds which goods. */
  'held-goods': 2,
  /** A rule is rejected if it takes the goods of a restricted player. */
  'restricted-owners': 2,
  /** Events carry their fields by name. */
  'named-event-fields': 2,
  /** Several features may take one event, and regions may take the events of groups. */
  'event-routes': 2,
  /** An event handler may declare `spends`. */
  'spending-events': 2,
  /** The log keeps an event whose handler finds an outbox full. */
  'kept-events': 2,
  /** Features send requests to each other. */
  requests: 2,
  /** Regional features have `joined` and `left`. */
  'regional-visits': 2,
  /** Rules have `locates` and `max`, and commands have `sees`. */
  'other-players': 2,
  /** Rules that look around go on seeing a player who has left the world. */
  'sees-quitters': 2,
  /** A feature without places may call `isNear` and `standsAt`. */
  nearness: 2,
  /** A world file may choose and retire stock features. */
  'stock-options': 2,
  /** Rules have `maps.isFree`. */
  'free-tiles': 3,
  /** `together` and `partOf` join maps. With `perZone` too, a rule that uses the tiles of unjoined maps is a finding. */
  'joined-maps': 4,
  /** Maps may have channels. */
  channels: 4,
  /** A world with maps can have several realms. */
  realms: 4,
  /** Refuses a map whose tiles or objects may block beyond its layer of walls. */
  'certain-walls': 3,
  /** Maps may have thin walls, fences and one-way tiles. */
  'tile-edges': 4,
  /** Rules have rays, dashes, shoves and boosts, and commands have `rewinds`. */
  action: 4,
  /** `.met` takes unseen rows and short distances, and its rule gets the player. */
  'close-meetings': 3,
  /** Refuses a second `.at` for a column, which would never run. */
  'one-timer-rule': 3,
  /** A feature declares that it needs positions. */
  positions: 3,
  /** A regional query has `isNear` and `standsAt`. */
  'placed-queries': 4,
  /** `shard add` judges rules by their `spends` alone, and doesn't read their source. */
  'declared-spends': 3,
  /** An event handler that needs no goods may declare an empty `spends`, without a player. */
  'empty-spends': 3,
  /** A log treats a hand-written `advance` alike, however many parameters it names. */
  'uniform-advance': 3,
  /**
   * In `simulate`, placed players get a real world's sight, region edges, quitting and refusals.
   * An error in `joined` or `left` fails the test.
   */
  'faithful-tests': 3,
  /** Refuses convergent columns that allow more than they can hold, and `add` for a row that `t.id` hasn't numbered. */
  'strict-tables': 3,
  /** A rule can't read the goods of a player on another shard, even those that it has just given. */
  'strict-absent-goods': 3,
  /** A finding throws in `dev` and in tests. A divided log rejects a rule whose true answer it can't know. */
  findings: 3,
  /** A rule gets no spare steps when its budget ends. */
  'firm-budgets': 3,
  /** A rule may declare its `steps`. */
  'declared-steps': 4,
  /** Code sees nothing of its machine, and a test's random numbers don't depend on the engine. */
  'sealed-code': 4,
  /** Rules have `tellNear`, and a feature may have a pose. */
  nearby: 4,
  /** Features may have `t.decimal`. */
  decimals: 4,
  /** Arguments of the right types that break a limit give the outcome `rejected`, and the client doesn't throw. */
  'limit-outcomes': 4,
  /** Features may have tile layers. */
  layers: 3,
  /** A feature can't release the locks of another feature. */
  'own-locks': 3,
  /** A world file limits trade, gifts need consent, senders share a player's letterbox, and features have `.endOffers`. */
  'guarded-trade': 4,
  /** Tables and event handlers may name an owner. */
  owners: 3,
  /** Rules may have `perRealm`. A feature with owned tables records the goods that it holds in their owners' slots. */
  'realm-lists': 4,
  /** Rows and players may be shown only to some groups. */
  audiences: 3,
  /** Rows may own goods, regions order them, rules have `move` and `try`, and kinds may be untradeable. */
  bags: 3,
  /** The orders and the cost of a regional rule happen together, and its player waits for them. Costs may demand kinds. */
  'joined-orders': 4,
  /** Refuses goods and costs that would count as nothing, and orders that a rule takes for refusals. */
  'checked-goods': 4,
  /** A bag may have an owner or an heir. A file or a publish is refused if goods could lose their row without one. */
  'bag-heirs': 4,
  /** A difference in the twin test refuses `shard add`, `region zone split` and `publish`. */
  'binding-twin': 3,
  /** `publish` runs the project's `test` script, whichever runner it names. */
  'own-test-script': 4,
  /** A saga's idempotency keys have its start, so they differ from those of a lost saga with its number. */
  'unique-saga-keys': 3,
  /** `up --shards` adds no shards while a machine can't be reached. */
  'seen-machines': 3,
  /** `/v1/status` shows the messages of failed rules only to supervisors. */
  'private-messages': 3,
  /** A character's session ends with its account's. */
  'joint-sessions': 3,
  /** A world may have the option `email`. */
  'email-log-ins': 4,
  /** The code runs only in logs that have revision 2, so its behaviours needn't ask `isRevised`. */
  'revision-2': 4,
} as const;

/** Whether code at this level has the behaviour. Without a level, it has none. */
export function supports(
  code: { readonly apiLevel?: number | undefined } | undefined,
  behaviour: keyof typeof FIRST_LEVELS,
): boolean {
  const level = code?.apiLevel ?? FIRST_API_LEVEL;
  return level > FIRST_API_LEVEL || level >= FIRST_LEVELS[behaviour];
}

/** Returns whether any feature was written at an API level that has the behaviour. */
export function authoredWith(
  features: readonly { readonly name: string; readonly authoredLevel?: number }[],
  behaviour: keyof typeof FIRST_LEVELS,
): boolean {
  return features.some(({ authoredLevel: apiLevel = API_LEVEL }) => supports({ apiLevel }, behaviour));
}

/** From this level on, a world file must name its level to get it. */
export const NAMED_API_LEVEL = 3;

let levelOfLoad = API_LEVEL;
let tooNewOfLoad: Set<string> | undefined;

/** The level of the code that is loading now. Don't call it from a rule: use the level that the feature noted. */
export function loadingApiLevel(): number {
  return levelOfLoad;
}

/**
 * Notes that the loading code uses something that releases before this level lack, so `publish` and `up` wait for them.
 * It doesn't throw, because a node reads a file at level 1 to find its digest.
 */
export function needApiLevel(level: number, what: string): void {
  if (level > ASSURED_API_LEVEL) tooNewOfLoad?.add(what);
}

/** Runs `load`, so that each feature that it makes has this level. */
export function atApiLevel<Loaded>(level: number, load: () => Loaded): Loaded {
  const leave = enterApiLevel(level);
  try {
    return load();
  } finally {
    leave();
  }
}

/**
 * As `atApiLevel`, for a load that takes several turns. Call the result when the load has ended. `tooNew` collects the
 * notes of `needApiLevel`.
 */
export function enterApiLevel(level: number, tooNew?: Set<string>): () => void {
  const before = [levelOfLoad, tooNewOfLoad] as const;
  [levelOfLoad, tooNewOfLoad] = [level, tooNew];
  return () => void ([levelOfLoad, tooNewOfLoad] = before);
}
