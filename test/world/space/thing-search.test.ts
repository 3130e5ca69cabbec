// A search for things costs no more than its rule needs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { thingId } from '../../../src/wire/space/things.ts';
import { Things } from '../../../src/world/space/things.ts';

const distant = (of: string, key: string) => ({ of, key, place: { lat: 50_000_000, lon: 0 }, row: '{}' });

test('only a search beyond sight gets distant things, and only those of its table', () => {
  const things = new Things(100, 0);
  const found = (metres: number) => things.around({ lat: 0, lon: 0 }, { of: 'towers', metres }).map(({ key }) => key);
  for (const thing of [distant('towers', '1'), distant('trees', '2')]) things.put(thing, 0);
  assert.deepEqual([found(100), found(101)], [[], ['1']]);
  for (const thing of [distant('towers', '3'), distant('trees', '4')]) things.put(thing, 0);
  things.remove(thingId(distant('towers', '1')));
  assert.deepEqual(found(101), ['3']);
});
