// Lists the questions that the console's page can ask, each with its answer. It has only types.
//
// To add a kind, describe it in a file of this folder, and name that here. Then list its desk in `host/console/desks.ts`.
import type { CallQuestions } from './call-questions.ts';
import type { ChartQuestions } from './chart-questions.ts';
import type { PlayerQuestions } from './player-questions.ts';
import type { Refused } from './session.ts';

/** By `kind`: the question's other fields as `asks`, and its `answer`. */
// prettier-ignore
export type Questions =
  & CallQuestions
  & ChartQuestions
  & PlayerQuestions;

export type QuestionKind = keyof Questions;
export type ConsoleQuestion<Kind extends QuestionKind = QuestionKind> = {
  readonly [Each in Kind]: { readonly kind: Each } & Questions[Each]['asks'];
}[Kind];
export type AnswerTo<Kind extends QuestionKind> = Questions[Kind]['answer'] | Refused;
