// A gateway spreads the return of a waiting crowd, and lets no client flood the logs with versions.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { GatewayParts } from '../../../src/services/gateway/gateway-parts.ts';
import { type Visitor, WorldDoor } from '../../../src/services/gateway/world-door.ts';
import { OWN_VERSION } from '../../../src/wire/clients/door.ts';
import { MAINTENANCE_ROW } from '../../../src/wire/staff/door-calls.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const MAINTENANCE = { kind: 'closed', player: 0, call: MAINTENANCE_ROW, reason: 'New lands', atMs: 0, untilMs: null };

function openDoor(): { readonly door: WorldDoor; readonly asked: unknown[] } {
  const asked: unknown[] = [];
  const sanctions = { list: { of: (player: number) => (player === 0 ? [MAINTENANCE] : []) }, entered() {} };
  const calls = { find: (name: string) => ({ name }), hasStock: () => true, ask: (call: unknown) => asked.push(call) };
  return { door: new WorldDoor({ clock: new VirtualClock(), sanctions, calls } as unknown as GatewayParts), asked };
}

test('10,000 waiting clients ask again at under 450 a second, and all within a minute', () => {
  const { door } = openDoor();
  const crowd = Array.from({ length: 10_000 }, (): Visitor => {
    return { version: undefined, readsDoor: true, tellDoor() {}, sendOut() {} };
  });
  for (const visitor of crowd) door.refuse(visitor, 1);
  // In the worst case, all were refused in the same moment.
  const pauses = crowd.map((visitor) => door.refuse(visitor, 1).retryAfterMs);
  const bySecond = Map.groupBy(pauses, (pauseMs) => Math.floor(pauseMs / 1_000));
  assert.ok(Math.max(...bySecond.values().map(({ length }) => length)) < 450);
  assert.ok(Math.max(...pauses) <= 60_000);
});

test('a thousand made-up versions cost the logs sixteen entries', () => {
  const { door, asked } = openDoor();
  for (let minor = 0; minor < 1_000; minor++) door.saw(`1.${minor}`);
  assert.equal(asked.length, 16);
});

test("the world's own players pass any lowest version but no maintenance, and staff don't see their version", () => {
  const { door, asked } = openDoor();
  const own = { version: OWN_VERSION };
  assert.equal(door.refusalOf(own, 1, { ...door.common, maintenance: null, lowestVersion: '2027011500.9' }), null);
  assert.equal(door.refusalOf(own, 1), 'maintenance');
  door.saw(OWN_VERSION);
  assert.deepEqual(asked, []);
});
