// Cases: collects players' reports for staff to review.
//
// `reports` sends them from the regions. All reports about one message, or about one player, form one case. When staff
// close it, the reporters learn only that it was reviewed. Guarantee: linearizable, in the log of `accounts`.
import { lastWithin, noteLimit } from '../base/reached-limits.ts';
import {
  call,
  eventTo,
  feature,
  push,
  reject,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import type { Capability } from '../authoring/core/capability.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import type { ObjectOf } from '../wire/columns.ts';
import type { EventShape, PersonalEvent } from '../wire/events/events.ts';
import type { PersonalMark } from '../wire/personal-marks.ts';
import { CHAT_TEXT_MAX } from '../wire/calls/regional-calls.ts';
import { decodeWith, encodeWith } from '../wire/schema.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import { PLAYER_MARK } from '../world/hooks/personal-rules.ts';
import { isRevised } from '../world/core/revision.ts';
import { fairlyListed } from './sender-shares.ts';
import { rewinds } from './rewinds.ts';

const DAY_MS = 86_400_000;
/** This text and the reported message together fit in one event. */
export const REPORT_TEXT_MAX = 300;
/** A report adds this much to its case's urgency, depending on its reason. */
const weights = { threat: 5, hate: 3, insult: 2, cheating: 2, name: 1, spam: 1, other: 1 } as const;
type Reason = keyof typeof weights;
export const reasons = Object.keys(weights) as [Reason, ...Reason[]];
/** A case is deleted after this time, reviewed or not. */
export const CASE_MS: number = 365 * DAY_MS;
/** At this limit, a new case replaces the oldest closed one. No report displaces another player's open case. */
export const CASES_MAX = 100_000;
/** If all cases are open, each reporter can keep this many more that only they have reported. */
export const OWN_CASES_MAX = 20;
/** Staff see this many reports of a case: first those with a text, and of these the oldest and the newest. */
export const REPORTS_OF_CASE_MAX = 100;
/** So many reporters get a push when their case is closed. The others see it in `mine`. */
const TOLD_MAX = 1_000;
const SHOWN_MAX = 50;
const NOTE_MAX = 400;

/** `region` and `number` identify the message. They're empty and 0 in a report about the player. */
const about = { player: t.player, region: t.text(32), number: t.int };
const one = { by: t.player.withheld, why: t.word(...reasons), text: t.text(REPORT_TEXT_MAX).personal };
/** `message` is the reported text. The log of the region `seenIn` keeps the surrounding chat under `subject`. */
const place = { subject: t.text(64), seenIn: t.text(32), message: t.text(CHAT_TEXT_MAX).personal };
const reported = { ...about, ...one, ...place };
const reportedArgs = schemaOf(reported);

const OWN_TEXT: PersonalMark = { kind: 'text', blank: '', isWithheld: true };
/** A report has the texts of two players. The reported player must not learn who sent it. */
const personalReport: PersonalEvent = {
  marks: {
    player: PLAYER_MARK,
    message: OWN_TEXT,
    report: { kind: 'fields', of: { by: { ...PLAYER_MARK, isWithheld: true }, text: OWN_TEXT } },
  },
  byName(bytes) {
    const { by, text, ...rest } = decodeWith(reportedArgs, bytes);
    return {
      values: { ...rest, report: { by, text } },
      bytesOf: ({ report, ...others }) => encodeWith<unknown>(reportedArgs, { ...others, ...(report as object) }),
    };
  },
};

export const playerReported: EventShape<ObjectOf<typeof reported>> = {
  name: 'cases.reported',
  args: reportedArgs,
  personal: personalReport,
};

const outcome = {
  isActedOn: t.flag,
  note: t.text(NOTE_MAX).personal.unexported,
  closedBy: t.text(64),
  closedAtMs: t.int,
};
/** `why` comes from the first report. */
const shown = {
  case: t.int,
  ...about,
  ...place,
  why: one.why,
  reports: t.int,
  urgency: t.int,
  isOpen: t.flag,
  openedAtMs: t.int,
  ...outcome,
};
export type ShownCase = ObjectOf<typeof shown>;
const number = { case: t.int(1) };
/** `earlier` lists other cases about the same player, newest first. */
const found = {
  case: t.object(shown),
  reports: t.list(t.object({ ...one, atMs: t.int }), REPORTS_OF_CASE_MAX),
  earlier: t.list(t.object(shown), SHOWN_MAX),
};
export type FoundCase = ObjectOf<typeof found>;

/** Checks whether a player has an account. */
const known: Capability<{ readonly has: (player: number) => boolean }, 'linearizable'> = {
  kind: 'capability',
  of: 'accounts',
  guarantee: 'linearizable',
  open: (state) => ({ has: (player) => (state as Accounts).reading.accounts.get(player) !== undefined }),
  look: () => ({}),
};
type Accounts = FeatureState & { readonly reading: { readonly accounts: { get(player: number): unknown } } };

const calls = feature('linearizable', {
  known,
  rewinds,
  cases: table({
    ...shown,
    case: t.id,
    subject: place.subject.index,
    player: t.player.index,
    urgency: t.int.index,
    isOpen: t.flag.index,
    endsAtMs: t.time,
  }),
  reports: table({ report: t.id, case: t.int.index, ...one, by: one.by.index, atMs: t.int }),
  /** Each reporter gets this push when the case has been reviewed. */
  lookedAt: push(about),
  reported: eventTo(playerReported),
})
  .commandsBy('operator', {
    /**
     * Closes a case. `player` is the reported player, so that staff can't close cases about their own players. `note`
     * holds the staff's findings, and no player sees it.
     */
    close: call(
      {
        takes: { ...number, player: t.player, isActedOn: t.flag, note: t.visibleText(NOTE_MAX), by: staffName },
        refuses: ['no-such-case', 'already-closed'],
      },
      ({ cases, reports, now: closedAtMs, tell }, { case: closed, player, isActedOn, note, by: closedBy }) => {
        const found = cases.get(closed);
        if (found?.player !== player) return reject('no-such-case');
        if (!found.isOpen) return reject('already-closed');
        cases.update(closed, { isOpen: false, urgency: 0, isActedOn, note, closedBy, closedAtMs });
        for (const { by } of reports.by('case', closed, { max: TOLD_MAX })) tell(by, 'lookedAt', found);
      },
    ),
  })
  .queriesBy('operator', {
    /**
     * Lists open cases, most urgent first. `open` counts them all. The query takes an object because `/v1/audit` needs
     * no key, and shows the results of queries without arguments.
     */
    list: call({ takes: {}, returns: { open: t.int, cases: t.list(t.object(shown), SHOWN_MAX) } }, ({ cases }) => ({
      open: cases.countBy('isOpen', true),
      cases: cases.range('urgency', { from: 1, max: SHOWN_MAX, descending: true }),
    })),
    get: call({ takes: number, returns: found, refuses: ['no-such-case'] }, ({ cases, reports }, { case: asked }) => {
      const known = cases.get(asked);
      if (known === undefined) return reject('no-such-case');
      return {
        case: known,
        reports: fairlyListed(
          reports.by('case', asked),
          REPORTS_OF_CASE_MAX,
          ({ by }) => by,
          ({ text }) => Number(text === ''),
        ),
        earlier: othersAbout(cases.by('player', known.player), asked),
      };
    }),
    /** Lists the cases about a player, newest first. */
    about: call({ takes: { player: t.player }, returns: t.list(t.object(shown), SHOWN_MAX) }, ({ cases }, { player }) =>
      othersAbout(cases.by('player', player), 0),
    ),
  })
  .queries({
    /** Lists the player's recent reports, newest first. */
    mine: call(
      { returns: t.list(t.object({ ...about, atMs: t.int, isLookedAt: t.flag }), SHOWN_MAX) },
      ({ cases, reports, player }) =>
        lastWithin(reports.by('by', player), SHOWN_MAX, 'listed-rows', 'cases')
          .toReversed()
          .flatMap(({ case: of, atMs }) => {
            const found = cases.get(of);
            return found === undefined
              ? []
              : [{ player: found.player, region: found.region, number: found.number, atMs, isLookedAt: !found.isOpen }];
          }),
    ),
  })
  .onEvent(
    playerReported,
    ({ known: players, rewinds, cases, reports, now: atMs, tell, here }, { by, why, text, ...rest }) => {
      if (!players.has(rest.player)) return;
      const last = cases.by('subject', rest.subject).at(-1);
      // A message never changes, so its case stays closed. A player may have done something new since.
      if (last !== undefined && !last.isOpen && rest.number > 0) return tell(by, 'lookedAt', rest);
      const hasShares = isRevised(here, 'sender-shares');
      if (cases.count >= CASES_MAX && !(hasShares && last?.isOpen === true)) {
        noteLimit('cases');
        const replaced = hasShares ? replacedBy({ cases, reports }, by) : cases.oldest(1)[0];
        if (replaced !== undefined) forget({ cases, reports }, replaced.case);
      }
      const opened = {
        reports: 0,
        urgency: 0,
        isOpen: true,
        openedAtMs: atMs,
        isActedOn: false,
        note: '',
        closedBy: '',
        closedAtMs: 0,
        endsAtMs: atMs + CASE_MS,
      };
      rewinds.skipUsedIds(cases);
      const found = last?.isOpen === true ? last : cases.insert({ ...rest, why, ...opened });
      if (reports.by('by', by).some((each) => each.case === found.case)) return;
      if (hasShares || reports.countBy('case', found.case) < REPORTS_OF_CASE_MAX)
        reports.insert({ case: found.case, by, why, text, atMs });
      cases.update(found.case, { reports: found.reports + 1, urgency: found.urgency + weights[why] });
    },
  )
  .at('cases.endsAtMs', ({ cases, reports }, { case: ended }) => forget({ cases, reports }, ended));

export const cases: StockFeature<typeof calls> = stockFeature('cases', calls);

interface Forgetting {
  readonly cases: { delete(number: number): boolean };
  readonly reports: {
    by(column: 'case', number: number): readonly { readonly report: number }[];
    delete(report: number): boolean;
  };
}

interface Reported {
  readonly cases: {
    get(number: number): ShownCase | undefined;
    by(column: 'isOpen', isOpen: boolean, part: { readonly max: number }): readonly ShownCase[];
  };
  readonly reports: { by(column: 'by', player: number): readonly { readonly case: number }[] };
}

/** Returns the case that makes room for a new one of this reporter: a closed one, or their own beyond their share. */
function replacedBy({ cases: all, reports }: Reported, by: number): ShownCase | undefined {
  const [closed] = all.by('isOpen', false, { max: 1 });
  if (closed !== undefined) return closed;
  const own = reports
    .by('by', by)
    .flatMap((report) => all.get(report.case) ?? [])
    .filter((each) => each.reports === 1);
  return own.length >= OWN_CASES_MAX ? own[0] : undefined;
}

function forget({ cases: all, reports }: Forgetting, ended: number): void {
  for (const { report } of reports.by('case', ended)) reports.delete(report);
  all.delete(ended);
}

function othersAbout<Row extends { readonly case: number }>(found: readonly Row[], asked: number): readonly Row[] {
  const others = found.filter((each) => each.case !== asked);
  return lastWithin(others, SHOWN_MAX, 'listed-rows', 'cases').toReversed();
}
