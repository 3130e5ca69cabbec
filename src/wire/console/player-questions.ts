// Describes the console's questions about players: who they are, what they did, and which rows speak of them.
//
// `host/console/support-desk.ts`, `history-desk.ts` and `row-desk.ts` answer them.
import type { RowValues } from '../personal.ts';
import type { Fact, Move } from '../staff/audit-log.ts';
import type { ShownRow, SupportAnswer } from '../staff/support-questions.ts';
import type { StaffLogLine } from './call-questions.ts';
import type { StoryPage } from './story-page.ts';

type Answer<Kind extends SupportAnswer['kind']> = Extract<SupportAnswer, { readonly kind: Kind }>;

/** The staff log shows it beside the look. */
interface Reason {
  readonly why?: string;
}

/** What one command, timer or event did to a player's goods or to an item. */
export interface HistoryLine {
  /** These name the entry for `bluemarble replay`. They are empty and 0 for a staff call that moved nothing. */
  readonly log: string;
  readonly order: number;
  readonly atMs: number;
  /** The cause, as the audit log's `MoveSource` names it. */
  readonly call: string;
  /** The player who made the call, or 0. */
  readonly player: number;
  readonly commandId: string;
  readonly moves: readonly Move[];
  /** The changed properties of items. */
  readonly facts: readonly Fact[];
  /** The staff call that caused it. */
  readonly staff?: StaffLogLine;
}

export interface PlayerQuestions {
  /** `text` is any name of a player, an address, or `#12`. */
  readonly player: { readonly asks: { readonly text: string } & Reason; readonly answer: Answer<'player'> };
  /** A page has up to 1,000 lines before `beforeMs`. */
  readonly history: {
    readonly asks: { readonly of: 'player' | 'item'; readonly id: number; readonly beforeMs?: number } & Reason;
    readonly answer: { readonly kind: 'history' } & StoryPage<HistoryLine>;
  };
  readonly 'rows-about': {
    readonly asks: { readonly player: number } & Reason;
    readonly answer: Answer<'rows-about'>;
  };
  readonly 'editable-columns': { readonly asks: unknown; readonly answer: Answer<'editable-columns'> };
  /** It changes the row only if that is still as it was seen. */
  readonly 'correct-row': {
    readonly asks: { readonly row: ShownRow; readonly set: RowValues; readonly why: string; readonly id: string };
    readonly answer: Answer<'staff-call'>;
  };
}
