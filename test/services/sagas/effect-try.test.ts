// Each try of an effect gets one answer, whatever its function does, and no secret leaves it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { effect, type EffectTry, reject, t } from 'bluemarble';
import { openEffectHost, WITHOUT_EFFECTS } from '../../../src/adapters/node/processes/effect-host.ts';
import { isPretended, tryEffect } from '../../../src/services/sagas/effect-try.ts';
import { openOutside } from '../../../src/services/sagas/outside.ts';
import { EFFECTS, toJsonBytes } from '../../../src/world/sagas/effects.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const KEY = 'a-made-up-secret-key';
const known = effect({ takes: {}, returns: { id: t.text(900) }, refuses: ['full'], secrets: ['KEY'] }, () => ({
  id: '',
}));

/** Returns the log's lines and the answers. The try's time ends after one turn. */
async function tried(run: (means: EffectTry) => unknown, environment: NodeJS.ProcessEnv = { KEY }): Promise<string> {
  const lines: string[] = [];
  const host = openEffectHost({ environment });
  tryEffect(
    { ...known['~effect'], run: (_input, means) => run(means) },
    { call: 'bank.mail', key: 'k', args: toJsonBytes({}) },
    {
      effects: host && { ...host, contain: (work) => work() },
      logger: { log: (_level, _event, facts) => void lines.push(JSON.stringify(facts)) },
      clock: { monotonicMs: () => 0, wakeAt: (_atMs, wake) => clearImmediate.bind(undefined, setImmediate(wake)) },
    },
    ({ outcome, reason, value }) => lines.push(`=> ${outcome} ${reason}${Buffer.from(value)}`),
  );
  for (const _ of [1, 2]) await nextTurn();
  assert.equal(lines.filter((line) => line.startsWith('=>')).length, 1);
  assert.ok(!lines.join().includes(KEY));
  return lines.join(' ');
}

test('only the described fields and reasons enter the world', async () => {
  assert.equal(await tried(() => ({ id: 'x', token: KEY })), '=> done {"id":"x"}');
  assert.equal(await tried(() => reject('full', KEY)), '=> refused full');
  assert.match(await tried(() => reject(KEY)), /failed it gave a reason that `refuses` lacks/);
  assert.match(await tried(({ secrets }) => ({ id: secrets['KEY'] })), /failed its result contains a secret/);
  assert.match(await tried(() => ({ id: 'x'.repeat(900) })), /failed an answer of 909 bytes/);
  assert.match(await tried(({ retryAfter }) => retryAfter(Number.NaN)), /failed it passed no number/);
  for (const wrong of [undefined, 7n, { id: 7 }])
    assert.match(await tried(() => wrong), /failed its result doesn't fit/);
});

test("the log names an error's place and status, and never its message", async () => {
  const error = new Error(KEY, { cause: { status: 503 } });
  assert.match(await tried(() => Promise.reject(error)), /503.*effect-try.test.ts.*=> failed its function threw$/);
  const unreadable = new Proxy({}, { get: () => assert.fail(KEY) });
  for (const odd of [KEY, null, unreadable]) assert.match(await tried(() => Promise.reject(odd)), /function threw$/);
});

test('a function that hangs is aborted, and its late rejection changes nothing', async () => {
  let isAborted = false;
  const hang = ({ signal }: EffectTry) =>
    new Promise((_, fail) => signal.addEventListener('abort', () => fail((isAborted = true))));
  assert.match(await tried(hang), /failed no answer in 30000 ms$/);
  assert.ok(isAborted);
});

test('no function runs without its secrets, or while effects are off', async () => {
  // An answer with a pause uses up no try.
  assert.match(await tried(() => ({ id: 'x' }), {}), /failed the leader's environment lacks KEY5000$/);
  assert.equal(await tried(() => ({ id: 'x' }), { KEY, ...WITHOUT_EFFECTS }), '=> refused $off');
});

test("an effect that keeps failing doesn't flood the log, or hide another one", () => {
  const logged: unknown[] = [];
  const ask = openOutside(new VirtualClock(), {
    effects: { logsMessages: false, secret: () => undefined, contain: (work) => work() },
    logger: { log: (_level, _event, facts) => void logged.push(facts?.['at']) },
  });
  const feature = { name: EFFECTS, effects: new Map(['a', 'b'].map((name) => [name, known['~effect']])) };
  for (const call of `${'a'.repeat(100)}b`) ask(feature as never, { call } as never, () => {});
  assert.equal(logged.join(''), `${'a'.repeat(20)}b`);
});

test('an effect that can pretend needs no secret under dev, unless one of its secrets is set', () => {
  const real = { ...known['~effect'], secrets: ['KEY', 'HOOK'] };
  const able = { ...real, pretend: () => null };
  const hostOf = (environment: NodeJS.ProcessEnv) => openEffectHost({ environment }) ?? assert.fail();
  const dev = (environment: NodeJS.ProcessEnv) => ({ ...hostOf(environment), pretends: { checkout: '' } });
  assert.deepEqual(
    [
      isPretended(able, dev({})),
      isPretended(able, dev({ KEY })),
      isPretended(real, dev({})),
      isPretended(able, hostOf({})),
    ],
    [true, false, false, false],
  );
});
