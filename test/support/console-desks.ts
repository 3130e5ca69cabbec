// Asks the console's desks directly, with the rights of the world's key.
import type { Visit } from '../../src/host/console/desk.ts';
import { answerQuestion } from '../../src/host/console/desks.ts';
import type { AnswerTo, ConsoleQuestion, QuestionKind } from '../../src/wire/console/questions.ts';

const NO_WORLD = { folder: '', basePort: 0, topology: { world: '', nodes: [], groups: [], regions: [] } };

export function askDesk<Kind extends QuestionKind>(
  question: ConsoleQuestion<Kind> & { readonly kind: Kind },
  visit: Partial<Visit> & Pick<Visit, 'clock'>,
): Promise<AnswerTo<Kind>> {
  const person = { name: 'operator', role: 'operator' } as const;
  return answerQuestion(question, { person, world: NO_WORLD, own: [], ...visit }) as Promise<AnswerTo<Kind>>;
}
