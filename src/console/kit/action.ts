// Describes something that staff can do, and works out what it would change.
//
// Pages write an `Action`, and `action-form.tsx` draws it.
import type { Typed } from '../../forms/fields.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import { callSentence, changeSentences, playersIn } from './call-words.ts';
import { type Field, readFields, type Values } from './field-values.ts';
import { namesOf } from './players.tsx';
import { type Call, callFacts, me, preview } from './server.ts';
import { refusalText, SILENT, Trouble } from './trouble.ts';

export interface Action {
  /** Tells this form from all others, such as `mute 12`. The form keeps its key and its texts under this name. */
  readonly name: string;
  /** The word on the button that acts, such as `Mute`. */
  readonly verb: string;
  /** Without fields, the preview shows at once. */
  readonly fields?: readonly Field[];
  /** Returns the call for what was typed. It may throw `Trouble`. */
  toCall(values: Values): Call | Promise<Call>;
  /**
   * Replaces the usual preview. The first sentence is the deed without its full stop, such as `Mute Bao Lin for good`.
   * `tried` is absent if the world can't try the call. It may throw `Trouble`.
   */
  says?(call: Call, tried: Preview | undefined): readonly string[] | Promise<readonly string[]>;
  /** Runs just before the call, and replaces the form's idempotency key. It throws `Trouble` to stop the call. */
  idOf?(): Promise<string>;
  /** Proposes the reason for the staff log. */
  why?(values: Values): string;
  /** The staff log gets this after the reason. */
  readonly whyMark?: string;
  /** The call takes no reason, as a confirmation doesn't. */
  readonly hasNoReason?: boolean;
  /** Makes the button red. */
  readonly isDanger?: boolean;
  /** Runs after the page has been told to read again. It doesn't run if the form was closed before the answer. */
  onDone?(value: unknown, call: Call): void;
}

/** A call that is ready to be sent. */
export interface Plan {
  readonly call: Call;
  readonly deed: string;
  readonly details: readonly string[];
  readonly why: string;
  /** Says why a second person must approve it, if one must. */
  readonly second: string | undefined;
}

export type Planning =
  | { readonly kind: 'planned'; readonly plan: Plan }
  | { readonly kind: 'faults'; readonly faults: Typed }
  | { readonly kind: 'refused'; readonly sentence: string };

/** Reads the fields, and has the world try the call. Nothing changes. */
export async function planOf(action: Action, typed: Typed): Promise<Planning> {
  const { values, faults } = await readFields(action.fields ?? [], typed);
  if (Object.keys(faults).length > 0) return { kind: 'faults', faults };
  try {
    const call = await action.toCall(values);
    const tried = await tryOut(call);
    const [deed = action.verb, ...details] = await (action.says ?? usualSentences)(call, tried);
    return {
      kind: 'planned',
      plan: { call, deed, details, why: action.why?.(values) ?? '', second: whySecond(call, tried) },
    };
  } catch (cause) {
    if (cause instanceof Trouble) return { kind: 'refused', sentence: cause.message };
    throw cause;
  }
}

/** Returns the call's idempotency key, or why the call must not be sent after all. */
export async function idFor({ idOf }: Action, formsId: string): Promise<string | Trouble> {
  try {
    return (await idOf?.()) ?? formsId;
  } catch (cause) {
    if (cause instanceof Trouble) return cause;
    throw cause;
  }
}

/** The gateway decides. It also counts goods that a preview doesn't show, so its answer may still be `waiting`. */
function whySecond({ call, confirms }: Call, tried: Preview | undefined): string | undefined {
  if (confirms !== undefined) return undefined;
  if (callFacts(call)?.needsSecond === true) return 'A second person must approve this first.';
  const { limits } = me();
  if (limits === undefined || tried === undefined) return undefined;
  const moves = tried.moves.filter(({ from, to }) => from !== to);
  const gold = moves.reduce((sum, move) => sum + ('gold' in move ? move.gold : 0), 0);
  const items = moves.reduce((sum, move) => sum + ('gold' in move ? 0 : 'count' in move ? move.count : 1), 0);
  const isOver =
    (gold > 0 && limits.goldToday + gold > limits.goldADay) ||
    (items > 0 && limits.itemsToday + items > limits.itemsADay);
  return isOver ? 'This exceeds your daily limit, so a lead must approve it first.' : undefined;
}

/** Returns `undefined` for a call that can't be tried. Throws `Trouble` if it would be refused. */
export async function tryOut(call: Call): Promise<Preview | undefined> {
  if (call.confirms !== undefined) return undefined;
  const answer = await preview(call);
  if (answer.kind === 'rejected' && answer.reason === 'no-preview') return undefined;
  if (answer.kind !== 'done') throw new Trouble(answer.kind === 'rejected' ? refusalText(answer) : SILENT);
  if (answer.value.outcome.kind === 'rejected') throw new Trouble(refusalText(answer.value.outcome));
  return answer.value;
}

/** Says what the call is, and then each thing that it would change. */
export async function usualSentences(call: Call, tried: Preview | undefined): Promise<readonly string[]> {
  const nameOf = await namesOf(playersIn(call.args, tried?.moves));
  const changes =
    tried === undefined ? ["The world can't try this call beforehand."] : changeSentences(call, tried, nameOf);
  return [callSentence(call, nameOf, Date.now()), ...changes];
}
