// Walks the choices of a regular expression as V8 would, and counts that work as steps of the running rule.
//
// `counted-patterns.ts` calls it before V8 runs the pattern. If the walk ends within the budget, so does V8.
// Logs replay by these figures. Change one only together with the revision (`world/core/revision.ts`).
import { countSteps, needBytes } from '../../../base/step-budget.ts';
import { isInPair } from './character-tests.ts';
import type { Op, PatternProgram } from './pattern-program.ts';

/** An op takes about as long as so many rounds of a plain loop. Each character of a run adds one. */
const STEPS_OF_OP = 4;
/** The walk reports its steps in batches of this size. */
const BATCH_STEPS = 4_096;
/** A number in the walk's lists takes this much while they grow. */
const BYTES_OF_NUMBER = 20;
const UNSET = -1;
const FAILED = -1;
export const PATTERN_HINT: string =
  '. Regular expressions count as steps too. Look for a repeated group with a repeat inside, such as (\\w+\\s?)+';

type Counter = Parameters<typeof countSteps>[1];

export class PatternWalk {
  readonly #ops: readonly Op[];
  readonly #isWide: boolean;
  readonly #text: string;
  readonly #counter: Counter;
  readonly #slots: number[];
  /** Has a slot and its former value for each change. */
  readonly #trail: number[] = [];
  /** Each open choice has four numbers: its op, its place, the length of the trail, and the lowest place of its run. */
  readonly #choices: number[] = [];
  #at = 0;
  #steps = 0;

  /** The studio's code has called `counter`. */
  constructor({ ops, slots, isWide }: PatternProgram, text: string, counter: Counter) {
    this.#ops = ops;
    this.#isWide = isWide;
    this.#text = text;
    this.#counter = counter;
    this.#slots = new Array<number>(slots).fill(UNSET);
    this.#steps = slots;
  }

  /** Returns the start and the end of the first match. Throws if the rule has no steps or memory left. */
  find(from: number, isSticky: boolean): readonly [start: number, end: number] | undefined {
    let start = this.#isWide && isInPair(this.#text, from) ? from - 1 : from;
    let isFound = false;
    while (start <= this.#text.length) {
      this.#at = start;
      isFound = this.#matches(0);
      if (isFound || isSticky) break;
      start += this.#isWide && isInPair(this.#text, start + 1) ? 2 : 1;
    }
    this.#report();
    return isFound ? [start, this.#at] : undefined;
  }

  #report(): void {
    needBytes((this.#choices.length + this.#trail.length) * BYTES_OF_NUMBER, this.#counter);
    countSteps(this.#steps, this.#counter, PATTERN_HINT);
    this.#steps = 0;
  }

  /** Runs the ops from this one up to their `match`. A failure changes no slot. */
  #matches(first: number): boolean {
    const choices = this.#choices;
    const outerChoices = choices.length;
    const outerTrail = this.#trail.length;
    for (let next = first; ;) {
      if ((this.#steps += STEPS_OF_OP) >= BATCH_STEPS) this.#report();
      const op = this.#ops[next] as Op;
      if (op.kind === 'match') {
        choices.length = outerChoices;
        return true;
      }
      next = this.#perform(op, next + 1);
      if (next !== FAILED) continue;
      if (choices.length === outerChoices) {
        this.#undo(outerTrail);
        return false;
      }
      next = this.#backtrack();
    }
  }

  /** Returns the next op, which is usually `after`. */
  #perform(op: Op, after: number): number {
    switch (op.kind) {
      case 'one':
        return this.#takesOne(op) ? after : FAILED;
      case 'run':
        return this.#takesRun(op, after) ? after : FAILED;
      case 'span':
        return this.#takesSpan(op) ? after : FAILED;
      case 'again':
        return this.#takesAgain(op) ? after : FAILED;
      case 'fork':
        this.#offer(op.to);
        return after;
      case 'look':
        return this.#sees(after) === op.isInverse ? FAILED : op.to;
      case 'save':
      case 'zero':
        this.#set(op.slot, op.kind === 'save' ? this.#at : 0);
        return after;
      case 'loop':
        return this.#chooseRound(op, after);
      case 'round':
        this.#beginRound(op);
        return after;
      case 'next':
        return this.#endsRound(op) ? op.to : FAILED;
      default:
        return op.to;
    }
  }

  #takesOne({ accepts, isBack }: Op): boolean {
    const text = this.#text;
    const start = isBack ? this.#before(this.#at) : this.#at;
    if (start < 0 || start >= text.length) return false;
    const character = this.#isWide ? (text.codePointAt(start) as number) : text.charCodeAt(start);
    if (!accepts(character)) return false;
    this.#at = isBack ? start : start + (character > 0xffff ? 2 : 1);
    return true;
  }

  /** One open choice stands for all shorter runs. */
  #takesRun(op: Op, after: number): boolean {
    let count = 0;
    let lowest = this.#at;
    while (count < op.max && this.#takesOne(op)) if (++count === op.min) lowest = this.#at;
    this.#steps += count;
    if (count > op.min) this.#choices.push(after, this.#before(this.#at), this.#trail.length, lowest);
    return count >= op.min;
  }

  #takesSpan({ min: length, isBack, holds }: Op): boolean {
    const start = isBack ? this.#at - length : this.#at;
    if (start < 0 || start + length > this.#text.length || !holds(this.#text, start)) return false;
    this.#at = isBack ? start : start + length;
    return true;
  }

  /** A group that hasn't matched counts as empty. */
  #takesAgain({ groups, isBack, equals }: Op): boolean {
    const slot = groups.find((each) => this.#slots[each] !== UNSET && this.#slots[each + 1] !== UNSET);
    if (slot === undefined) return true;
    const captured = this.#text.slice(this.#slots[slot], this.#slots[slot + 1]);
    const start = isBack ? this.#at - captured.length : this.#at;
    const end = start + captured.length;
    if (start < 0 || end > this.#text.length) return false;
    this.#steps += captured.length;
    this.#at = isBack ? start : end;
    return equals(captured, this.#text.slice(start, end)) && !(this.#isWide && isInPair(this.#text, this.#at));
  }

  #sees(first: number): boolean {
    const at = this.#at;
    const isSeen = this.#matches(first);
    this.#at = at;
    return isSeen;
  }

  #chooseRound({ slot, min, max, isInverse: isLazy, to }: Op, round: number): number {
    const count = this.#slots[slot] as number;
    if (count >= max) return to;
    if (count < min) return round;
    this.#offer(isLazy ? round : to);
    return isLazy ? to : round;
  }

  #beginRound({ slot, groups }: Op): void {
    this.#set(slot + 1, this.#at);
    this.#steps += groups.length;
    for (const group of groups) {
      this.#set(group, UNSET);
      this.#set(group + 1, UNSET);
    }
  }

  /** An optional round that takes nothing fails. */
  #endsRound({ slot, min }: Op): boolean {
    const count = this.#slots[slot] as number;
    this.#set(slot, count + 1);
    return count < min || this.#slots[slot + 1] !== this.#at;
  }

  #offer(op: number): void {
    this.#choices.push(op, this.#at, this.#trail.length, this.#at);
  }

  /** Takes the newest open choice, and returns its op. */
  #backtrack(): number {
    const choices = this.#choices;
    const lowest = choices.pop() as number;
    const trail = choices.pop() as number;
    const at = choices.pop() as number;
    const op = choices.pop() as number;
    if (at > lowest) choices.push(op, this.#before(at), trail, lowest);
    this.#undo(trail);
    this.#at = at;
    return op;
  }

  #before(at: number): number {
    return this.#isWide && isInPair(this.#text, at - 1) ? at - 2 : at - 1;
  }

  #set(slot: number, value: number): void {
    this.#trail.push(slot, this.#slots[slot] as number);
    this.#slots[slot] = value;
  }

  #undo(length: number): void {
    const trail = this.#trail;
    while (trail.length > length) {
      const value = trail.pop() as number;
      this.#slots[trail.pop() as number] = value;
    }
  }
}
