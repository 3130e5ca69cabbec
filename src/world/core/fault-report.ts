// Puts a rule's exception and its call into words.
//
// Nodes, `dev`, tests and `replay` share it. They differ in what they hide.
import type { RuleCall } from '../../base/rule-call.ts';
import { shortened } from '../../base/shortened.ts';
import type { Form } from '../../wire/schema.ts';
import { callNameText, nameOfPlace } from '../../wire/status/call-place.ts';
import { type Hiding, type ShownValue, showValue, withoutTexts } from '../../wire/status/hidden-values.ts';
import type { Fault } from './entry-work.ts';

/** A status stays readable, whatever a studio puts into an error or a player into a call. */
const ERROR_MAX = 500;
const ARGS_MAX = 300;

export interface CallFacts {
  readonly player?: number | undefined;
  readonly args?: string | undefined;
  /** `bluemarble replay` takes this name. */
  readonly entry?: string | undefined;
}

export interface FaultReport extends CallFacts {
  readonly error: string;
  readonly stack: string;
}

export function reportOf({ cause, call, place }: Fault, hiding: Hiding): FaultReport {
  const { text, hidden } = argumentsOf(call, hiding);
  const { message, frames } = partsOf(cause);
  const error = withoutTexts(message, hidden, ERROR_MAX);
  return {
    error,
    stack: [error, ...frames].join('\n'),
    player: call?.player || undefined,
    args: text === '' ? undefined : shortened(text, ARGS_MAX),
    entry: place && callNameText(nameOfPlace(place)),
  };
}

/** The text is empty for a call without arguments. */
export function argumentsOf(call: RuleCall | undefined, hiding: Hiding): ShownValue {
  if (call?.args === undefined || call.args === null) return { text: '', hidden: [] };
  return showValue(call.args, hiding, call.shape?.form as Form | undefined);
}

/** Returns ` for player 7 with { count: 2 }`, as far as these are known. */
export function callClause({ player, args }: CallFacts): string {
  return (player === undefined ? '' : ` for player ${player}`) + (args === undefined ? '' : ` with ${args}`);
}

/** Anything can be thrown, also what has no text. */
function partsOf(cause: unknown): { readonly message: string; readonly frames: readonly string[] } {
  try {
    const message = String(cause);
    const lines = cause instanceof Error ? String(cause.stack).split('\n') : [];
    // A player's text in the message may look like a frame.
    const own = new Set(message.split('\n'));
    return { message, frames: lines.filter((line) => /^ +at /.test(line) && !own.has(line)) };
  } catch {
    return { message: 'something without a text', frames: [] };
  }
}
