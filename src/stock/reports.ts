// Reports: a player reports a message or another player, and the region's log keeps the surrounding chat.
//
// Players call it. Guarantee: regional. The log reads the messages from its own state, so nobody can forge them. It
// sends the report to `cases`, where staff review it.
import { noteLimit } from '../base/reached-limits.ts';
import {
  call,
  type ContextOf,
  eventTo,
  feature,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import type { Capability } from '../authoring/core/capability.ts';
import type { ChatMessage } from '../wire/calls/regional-calls.ts';
import { playerReported, reasons, REPORT_TEXT_MAX } from '../system/cases.ts';
import { isRevised } from '../world/core/revision.ts';
import { type Chat, messagesIn } from './chat.ts';
import {
  AROUND_MAX,
  EVIDENCE_MAX,
  EVIDENCE_MS,
  evidenceMessage,
  evidenceOf,
  evidenceTable,
  isFlooded,
  keepEvidence,
  PLAYER_ROWS_MAX,
} from './report-evidence.ts';

const DAY_MS = 86_400_000;
/** One player can send this many reports in a day. */
export const REPORTS_A_DAY_MAX = 20;
/** While a region is flooded with reports, it keeps evidence only for each player's first few of a day. */
const EVIDENCE_A_DAY_IN_FLOOD = 3;

const why = { why: t.word(...reasons), text: t.visibleText(REPORT_TEXT_MAX).optional };
const refusals = ['same-player', 'already-reported', 'too-many-reports', 'too-busy'] as const;
/** This rate limit covers all of a player's devices together. */
const pace = { everyMs: 5_000, burst: 5 };

/** Reads this region's chat messages, channel by channel. */
const chat: Capability<{ readonly of: () => readonly (readonly ChatMessage[])[] }, 'regional'> = {
  kind: 'capability',
  of: 'chat',
  guarantee: 'regional',
  open: (state) => ({ of: () => messagesIn(state as Chat) }),
  look: () => ({}),
};

const desk = feature('regional', {
  chat,
  evidence: evidenceTable,
  /** Holds the reports of the last day. */
  reported: table({ by: t.player.withheld.key.index, subject: t.text(64).key, endsAtMs: t.time }),
  sent: eventTo(playerReported),
});
type Desk = ContextOf<typeof desk>;

const calls = desk
  .commands({
    /** Reports a message. `region` and `number` identify it, as the player saw it. */
    message: call(
      {
        takes: { region: t.text(1, 32), number: t.int(1), ...why },
        refuses: ['no-such-message', ...refusals],
        pace,
        forMuted: true,
      },
      (state, { region, number, ...rest }) => {
        for (const channel of state.chat.of()) {
          const place = channel.findIndex((each) => each.number === number && each.region === region);
          const found = channel[place];
          if (found === undefined) continue;
          const from = Math.max(0, Math.min(place - (AROUND_MAX - 1) / 2, channel.length - AROUND_MAX));
          return report(
            state,
            { player: found.player, region, number, message: found.text, ...rest },
            channel.slice(from, from + AROUND_MAX),
          );
        }
        return reject('no-such-message');
      },
    ),
    /** Reports a player for their name or behaviour. The log adds their recent messages in this region. */
    player: call({ takes: { player: t.player, ...why }, refuses: refusals, pace, forMuted: true }, (state, about) => {
      const theirs = state.chat
        .of()
        .flat()
        .filter(({ player }) => player === about.player);
      return report(
        state,
        { ...about, region: '', number: 0, message: '' },
        theirs.toSorted((a, b) => a.timeMs - b.timeMs).slice(-AROUND_MAX),
      );
    }),
  })
  .queriesBy('operator', {
    /** Returns the messages that were saved with a report, oldest first. `subject` comes from the case. */
    evidence: call(
      { takes: { subject: t.text(64) }, returns: t.list(evidenceMessage, PLAYER_ROWS_MAX * AROUND_MAX) },
      ({ evidence }, { subject }) => evidenceOf(evidence, subject),
    ),
  })
  .at('evidence.endsAtMs', ({ evidence }, { subject }) => void evidence.delete(subject))
  .at('reported.endsAtMs', ({ reported }, { by, subject }) => void reported.delete({ by, subject }));

export const reports: StockFeature<typeof calls> = {
  ...stockFeature('reports', calls),
  sendsTo: ['cases'],
  stockTraits: { staffRights: [{ role: 'moderator', does: 'read reports and appeals', calls: 'reports.evidence' }] },
};

type Reported = Omit<Parameters<typeof playerReported.args.encode>[1], 'by' | 'subject' | 'seenIn' | 'text'> & {
  readonly text: string | null;
};

function report(
  { evidence, reported, player: by, now, here, send }: Desk,
  about: Reported,
  messages: readonly ChatMessage[],
) {
  const subject = about.number === 0 ? `player/${about.player}` : `${about.region}/${about.number}`;
  if (about.player === by) return reject('same-player');
  if (reported.get({ by, subject }) !== undefined) return reject('already-reported');
  if (reported.countBy('by', by) >= REPORTS_A_DAY_MAX) return reject('too-many-reports');
  reported.insert({ by, subject, endsAtMs: now + DAY_MS });
  if (!isRevised(here, 'sender-shares')) {
    for (const oldest of evidence.count >= EVIDENCE_MAX ? evidence.oldest(1) : []) evidence.delete(oldest.subject);
    if (about.number === 0 || evidence.get(subject) === undefined)
      evidence.put({ subject, said: messages, endsAtMs: now + EVIDENCE_MS });
  } else if (isFlooded(evidence, now) && reported.countBy('by', by) > EVIDENCE_A_DAY_IN_FLOOD) noteLimit('evidence');
  else keepEvidence(evidence, subject, messages, now);
  send('sent', { ...about, text: about.text ?? '', by, subject, seenIn: here.name });
}
