// The simulator checks how long rules see a player who has quit.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Spaces } from '../../../src/services/space/spaces.ts';
import { ConnectionInvariants } from '../../../src/sim/checks/connection-invariants.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { connectionNews } from '../../../src/wire/peers/connections.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { Quitters } from '../../../src/world/space/quitters.ts';

const [PRIMARY, GATEWAY] = [1, 2];
const QUITTER = { player: 7, lat: 0, lon: 0 };

/** The primary's clock counts `clockMs` in each 100 ms. */
function verdictWith(clockMs: number): string {
  const [verdicts, queue, quitters] = [new Verdicts(), { nowUs: 0 }, new Quitters(() => false)];
  const spaces = {
    residentsOf: () => ({ gatewayOf: () => GATEWAY }),
    seenAt: () => (queue.nowUs === 0 ? QUITTER : undefined),
    connections: { quitAt: () => quitters.placeOf(QUITTER.player, (queue.nowUs / 100_000) * clockMs) },
  };
  const checks = new ConnectionInvariants(PRIMARY, spaces as unknown as Spaces, queue, verdicts);
  const stays = [{ player: QUITTER.player, epoch: 1 }];
  checks.heard(GATEWAY, encodeWith(connectionNews, { kind: 'quit', region: 101, stays }));
  quitters.add(QUITTER, 0);
  for (; queue.nowUs < 20_000_000; queue.nowUs += 100_000) checks.stepped();
  return verdicts.first?.what ?? 'ok';
}

test("a primary may count a quitter's ten seconds on a clock that is 25 % fast or slow", () => {
  assert.deepEqual([verdictWith(125), verdictWith(75)], ['ok', 'ok']);
});

test('a primary that forgets a quitter any sooner or later fails the check', () => {
  assert.match(verdictWith(130), /don't see 7/);
  assert.match(verdictWith(70), /still see 7/);
});
