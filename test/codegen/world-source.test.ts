// Which methods and types the generated C# has. `test/processes/csharp-types.test.ts` compiles and runs it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { readDescription } from '../../src/codegen/read-description.ts';
import { worldSource } from '../../src/codegen/world-source.ts';

const nothing = { kind: 'nothing' };
const query = { kind: 'query', args: nothing, value: nothing, refusals: [] };
const sourceOf = (features: object): string => worldSource(readDescription({ format: 1, features }).features, 'Game');
const watches = (feature: object): boolean =>
  sourceOf({ shop: { guarantee: 'linearizable', ...feature } }).includes('WatchMine(');

test('only a query that players can watch gets a method for it', () => {
  assert.equal(watches({ calls: { mine: { ...query, isWatchable: true } } }), true);
  assert.equal(watches({ tables: {}, calls: { mine: { ...query, isWatchable: false } } }), false);
});

test("if an earlier release doesn't say what players can watch, it's the queries of features with tables", () => {
  assert.equal(watches({ tables: {}, calls: { mine: query } }), true);
  assert.equal(watches({ calls: { mine: query } }), false);
  assert.equal(watches({ tables: {}, calls: { mine: { ...query, kind: 'command' } } }), false);
});

test("the library's own features, and calls that gateways refuse, get no types", () => {
  const feature = { guarantee: 'convergent', calls: { $personal: query } };
  assert.doesNotMatch(
    sourceOf({ account: feature, position: feature, friends: feature }),
    /account|position|personal/i,
  );
});

test('the order of features in a description changes nothing', () => {
  const feature = { guarantee: 'regional', calls: { mine: query } };
  assert.equal(sourceOf({ shop: feature, bank: feature }), sourceOf({ bank: feature, shop: feature }));
});

test('a feature named like a class of the library or an engine keeps its property, and gets another class', () => {
  const feature = { guarantee: 'regional', calls: {} };
  assert.match(
    sourceOf({ camera: feature, client: feature }),
    /public CameraFeature Camera \{[^]*public ClientFeature Client \{/,
  );
});
