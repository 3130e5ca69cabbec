// Defines a desk, which answers one kind of the console's questions for a person who is signed in.
//
// `desks.ts` lists them. A desk decides no rights. It calls gateways with `visit.world`, and they decide as for that
// person's key. Before a desk shows anything from this machine's files, it asks `allowLook`.
import { InvalidInputError } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type Column, column, type Columns, type ObjectOf, saidSchema, t } from '../../wire/columns.ts';
import type { AnswerTo, QuestionKind } from '../../wire/console/questions.ts';
import { consoleRefusal, type Refused } from '../../wire/console/session.ts';
import { isTooDeep, JSON_DEPTH_MAX } from '../../wire/json-checks.ts';
import { LOOK, type StaffPerson } from '../../wire/staff/gateway-questions.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { PLAYERS_MAX, WHY_MAX } from '../../wire/staff/staff-calls.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { World } from '../core/world-folder.ts';
import { callWorld } from '../staff/calls.ts';

/** What a desk gets for one question. A gateway has just confirmed the person's key. */
export interface Visit {
  readonly person: StaffPerson;
  /** Each call with this world is made in the person's name. */
  readonly world: World;
  /** The studio's features that are in force. */
  readonly own: readonly Feature[];
  readonly clock: Clock;
}

export interface Desk {
  readonly kind: QuestionKind;
  /** `asks` is the question without its `kind`, and is unchecked. */
  answer(asks: unknown, visit: Visit): Promise<object>;
}

/** The reason for a look. */
export const lookReason: Column<string, 'default'> = t.text(WHY_MAX).default('looked up in the console');

/** Any JSON, or none. A gateway checks it against the call. */
export const anyJson: Column = column<unknown>({
  parse(input, path) {
    if (isTooDeep(input)) throw new InvalidInputError(`${path} must have at most ${JSON_DEPTH_MAX} levels`);
    return input ?? null;
  },
  encode: (writer, value) => void writer.text(JSON.stringify(value)),
  decode: (reader): unknown => JSON.parse(reader.text()),
});

/** Makes a desk. It refuses a question whose fields don't fit `takes`. A missing `.optional` field is `null`. */
export function desk<Kind extends QuestionKind, Takes extends Columns>(
  kind: Kind,
  takes: Takes,
  answer: (asked: ObjectOf<Takes>, visit: Visit) => Promise<AnswerTo<Kind>> | AnswerTo<Kind>,
): Desk {
  const schema = saidSchema(takes);
  return {
    kind,
    async answer(asks, visit) {
      let asked: ObjectOf<Takes>;
      try {
        asked = schema.parse(asks, kind) as ObjectOf<Takes>;
      } catch (cause) {
        if (!(cause instanceof InvalidInputError)) throw cause;
        return consoleRefusal('bad-question', `${cause.message}.`);
      }
      return answer(asked, visit);
    },
  };
}

/**
 * Has a gateway allow a look, and record it for each of `players`. `right` is a name in the table of roles. Returns
 * `undefined` if the desk may show its data.
 */
export async function allowLook(
  { world, clock }: Pick<Visit, 'world' | 'clock'>,
  { right, players = [], why }: { readonly right: string; readonly players?: readonly number[]; readonly why?: string },
): Promise<Refused | undefined> {
  const all = [...new Set(players)];
  for (let first = 0; first === 0 || first < all.length; first += PLAYERS_MAX) {
    const args = { right, players: all.slice(first, first + PLAYERS_MAX) };
    const outcome = await callWorld(world, { call: LOOK, args, why }, clock);
    if (outcome.kind !== 'done') return refusalOf(outcome);
  }
  return undefined;
}

/** Explains why a gateway didn't answer a query. */
export function refusalOf(outcome: Exclude<StaffAnswer, { readonly kind: 'done' }>): Refused {
  if (outcome.kind !== 'rejected') return consoleRefusal('away', "The world doesn't answer. Try again in a moment.");
  const sentence = `The world refuses this: ${outcome.detail ?? outcome.reason}.`;
  if (outcome.reason === 'wrong-key') return consoleRefusal('signed-out', sentence);
  return consoleRefusal(outcome.reason === 'not-allowed' ? 'not-allowed' : 'bad-question', sentence);
}
