// Keeps one log's copy of the sanctions: bans, mutes, held players, ended sessions and closed calls.
//
// Every log has one, so each rejects what `moderation` has forbidden, even if gateways are cut off. The leader of the
// moderation log sends the changes (`services/sanctions/sanctions-outbox.ts`). `entry-work.ts` checks the list for each player
// command. Gateways get a push for each change, and query for those they missed.
// 1. A later change replaces the earlier sanction, so repeated and late changes do nothing.
// 2. Changes arrive in order, so a log that has one has all earlier ones.
// 3. A realm's own closings and sanctions have no number and other keys, so they never disturb that order.
import { call, feature, push, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import {
  ABOUT_MAX,
  ONLY_HERE,
  playersAfter,
  type Sanction,
  sanctionColumns,
  sanctionKeyOf,
  SANCTIONS,
  SANCTIONS_AT_ONCE,
  sanctionsAfter,
  sanctionsPage,
  sanctionsUpTo,
} from '../wire/staff/sanction-calls.ts';
import { isCoveredBy, isOwnSanction, isReceipt, ofPlayer, ownSanctionsOf } from '../wire/staff/realm-sanctions.ts';
import { isRevised } from '../world/core/revision.ts';
import type { SanctionList } from '../world/core/sanctions.ts';

/** Pushes to player 0 go to the gateways themselves. */
const GATEWAYS = 0;
/** One millisecond of log time has this many change numbers. They're exact in a double until the year 2240. */
const CHANGES_PER_MS = 1_024;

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
        else if (!list.by('player', each.player).some((other) => isCoveredBy(each, other)))
          list.put({ about, ...each });
        if (isOwnSanction(each)) tell(GATEWAYS, 'changed', { list: [each] });
      }
      const news = told.filter(
        (each) => each.change > (list.get(sanctionKeyOf(each))?.change ?? 0) && (each.forgottenAtMs ?? Infinity) > now,
      );
      for (const each of news) list.put({ about: sanctionKeyOf(each), ...each });
      for (const receipt of told.filter(isReceipt))
        for (const own of list.by('player', receipt.player).filter(isOwnSanction))
          if (isCoveredBy(own, receipt)) list.delete(own.about);
      // More changes follow a full page. Gateways then query for all of them.
      if (news.length > 0 && told.length < SANCTIONS_AT_ONCE) tell(GATEWAYS, 'changed', { list: news });
      return { upTo: Math.max(lastChange(list), told.at(-1)?.change ?? 0) };
    }),
  })
  .queriesBy('service', {
    known: call({ returns: sanctionsUpTo }, ({ list }) => ({ upTo: lastChange(list) })),
    closedHere: call({ returns: sanctionsPage }, ({ list }) => ({
      list: list
        .by('change', ONLY_HERE)
        .filter(({ kind }) => kind === 'closed')
        .slice(0, SANCTIONS_AT_ONCE),
    })),
    own: call({ takes: sanctionsAfter, returns: sanctionsPage }, ({ list }, { after }) => ({
      list: ownIn(list).slice(after, after + SANCTIONS_AT_ONCE),
    })),
    ownAbout: call({ takes: ofPlayer, returns: ownSanctionsOf }, ({ list }, { player }) => {
      const rows = list.by('player', player);
      const own = [...rows.filter(isOwnSanction), ...rows.filter(isReceipt).reverse()];
      return { list: own.slice(0, SANCTIONS_AT_ONCE), count: ownIn(list).length };
    }),
    /** The last page begins with one of the log's own sanctions, if there is room. A gateway then asks for all of them. */
    changes: call({ takes: sanctionsAfter, returns: sanctionsPage }, ({ list }, { after }) => {
      const changes = changesAfter(list, after);
      return { list: [...(changes.length + 1 < SANCTIONS_AT_ONCE ? ownIn(list).slice(0, 1) : []), ...changes] };
    }),
    about: call({ takes: playersAfter, returns: sanctionsPage }, ({ list }, { player, after }) => {
      const later = list.by('player', player).filter(({ change }) => change > after);
      return { list: later.toSorted((one, other) => one.change - other.change).slice(0, SANCTIONS_AT_ONCE) };
    }),
  })
  .at('list.forgottenAtMs', ({ list }, { about }) => void list.delete(about));

function ownIn(list: { by(column: 'change', value: number): readonly Sanction[] }): readonly Sanction[] {
  return list.by('change', ONLY_HERE).filter(isOwnSanction);
}

export interface LogsSanctions extends SanctionList {
  /** Lists the bans, mutes and holds that haven't joined the world's record yet. */
  own(): readonly Sanction[];
}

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

/** Returns the number for the next change of `moderation`'s list. */
export function nextChange(list: Parameters<typeof lastChange>[0], nowMs: number): number {
  return Math.max(lastChange(list) + 1, nowMs * CHANGES_PER_MS);
}

export const sanctions: StockFeature<typeof calls> = {
  ...stockFeature(SANCTIONS, calls, ({ list }): LogsSanctions => ({
    own: () => ownIn(list),
    of: (player) => list.by('player', player),
    count: () => list.count,
    countOf: (kind) => list.countBy('kind', kind),
  })),
  isEverywhere: true,
  stockTraits: { personal: { showsNoPlay: true } },
  // Only gateways get its push, so clients need no description of it.
  pushes: {},
};
