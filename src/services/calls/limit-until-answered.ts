// Keeps a query's time limit from its arrival to its answer.
//
// `group-request-server.ts` and the store call it, because a query may wait before it runs.
import type { LimitQuery } from '../../base/query-runner.ts';
import { decodeQuery } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { readable } from '../../world/replies.ts';

/** Starts the limit. The returned function ends it, and then calls `answer`. */
export function limitUntilAnswered<Answer>(
  limitQuery: LimitQuery | undefined,
  body: Uint8Array,
  answer: (said: Answer) => void,
): (said: Answer) => void {
  const query = readable(body, decodeQuery);
  if (limitQuery === undefined || query === undefined) return answer;
  const release = limitQuery(callerOf(query));
  return (said) => {
    release();
    answer(said);
  };
}
