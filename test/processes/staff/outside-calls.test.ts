// Calls by operators and a studio's services, in a world of real processes.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { freeBasePort } from '../../support/free-base-port.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, ask, until, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const SHOP = `
import { done, rejected } from 'bluemarble/feature';
import { command, integer, nothing, object, query, shape } from 'bluemarble/feature';
const sum = integer(0, 1_000_000);
const grant = shape(object({ player: integer(1, 1_000_000), gold: integer(0, 1_000) }), sum, ['nothing-given']);
export default [{
  name: 'shop', promise: 'linearizable', version: 1, needs: [],
  commands: {
    grant: command('service', grant, (state, { gold }) => (gold === 0 ? rejected('nothing-given') : done((state.sum += gold)))),
    audit: command('operator', shape(nothing, sum, []), () => { throw new Error('not written yet'); }),
  },
  queries: { total: query('operator', shape(nothing, sum, []), (state) => done(state.sum)) },
  create: () => ({ sum: 0 }),
  advance() {},
  save: (state, writer) => void writer.varint(state.sum),
  *load(reader) { return { sum: reader.varint() }; },
}];
`;

function bluemarble(...words: string[]): Promise<Ran> {
  return runCommand(words);
}

test('operators and services make their calls, once each, also while the leader dies', async (t) => {
  const file = join(studioFolder(t), 'shop.ts');
  writeFileSync(file, SHOP);
  const playersPort = (await freeBasePort()) + 1;
  const { world } = await upSixNodes(t, '--world', file, '--players-port', `${playersPort}`);
  const { nodes } = await until(world, allUp);
  const call = (...words: string[]): Promise<Ran> => bluemarble('feature', 'call', '--data', world.folder, ...words);
  const order = JSON.stringify({ player: 7, gold: 50 });

  const first = await call('shop.grant', order, '--id', 'order-1');
  assert.deepEqual(first, { code: 0, out: '50', err: '' });
  await ask(world, { kind: 'kill', nodes: ['leader:economy'] });
  assert.deepEqual(await call('shop.grant', order, '--id', 'order-1'), first);
  const whole = await call('shop.grant', order, '--json');
  assert.equal(whole.code, 0, whole.err);
  assert.equal((JSON.parse(whole.out) as { value: number }).value, 100);

  // A service has a key of its own, and needs nothing but HTTP, at the port that may be public.
  const made = await bluemarble(
    'access',
    'service-key',
    '--data',
    world.folder,
    'web-shop',
    'shop.grant',
    '--days',
    '1',
  );
  assert.equal(made.code, 0, made.err);
  assert.equal((await bluemarble('access', 'service-key', '--data', world.folder, 'web-shop')).code, 2);
  assert.deepEqual(
    nodes.flatMap(({ playersAt = [] }) => playersAt),
    [0, 1, 2].map((place) => `ws://127.0.0.1:${playersPort + place}/v1/ws`),
  );
  const address = `http://127.0.0.1:${playersPort}/v1/call/`;
  const post = async (name: string, body: string, key: string): Promise<readonly [number, unknown]> => {
    const headers = { authorization: `Bearer ${key}`, 'idempotency-key': 'order-2' };
    const answer = await fetch(address + name, { method: 'POST', headers, body });
    return [answer.status, await answer.json()];
  };
  const [status, answer] = await post('shop.grant', order, made.out);
  assert.deepEqual([status, (answer as { value: number }).value], [200, 150]);
  assert.deepEqual(await post('shop.grant', order, made.out), [status, answer]);
  assert.equal((await post('shop.total', 'null', made.out))[0], 403);
  assert.equal((await post('shop.grant', order, 'no key'))[0], 401);
  assert.equal((await post('shop.grant', '{', made.out))[0], 400);

  // What was refused, and what makes no sense, differ by their exit codes.
  const refused = await call('shop.grant', '{"player":7,"gold":0}');
  assert.deepEqual(refused, { code: 1, out: '', err: 'shop.grant was refused: nothing-given.' });
  assert.match(
    (await call('shop.audit')).err,
    /^shop.audit failed and changed nothing.*`bluemarble status` shows the error/,
  );
  for (const words of [['shop.gift'], ['shop.grant', '{'], ['shop.grant', '{"player":7}'], ['trade.give', '{}']]) {
    const { code, err } = await call(...words);
    assert.equal(code, 2, words.join(' '));
    assert.notEqual(err, '');
  }
  assert.equal((await call('shop.total')).out, '150');
});
