// Describes the console's questions about players: who they are, what they did, and what others reported.
//
// `host/console/support-desk.ts`, `history-desk.ts` and `report-desk.ts` answer them.
import type { RowValues } from '../personal.ts';
import type { ListedPlayer, ShownRow, SupportAnswer } from '../staff/support-questions.ts';

type Answer<Kind extends SupportAnswer['kind']> = Extract<SupportAnswer, { readonly kind: Kind }>;

/** The staff log shows it beside the look. */
interface Reason {
  readonly why?: string;
}

export interface PlayerQuestions {
  /** `text` is any name of a player, an address, or `#12`. */
  readonly player: { readonly asks: { readonly text: string } & Reason; readonly answer: Answer<'player'> };
  /** Players without a name are left out. */
  readonly names: {
    readonly asks: { readonly players: readonly number[] };
    readonly answer: { readonly kind: 'names'; readonly names: readonly ListedPlayer[] };
  };
  readonly history: {
    readonly asks: { readonly of: 'player' | 'item'; readonly id: number } & Reason;
    readonly answer: Answer<'history'>;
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
  readonly reports: { readonly asks: unknown; readonly answer: Answer<'reports'> };
  readonly case: { readonly asks: { readonly case: number }; readonly answer: Answer<'case'> };
}
