// The parts of the feature `seasons`. No table depends on the options, so a publish that changes those converts nothing.
//
// `payouts.ts`, `standings.ts` and `season-staff.ts` write their rules with them.
import type { Capability } from '../../authoring/core/capability.ts';
import type { ItemHoldings } from '../../authoring/goods/item-holdings.ts';
import { lackedBy } from '../../authoring/homes/repaired-events.ts';
import { type ContextOf, event, feature, holdings, itemHoldings, push, t, table } from '../../authoring/index.ts';
import { playerStatus } from '../../authoring/players/player-status.ts';
import { playerRealms } from '../../authoring/travel/player-realms.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import type { Board, Moment } from './board.ts';
import { BOARD, SEASONS_MAX } from './season-news.ts';
import { PRIZE_KINDS_MAX } from './season-options.ts';

const board: Capability<{ readonly rows: Board }, 'linearizable'> = {
  kind: 'capability',
  of: BOARD,
  guarantee: 'linearizable',
  readsTables: true,
  open: (state) => ({ rows: state as Board }),
  look: (state) => ({ rows: state as Board }),
};

const kind = t.text(1, 32).kept;
export const placeColumns = { season: t.int, rank: t.int, player: t.player, points: t.int };
export const goodsColumns = {
  gold: t.int,
  items: t.list(kind, PRIZE_KINDS_MAX),
  stacks: t.list(t.object({ kind, count: t.int }), PRIZE_KINDS_MAX),
};
const prizeColumns = { ...placeColumns, player: t.player.key, season: t.int.key, ...goodsColumns };

/** Without a catalogue, `goods` has only the methods for gold and numbered items. */
// oxlint-disable-next-line typescript/explicit-module-boundary-types -- clients take their types from the inferred one
export function seasonDefinition(hasCatalogue: boolean) {
  return feature('linearizable', {
    board,
    goods: (hasCatalogue ? itemHoldings : holdings) as Capability<ItemHoldings, 'linearizable'>,
    status: playerStatus,
    realms: playerRealms,
    /** The hub has listed the prizes of a season's first `listed` ranks in `owed`, and `earlier` ones before a loss. */
    lists: table({ season: t.int.key, listed: t.int, earlier: t.int, at: t.time }),
    /** These prizes have yet to reach their players' homes. With `isRepeat`, the hub has handed one over before. */
    owed: table({ ...prizeColumns, realm: t.text(32).kept, isRepeat: t.flag }).index({
      line: ['realm', 'season', 'rank'],
    }),
    /** Each realm has its own timer, so a cut delays only its own players. */
    lines: table({ realm: t.text(32).kept.key, at: t.time }),
    /** A player's latest prizes. The row lives with their goods, so no restore can part the two. */
    receipts: table({ player: t.player.key, seasons: t.list(t.int, SEASONS_MAX) }).ownedBy('player'),
    /** These prizes wait for room in a bag. */
    unpaid: table({ ...prizeColumns, since: t.int, at: t.time }).ownedBy('player'),
    /** The keys of each player's latest calls of `award`. */
    awarded: table({ player: t.player.key, key: t.text(1, 100).kept.key, earnedAt: t.int, forgottenAt: t.time }).index({
      byAge: ['player', 'earnedAt'],
    }),
    placed: event({ ...placeColumns, lackedBy }),
    paid: push({ season: t.int, rank: t.int, ...goodsColumns }),
  });
}

/** Timers and staff calls have no calling player. */
export type SeasonState = Omit<ContextOf<ReturnType<typeof seasonDefinition>>, 'player'>;

export function momentOf({ now }: Pick<SeasonState, 'now'>): Moment {
  return { here: reach.log as EntryContext['here'], nowMs: now };
}
