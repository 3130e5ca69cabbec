// A web shop delivers what was paid, over HTTP, while leaders and gateways die: each order once.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { text } from 'node:stream/consumers';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, ask, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { untilNight } from '../../support/nightly.ts';

const GATEWAYS = [4, 5, 6];
const ORDERS = 40;
const AT_ONCE = 6;
const GOLD = 7;

interface Delivered {
  readonly staffCall: number;
  readonly value: { readonly gold: number };
}

async function bluemarble(folder: string, ...words: string[]): Promise<string> {
  const child = spawn(process.execPath, [...PROGRAM, ...words, '--data', folder], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  assert.equal(child.exitCode, 0, err);
  return out.trim();
}

test('a shop that repeats its orders delivers each once, whoever dies meanwhile', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSixNodes(t);
  await until(world, allUp);
  const ann = await player(t, { name: 'ann', ports: GATEWAYS.map((node) => basePort + node) });
  valueOf(await ann.ask('holdings.open'));
  const key = await bluemarble(
    world.folder,
    'access',
    'keys',
    'add',
    'shop',
    '--may',
    'holdings.give',
    '--gold-a-day',
    String(ORDERS * GOLD),
  );

  /** As an HTTP client with retries does it: 503, 504 and a broken link are repeated, at another gateway. */
  const deliver = (number: number, gold = GOLD): Promise<Delivered> => {
    let tries = number;
    return waitUntil(`order ${number} is delivered`, async () => {
      const port = basePort + (GATEWAYS[tries++ % GATEWAYS.length] ?? 0);
      const headers = { authorization: `Bearer ${key}`, 'idempotency-key': `order-${number}` };
      const body = JSON.stringify({ args: { player: 1, gold }, why: `order ${number}` });
      const answer = await fetch(`http://127.0.0.1:${port}/v1/calls/holdings.give`, {
        method: 'POST',
        headers,
        body,
      }).catch(() => undefined);
      if (answer === undefined || answer.status === 503 || answer.status === 504) return undefined;
      assert.equal(answer.status, 200, await answer.clone().text());
      return (await answer.json()) as Delivered;
    });
  };

  let next = 0;
  const delivered: Delivered[] = [];
  const clerk = async (upTo: number): Promise<void> => {
    while (next < upTo) {
      const number = next++;
      delivered[number] = await deliver(number);
    }
  };
  const deliverUpTo = (upTo: number): Promise<unknown> =>
    Promise.all(Array.from({ length: AT_ONCE }, () => clerk(upTo)));
  for (const [round, nodes] of [
    ['leader:auth', 'west'],
    ['leader:economy', 'east'],
  ].entries()) {
    const delivering = deliverUpTo(((round + 1) * ORDERS) / 2);
    await waitUntil('some orders are under way', () => delivered.length > (round * ORDERS) / 2);
    await order(world, { kind: 'kill', nodes });
    await delivering;
    await ask(world, { kind: 'restart', nodes: ['all'] });
    await until(world, allUp);
  }

  // A shop whose own database was restored sends everything again.
  assert.deepEqual(await Promise.all(delivered.map((_, number) => deliver(number))), delivered);
  assert.equal(new Set(delivered.map(({ staffCall }) => staffCall)).size, ORDERS);
  const { gold } = valueOf(await ann.ask('holdings.mine')) as HoldingsView;
  assert.equal(gold, 1_000 + ORDERS * GOLD);
  await assert.rejects(deliver(ORDERS, 1), /over-limit/);
  await bluemarble(world.folder, 'access', 'keys', 'revoke', 'shop');
  await assert.rejects(deliver(0), /wrong-key/);
});
