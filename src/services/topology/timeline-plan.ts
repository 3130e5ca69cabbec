// The topology's record of the backup's timeline. `services/backup/timeline.ts` reads and changes it.
import { integer, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';

/** A realm keeps its last moment through this many losses and restores of others. The oldest timeline then goes. */
export const CONTINUED_MAX = 64;

export interface TimelinePlan {
  readonly id: string;
  readonly rewind: string | null;
  readonly lost?: 'fenced' | 'in-play' | null;
  /** The world's history leads through these earlier timelines, the newest first. Only a world with realms lists them. */
  readonly continues?: readonly ContinuedTimeline[];
}

export interface ContinuedTimeline {
  readonly id: string;
  /** A whole world's restore has given up that timeline's play after this time, in Unix ms. */
  readonly untilMs: number | null;
}

const id = text(1, 64, /^\d+-[\da-f]+$/, 'the name of a timeline');
const fields = object({
  id,
  rewind: nullable(text(1, 64)),
  lost: nullable(oneOf(['fenced', 'in-play'] as const)),
  continues: nullable(list(object({ id, untilMs: nullable(integer(0, Number.MAX_SAFE_INTEGER)) }), CONTINUED_MAX)),
});

/** It leaves out a missing `continues`. */
export const timelinePlan: Schema<TimelinePlan> = {
  ...fields,
  parse: (input, path) => withoutNull(fields.parse(input, path)),
  encode: (writer, value) => fields.encode(writer, { lost: null, continues: null, ...value }),
  decode: (reader) => withoutNull(fields.decode(reader)),
};

function withoutNull({ continues, ...rest }: ReturnType<typeof fields.parse>): TimelinePlan {
  return { ...rest, ...(continues && { continues }) };
}
