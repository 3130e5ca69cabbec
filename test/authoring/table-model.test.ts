// Tables of every column type, key type and guarantee answer random operations as a plain list of rows does.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { InvalidInputError } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { AskedCopies } from '../support/asked-copies.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import {
  ADDING,
  type ColumnSample,
  DECIMALS,
  indexed,
  keyed,
  NESTED,
  optional,
  ORDERED,
  SCALARS,
  withDefault,
} from '../support/column-samples.ts';
import { type ModelRow, TableModel } from '../support/table-model.ts';

const GUARANTEES = ['linearizable', 'regional', 'convergent', 'tunable'] as const;
const STEPS = 80;

type Guarantee = (typeof GUARANTEES)[number];
type Samples = Readonly<Record<string, ColumnSample>>;
type Operation = readonly [name: string, ...args: unknown[]];

function oneOf<Item>(random: Random, items: readonly Item[]): Item {
  return random.pick(items) ?? assert.fail('there is nothing to pick');
}

function isMerged(guarantee: Guarantee): boolean {
  return guarantee === 'convergent' || guarantee === 'tunable';
}

/** Each type as the only key, and beside a second key column. */
function keysFor(guarantee: Guarantee, random: Random): readonly Samples[] {
  const scalars = [...Object.values(SCALARS), optional(SCALARS['int signed'] as ColumnSample)];
  const single = scalars.map((sample) => ({ k: keyed(sample) }));
  const compound = single.map((key) => ({ ...key, l: keyed(oneOf(random, scalars)) }));
  return [...single, ...compound, ...(isMerged(guarantee) ? [] : [{ k: ORDERED['id'] as ColumnSample }])];
}

/** One column of each type, with random traits. */
function columnsFor(guarantee: Guarantee, random: Random): Samples {
  const varied = (sample: ColumnSample): ColumnSample =>
    oneOf(random, [sample, optional(sample), withDefault(sample), withDefault(optional(sample))]);
  const adding = [...Object.values(ADDING), ...(isMerged(guarantee) ? [] : Object.values(ORDERED))];
  const samples = [
    ...Object.values({ ...SCALARS, ...DECIMALS }).map((sample) => indexed(varied(sample))),
    ...Object.values(NESTED).map(varied),
    ...adding.filter(({ isKey }) => isKey !== true && random.chance(2, 3)),
  ];
  return Object.fromEntries(samples.map((sample, place) => [`c${place}`, sample]));
}

/** Draws an operation that the types allow. */
function drawOperation(samples: Samples, guarantee: Guarantee, random: Random): Operation {
  const all = Object.entries(samples);
  const one = ({ values }: ColumnSample): unknown => random.pick(values);
  const whole = (sample: ColumnSample): unknown =>
    sample.adds === 'set' ? sample.values.filter(() => random.chance(1, 3)) : one(sample);
  const some = (isWanted: (sample: ColumnSample) => boolean, draw: typeof one): ModelRow =>
    Object.fromEntries(all.filter(([, sample]) => isWanted(sample)).map(([name, sample]) => [name, draw(sample)]));
  const keyBy = (draw: typeof one): unknown => {
    const key = some(({ isKey }) => isKey === true, draw);
    return 'l' in key ? key : key['k'];
  };
  const orNothing = (draw: typeof one) => (sample: ColumnSample) =>
    sample.initial !== undefined && sample.isKey !== true && random.chance(1, 2) ? undefined : draw(sample);
  const isWritten = ({ isAuto, isKey }: ColumnSample): boolean => isAuto !== true && isKey !== true;
  const anyKey = keyBy(({ values, beyond = [] }) => random.pick([...values, ...beyond]));
  const [key, max] = [keyBy(one), random.pick([undefined, 0, 1, 3])];
  const row = some(({ isAuto }) => isAuto !== true, orNothing(whole));
  const [column, found] = oneOf(
    random,
    all.filter(([, { isIndexed }]) => isIndexed),
  );
  const bound = (): unknown => (random.chance(1, 3) ? undefined : (one(found) ?? undefined));
  const hasCounters = all.some(([, { adds }]) => adds === 'counter');
  return oneOf<Operation>(random, [
    ['put', row],
    ['add', key, some(isWritten, orNothing(one))],
    ['update', key, some((sample) => isWritten(sample) && sample.adds !== 'counter' && random.chance(1, 4), whole)],
    ['remove', key, some(({ adds }) => adds === 'set', one)],
    ['get', anyKey],
    ['all', random.pick([undefined, key ?? undefined]), max],
    ['by', column, one(found)],
    ['countBy', column, one(found)],
    ['range', column, { from: bound(), below: bound(), max, descending: random.chance(1, 2) }],
    ...(isMerged(guarantee) && hasCounters ? [] : [['delete', anyKey] as const]),
    ...(isMerged(guarantee)
      ? []
      : ([
          ['insert', row],
          ['newest', max ?? 9],
          ['oldest', max ?? 9],
        ] as const)),
  ]);
}

/** Runs `rule` on a real table in a command, and returns its result. */
type RealTable = (rule: (rows: object) => unknown) => unknown;

/** Between two commands, a log restarts from its snapshot, or another copy takes over. */
function openTable(samples: Samples, guarantee: Guarantee, random: Random): RealTable {
  const columns = Object.fromEntries(Object.entries(samples).map(([name, { column }]) => [name, column]));
  let next: (rows: object) => void = () => {};
  // The compiler knows neither the columns nor the guarantee.
  const it = feature(guarantee as 'regional', { rows: table(columns as { k: typeof t.id }) });
  const features: readonly Feature[] = world({ it: it.commands({ run: ({ rows }) => next(rows) }) });
  const run = isMerged(guarantee) ? onCopies(features, random) : onLog(features, random);
  return (rule) => {
    let outcome: { readonly value: unknown } | { readonly cause: unknown } = { cause: new Error('no rule ran') };
    next = (rows) => {
      try {
        outcome = { value: rule(rows) };
      } catch (cause) {
        outcome = { cause };
        throw cause;
      }
    };
    run();
    return resultOf(outcome);
  };
}

function resultOf(outcome: { readonly value: unknown } | { readonly cause: unknown }): unknown {
  if ('cause' in outcome) throw outcome.cause;
  return outcome.value;
}

function onLog(features: readonly Feature[], random: Random): () => void {
  const group = new AuthoredGroup(features);
  let player = 0;
  return () => {
    if (random.chance(1, 10)) group.machine.restore(group.machine.snapshot());
    // A log pauses a call that throws again and again for one player.
    group.ask(++player, 'it.run');
  };
}

function onCopies(features: readonly Feature[], random: Random): () => void {
  const own: readonly Feature[] = features.filter(({ name }) => name === 'it');
  const copies = new AskedCopies(own as readonly ConvergentFeature[]);
  let player = 0;
  return () => {
    copies.join();
    copies.ask(random.integer(0, 1), ++player, 'it.run');
  };
}

function perform(rows: object, [name, ...args]: Operation): unknown {
  return Reflect.apply(Reflect.get(rows, name), rows, args);
}

/** The order of a set's members isn't promised. */
function withSortedSets(result: unknown, samples: Samples): unknown {
  if (Array.isArray(result)) return result.map((row) => withSortedSets(row, samples));
  if (typeof result !== 'object' || result === null) return result;
  const sorted = Object.entries(result).map(([name, value]) => [
    name,
    samples[name]?.adds === 'set' ? value.toSorted() : value,
  ]);
  return Object.fromEntries(sorted);
}

function play(samples: Samples, guarantee: Guarantee, random: Random): void {
  const model = new TableModel(samples, isMerged(guarantee));
  const real = openTable(samples, guarantee, random);
  for (let step = 0; step <= STEPS; step++) {
    const operation: Operation = step === STEPS ? ['all'] : drawOperation(samples, guarantee, random);
    const what = `step ${step}, keys ${JSON.stringify(samples['k']?.values)}: ${JSON.stringify(operation).slice(0, 200)}`;
    const ask = (): unknown => real((rows) => [perform(rows, operation), Reflect.get(rows, 'count')]);
    let expected: unknown;
    try {
      expected = [perform(model, operation), model.count];
    } catch (cause) {
      const { message } = cause as Error;
      assert.throws(
        ask,
        (error) => error instanceof InvalidInputError && new RegExp(message).test(error.message),
        what,
      );
      continue;
    }
    assert.deepEqual(withSortedSets(ask(), samples), withSortedSets(expected, samples), what);
  }
}

test('the samples have every type of column', () => {
  const named = Object.keys({ ...SCALARS, ...DECIMALS, ...NESTED, ...ADDING, ...ORDERED });
  assert.deepEqual(
    Object.keys(t).filter((type) => !named.includes(type)),
    [],
  );
});

for (const guarantee of GUARANTEES) {
  test(`${guarantee} tables of all types answer as a plain list of rows does`, () => {
    const random = new Random(`tables ${guarantee}`);
    for (const keys of keysFor(guarantee, random))
      play({ ...keys, ...columnsFor(guarantee, random) }, guarantee, random);
  });
}
