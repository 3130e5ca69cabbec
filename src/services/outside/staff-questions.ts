// Answers the calls about staff that no log answers alone: who a caller is, and what they may look at.
//
// `outside-calls.ts` hands them in, once it has read the caller's key.
// Invariant: a caller gets nothing about a player before the log has recorded their look.
import { done, InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { ShownCaller } from '../../system/staff-callers.ts';
import { LOOK, type LookRequest, lookRequest, type StaffPerson, WHO_AM_I } from '../../wire/staff/gateway-questions.ts';
import type { OutsideCall, StaffAnswer } from '../../wire/staff/outside-call.ts';
import type { LeastRole } from '../../wire/staff/staff-calls.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Looks } from './looks.ts';
import { roleToLook } from './permissions.ts';
import { refused } from './refusals.ts';

const UNNOTED: StaffAnswer = { kind: 'unavailable', retryAfterMs: 250 };

export interface AskingPerson {
  readonly by: string;
  /** 0 for somebody who has the world's key. */
  readonly keyNumber: number;
}

export interface StaffQuestionsOptions {
  readonly looks: Looks;
  /** Returns the log's refusal, unless the caller is a person with this role. */
  barred(caller: AskingPerson, call: string, role: LeastRole): Promise<StaffAnswer | undefined>;
  /** Returns the answer of `staff.callers`. */
  people(): Promise<Outcome<unknown>>;
}

export class StaffQuestions {
  readonly #o: StaffQuestionsOptions;

  constructor(options: StaffQuestionsOptions) {
    this.#o = options;
  }

  /** Returns `undefined` for any other call. */
  answer(asked: OutsideCall, caller: AskingPerson): Promise<StaffAnswer> | undefined {
    if (asked.call === WHO_AM_I) return this.#person(caller);
    if (asked.call === LOOK) return withArgs(lookRequest, asked, (look) => this.#look(look, asked, caller));
    return undefined;
  }

  async #person(caller: AskingPerson): Promise<StaffAnswer<StaffPerson>> {
    const { by: name, keyNumber } = caller;
    if (keyNumber === 0) return done({ name, role: 'operator' });
    const people = await this.#o.people();
    if (people.kind !== 'done') return people;
    const known = (people.value as readonly ShownCaller[]).find((each) => each.name === name);
    if (known === undefined || known.role === 'program')
      return refused('wrong-key', `${name} is no person of the staff`);
    const barred = await this.#o.barred(caller, WHO_AM_I, known.role);
    if (barred !== undefined && barred.kind !== 'done') return barred;
    // The log lets a replaced key work for another day, for the sake of programs.
    if (known.keyNumber !== keyNumber) return refused('wrong-key', `${name} has a newer key`);
    const { role, goldADay, goldToday, itemsADay, itemsToday } = known;
    return done({ name, role, limits: { goldADay, goldToday, itemsADay, itemsToday } });
  }

  async #look({ right, players }: LookRequest, { why = '' }: OutsideCall, caller: AskingPerson): Promise<StaffAnswer> {
    const barred = await this.#o.barred(caller, right, roleToLook({ call: right }));
    if (barred !== undefined) return barred;
    const notes = await Promise.all(players.map((player) => this.#o.looks.note({ player, by: caller.by, why })));
    return notes.includes(false) ? UNNOTED : done(null);
  }
}

function withArgs<Args>(
  schema: Schema<Args>,
  { args }: OutsideCall,
  answer: (args: Args) => Promise<StaffAnswer>,
): Promise<StaffAnswer> {
  let parsed: Args;
  try {
    parsed = schema.parse(args, 'args');
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return Promise.resolve(refused('bad-arguments', cause.message));
  }
  return answer(parsed);
}
