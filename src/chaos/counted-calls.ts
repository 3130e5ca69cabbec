// Compares players' outcomes with logs by counting, for answers that name no position in one log.
//
// `zone-book.ts` and `shard-book.ts` use it. Calls are equal if they have the same player, name and arguments.
import { canonical } from '../verify/reading.ts';
import { type LoggedAnswer, plain } from './own-truth.ts';

export type CountedCall = Pick<LoggedAnswer['value'], 'process' | 'f' | 'args'>;

/** Describes the commands that ran more often than they may have. */
export function* surplusOf(ran: readonly CountedCall[], mayHaveRun: readonly CountedCall[]): Iterable<string> {
  const asked = Map.groupBy(mayHaveRun, callOf);
  for (const [call, { length: times }] of Map.groupBy(ran, callOf)) {
    const most = asked.get(call)?.length ?? 0;
    if (times > most) yield `${call} ran ${times} times, but its outcomes allow ${most}`;
  }
}

export function isRefusal(answer: unknown): boolean {
  return typeof answer === 'object' && answer !== null && Object.keys(answer).join() === 'rejected';
}

export function wordsOf(call: CountedCall, answer: unknown): string {
  return `${callOf(call)} -> ${canonical(plain(answer))}`;
}

function callOf({ process, f, args }: CountedCall): string {
  return `${f} ${canonical(plain(args))} of player ${process}`;
}
