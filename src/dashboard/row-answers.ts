// How the tab Features asks about rows, and what came of a correction, in a sentence.
import type { SupportAnswer, SupportQuestion } from '../wire/staff/support-questions.ts';

/** `undefined` where the world doesn't answer. */
export type Asking = (question: SupportQuestion) => Promise<SupportAnswer | undefined>;

export type Tried = Extract<SupportAnswer, { kind: 'staff-call' }>;

export function wordsOf({ outcome }: Tried): string {
  switch (outcome.kind) {
    case 'done':
      return `Done${outcome.staffCall === undefined ? '' : `, staff call ${outcome.staffCall}`}. ${outcome.incomplete ?? ''}`.trim();
    case 'waiting':
      return `Nothing is done before somebody else runs bluemarble access confirm ${outcome.staffCall}.`;
    case 'rejected':
      return `Refused: ${outcome.reason.replaceAll('-', ' ')}${outcome.detail === undefined ? '' : `. ${outcome.detail}`}`;
    case 'unavailable':
      return 'Nobody can decide it now, so this try changed nothing. An earlier try may have succeeded.';
    case 'uncertain':
      return 'It may have happened: confirm again, and nothing is done twice.';
  }
}
