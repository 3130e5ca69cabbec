// The bounds of `t.int`, and the defaults inside a `t.object`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../src/presets/world-topology.ts';
import { describedWorld } from '../../src/services/calls/described-world.ts';
import { formOf } from '../../src/wire/schema.ts';

const line = t.object({
  kind: t.text(9),
  count: t.int.default(1),
  tags: t.list(t.int, 3).default([7]),
  note: t.text(9).optional.default('none'),
});
const shop = feature('linearizable', {}).queries({
  echo: takes({ first: line, more: t.list(line, 2).optional }, (_, args) => args),
});
const game = world({ shop });

test("bounds that a t.int can't have are refused with advice", () => {
  const cases = [
    [-9, 2 ** 53 - 1, /may be negative ends at ±4503599627370495: write t\.int\(-9\)/],
    [-(2 ** 53), 0, /write t\.int\(-4503599627370495\)/],
    [-1, Infinity, /may be negative/],
    [1, Infinity, /ends at 9007199254740991: write t\.int\(1\)/],
    [5, 1, /lower bound first/],
    [NaN, 1, /allows no number/],
  ] as const;
  for (const [min, max, message] of cases)
    assert.throws(
      () => t.int(min, max),
      (cause) => cause instanceof InvalidInputError && message.test(cause.message),
    );
  assert.deepEqual(formOf(t.int(-9)['~column'].schema), { kind: 'integer', min: -9, max: 2 ** 52 - 1 });
});

test('a description has the defaults inside an object, and the JSON of its form stays as logs know it', () => {
  const topology = withAllFeatures(firstTopology({ world: 'test' }, game), game);
  const { features } = JSON.parse(describedWorld({ topology, features: worldFeatures(game) }) ?? '');
  const { first, more } = features.shop.calls.echo.args.fields;
  const defaults = { count: 1, tags: [7], note: 'none' };
  assert.deepEqual([first.defaults, more.of.of.defaults], [defaults, defaults]);
  assert.doesNotMatch(JSON.stringify(formOf(line['~column'].schema)), /defaults/);
});

test('a gateway fills in the defaults inside an object, as the description promises', async () => {
  const { shop: calls } = await (await simulate(game)).player('ann');
  const said = { first: { kind: 'axe' }, more: [{ kind: 'rope', count: 3, note: null }] };
  assert.deepEqual(await calls.echo(said as never).orThrow(), {
    first: { kind: 'axe', count: 1, tags: [7], note: 'none' },
    more: [{ kind: 'rope', count: 3, tags: [7], note: null }],
  });
  await assert.rejects(calls.echo({ first: {} } as never).orThrow(), /first\.kind/);
});
