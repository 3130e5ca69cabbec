// A group whose log others keep answers many queries of players a few at a time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { TURN_MS_MAX } from '../../src/runtime/work-line.ts';
import { encodeQuery } from '../../src/wire/calls/command.ts';
import { ask, ExternalLogCluster } from '../support/external-log-cluster.ts';
import { MemoryLog } from '../support/memory-log.ts';

test('slow queries of players that are confirmed together each get a turn of their own', async (t) => {
  const log = new MemoryLog();
  const cluster = new ExternalLogCluster(t, () => log.seen(() => 'none'));
  await cluster.say('first');
  const { group, roll } = await cluster.leader();
  let [inTurn, mostInTurn] = [0, 0];
  roll.query = () => {
    mostInTurn = Math.max(mostInTurn, ++inTurn);
    queueMicrotask(() => (inTurn = 0));
    const untilMs = systemClock.monotonicMs() + TURN_MS_MAX + 1;
    while (systemClock.monotonicMs() < untilMs);
    return new Uint8Array(0);
  };
  const request = encodeQuery({ player: 7, call: 'roll.all', args: new Uint8Array(0) });
  await Promise.all(Array.from({ length: 6 }, () => ask((answered) => group.query(request, answered, 'here'))));
  assert.equal(mostInTurn, 1);
});
