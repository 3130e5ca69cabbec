// Keeps the time limit of a query or a convergent command from its arrival to its answer.
//
// `group-request-server.ts` and the store call it, because a query may wait before it runs.
import type { LimitQuery } from '../../base/query-runner.ts';
import { decodeCommand, decodeQuery } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { readable } from '../../world/core/replies.ts';

/** Starts the limit. The returned function ends it, and then calls `answer`. */
export function limitUntilAnswered<Answer>(
  limitQuery: LimitQuery | undefined,
  body: Uint8Array,
  answer: (said: Answer) => void,
  mode: 'command' | 'query' = 'query',
): (said: Answer) => void {
  const query = readable(body, (bytes) => (mode === 'query' ? callerOf(decodeQuery(bytes)) : decodeCommand(bytes)));
  if (limitQuery === undefined || query === undefined) return answer;
  const release = limitQuery(query);
  return (said) => {
    release();
    answer(said);
  };
}
