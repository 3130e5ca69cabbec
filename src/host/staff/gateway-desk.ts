// Asks one of the console's questions from the command line, with a staff key.
//
// Commands use it for data that only a supervisor can read. `host/console/relayed-desks.ts` answers.
import type { AnswerTo, ConsoleQuestion, QuestionKind } from '../../wire/console/questions.ts';
import type { Refused } from '../../wire/console/session.ts';
import { DESK } from '../../wire/staff/gateway-questions.ts';
import { plainText } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callOrReport, type NotingPorts } from './calls.ts';

/** If the question isn't answered, it prints why and returns `undefined`. */
export async function askDeskAtGateway<Kind extends QuestionKind>(
  world: World,
  question: ConsoleQuestion<Kind> & { readonly kind: Kind },
  ports: NotingPorts,
): Promise<Exclude<AnswerTo<Kind>, Refused> | undefined> {
  const answered = await callOrReport(world, { call: DESK, args: question }, ports, (reason, detail) =>
    reason === 'unknown-call'
      ? "This world's release reads such data only with its folder. Ask an operator."
      : `Nothing was read: ${plainText(detail ?? reason)}.`,
  );
  if (answered === undefined) return undefined;
  const answer = answered.value as AnswerTo<Kind>;
  if (!isRefused(answer)) return answer as Exclude<AnswerTo<Kind>, Refused>;
  ports.terminal.note(`${plainText(answer.sentence)}\n`);
  return undefined;
}

function isRefused(answer: { readonly kind: string }): answer is Refused {
  return answer.kind === 'refused';
}
