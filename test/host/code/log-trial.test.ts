import assert from 'node:assert/strict';
import test from 'node:test';
import type { ByteReader } from '../../../src/base/bytes.ts';
import { done } from '../../../src/base/errors.ts';
import { Random } from '../../../src/base/random.ts';
import { ChangeRefused, type LogTrial, tryLog } from '../../../src/host/code/log-trial.ts';
import { encodeCommand } from '../../../src/wire/calls/command.ts';
import { encodeWith, integer, nothing, object, type Schema, text } from '../../../src/wire/schema.ts';
import { versionOfFeature } from '../../../src/world/core/feature-versions.ts';
import { type Feature, query } from '../../../src/world/core/feature.ts';
import { drawPlan } from '../../support/changing-plans.ts';
import { put, shopFeature } from '../../support/shop-feature.ts';

interface Sign {
  text: string;
}

const audit = query('operator', { args: nothing, value: object({ text: text(0, 40) }), refusals: [] }, (sign: Sign) =>
  done({ text: sign.text }),
);
const sign: Feature<Sign> = {
  name: 'sign',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {},
  queries: { audit },
  create: () => ({ text: 'to the harbour' }),
  advance: () => undefined,
  save: (state, writer) => void writer.text(state.text),
  *load(reader: ByteReader) {
    return { text: reader.text(40) };
  },
};
const raised = (change: Partial<Feature<Sign>>): Feature<Sign> => ({ ...sign, version: 2, ...change });

function tried(today: Feature<Sign>): { readonly trial: LogTrial | undefined; readonly at: readonly unknown[] } {
  const features = [sign, today] as readonly Feature[];
  const at: unknown[] = [];
  const trial = tryLog({
    isRegion: false,
    stored: undefined,
    here: { number: 1, name: 'economy', otherRegions: [], homeOf: () => undefined },
    clock: { monotonicMs: () => 0 },
    rules: (refused) => ({
      founding: [versionOfFeature(sign)],
      wanted: [versionOfFeature(today)],
      find: ({ name, version }) => features.find((each) => each.name === name && each.version === version),
      refused,
    }),
    at: (feature) => at.push(feature),
  });
  return { trial, at };
}

test('what a change makes of a feature is told by its size and by what its operator can count', () => {
  const { trial, at } = tried(raised({ migrate: { 1: (old: Sign) => ({ text: `${old.text}!` }) } }));
  assert.deepEqual(trial, {
    log: 'economy',
    entry: 0,
    waitMs: 0,
    lost: [],
    held: [],
    unrecorded: [],
    features: [
      {
        name: 'sign',
        before: { bytes: 15, facts: { 'sign.audit': { text: 'to the harbour' } } },
        after: { bytes: 16, facts: { 'sign.audit': { text: 'to the harbour!' } } },
      },
    ],
  });
  assert.ok(at.includes('sign'));
});

test('a log that has its rules already has nothing to try', () => {
  assert.equal(tried(sign).trial, undefined);
});

let calls = 0;
const refused: readonly (readonly [what: string, Partial<Feature<Sign>>, RegExp])[] = [
  [
    'throws',
    {
      migrate: {
        1: () => {
          throw new Error('no paint');
        },
      },
    },
    /^sign, migrate\[1\]: no paint$/,
  ],
  [
    'returns a different state each time',
    { migrate: { 1: () => ({ text: String((calls += 1)) }) } },
    /^sign: returns a different state each time/,
  ],
  ["leaves what `load` can't read", { migrate: { 1: () => ({ text: 'x'.repeat(41) }) } }, /^sign, migrate\[1\]: /],
  [
    'is not what `load` brings back',
    {
      migrate: { 1: (old: Sign) => old },
      *load(reader: ByteReader) {
        return { text: `${reader.text(40)}.` };
      },
    },
    /^sign: `load` doesn't return the state that `save` wrote$/,
  ],
];

for (const [what, change, sentence] of refused) {
  test(`a change that ${what} is refused with its feature and its cause`, () => {
    assert.throws(
      () => tried(raised(change)),
      (error) => {
        assert.ok(error instanceof ChangeRefused, String(error));
        assert.match(error.message, sentence);
        return true;
      },
    );
  });
}

test('rows of tables are tried as copies get them: prepared and not, and rows that do not fit are named', () => {
  const plan = drawPlan(new Random('trial'));
  const level: Schema<unknown> = integer(0, 9);
  const columns = { ...plan.plan.columns, level };
  const next = (defaults: object): Feature =>
    shopFeature({ ...plan, plan: { ...plan.plan, columns, by: ['level'] as never, defaults } }, { version: 7 });
  const shop = shopFeature(plan);
  const trialOf = (today: Feature): LogTrial | undefined =>
    tryLog({
      isRegion: false,
      stored: { snapshot: undefined, entries: [entryOf(1), entryOf(2)] },
      here: { number: 1, name: 'economy', otherRegions: [], homeOf: () => undefined },
      clock: { monotonicMs: () => 0 },
      rules: (refused) => ({
        founding: [versionOfFeature(shop)],
        wanted: [versionOfFeature(today)],
        find: ({ version }) => (version === 7 ? today : shop),
        refused,
      }),
      at: () => {},
    });
  assert.deepEqual(
    trialOf(next({ ...plan.plan.defaults, level: 3 }))?.features.map(({ name }) => name),
    ['shop'],
  );
  assert.throws(
    () => trialOf(next(plan.plan.defaults ?? {})),
    (cause) => cause instanceof ChangeRefused && /shop\.lots\.level is new/.test(cause.message),
  );
});

function entryOf(index: number): NonNullable<Parameters<typeof tryLog>[0]['stored']>['entries'][number] {
  const head = { session: 9, sessionExpiresAtMs: 9e12, number: index, answeredBelow: index, player: 3 };
  const data = encodeCommand({ ...head, call: 'shop.put', args: encodeWith(put.args, { lot: index, value: 10 }) });
  return { index, timeMs: 1_000, kind: 'command', data, term: 1 };
}
