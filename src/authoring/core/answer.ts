// Answers as they travel: plain data that describes itself, since only the compiler knows their types.
import { InvalidInputError } from '../../base/errors.ts';
import { exact } from '../../wire/exact-schemas.ts';
import type { Schema } from '../../wire/schema.ts';
import { ANSWER_CHARACTERS_MAX } from '../../wire/calls/world-description.ts';
import { LongAnswerError } from '../../world/core/replies.ts';

/** A copy as JSON has it: what is iterable becomes a list, what is absent `null`. Stops as soon as there is too much. */
export function plain(value: unknown): unknown {
  // Most commands answer with one of these.
  if (value === undefined || value === null) return null;
  return typeof value === 'boolean' || Number.isFinite(value) ? value : new Copying().copy(value);
}

class Copying {
  /** The text has at least as many. */
  #characters = 0;

  copy(value: unknown): unknown {
    this.#add(typeof value === 'string' ? value.length : 1);
    if (value === undefined || value === null) return null;
    if (typeof value === 'number' && !Number.isFinite(value)) {
      throw new InvalidInputError(`an answer has ${value}, which no client would understand: look where it comes from`);
    }
    if (typeof value !== 'object') return value;
    if ('toJSON' in value)
      throw new InvalidInputError('an answer has more than plain data: return the number of a date, and no date');
    if (Symbol.iterator in value) {
      const items: unknown[] = [];
      for (const item of value as Iterable<unknown>) items.push(this.copy(item));
      return items;
    }
    const copy: Record<string, unknown> = {};
    for (const name of Object.keys(value)) {
      const field = (value as Readonly<Record<string, unknown>>)[name];
      if (field === undefined) continue;
      this.#add(name.length);
      copy[name] = this.copy(field);
    }
    return copy;
  }

  #add(characters: number): void {
    this.#characters += characters;
    if (this.#characters > ANSWER_CHARACTERS_MAX) throw tooLong();
  }
}

function tooLong(): LongAnswerError {
  return new LongAnswerError(
    `an answer has more than ${ANSWER_CHARACTERS_MAX} characters: return a part of it, as all(after, max) does`,
  );
}

/** It's exact, because answers are copies that `plain` made. */
export const anything: Schema<unknown> = exact<unknown>({
  form: { kind: 'any', isText: true },
  parse: plain,
  encode(writer, value) {
    // `JSON.stringify` takes long to start, and gives the same text for these.
    const isSimple = value === null || typeof value === 'boolean' || Number.isFinite(value);
    const text = isSimple ? String(value) : JSON.stringify(value);
    if (text.length > ANSWER_CHARACTERS_MAX) throw tooLong();
    writer.text(text);
  },
  decode: (reader) => JSON.parse(reader.text()) as unknown,
});

/** Throws `InvalidInputError` for a value that is too long to travel. `what` begins its sentence. */
export function fittingJson(value: unknown, what: string, bytesMax: number): string {
  const json = JSON.stringify(value);
  const bytes = new TextEncoder().encode(json).length;
  if (bytes <= bytesMax) return json;
  throw new InvalidInputError(`${what} ${bytes} bytes as JSON, and the limit is ${bytesMax}: send less`);
}
