// Draws players' calls out of their descriptions, for a world file that does not say what players do.
//
// `host/core/world-file` uses it where the file exports no `drawDeed`. Numbers are mostly small, so that players meet: they bid
// for the same lots and greet the same players.
import { InvalidInputError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import { rounded } from '../../wire/decimals.ts';
import type { DecimalForm } from '../../wire/form.ts';
import { type Form, formOf, innerForms, type Schema } from '../../wire/schema.ts';
import type { DrawDeed } from './deed.ts';
import type { Feature } from '../core/feature.ts';
import { isForClients, namedCalls } from '../core/named-calls.ts';
import { catalogueOf } from '../core/world-setup.ts';

const LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const LETTERS_MAX = 12;
const ITEMS_MAX = 3;
const NEAR = 9;
const FAR = 999;
const DECIMAL_STEPS = 999_983;
const TRIES_MAX = 8;

/** Values of columns in a world that exists, by the column's name. */
export type KnownValues = ReadonlyMap<string, readonly unknown[]>;
const NOTHING: KnownValues = new Map();

/** Returns a caller's own value for a form, or `undefined` for the usual draw. */
export type OwnDraws = (form: Form) => unknown;

/**
 * Throws `InvalidInputError` if all calls leave open what they take. An argument with the name of a column mostly has a value
 * that is there, so that players meet what is in the world. With a catalogue, `kind` is mostly one of its kinds, and
 * `item` one of the player's items.
 */
export function drawnCalls(features: readonly Feature[], known: KnownValues = NOTHING): DrawDeed {
  const calls = namedCalls(features).filter((call) => isForClients(call) && isDrawable(formOf(call.args)));
  const [first] = calls;
  if (first === undefined) throw new InvalidInputError('no call of its features says what its arguments look like');
  const kinds = catalogueOf(features)?.kinds.map(({ kind }) => kind);
  return (random, player, seen) => {
    const { name, args } = random.pick(calls) ?? first;
    const goods = kinds === undefined ? [] : Object.entries({ kind: kinds, item: seen.items.get(player) ?? [] });
    const there = goods.filter(([, values]) => values.length > 0);
    return { call: name, args: argsFor(args, random, there.length === 0 ? known : new Map([...known, ...there])) };
  };
}

/** A description may have rules that its form does not show: then another try may fit them. */
export function argsFor(schema: Schema<unknown>, random: Random, known: KnownValues, own?: OwnDraws): unknown {
  for (let left = TRIES_MAX; ; left--) {
    const drawn = met(draw(formOf(schema), random, own), random, left > 0 ? known : NOTHING);
    try {
      schema.parse(drawn, 'args');
      return drawn;
    } catch (cause) {
      if (!(cause instanceof InvalidInputError) || left === 0) throw cause;
    }
  }
}

/** The arguments with values that are in the world, here and there. */
function met(drawn: unknown, random: Random, all: KnownValues): unknown {
  if (all.size === 0 || typeof drawn !== 'object' || drawn === null || Array.isArray(drawn)) return drawn;
  const fields = Object.entries(drawn).map(([name, value]) => {
    const there = all.get(name);
    if (there === undefined || random.chance(1, 4)) return [name, value];
    const known = random.pick(there);
    // Whoever bids must bid more than the last one.
    return [name, typeof known === 'number' && random.chance(1, 3) ? known + random.integer(1, NEAR) : known];
  });
  return Object.fromEntries(fields) as unknown;
}

/** `isOwn` names the further forms that the caller draws itself. */
export function isDrawable(form: Form, isOwn?: (form: Form) => boolean): boolean {
  if (form.kind === 'any') return isOwn?.(form) === true;
  return innerForms(form).every((each) => isDrawable(each, isOwn));
}

function draw(form: Form, random: Random, own: OwnDraws | undefined): unknown {
  const given = own?.(form);
  if (given !== undefined) return given;
  switch (form.kind) {
    case 'integer':
      return drawNumber(form, random);
    case 'decimal':
      return drawDecimal(form, random);
    case 'text':
      return drawText(form, random);
    case 'flag':
      return random.chance(1, 2);
    case 'word':
      return random.pick(form.words);
    case 'optional':
      return random.chance(1, 2) ? null : draw(form.of, random, own);
    case 'list': {
      const items = Array.from({ length: random.integer(0, Math.min(form.max, ITEMS_MAX)) }, () =>
        draw(form.of, random, own),
      );
      return form.isDistinct === true ? [...new Set(items)] : items;
    }
    case 'object':
      return Object.fromEntries(Object.entries(form.fields).map(([name, each]) => [name, draw(each, random, own)]));
    case 'nothing':
    case 'any':
      return null;
    default:
      return form satisfies never;
  }
}

function drawNumber({ min, max }: { readonly min: number; readonly max: number }, random: Random): number {
  const from = Math.max(min, Math.min(max, 0));
  const span = random.chance(2, 3) ? NEAR : FAR;
  return random.integer(from, Math.min(max, from + span));
}

/** A quarter of them are whole or at a bound, so that players meet there too. */
function drawDecimal(form: DecimalForm, random: Random): number {
  const from = Math.max(form.min, Math.min(form.max, 0));
  const to = Math.min(form.max, from + (random.chance(2, 3) ? NEAR : FAR));
  const value = from + ((to - from) * random.integer(0, DECIMAL_STEPS)) / DECIMAL_STEPS;
  return rounded(random.chance(1, 4) ? Math.max(from, Math.floor(value)) : value, form);
}

function drawText({ min, max }: { readonly min: number; readonly max: number }, random: Random): string {
  const length = random.integer(Math.max(min, Math.min(max, 1)), Math.max(min, Math.min(max, LETTERS_MAX)));
  return Array.from({ length }, () => random.pick([...LETTERS])).join('');
}
