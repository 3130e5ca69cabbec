// Names: each player claims one name, which is valid in all regions.
//
// Players call it. Guarantee: linearizable, because two regions that grant the same name can't merge. A
// last-writer-wins register would grant a name twice.
// 1. A player has one name, so there are no more names than players.
// 2. No name is granted that looks like another player's (`names/name-forms`).
// A new rule for valid names or lookalikes needs a new version, because logs replay with their own version.
import { firstWithin } from '../base/reached-limits.ts';
import {
  call,
  column,
  feature,
  reject,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { SegmentedMap } from '../base/segmented-map.ts';
import { atOnce } from '../base/slices.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { text } from '../wire/schema.ts';
import { FOUND_MAX } from './accounts.ts';
import { NAMED_MAX } from '../wire/player-sets.ts';
import {
  type Counting,
  eachInSlices,
  overFrozen,
  tableNamed,
  withCountedAudit,
  type WithTables,
} from '../world/core/counting.ts';
import { formsOf, isSpelledAlike, namesAlike } from '../world/names/name-forms.ts';
import { NAME_BYTES_MAX, worldName } from '../world/names/world-name.ts';
import { keyedRow, PLAYER_MARK, TEXT_MARK } from '../world/hooks/personal-rules.ts';

/** Accepts a name that any version's rule has granted. */
const name = t.text(1, NAME_BYTES_MAX);
export const named = { name: column(worldName, { kept: text(0, NAME_BYTES_MAX) }) };
export const player = { player: t.player };
const owner = { player: t.player.optional };
const called = { name: name.optional };
const sought = { name: named.name.optional, players: t.list(t.player, FOUND_MAX) };
const foundClaims = t.list(t.object({ ...player, name }), 2 * FOUND_MAX);
/** No two names have the same spelling, so both counts must be equal. */
const counts = { names: t.int, spellings: t.int };
/** Describes a change by staff. `name` is `null` if it was freed. A later change has a higher `order`. */
export const nameChange = { name: name.optional, order: t.int };

/** Gateways and dashboards call with these shapes. */
export const nameOf = shape(schemaOf(player), schemaOf(called), []);
export const findNames = shape(schemaOf(sought), foundClaims['~column'].schema, []);
export const ownerOfName = shape(schemaOf(named), schemaOf(owner), []);
export const nameCounts = schemaOf(counts);

/** `names` and `names-staff` share these parts. */
export const namesDefinition = feature('linearizable', {
  /** Names keep the spelling of their claim. Several may look alike if an earlier rule granted them. */
  claims: table({ player: t.player.key, ...named }).foundBy({ form: (claim) => formsOf(claim.name) }),
});

const calls = namesDefinition
  .savedAs(2, { claims: { name: 'names', ordered: [] } })
  .commands({
    /** Players who claim their own name again keep its original spelling. */
    claim: call(
      { takes: named, returns: { name }, refuses: ['name-taken', 'has-a-name'] },
      ({ claims, player }, { name }) => {
        const [own, alike] = [claims.get(player), namesAlike(claims, name)];
        if (own !== undefined && alike.some((claim) => claim.player === player)) return own;
        if (alike.length > 0) return reject('name-taken');
        return own === undefined ? claims.insert({ player, name }) : reject('has-a-name');
      },
    ),
    release: call({ refuses: ['no-name'] }, ({ claims, player }) => {
      if (!claims.delete(player)) return reject('no-name');
    }),
  })
  .queries({
    owner: call({ takes: named, returns: owner }, ({ claims }, { name }) => {
      const alike = namesAlike(claims, name);
      const found = alike.find((claim) => isSpelledAlike(claim.name, name)) ?? alike[0];
      return { player: found?.player ?? null };
    }),
    of: call({ takes: player, returns: called }, ({ claims }, { player }) => ({
      name: claims.get(player)?.name ?? null,
    })),
  })
  .queriesBy('operator', {
    /** Finds the players whose names look like this one, and the players with these numbers. */
    find: call({ takes: sought, returns: foundClaims }, ({ claims }, { name, players }) => [
      ...(name === null ? [] : firstWithin(namesAlike(claims, name), FOUND_MAX, 'listed-rows', 'names')),
      ...players.flatMap((each) => claims.get(each) ?? []),
    ]),
    /** Finds the players with these names, and returns each name as given. Only letter case may differ. */
    named: call(
      {
        takes: { names: t.list(t.text(NAME_BYTES_MAX), NAMED_MAX) },
        returns: t.list(t.object({ ...player, name }), NAMED_MAX),
      },
      ({ claims }, { names: asked }) =>
        asked.flatMap((text) =>
          namesAlike(claims, text)
            .filter((claim) => isSpelledAlike(claim.name, text))
            .slice(0, 1)
            .map((claim) => ({ player: claim.player, name: text })),
        ),
    ),
    /** Counts the names themselves, not the index that guards new claims. */
    audit: call({ returns: counts }, ({ claims }) => atOnce(countNames(claims.oldest(claims.count)))),
  });

function* countNames(claims: Iterable<{ readonly name: string }>): Counting<{ names: number; spellings: number }> {
  const spellings = new SegmentedMap<string, true>();
  let all = 0;
  yield* eachInSlices(claims, (claim) => {
    all += 1;
    spellings.set(claim.name, true);
  });
  return { names: all, spellings: spellings.size };
}

/** Features in the same log can use this part of the state of `names`. */
export interface Names {
  nameOf(player: number): string | undefined;
}

const made = stockFeature('names', calls, ({ claims }): Names => ({
  nameOf: (player) => claims.get(player)?.name,
}));

export const names: StockFeature<typeof calls> = {
  ...withCountedAudit(made, (state: WithTables) =>
    overFrozen(tableNamed<{ name: string }>(state, 'names'), countNames),
  ),
  stockTraits: {
    personal: {
      tables: { names: { marks: {}, written: { key: 'player', marks: { player: PLAYER_MARK, name: TEXT_MARK } } } },
      rowsOf: (player, _state, tables) => keyedRow(tables.get('names'), player, () => null),
    },
  },
};
