// Lists the console's desks, and gives each question to its own.
//
// `console-service.ts` and `relayed-desks.ts` ask, once a gateway has confirmed who is signed in.
import { consoleRefusal } from '../../wire/console/session.ts';
import { isObject } from '../../wire/json-checks.ts';
import { approvalsDesks } from './approvals-desk.ts';
import { callDesks } from './call-desk.ts';
import { chartDesks } from './chart-desk.ts';
import type { Desk, Visit } from './desk.ts';
import { historyDesks } from './history-desk.ts';
import { rowDesks } from './row-desk.ts';
import { staffLogDesks } from './staff-log-desk.ts';
import { supportDesks } from './support-desk.ts';

// prettier-ignore
export const DESKS: readonly Desk[] = [
  ...approvalsDesks,
  ...callDesks,
  ...chartDesks,
  ...historyDesks,
  ...rowDesks,
  ...staffLogDesks,
  ...supportDesks,
];

/** Returns the answer of the question's desk, or a refusal. */
export async function answerQuestion(question: unknown, visit: Visit): Promise<object> {
  const { kind, ...asks } = isObject(question) ? question : {};
  const found = DESKS.find((each) => each.kind === kind);
  if (found === undefined)
    return consoleRefusal('bad-question', 'The console knows no such question. Reload the page.');
  return found.answer(asks, visit);
}
