// A studio's world on real processes, played in through the types of its own file.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import { describeFile } from '../../../src/host/code/call-answers.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import type mixed from '../../support/mixed-world.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../support/mixed-world.ts'));
const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };

test('players enter by one line each, bid, trade and go on while the economy’s leader is killed', async (t) => {
  const described = await describeFile(await readWorldFile(WORLD));
  t.after(() => rmSync(described));
  const { world, basePort } = await upSixNodes(t, '--world', WORLD);
  await until(world, allUp);
  const entrance = connect<typeof mixed>(
    [4, 5, 6].map((node) => `ws://127.0.0.1:${basePort + node}`),
    patience,
  );
  const enter = async (name: string) => {
    const me = await entrance.enter({ name, password: 'long enough' });
    t.after(() => me.session.close());
    return me;
  };
  const [ann, bob, eve] = await Promise.all(['ann', 'bob', 'eve'].map(enter));
  assert.ok(ann !== undefined && bob !== undefined && eve !== undefined);

  const description = await (await fetch(`http://127.0.0.1:${basePort + 4}/v1/calls`)).text();
  const { features } = JSON.parse(description);
  assert.equal(features.auction.pushes.outbid.kind, 'object');
  assert.deepEqual([features.trade.calls.give.kind, features.candle.calls.light.kind], ['command', 'command']);
  assert.deepEqual(
    [features.auction.calls.open.value.row, features.auction.calls.open.refusals],
    ['lots', ['too-many-lots']],
  );

  const { lot } = await ann.auction.open({ title: 'a rope' }).orThrow();
  const own = await ann.auction.bid({ lot, gold: 5 });
  assert.equal(own.kind === 'rejected' && own.reason, 'your-own');
  const outbid: number[] = [];
  bob.auction.outbid.on(({ gold }) => outbid.push(gold));
  assert.equal((await bob.auction.bid({ lot, gold: 5 }).orThrow()).bidder, bob.session.player);

  const given: number[] = [];
  bob.trade.received.on(({ from, gold }) => given.push(from, gold));
  const { gold: left } = await ann.trade.give({ to: bob.session.player, gold: 10, items: [] }).orThrow();
  assert.equal(left, 990, 'new players have holdings without a call of their own');

  await order(world, { kind: 'kill', nodes: ['leader:economy'] });
  await eve.auction.bid({ lot, gold: 7 }).orThrow();
  assert.deepEqual(
    (await bob.auction.lots().orThrow()).map(({ gold, bidder }) => [gold, bidder]),
    [[7, eve.session.player]],
  );
  await waitUntil('pushes arrive', () => outbid.length > 0 && given.length > 0);
  assert.deepEqual([outbid, given], [[7], [ann.session.player, 10]]);

  // Features of the older form stand beside them, and are called by name.
  assert.equal((await ann.session.client.ask('candle.light', { forMs: 60_000 })).kind, 'done');

  const { stored } = ann.session;
  assert.ok(stored !== undefined);
  const again = await entrance.resume(stored);
  t.after(() => again.session.close());
  assert.equal(again.session.player, ann.session.player);
  await waitUntil('the first link knows of the second', () => ann.session.state === 'replaced');
  assert.deepEqual(await ann.waves.wave(), { kind: 'rejected', reason: 'not-logged-in' });
  assert.equal((await again.waves.wave().orThrow()).count, 1);
});
