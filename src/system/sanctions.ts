// Keeps one log's copy of the sanctions: bans, mutes, held players, ended sessions and closed calls.
//
// Every log has one, so each rejects what `moderation` has forbidden, even if gateways are cut off. The leader of the
// moderation log sends the changes (`services/sanctions/sanctions-outbox.ts`). `entry-work.ts` checks the list for each player
// command. Gateways get a push for each change, and query for those they missed.
// 1. A later change replaces the earlier sanction, so repeated and late changes do nothing.
// 2. Changes arrive in order, so a log that has one has all earlier ones.
// 3. A realm's own closings have no number and other keys, so they never disturb that order.
import { call, feature, push, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import {
  ABOUT_MAX,
  ONLY_HERE,
  playersAfter,
  sanctionColumns,
  sanctionKeyOf,
  SANCTIONS,
  SANCTIONS_AT_ONCE,
  sanctionsAfter,
  sanctionsPage,
  sanctionsUpTo,
} from '../wire/staff/sanction-calls.ts';
import { isRevised } from '../world/core/revision.ts';
import type { SanctionList } from '../world/core/sanctions.ts';

/** Pushes to player 0 go to the gateways themselves. */
const GATEWAYS = 0;

const calls = feature('linearizable', {
  list: table({
    about: t.text(1, ABOUT_MAX).key,
    ...sanctionColumns,
    kind: sanctionColumns.kind.index,
    player: sanctionColumns.player.index,
    change: sanctionColumns.change.index,
  }),
  changed: push(sanctionsPage),
})
  .commandsBy('service', {
    learn: call({ takes: sanctionsPage, returns: sanctionsUpTo }, ({ list, now, tell, here }, { list: told }) => {
      for (const each of told.filter(({ change }) => change === ONLY_HERE && isRevised(here, 'realm-closings'))) {
        const about = `here ${sanctionKeyOf(each)}`;
        if (each.untilMs === 0) list.delete(about);
        else list.put({ about, ...each });
      }
      const news = told.filter(
        (each) => each.change > (list.get(sanctionKeyOf(each))?.change ?? 0) && (each.forgottenAtMs ?? Infinity) > now,
      );
      for (const each of news) list.put({ about: sanctionKeyOf(each), ...each });
      // More changes follow a full page. Gateways then query for all of them.
      if (news.length > 0 && told.length < SANCTIONS_AT_ONCE) tell(GATEWAYS, 'changed', { list: news });
      return { upTo: Math.max(lastChange(list), told.at(-1)?.change ?? 0) };
    }),
  })
  .queriesBy('service', {
    known: call({ returns: sanctionsUpTo }, ({ list }) => ({ upTo: lastChange(list) })),
    closedHere: call({ returns: sanctionsPage }, ({ list }) => ({
      list: list.by('change', ONLY_HERE).slice(0, SANCTIONS_AT_ONCE),
    })),
    changes: call({ takes: sanctionsAfter, returns: sanctionsPage }, ({ list }, { after }) => ({
      list: changesAfter(list, after),
    })),
    about: call({ takes: playersAfter, returns: sanctionsPage }, ({ list }, { player, after }) => {
      const later = list.by('player', player).filter(({ change }) => change > after);
      return { list: later.toSorted((one, other) => one.change - other.change).slice(0, SANCTIONS_AT_ONCE) };
    }),
  })
  .at('list.forgottenAtMs', ({ list }, { about }) => void list.delete(about));

interface Changes<Row> {
  range(
    column: 'change',
    bounds: { readonly from?: number; readonly max: number; readonly descending?: boolean },
  ): readonly Row[];
}

/** Returns a page of the changes after `after`. `moderation` uses it too. */
export function changesAfter<Row>(list: Changes<Row>, after: number): readonly Row[] {
  return list.range('change', { from: after + 1, max: SANCTIONS_AT_ONCE });
}

export function lastChange(list: Changes<{ readonly change: number }>): number {
  return list.range('change', { max: 1, descending: true })[0]?.change ?? 0;
}

export const sanctions: StockFeature<typeof calls> = {
  ...stockFeature(SANCTIONS, calls, ({ list }): SanctionList => ({
    of: (player) => list.by('player', player),
    count: () => list.count,
    countOf: (kind) => list.countBy('kind', kind),
  })),
  isEverywhere: true,
  stockTraits: { personal: { showsNoPlay: true } },
  // Only gateways get its push, so clients need no description of it.
  pushes: {},
};
