// Names: what a player is called in the world, claimed once for all regions together.
//
// Players ask. Promise: linearizable, since two regions that both grant a name have no merge.
// Invariant: one name per player, hence no more names than players; no name is granted that could be taken for
// another's (`names/name-forms`). A last-writer-wins register would grant a name twice.
// Another rule for what is a name, or for what looks alike, needs another version: logs are replayed by theirs.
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
} from '../../authoring/index.ts';
import { SegmentedMap } from '../../base/segmented-map.ts';
import { atOnce } from '../../base/slices.ts';
import { shape } from '../../wire/call-shape.ts';
import { text } from '../../wire/schema.ts';
import { FOUND_MAX } from './accounts.ts';
import { NAMED_MAX } from '../../wire/player-sets.ts';
import { type Counting, eachInSlices, overFrozen, tableNamed, withCountedAudit, type WithTables } from '../counting.ts';
import type { Names1 } from '../former/names-1.ts';
import { formsOf, isSpelledAlike, namesAlike } from '../names/name-forms.ts';
import { NAME_BYTES_MAX, worldName } from '../names/world-name.ts';

/** By whatever rule it was granted. */
const name = t.text(1, NAME_BYTES_MAX);
export const named = { name: column(worldName, { kept: text(0, NAME_BYTES_MAX) }) };
export const player = { player: t.player };
const owner = { player: t.player.optional };
const called = { name: name.optional };
/** Each name is spelled as nobody else's, so that the counts are the same. */
const counts = { names: t.int, spellings: t.int };
/** By staff; `null` for a name that was freed. `order`: of two changes, the later one has the greater number. */
export const nameChange = { name: name.optional, order: t.int };

/** As gateways and dashboards ask it. */
export const nameOf = shape(schemaOf(player), schemaOf(called), []);
export const ownerOfName = shape(schemaOf(named), schemaOf(owner), []);
export const nameCounts = schemaOf(counts);

/** Of names and of what staff do there. */
export const claimed = feature('linearizable', {
  /** As they were spelled when they were claimed. Several may look alike, if they were granted by an earlier rule. */
  claims: table({ player: t.player.key, ...named }).foundBy({ form: (claim) => formsOf(claim.name) }),
});

const calls = claimed
  .savedAs(2, { claims: { name: 'names', ordered: [] } })
  .commands({
    /** Players who claim their own name again keep it as it is spelled. */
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
    /** Players whose names look like this one, and those with these numbers. */
    find: call(
      {
        takes: { name: named.name.optional, players: t.list(t.player, FOUND_MAX) },
        returns: t.list(t.object({ ...player, name }), 2 * FOUND_MAX),
      },
      ({ claims }, { name, players }) => [
        ...(name === null ? [] : namesAlike(claims, name).slice(0, FOUND_MAX)),
        ...players.flatMap((each) => claims.get(each) ?? []),
      ],
    ),
    /** The players with these names, each as it was asked: letters may differ in case, and nothing else. */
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
    /** Out of the names themselves, not of the index by which they are granted. */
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

/** What features of the same log find in the state of `names`. */
export interface Names {
  nameOf(player: number): string | undefined;
}

const today = stockFeature('names', calls, ({ claims }): Names => ({ nameOf: (player) => claims.get(player)?.name }));

export const names: StockFeature<typeof calls> = {
  ...withCountedAudit(today, (state: WithTables) =>
    overFrozen(tableNamed<{ name: string }>(state, 'names'), countNames),
  ),
  migrate: {
    // Names that are the same by now stay with all who have them.
    1: (former: Names1) => {
      const state = today.create(new Map());
      for (const claim of former.claims()) {
        state.tables[0]?.insert(claim);
        // Nothing is undone here, and there may be more names than a call can change.
        state.undoLog.commit();
      }
      return state;
    },
  },
};
