// What a region answers gateways that bring it players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { Space } from '../../../src/services/space/space.ts';
import type { SpaceMessage } from '../../../src/wire/space/space.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const HERE = { lat: 488_566_000, lon: 23_522_000 };

test('a player who is not let in again is not told where another link of theirs stands', () => {
  const answers: (readonly [gateway: number, kind: SpaceMessage['kind']])[] = [];
  const space = new Space({
    plan: { number: 101, name: 'eu', copies: [nodeId(1)], features: [], westLon: 0, eastLon: 0 },
    others: [],
    clock: new VirtualClock(),
    logger: { log() {} },
    isLand: () => true,
    toGateway: (gateway, { kind }) => answers.push([gateway, kind]),
    toRegion() {},
  });
  space.open();
  const enter = { kind: 'enter', player: 7, epoch: 5, place: HERE, allowedMm: undefined } as const;
  space.received(nodeId(1), enter);
  space.received(nodeId(2), { ...enter, epoch: 4, place: { ...HERE, lat: HERE.lat + 500 } });
  assert.deepEqual(answers, [
    [1, 'entered'],
    [2, 'unknown'],
  ]);
  space.close();
});
