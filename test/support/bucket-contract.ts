// Every bucket must pass these tests.
import assert from 'node:assert/strict';
import test, { type TestContext, type TestOptions } from 'node:test';
import type { Bucket, EngineAnswer } from '../../src/runtime/ports.ts';

export async function done<Value>(call: Promise<EngineAnswer<Value>>): Promise<Value> {
  const answer = await call;
  assert.ok(answer.kind === 'done', JSON.stringify(answer.kind === 'done' || answer));
  return answer.value;
}

export async function why(call: Promise<EngineAnswer<unknown>>): Promise<string> {
  const answer = await call;
  assert.ok(answer.kind !== 'done', 'the call succeeded');
  return answer.why;
}

export async function keysIn(bucket: Bucket, ...range: Parameters<Bucket['list']>) {
  return (await done(bucket.list(...range))).map(({ key }) => key);
}

export function bucketContract(name: string, open: (t: TestContext) => Promise<Bucket>, options: TestOptions = {}) {
  test(`${name} returns the bytes that were stored last, and nothing for another key`, options, async (t) => {
    const bucket = await open(t);
    assert.equal(await done(bucket.get('a/b')), undefined);
    for (const length of [3, 0, 300_000]) {
      const bytes = Uint8Array.from({ length }, (_, at) => (at * at) % 251);
      await done(bucket.put('a/b', bytes));
      assert.deepEqual(await done(bucket.get('a/b')), bytes);
    }
    assert.equal(await done(bucket.get('a/c')), undefined);
  });

  test(`${name} lists keys in order, by prefix, after a key and up to a count`, options, async (t) => {
    const bucket = await open(t);
    assert.deepEqual(await keysIn(bucket, ''), []);
    const keys = ['a/01/x', 'a/01/y', 'a/02/10-x', 'a/02/11-x', 'a/02/20-x', 'a/10/x', 'b/1', 'c'];
    for (const key of keys.toReversed()) await done(bucket.put(key, Uint8Array.of(1)));
    for (const prefix of ['', 'a/', 'a/0', 'a/02/', 'a/02/1', 'c', 'd/']) {
      for (const after of ['', 'a/01', 'a/01/x', 'a/02/', 'a/02/11', 'a/05/x', 'a/10', 'b/1', 'c']) {
        for (const countMax of [2, Infinity]) {
          const wanted = keys.filter((key) => key.startsWith(prefix) && key > after).slice(0, countMax);
          assert.deepEqual(await keysIn(bucket, prefix, { after, countMax }), wanted, `"${prefix}" after "${after}"`);
        }
      }
    }
  });

  test(`${name} removes objects, also twice`, options, async (t) => {
    const bucket = await open(t);
    for (const key of ['a/b/1', 'a/c/1', 'a/c/2']) await done(bucket.put(key, Uint8Array.of(1)));
    for (const keys of [[], ['a/b/1', 'a/c/1'], ['a/b/1', 'never']]) await done(bucket.remove(keys));
    assert.deepEqual(await keysIn(bucket, ''), ['a/c/2']);
  });
}
