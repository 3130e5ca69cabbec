// Answers the calls about staff that no log answers alone: who a caller is, and what they may look at.
//
// `outside-calls.ts` hands them in, once it has read the caller's key.
// Invariant: a caller gets nothing about a player before the log has recorded their look.
import { done, InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { ShownCaller } from '../../system/staff-callers.ts';
import {
  DESK,
  type RelayedQuestion,
  LOOK,
  type LookRequest,
  lookRequest,
  type StaffPerson,
  WHO_AM_I,
} from '../../wire/staff/gateway-questions.ts';
import type { OutsideCall, StaffAnswer } from '../../wire/staff/outside-call.ts';
import { type LeastRole, roleReaches } from '../../wire/staff/staff-calls.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Looks } from './looks.ts';
import { roleToLook } from './permissions.ts';
import { refused } from './refusals.ts';

const LATER: StaffAnswer = { kind: 'unavailable', retryAfterMs: 250 };
/** The supervisor has few connections, and operators need them too. */
const RELAYED_MAX = 4;

/** Returns `undefined` if the supervisor doesn't answer. */
export type AskSupervisor = (question: RelayedQuestion) => Promise<unknown>;

export interface AskingPerson {
  readonly by: string;
  /** 0 for somebody who has the world's key. */
  readonly keyNumber: number;
  /** The person calls from the console, which does nothing to servers. */
  readonly isInConsole?: boolean;
}

export interface StaffQuestionsOptions {
  readonly looks: Looks;
  /** Gets each look that names no player, because the log of looks has a player in each row. */
  readonly logger: Logger;
  readonly askSupervisor: AskSupervisor | undefined;
  /** Returns the log's refusal, unless the caller is a person with this role. */
  barred(caller: AskingPerson, call: string, role: LeastRole): Promise<StaffAnswer | undefined>;
  /** Returns the answer of `staff.callers`. */
  people(): Promise<Outcome<unknown>>;
}

export class StaffQuestions {
  readonly #o: StaffQuestionsOptions;
  #relayed = 0;

  constructor(options: StaffQuestionsOptions) {
    this.#o = options;
  }

  /** Returns `undefined` for any other call. */
  answer(asked: OutsideCall, caller: AskingPerson): Promise<StaffAnswer> | undefined {
    if (asked.call === WHO_AM_I) return this.#person(caller, 'newest-key');
    // A desk's own calls come from the console, so none can ask a desk again.
    if (asked.call === DESK && caller.isInConsole !== true) return this.#relay(asked, caller);
    if (asked.call === LOOK) return withArgs(lookRequest, asked, (look) => this.#look(look, asked, caller));
    return undefined;
  }

  async #person(caller: AskingPerson, needs: 'newest-key' | 'any-key'): Promise<StaffAnswer<StaffPerson>> {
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
    if (needs === 'newest-key' && known.keyNumber !== keyNumber) return refused('wrong-key', `${name} has a newer key`);
    const { role, goldADay, goldToday, itemsADay, itemsToday } = known;
    return done({ name, role, limits: { goldADay, goldToday, itemsADay, itemsToday } });
  }

  async #relay({ args: question }: OutsideCall, caller: AskingPerson): Promise<StaffAnswer> {
    const person = await this.#person(caller, 'any-key');
    if (person.kind !== 'done') return person;
    const { askSupervisor } = this.#o;
    if (askSupervisor === undefined) return refused('not-allowed', 'this node has no supervisor that could read this');
    if (this.#relayed >= RELAYED_MAX) return LATER;
    this.#relayed += 1;
    try {
      const answer = await askSupervisor({ kind: DESK, person: person.value, keyNumber: caller.keyNumber, question });
      return answer === undefined ? { kind: 'uncertain' } : done(answer);
    } finally {
      this.#relayed -= 1;
    }
  }

  async #look({ right, players }: LookRequest, { why = '' }: OutsideCall, caller: AskingPerson): Promise<StaffAnswer> {
    const least = roleToLook({ call: right });
    // A designer sees no players, so a designer's look names none.
    const role = players.length > 0 && roleReaches('designer', least) ? 'support' : least;
    const barred = await this.#o.barred(caller, right, role);
    if (barred !== undefined) return barred;
    if (players.length === 0) this.#o.logger.log('info', 'staff-look', { by: caller.by, right });
    const notes = await Promise.all(players.map((player) => this.#o.looks.note({ player, by: caller.by, why })));
    return notes.includes(false) ? LATER : done(null);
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
