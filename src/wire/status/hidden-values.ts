// Writes a call's values as text, without what its reader must not see.
//
// Nodes use it for their logs and troubles, which leave the machine and which no erasure reaches. They hide every text,
// because no name or type shows that a text is harmless. `dev`, tests and `replay` hide only secrets.
import { shortened } from '../../base/shortened.ts';
import type { Form } from '../schema.ts';

/** `secrets` goes by the names of fields. `shown` adds the texts that other players may see, and `texts` adds all others. */
export type Hiding = 'secrets' | 'shown' | 'texts';

const HIDDEN = '<hidden>';
const SECRET =
  '(?:pass(?:word|wd|phrase|code)|secret|token|receipt|credential|' +
  '\\b(?:code|pin|otp|jwt|ticket|signature|voucher|coupon|salt|hash)|\\w key|apikey)';
const SECRET_NAME = new RegExp(`${SECRET}s?\\b`);
/** A number named `tokens` or `tickets` is an amount. */
const SECRET_NUMBER = new RegExp(`${SECRET}$`);
const FIELD_NAME = /^[A-Za-z_$][\w$]{0,31}$/;
const DEPTH_MAX = 16;
/** Errors often quote only the start of a text, so each piece of this length counts. */
const PIECE = 8;

export interface ShownValue {
  /** The value on one line, much like JSON. */
  readonly text: string;
  /** Pass these to `withoutTexts`. */
  readonly hidden: readonly string[];
}

export function showValue(whole: unknown, hiding: Hiding, wholeForm?: Form): ShownValue {
  const hidden: string[] = [];
  // A rule may have changed its arguments into anything, even a cycle.
  const path = new Set<unknown>();
  const hide = (value: unknown): string => {
    hidden.push(String(value));
    return HIDDEN;
  };
  const write = (value: unknown, given: Form | undefined, name: string): string => {
    const form = given?.kind === 'optional' ? given.of : given;
    if (typeof value === 'number') return SECRET_NUMBER.test(name) ? hide(value) : String(value);
    if (typeof value === 'string') return isHidden(name, form, hiding) ? hide(value) : JSON.stringify(value);
    if (typeof value === 'boolean' || value === null) return String(value);
    if (ArrayBuffer.isView(value)) return `<${value.byteLength} bytes>`;
    if (typeof value !== 'object' || path.has(value) || path.size >= DEPTH_MAX) return '...';
    path.add(value);
    const text = Array.isArray(value)
      ? `[${value.map((each) => write(each, form?.kind === 'list' ? form.of : undefined, name)).join(', ')}]`
      : writeFields(value, form?.kind === 'object' ? form.fields : {}, name);
    path.delete(value);
    return text;
  };
  const writeFields = (value: object, forms: Readonly<Record<string, Form>>, outer: string): string => {
    // Descriptors keep a studio's getters from running.
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value)).map(([key, field]) => {
      const shown = FIELD_NAME.test(key) || Object.hasOwn(forms, key) ? key : write(key, undefined, outer);
      return `${shown}: ${write(field.value, forms[key], SECRET_NAME.test(outer) ? outer : wordsOf(key))}`;
    });
    return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
  };
  return { text: write(whole, wholeForm, ''), hidden };
}

function isHidden(name: string, form: Form | undefined, hiding: Hiding): boolean {
  if (form?.kind === 'word') return false;
  if (hiding === 'texts' || SECRET_NAME.test(name)) return true;
  return hiding === 'shown' && (form?.kind !== 'text' || form.isShown === true);
}

/** Turns `giftCode` and `gift_code2` into `gift code`. */
function wordsOf(name: string): string {
  return name
    .replaceAll(/(?<=[a-z])(?=[A-Z])|[^A-Za-z]+/g, ' ')
    .trim()
    .toLowerCase();
}

/** Cuts a message to `lengthMax`, and removes the hidden texts that it quotes. */
export function withoutTexts(whole: string, hidden: readonly string[], lengthMax: number): string {
  if (hidden.length === 0) return shortened(whole, lengthMax);
  const message = whole.slice(0, lengthMax + PIECE);
  const quoted = quotedIn(folded(message), new Set(hidden.map(folded)));
  let text = '';
  for (let at = 0; at < Math.min(message.length, lengthMax); at++) {
    if (quoted[at] === 0) text += message[at];
    else if (quoted[at - 1] !== 1) text += HIDDEN;
  }
  return shortened(whole.length > lengthMax ? `${text}...` : text, lengthMax);
}

/** Returns 1 for each character of the message that belongs to one of the texts. */
function quotedIn(message: string, texts: ReadonlySet<string>): Uint8Array {
  const quoted = new Uint8Array(message.length);
  const starts = Map.groupBy(quoted.keys(), (at) => message.slice(at, at + PIECE));
  for (const text of texts) {
    for (let from = 0; from + PIECE <= text.length; from++) {
      const piece = text.slice(from, from + PIECE);
      for (const at of starts.get(piece) ?? []) quoted.fill(1, at, at + PIECE);
      starts.delete(piece);
    }
  }
  // A shorter text counts only between words, or one letter would blank half of the message.
  const isInWord = (at: number): boolean => at > 0 && /^[a-z0-9]{2}/.test(message.slice(at - 1, at + 1));
  for (let at = 0; at < message.length; at++) {
    if (isInWord(at)) continue;
    for (let end = at + 1; end < at + PIECE; end++)
      if (texts.has(message.slice(at, end)) && !isInWord(end)) quoted.fill(1, at, end);
  }
  return quoted;
}

/** Rules often change the case of a code. Folding only ASCII keeps each character at its place. */
function folded(text: string): string {
  return text.replaceAll(/[A-Z]+/g, (upper) => upper.toLowerCase());
}
