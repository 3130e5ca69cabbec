// Turns a regular expression into a program with the same choices, in the same order.
//
// `counted-patterns.ts` calls it, and `pattern-walk.ts` runs the program. V8 itself tests each single character, so
// classes, letter case and Unicode need no tables here.
// Logs replay by these programs. Change one only together with the revision (`world/core/revision.ts`).
// Source: ECMA-262, "Pattern Semantics".
import { createRequire } from 'node:module';
import type * as Regexpp from '@eslint-community/regexpp';
import type { AST } from '@eslint-community/regexpp';
import { characterTest, edgeTest, type Flags, hasStrings, repeatTest, stringTests } from './character-tests.ts';

/** All kinds have one shape, because the walk reads millions of them. */
export interface Op {
  /**
   * `one` takes a character, `run` as many as it can, and `span` takes `min` code units. `again` takes a group's text.
   * `zero`, `loop`, `round` and `next` form any other quantifier. `look` runs the following ops up to their `match`.
   */
  readonly kind:
    | ('one' | 'run' | 'span' | 'again' | 'fork' | 'jump' | 'save' | 'look' | 'match')
    | ('zero' | 'loop' | 'round' | 'next');
  /** The other choice, or the op that comes next. */
  to: number;
  /** A group has two slots for its ends. A quantifier has one for its count, and one for the start of its round. */
  readonly slot: number;
  /** The first slot of each group that `round` clears, or that `again` reads. */
  readonly groups: readonly number[];
  readonly min: number;
  readonly max: number;
  readonly isBack: boolean;
  /** Marks a lazy `loop`, and a negative `look`. */
  readonly isInverse: boolean;
  readonly accepts: (character: number) => boolean;
  readonly holds: (text: string, at: number) => boolean;
  readonly equals: (one: string, other: string) => boolean;
}

export interface PatternProgram {
  readonly ops: readonly Op[];
  readonly slots: number;
  /** It reads code points, and not code units. */
  readonly isWide: boolean;
  /** The most work that a try at one place of any text takes. It's `Infinity` if that depends on the text. */
  readonly workMax: number;
}

interface Place extends Flags {
  readonly isBack: boolean;
}

/** A part can match in `ways` ways, and finding them all takes `work`. */
interface Bound {
  readonly ways: number;
  readonly work: number;
}

const SINGLE: Bound = { ways: 1, work: 1 };
const UNBOUNDED: Bound = { ways: Infinity, work: Infinity };
const never = (): boolean => false;

let regexpp: typeof Regexpp | undefined;

/** Call it before you register a load hook. */
export function loadPatternParser(): typeof Regexpp {
  return (regexpp ??= createRequire(import.meta.url)('@eslint-community/regexpp') as typeof Regexpp);
}

/** Returns `undefined` for a syntax that V8 knows, but the parser doesn't. */
export function compilePattern(source: string, flags: Flags): PatternProgram | undefined {
  const { RegExpParser, RegExpSyntaxError } = loadPatternParser();
  const modes = { unicode: flags.unicode === 'u', unicodeSets: flags.unicode === 'v' };
  try {
    const { alternatives } = new RegExpParser().parsePattern(source, 0, source.length, modes);
    const writer = new ProgramWriter();
    const { work } = writer.choice(alternatives, { ...flags, isBack: false });
    writer.add({ kind: 'match' });
    return { ops: writer.ops, slots: writer.slots, isWide: flags.unicode !== '', workMax: work };
  } catch (cause) {
    if (cause instanceof RegExpSyntaxError) return undefined;
    throw cause;
  }
}

class ProgramWriter {
  readonly ops: Op[] = [];
  slots = 0;
  /** Only a group with a backreference needs slots. */
  readonly #groupSlots = new Map<AST.CapturingGroup, number>();
  /** The slots of the groups that are written so far. */
  readonly #written: number[] = [];
  readonly #tests = new Map<string, Op['accepts']>();

  add(given: Pick<Op, 'kind'> & Partial<Op>): Op {
    const { kind, to = 0, slot = 0, groups = [], min = 0, max = 0, isBack = false, isInverse = false } = given;
    const { accepts = never, holds = never, equals = never } = given;
    const op = { kind, to, slot, groups, min, max, isBack, isInverse, accepts, holds, equals };
    this.ops.push(op);
    return op;
  }

  choice(alternatives: readonly AST.Alternative[], place: Place): Bound {
    return this.#oneOf(alternatives, ({ elements }) => {
      let [ways, work] = [1, 0];
      for (const element of place.isBack ? elements.toReversed() : elements) {
        const bound = this.#element(element, place);
        [ways, work] = [ways * bound.ways, work + ways * bound.work];
      }
      return { ways, work: work + 1 };
    });
  }

  #oneOf<Choice>(choices: readonly Choice[], write: (choice: Choice) => Bound): Bound {
    const jumps: Op[] = [];
    let [ways, work] = [0, 0];
    for (const [at, choice] of choices.entries()) {
      const fork = at < choices.length - 1 ? this.add({ kind: 'fork' }) : undefined;
      const bound = write(choice);
      [ways, work] = [ways + bound.ways, work + bound.work];
      if (fork === undefined) continue;
      jumps.push(this.add({ kind: 'jump' }));
      fork.to = this.ops.length;
    }
    for (const jump of jumps) jump.to = this.ops.length;
    return { ways, work };
  }

  #element(node: AST.Element, place: Place): Bound {
    const { isBack } = place;
    switch (node.type) {
      case 'Assertion':
        return this.#assertion(node, place);
      case 'Quantifier':
        return this.#quantifier(node, place);
      case 'Group':
        return this.choice(node.alternatives, withModifiers(place, node.modifiers));
      case 'CapturingGroup':
        return this.#capture(node, place);
      case 'Backreference': {
        const groups = [node.resolved].flat().map((group) => this.#slotOf(group));
        this.add({ kind: 'again', groups, isBack, equals: repeatTest(place) });
        return UNBOUNDED;
      }
      default:
        if (!hasStrings(node, place)) {
          this.add({ kind: 'one', accepts: this.#testOf(node, place), isBack });
          return SINGLE;
        }
        return this.#oneOf(stringTests(node, place), ({ length, holds }) => {
          this.add({ kind: 'span', min: length, holds, isBack });
          return SINGLE;
        });
    }
  }

  #assertion(node: AST.Assertion, place: Place): Bound {
    if (node.kind !== 'lookahead' && node.kind !== 'lookbehind') {
      this.add({ kind: 'span', holds: edgeTest(node.raw, place) });
      return SINGLE;
    }
    const look = this.add({ kind: 'look', isInverse: node.negate });
    const { work } = this.choice(node.alternatives, { ...place, isBack: node.kind === 'lookbehind' });
    this.add({ kind: 'match' });
    look.to = this.ops.length;
    return { ways: 1, work };
  }

  #capture(node: AST.CapturingGroup, place: Place): Bound {
    if (node.references.length === 0) return this.choice(node.alternatives, place);
    const slot = this.#slotOf(node);
    this.#written.push(slot);
    this.add({ kind: 'save', slot: place.isBack ? slot + 1 : slot });
    const bound = this.choice(node.alternatives, place);
    this.add({ kind: 'save', slot: place.isBack ? slot : slot + 1 });
    return bound;
  }

  #quantifier({ element, min, max, greedy }: AST.Quantifier, place: Place): Bound {
    if (greedy && !place.isBack && isOneCharacter(element, place)) {
      this.add({ kind: 'run', min, max, accepts: this.#testOf(element, place) });
      return { ways: max - min + 1, work: max };
    }
    const slot = (this.slots += 2) - 2;
    this.add({ kind: 'zero', slot });
    const [start, before, groups] = [this.ops.length, this.#written.length, new Array<number>()];
    const loop = this.add({ kind: 'loop', slot, min, max, isInverse: !greedy });
    this.add({ kind: 'round', slot, groups });
    const body = this.#element(element, place);
    for (const group of this.#written.slice(before)) groups.push(group);
    this.add({ kind: 'next', slot, min, to: start });
    loop.to = this.ops.length;
    return repeated(body, min, max);
  }

  #slotOf(group: AST.CapturingGroup): number {
    const slot = this.#groupSlots.get(group) ?? (this.slots += 2) - 2;
    this.#groupSlots.set(group, slot);
    return slot;
  }

  /** A list of words has the same few letters thousands of times. */
  #testOf(node: AST.Node, place: Place): Op['accepts'] {
    const key = `${place.ignoreCase} ${place.dotAll} ${node.type === 'Character' ? node.value : `:${node.raw}`}`;
    const test = this.#tests.get(key) ?? characterTest(node, place);
    this.#tests.set(key, test);
    return test;
  }
}

function isOneCharacter(node: AST.Node, flags: Flags): boolean {
  return node.type.includes('Character') && !hasStrings(node, flags);
}

/** More rounds than this take too much work anyway. */
const ROUNDS_MAX = 1_000;

function repeated(body: Bound, min: number, max: number): Bound {
  if (max > ROUNDS_MAX) return UNBOUNDED;
  let [paths, ways, work] = [1, min === 0 ? 1 : 0, 1];
  for (let round = 1; round <= max; round++) {
    work += paths * body.work;
    paths *= body.ways;
    if (round >= min) ways += paths;
  }
  return { ways, work };
}

function withModifiers(place: Place, modifiers: AST.Modifiers | null): Place {
  const has = (flag: 'ignoreCase' | 'multiline' | 'dotAll'): boolean =>
    (place[flag] || modifiers?.add[flag] === true) && modifiers?.remove?.[flag] !== true;
  return { ...place, ignoreCase: has('ignoreCase'), multiline: has('multiline'), dotAll: has('dotAll') };
}
