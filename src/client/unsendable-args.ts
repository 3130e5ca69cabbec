// Refuses arguments that can't reach a gateway as they are.
//
// `calls.ts` checks each call with it, and `facing.ts` each watch.
import type { Outcome } from '../base/errors.ts';
import { type CommonRefusal, PLAYER_FRAME_BYTES_MAX } from '../wire/clients/player.ts';

/** Leaves room in a frame for its id, command id and call. */
const ARGS_BYTES_MAX: number = PLAYER_FRAME_BYTES_MAX - 512;

export type ArgsRefusal = Extract<Outcome<never>, { readonly kind: 'rejected' }>;

/** Returns `undefined` for arguments that can be sent. A refusal has `field` if a player's input can cause it. */
export function refusalOfArgs(args: unknown): ArgsRefusal | undefined {
  let json: string | undefined;
  try {
    json = JSON.stringify(args);
  } catch (cause) {
    // The arguments have a BigInt or a circular reference.
    return mistakeIn(cause);
  }
  if (json === undefined) return mistakeIn('the arguments are not JSON');
  // JSON writes NaN and Infinity as `null`, which an optional argument would accept.
  const field = json.includes('null') ? notFiniteField(args) : undefined;
  if (field !== undefined) return { ...mistakeIn(`${field || 'the argument'} must be a number`), field };
  // No UTF-16 unit takes more than three bytes.
  const mayFit = json.length <= ARGS_BYTES_MAX;
  const fits = mayFit && (json.length * 3 <= ARGS_BYTES_MAX || new TextEncoder().encode(json).length <= ARGS_BYTES_MAX);
  return fits ? undefined : { ...mistakeIn('the arguments do not fit in a frame'), field: '' };
}

/** Takes an error or a sentence. */
export function mistakeIn(cause: unknown): ArgsRefusal {
  const detail = cause instanceof Error ? cause.message : String(cause);
  return { kind: 'rejected', reason: 'bad-arguments' satisfies CommonRefusal, detail };
}

/** Returns the path of the first NaN or Infinity. It walks as `JSON.stringify` does, which follows `toJSON`. */
function notFiniteField(args: unknown): string | undefined {
  const paths = new Map<unknown, string>();
  let found: string | undefined;
  JSON.stringify(args, function (this: unknown, key, value: unknown) {
    const outer = paths.get(this) ?? '';
    const path = Array.isArray(this) ? `${outer}[${key}]` : outer === '' ? key : `${outer}.${key}`;
    if (typeof value === 'object') paths.set(value, path);
    else if (typeof value === 'number' && !Number.isFinite(value)) found ??= path;
    return value;
  });
  return found;
}
