// Lets the command line ask the console's desks with a staff key, also in a world that serves no console.
//
// A gateway checks the key, and passes the question to its own supervisor, which can read the audit logs. The supervisor
// answers as for a person who is signed in. Only the folder's owner and machines that store data can ask it.
import type { Clock } from '../../runtime/ports.ts';
import { consoleRefusal } from '../../wire/console/session.ts';
import { isObject } from '../../wire/json-checks.ts';
import { DESK, type RelayedQuestion } from '../../wire/staff/gateway-questions.ts';
import { featuresNow } from '../core/features-now.ts';
import type { World } from '../core/world-folder.ts';

export function isRelayedQuestion(question: unknown): question is RelayedQuestion {
  return isObject(question) && question['kind'] === DESK && isObject(question['person']);
}

/** Never rejects. `failed` gets a fault of ours. */
export async function answerRelayedQuestion(
  { person, keyNumber, question }: RelayedQuestion,
  { world, clock, failed }: { readonly world: World; readonly clock: Clock; failed(cause: unknown): void },
): Promise<object> {
  try {
    const { answerQuestion } = await import('./desks.ts');
    const actsAs = { name: person.name, number: keyNumber };
    return await answerQuestion(question, { person, world: { ...world, actsAs }, own: featuresNow(world), clock });
  } catch (cause) {
    failed(cause);
    return consoleRefusal('away', 'The supervisor has failed. Its output says why.');
  }
}
