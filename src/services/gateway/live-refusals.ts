// Refuses the results of a live query that a client could never get.
//
// `live-frames.ts` asks for each result. Such a frame would end the connection, again after each reconnect. A refusal is
// an ordinary result, so the watch goes on when the result fits again.
import type { LookResult, WatchRefusal } from '../../wire/clients/live-queries.ts';
import { ANSWER_BYTES_MAX, TOO_LONG } from './long-answers.ts';

/** The C# client reads 200 levels, and a frame takes some. */
const RESULT_DEPTH_MAX = 192;
const [QUOTE, BACKSLASH, LIST_START, LIST_END, OBJECT_START, OBJECT_END] = [0x22, 0x5c, 0x5b, 0x5d, 0x7b, 0x7d];

type Refusal = NonNullable<LookResult['refused']> & { readonly reason: WatchRefusal };

const TOO_DEEP: Refusal = {
  reason: 'answer-too-deep',
  detail: `a watched result may nest ${RESULT_DEPTH_MAX} lists and objects: return a flat list`,
};

/** `bytes` is the size of the result's JSON. Returns `undefined` if the result fits. */
export function refusalOf({ isList, rows }: Pick<LookResult, 'isList' | 'rows'>, bytes: number): Refusal | undefined {
  if (bytes > ANSWER_BYTES_MAX) return TOO_LONG;
  const depthMax = RESULT_DEPTH_MAX - (isList ? 1 : 0);
  // Each level takes two brackets.
  return rows.some((row) => row.length > 2 * depthMax && isDeeper(row, depthMax)) ? TOO_DEEP : undefined;
}

function isDeeper(json: string, depthMax: number): boolean {
  let [depth, isInText] = [0, false];
  for (let at = 0; at < json.length; at++) {
    const unit = json.charCodeAt(at);
    if (unit === BACKSLASH) at++;
    else if (unit === QUOTE) isInText = !isInText;
    else if (isInText) continue;
    else if (unit === LIST_END || unit === OBJECT_END) depth--;
    else if ((unit === LIST_START || unit === OBJECT_START) && ++depth > depthMax) return true;
  }
  return false;
}
