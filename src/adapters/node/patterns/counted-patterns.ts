// Makes the regular expressions of a studio's code count their work as steps.
//
// `code/counted-source.ts` passes all that `code/pattern-places.ts` finds through here. V8 still gives every result, so no
// answer changes. V8's own fallback to a linear engine won't do: it still hangs with `/i`, `/u` or a look-ahead.
// BlueMarble's own patterns stay plain, so they keep V8's fast paths.
// Logs replay by these figures. Change one only together with the revision (`world/core/revision.ts`).
import { noteSearch } from '../../../base/moved-patterns.ts';
import { countsAsFormer } from '../../../base/rule-memory.ts';
import { type Guard, guardOf } from '../../../base/sealing/guard.ts';
import { areStepsWatched, countSteps, isWithinBudget } from '../../../base/step-budget.ts';
import { type Flags, lettersOf } from './character-tests.ts';
import { compilePattern, type PatternProgram } from './pattern-program.ts';
import { PATTERN_HINT, PatternWalk } from './pattern-walk.ts';

const STEPS_OF_SEARCH = 10;
/** A pattern needs no walk if a try at one place takes at most this much work for each of its ops. A list of words is one. */
const PLAIN_WORK_PER_OP = 16;
/** V8 does this much work in under a tenth of a second. */
const PLAIN_WORK_MAX = 100_000_000;
const PLAIN_WORK_PER_STEP = 32;
/** The programs of so many characters take about 50 MB. Beyond it, some are dropped. No count depends on it. */
const KEPT_CHARACTERS_MAX = 200_000;
/** One in so many programs is dropped. So a filter whose patterns don't all fit still finds most of them. */
const DROPPED_EVERY = 16;
/** Even an empty pattern takes room. */
const CHARACTERS_OF_PROGRAM = 20;

const exec: RegExp['exec'] = Reflect.get(RegExp.prototype, 'exec');
/** By source, and then by flags. */
const programs = new Map<string, Map<string, PatternProgram | undefined>>();
let keptCharacters = 0;

/** `test`, `match`, `matchAll`, `replace`, `search` and `split` all call `exec`. */
class CountedPattern extends RegExp {
  override exec(given: string): RegExpExecArray | null {
    // Packages call it on other values, to see whether they are patterns.
    const isCounted = !countsAsFormer && areStepsWatched() && this instanceof RegExp;
    if (!isCounted) return exec.call(this, given);
    try {
      return countedSearch(this, `${given}`);
    } finally {
      if (isWithinBudget()) noteSearch(this);
    }
  }

  override [Symbol.split](text: string, limit?: number): string[] {
    return RegExp.prototype[Symbol.split].call(withCountedCopies(this), text, limit);
  }

  override [Symbol.matchAll](text: string): RegExpStringIterator<RegExpExecArray> {
    return RegExp.prototype[Symbol.matchAll].call(withCountedCopies(this), text);
  }
}
// Packages recognise a pattern by its constructor.
CountedPattern.prototype.constructor = RegExp;
const countedExec: RegExp['exec'] = Reflect.get(CountedPattern.prototype, 'exec');

/** Returns its value. A pattern counts from now on, and so do the patterns of a class that extends the result. */
export function countedPattern<Value>(value: Value): Value {
  if (value === RegExp) return CountedPattern as Value;
  if (value === exec) return countedExec as Value;
  if (value instanceof RegExp && Object.getPrototypeOf(value) === RegExp.prototype)
    Reflect.setPrototypeOf(value, CountedPattern.prototype);
  return value;
}

/** These methods turn a text into a pattern by themselves. */
export function patternGuards(): readonly Guard[] {
  return ['match', 'matchAll', 'search'].flatMap((name) =>
    guardOf(
      String.prototype,
      name,
      (original) =>
        function guard(given) {
          const isText = typeof given === 'string' && areStepsWatched();
          return original.call(this, isText ? new CountedPattern(given, name === 'matchAll' ? 'g' : '') : given);
        },
    ),
  );
}

/** `split` and `matchAll` search with a copy, which they ask the pattern's constructor for. */
function withCountedCopies(pattern: RegExp): RegExp {
  if (pattern.constructor !== RegExp) return pattern;
  const { source, flags, lastIndex } = pattern;
  return { constructor: CountedPattern, source, flags, lastIndex, [Symbol.match]: true } as unknown as RegExp;
}

function countedSearch(pattern: RegExp, text: string): RegExpExecArray | null {
  const program = programOf(pattern);
  if (program === undefined) return exec.call(pattern, text);
  const { sticky, lastIndex } = pattern;
  const from = Math.min(sticky || pattern.global ? Math.max(0, Math.trunc(lastIndex) || 0) : 0, text.length + 1);
  const { ops, workMax } = program;
  const places = sticky ? 1 : text.length + 1 - from;
  if (workMax <= ops.length * PLAIN_WORK_PER_OP && places * workMax <= PLAIN_WORK_MAX) {
    const found = exec.call(pattern, text);
    const tried = found === null ? places : found.index + 1 - from;
    countSteps(STEPS_OF_SEARCH + (tried * workMax) / PLAIN_WORK_PER_STEP, countedExec, PATTERN_HINT);
    return found;
  }
  countSteps(STEPS_OF_SEARCH, countedExec, PATTERN_HINT);
  new PatternWalk(program, text, countedExec).find(from, sticky);
  return exec.call(pattern, text);
}

export function programOf(pattern: RegExp): PatternProgram | undefined {
  const { source, ignoreCase, multiline, dotAll } = pattern;
  const flags: Flags = {
    ignoreCase,
    multiline,
    dotAll,
    unicode: pattern.unicode ? 'u' : pattern.unicodeSets ? 'v' : '',
  };
  const letters = lettersOf(flags);
  const known = programs.get(source);
  if (known?.has(letters) === true) return known.get(letters);
  while (keptCharacters > KEPT_CHARACTERS_MAX) dropSomePrograms();
  const program = compilePattern(source, flags);
  programs.set(source, (programs.get(source) ?? new Map()).set(letters, program));
  keptCharacters += source.length + CHARACTERS_OF_PROGRAM;
  return program;
}

function dropSomePrograms(): void {
  for (const [at, [source, byFlags]] of [...programs].entries()) {
    if (at % DROPPED_EVERY !== 0) continue;
    programs.delete(source);
    keptCharacters -= byFlags.size * (source.length + CHARACTERS_OF_PROGRAM);
  }
}
