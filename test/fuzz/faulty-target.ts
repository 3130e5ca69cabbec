// A target whose seeds fail in each way that the fuzzer must notice. All other seeds refuse properly.
import { InvalidInputError } from '../../src/base/errors.ts';
import { type Draw, judge } from './target.ts';

const FAULTS: Readonly<Record<number, () => unknown>> = {
  2: () => JSON.parse('{'),
  4: () => /^(a+)+$/.test(`${'a'.repeat(99)}b`),
  12: () => Buffer.alloc(300 * 1024 * 1024, 1),
  22: () => process.exit(0),
};

export const draw: Draw = (_random, seed) => () => judge(FAULTS[seed] ?? refuse, () => {});

function refuse(): never {
  throw new InvalidInputError('this input is wrong');
}
