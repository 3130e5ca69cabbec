// Appeals: a banned or muted player can ask once for a review by another staff member.
//
// `moderation.ts` includes these calls, so that an accepted appeal lifts the ban in the same entry.
// 1. Each ban and each mute has at most one appeal. Only the account's own player can make it.
// 2. Nobody decides an appeal against a ban or mute that they imposed.
import { lastWithin } from '../base/reached-limits.ts';
import { call, type ContextOf, feature, type ObjectOf, push, reject, t, table } from '../authoring/index.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import { appealableList, appealableOf } from '../wire/staff/door-calls.ts';
import { isInForce, SANCTION_REASON_MAX, type SanctionKind } from '../wire/staff/sanction-calls.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import { accountOf, type InLog, refusalOfCharacter } from './account-characters.ts';
import { rewinds } from './rewinds.ts';

const APPEAL_TEXT_MAX = 1_000;
const ANSWER_MAX = 400;
const SHOWN_MAX = 50;
/** An appeal is deleted after this time, decided or not. */
export const APPEAL_MS: number = 365 * 86_400_000;

/** `number` identifies the ban or mute. */
const number = { number: t.int(1) };
const decided = {
  isOpen: t.flag,
  isAccepted: t.flag,
  answer: t.text(ANSWER_MAX),
  decidedBy: t.text(64),
  decidedAtMs: t.int,
};
const against = {
  kind: t.word('ban', 'mute'),
  player: t.player,
  reason: t.text(SANCTION_REASON_MAX),
  by: t.text(64),
  report: t.int.optional,
};
/** `by` imposed the ban or mute. It ends at `untilMs`, or never if that's `null`. */
const shown = {
  appeal: t.int,
  ...number,
  ...against,
  text: t.text(APPEAL_TEXT_MAX).personal,
  untilMs: t.int.optional,
  atMs: t.int,
  ...decided,
};
export type ShownAppeal = ObjectOf<typeof shown>;
/** The player sees these fields of their appeal. */
const own = {
  ...number,
  kind: against.kind,
  text: shown.text,
  atMs: t.int,
  isOpen: t.flag,
  isAccepted: t.flag,
  answer: decided.answer,
};

export const appealParts = {
  rewinds,
  appeals: table({
    ...shown,
    appeal: t.id,
    number: number.number.unique,
    player: t.player.index,
    isOpen: t.flag.index,
    endsAtMs: t.time,
  }),
  appealDecided: push(own),
};
const desk = feature('linearizable', appealParts);

interface Imposed {
  readonly number: number;
  readonly kind: SanctionKind;
  readonly player: number;
  readonly reason: string;
  readonly by: string;
  readonly report: number | null;
  readonly untilMs: number | null;
}
type Desk = Pick<ContextOf<typeof desk>, 'appeals' | 'rewinds' | 'player' | 'now' | 'here'> & {
  /** Holds the sanctions that moderation has imposed. */
  readonly list: { by(column: 'player', player: number): readonly Imposed[] };
  readonly tell: (player: number, push: 'appealDecided', value: ObjectOf<typeof own>) => void;
};
type Read = Pick<Desk, 'player'> & { readonly appeals: Pick<Desk['appeals'], 'by' | 'range' | 'countBy'> };

export const appealCommands = {
  /** Appeals a ban or mute. `number` comes from `moderation.mine`. */
  appeal: call(
    {
      takes: { ...number, text: t.visibleText(APPEAL_TEXT_MAX) },
      refuses: ['not-in-force', 'already-appealed'],
      forBanned: true,
    },
    ({ appeals, rewinds, list, player, now: atMs, here }: Desk, { number: of, text }) => {
      const refused = refusalOfCharacter({ here, player });
      if (refused !== undefined) return refused;
      const found = list.by('player', player).find((each) => each.number === of && isInForce(each, atMs));
      if (found === undefined || (found.kind !== 'ban' && found.kind !== 'mute')) return reject('not-in-force');
      if (appeals.countBy('number', of) > 0) return reject('already-appealed');
      const { kind, reason, by, report, untilMs } = found;
      rewinds.skipUsedIds(appeals);
      appeals.insert({
        number: of,
        kind,
        player,
        reason,
        by,
        report,
        untilMs,
        text,
        atMs,
        isOpen: true,
        isAccepted: false,
        answer: '',
        decidedBy: '',
        decidedAtMs: 0,
        endsAtMs: atMs + APPEAL_MS,
      });
    },
  ),
};

export const decision = {
  /** `player` made the appeal. The log of staff calls checks that this isn't one of the caller's own players. */
  takes: { appeal: t.int(1), player: t.player, isAccepted: t.flag, answer: t.visibleText(ANSWER_MAX), by: staffName },
  refuses: ['no-such-appeal', 'already-decided', 'same-person'],
} as const;

/** Decides an appeal. If it's accepted, `lift` ends the ban or mute. */
export function decideAppeal(
  { appeals, list, now: decidedAtMs, tell }: Omit<Desk, 'player'>,
  { appeal, player, isAccepted, answer, by: decidedBy }: Decision,
  lift: (of: Imposed) => void,
): Rejection<'no-such-appeal'> | Rejection<'already-decided'> | Rejection<'same-person'> | undefined {
  const found = appeals.get(appeal);
  if (found?.player !== player) return reject('no-such-appeal');
  if (!found.isOpen) return reject('already-decided');
  if (found.by === decidedBy) return reject('same-person');
  tell(
    found.player,
    'appealDecided',
    appeals.update(appeal, { isOpen: false, isAccepted, answer, decidedBy, decidedAtMs }),
  );
  // Another ban may have replaced this one since.
  const wrong = list.by('player', found.player).find((each) => each.number === found.number);
  if (isAccepted && wrong !== undefined) lift(wrong);
  return undefined;
}
type Decision = ObjectOf<typeof decision.takes>;

export const appealQueries = {
  /** Lists open appeals, oldest first, or one player's appeals. `open` counts all open appeals. */
  appeals: call(
    { takes: { player: t.player.optional }, returns: { open: t.int, appeals: t.list(t.object(shown), SHOWN_MAX) } },
    ({ appeals }: Pick<Read, 'appeals'>, { player }) => ({
      open: appeals.countBy('isOpen', true),
      appeals:
        player === null
          ? appeals.by('isOpen', true, { max: SHOWN_MAX })
          : lastWithin(appeals.by('player', player), SHOWN_MAX, 'listed-rows', 'moderation').toReversed(),
    }),
  ),
};

export const appealableQueries = {
  /** Gateways ask it for a player who is banned or muted. */
  appealable: call(
    { takes: appealableOf, returns: appealableList },
    (state: Pick<Read, 'appeals'> & Pick<Desk, 'list' | 'now'> & InLog, { player }) => ({
      list: (accountOf(state, player) === player ? state.list.by('player', player) : []).flatMap((row) =>
        (row.kind === 'ban' || row.kind === 'mute') &&
        isInForce(row, state.now) &&
        state.appeals.countBy('number', row.number) === 0
          ? [{ kind: row.kind, number: row.number }]
          : [],
      ),
    }),
  ),
};

export const ownAppeals = {
  /** Lists the player's appeals, newest first. */
  appealed: call({ returns: t.list(t.object(own), SHOWN_MAX), forBanned: true }, ({ appeals, player }: Read) =>
    lastWithin(appeals.by('player', player), SHOWN_MAX, 'listed-rows', 'moderation').toReversed(),
  ),
};
