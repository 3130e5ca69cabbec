// Which names the generated GDScript has. `test/processes/godot/godot-types.test.ts` loads and runs it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { snakeCase } from '../../src/codegen/gdscript/spelling.ts';
import { gdscriptSource } from '../../src/codegen/gdscript/world-script.ts';
import { readDescription } from '../../src/codegen/read-description.ts';

const query = { kind: 'query', args: { kind: 'nothing' }, isWatchable: true };
const scriptOf = (features: object): string =>
  gdscriptSource(readDescription({ format: 1, features }).features, 'Game');
const shopWith = (parts: object): string => scriptOf({ shop: { guarantee: 'regional', calls: {}, ...parts } });
const namesIn = (script: string, pattern: RegExp): readonly unknown[] =>
  Array.from(script.matchAll(pattern), ([, name]) => name);

test('names are split at humps and dashes, and keep the letters of other alphabets', () => {
  const names = ['notYours', 'not-yours', 'HTTPServer', 'top10', 'größeMax', '金', '🐉', '-'];
  const spelled = ['not_yours', 'not_yours', 'http_server', 'top10', 'größe_max', '金', 'u1f409', 'unnamed'];
  assert.deepEqual(names.map(snakeCase), spelled);
});

test('a call keeps its name before a watch or a push, and a reserved or taken name gets a suffix', () => {
  const command = { ...query, kind: 'command' };
  const calls = { lots: query, 'watch-lots': command, watchLots: command, get: command, class: command };
  const script = shopWith({ calls, pushes: { lots: { kind: 'nothing' } } });
  const names = ['lots_pushed', 'lots', 'watch_lots_3', 'watch_lots', 'watch_lots_2', 'get_', 'class_'];
  assert.deepEqual(namesIn(script, /^\t(?:func|signal) ([a-z]\w*)/gm), names);
});

test('a feature named like a class of Godot keeps its variable, and has no short name', () => {
  const feature = { guarantee: 'regional', calls: {} };
  const script = scriptOf({ timer: feature, shop: feature });
  assert.deepEqual(namesIn(script, /^(?:const|var) (.*)/gm), [
    'Shop := ShopFeature',
    'shop: ShopFeature',
    'timer: TimerFeature',
  ]);
});

test("a world's own word other differs from an unknown word", () => {
  const script = shopWith({ pushes: { mood: { kind: 'word', words: ['other'] } } });
  assert.deepEqual(namesIn(script, /^\t\t([A-Z_]+),/gm), ['OTHER_WORD', 'OTHER']);
});

test('parameters with a default come last, and a place is a Vector3i', () => {
  const integer = { kind: 'integer' };
  const at = { kind: 'object', fields: { lat: integer, lon: integer, up: { kind: 'optional', of: integer } } };
  const args = { kind: 'object', fields: { count: integer, at }, defaults: { count: 2 } };
  assert.match(shopWith({ calls: { buy: { ...query, args } } }), /func buy\(at: Vector3i, count: int = 2, options:/);
});
