// Answers `$personal` and `$played` at the store: one list of all features that have data of players, and their rows.
//
// `states.ts` asks here. An export reads the pages, and an erasure sends `$erase` to each listed feature.
// The first page has only the list. Each later page has one feature, so a read waits only for that feature's updates.
import { done, InvalidInputError } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import type { QueryEnvelope } from '../../wire/calls/command.ts';
import { MOTION_PLAYER_MAX } from '../../wire/space/motion.ts';
import {
  FIND_PERSONAL,
  findPersonal,
  type PersonalPage,
  type PersonalPlace,
  type PersonalRow,
} from '../../wire/personal.ts';
import { FIND_PLAYED, findPlayed } from '../../wire/accounts/played.ts';
import type { QueryContext } from '../core/feature.ts';
import { pageOf } from '../personal/pages.ts';
import { argsOf, mayAsk, refusal, valueReply } from '../core/replies.ts';
import type { Holding } from './holdings.ts';

type Asked = Pick<QueryEnvelope, 'player' | 'call' | 'args'>;
type Moment = Required<Pick<QueryContext, 'nowMs' | 'order'>>;

/** A feature may read all its rows for each guest, so a page asks about few. */
const GUESTS_PER_PAGE = 25;
/** No player gets this number. */
const NOBODY = MOTION_PLAYER_MAX + 1;

/** Whether this file answers the call. */
export function isAboutPlayers(call: string): boolean {
  return call === FIND_PERSONAL || call === FIND_PLAYED;
}

/** Returns the name of the feature whose rows the query wants; it's empty for the first page. */
export function featureAsked({ call, args: bytes }: Asked): string {
  const args = call === FIND_PLAYED ? argsOf(findPlayed.args, bytes) : argsOf(findPersonal.args, bytes);
  return args instanceof InvalidInputError ? '' : (args.from?.of ?? '');
}

/** `all` includes the removed features. Throws if a feature's own `rows` does. */
export function mergedReply(query: Asked, all: readonly Holding[], { order, nowMs }: Moment): Uint8Array {
  if (!mayAsk('service', query.player > 0)) return refusal('not-allowed', order);
  if (query.call === FIND_PLAYED) return playedReply(query, all, { order, nowMs });
  const args = argsOf(findPersonal.args, query.args);
  if (args instanceof InvalidInputError) return refusal('invalid-input', order, args.message);
  const { from, player } = args;
  const { features, holder, next } = placeAmong(all, from);
  const reply = (page: PersonalPage): Uint8Array => valueReply(findPersonal.value, done(page), order);
  if (from === null) return reply({ rows: [], next, features });
  const rows = holder === undefined ? [] : rowsOf(holder, { player: playerId(player), nowMs, order });
  const page = pageOf(rows, from.after);
  return reply({ rows: page.rows, next: page.next === null ? next : { of: from.of, after: page.next } });
}

function playedReply(query: Asked, all: readonly Holding[], moment: Moment): Uint8Array {
  const args = argsOf(findPlayed.args, query.args);
  if (args instanceof InvalidInputError) return refusal('invalid-input', moment.order, args.message);
  const { from, guests } = args;
  const { holder, next } = placeAmong(all, from);
  if (holder === undefined) return valueReply(findPlayed.value, done({ played: [], next }), moment.order);
  const begin = Number(from?.after ?? 0);
  const end = begin + GUESTS_PER_PAGE;
  const textOf = (player: number): string =>
    JSON.stringify(rowsOf(holder, { ...moment, player: playerId(player) }).map(({ row }) => row));
  // Some features give everybody a row with empty values, which shows no play.
  const empty = textOf(NOBODY);
  const played = guests.slice(begin, end).filter((guest) => textOf(guest) !== empty);
  const page = { played, next: end < guests.length ? { of: holder.feature.name, after: end } : next };
  return valueReply(findPlayed.value, done(page), moment.order);
}

/** Returns the features that have data of players, the one at this place, and the place of the next one. */
function placeAmong(all: readonly Holding[], from: PersonalPlace | null) {
  const holders = all.filter(({ feature }) => Object.hasOwn(feature.queries, FIND_PERSONAL));
  // Copies may hold their features in another order, and any copy may get the next page.
  const features = holders.map(({ feature }) => feature.name).toSorted();
  const following = features.find((name) => name > (from?.of ?? ''));
  const next = following === undefined ? null : { of: following, after: null };
  return { features, holder: holders.find(({ feature }) => feature.name === from?.of), next };
}

function rowsOf({ feature, state, view }: Holding, context: QueryContext): readonly PersonalRow[] {
  state.begin();
  try {
    const answer = feature.queries[FIND_PERSONAL]?.read(view, {}, context);
    return answer?.kind === 'done' ? (answer.value as readonly PersonalRow[]) : [];
  } finally {
    state.rollback();
  }
}
