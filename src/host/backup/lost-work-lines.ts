// Puts a restore's lost outside work into words. The restore and `backup --lost-work` print them.
import { LOST_OF_CALL_MAX, type LostWork, type LostWorkList } from '../../services/restore/lost-work.ts';
import { grouped, plainText } from '../core/lines.ts';
import { timeText } from '../core/past-time.ts';

const COMPARE = "Compare your services' own records, such as a store's orders.";

export const COPY_KNOWS_NO_WORK = `A one-time copy can't list the outside work that followed it, such as purchases. ${COMPARE}`;
export const LOSS_KNOWS_NO_WORK = `An accepted loss can't list the outside work that it takes back. ${COMPARE}`;

export function summaryOf({ restoredToMs, work }: LostWorkList): string {
  const calls = [...Map.groupBy(work, ({ call }) => call)].map(([call, own]) => `${grouped(own.length)} ${call}`);
  const after = `after ${timeText(restoredToMs)}`;
  if (calls.length === 0) return `The backup shows no effect and no outside step of a saga ${after}.`;
  return `The restore takes back outside work ${after}, which other services still have: ${calls.join(', ')}.`;
}

export function unknownLines({ unknown, unlisted }: LostWorkList): readonly string[] {
  const spans = unknown.map(({ fromMs, toMs }) =>
    toMs === null ? `after ${timeText(fromMs)}` : `from ${timeText(fromMs)} to ${timeText(toMs)}`,
  );
  const cut = Object.entries(unlisted).map(
    ([call, more]) =>
      `The list ends at ${grouped(LOST_OF_CALL_MAX)} of ${call}, and lacks at least ${grouped(more)} more. ${COMPARE}`,
  );
  if (spans.length === 0) return cut;
  return [...cut, `The backup knows nothing about outside work ${spans.join(', or ')}. ${COMPARE}`];
}

export function workLines(work: LostWork): readonly string[] {
  const { call, key, startedAtMs, outcome, players, input, result, saga, mayRepeat, isErased } = work;
  const owner = isErased ? ['an erased player'] : players.map((player) => `player ${player}`);
  const head = [timeText(startedAtMs), call, outcome, ...owner, ...(mayRepeat ? ['may repeat by itself'] : [])];
  return [
    head.join('  '),
    `  key     ${key}`,
    ...(saga === null ? [] : [`  saga    ${saga.name} ${JSON.stringify(saga.input)}`]),
    ...(input === null ? [] : [`  input   ${JSON.stringify(input)}`]),
    ...(result === null ? [] : [`  result  ${JSON.stringify(result)}`]),
  ].map(plainText);
}
