// When the simulator accepts that a region lets a player go whom a gateway still wants there.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../../src/base/id.ts';
import type { Spaces } from '../../../src/services/space/spaces.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { SpaceInvariants } from '../../../src/sim/checks/space-invariants.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { EventQueue } from '../../../src/sim/machine/queue.ts';
import { encodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { encodeSpaceMessage } from '../../../src/wire/space/space.ts';
import { Presence } from '../../../src/world/space/presence.ts';
import { Region } from '../../../src/world/space/region.ts';
import { Residents } from '../../../src/world/space/residents/residents.ts';

const NODE = nodeId(1);
const EARTH = { name: 'earth', number: 101, westLon: -1_800_000_000, eastLon: 1_800_000_000, isLand: () => true };
const ENTRY = {
  kind: 'enter',
  player: playerId(7),
  epoch: 5,
  place: { lat: 0, lon: 0 },
  allowedMm: undefined,
} as const;

/** Node 1 is the player's gateway and primary. A gateway sends a second entry, and then the first stay ends. */
function verdictAfter({ gateway = 2, epoch = 6, region = EARTH.number }): string {
  const verdicts = new Verdicts();
  const checks = new SpaceInvariants({ regions: [EARTH] } as unknown as Topology, new EventQueue(), verdicts);
  const earth = new Region(EARTH);
  const [residents, presence] = [new Residents(earth), new Presence(() => EARTH.number, ENTRY.epoch - 1)];
  const spaces = { presences: { presenceOf: () => presence }, primaryOf: () => NODE, residentsOf: () => residents };
  checks.walks(ENTRY.player);
  checks.lives(NODE, spaces as unknown as Spaces);
  presence.enter(ENTRY.place, 0);
  residents.enter(NODE, ENTRY, 0);
  presence.entered({ region: EARTH.number, epoch: ENTRY.epoch }, earth.described, 0);
  checks.stepped(NODE);

  const body = encodeSpaceMessage({ ...ENTRY, epoch });
  checks.sent(gateway, NODE, encodePeerMessage({ kind: 'space', region, body }));
  residents.leave(NODE, { ...ENTRY, kind: 'leave' }, 0);
  checks.touched(NODE);
  checks.stepped(NODE);
  return verdicts.first?.what ?? 'ok';
}

test('a later connection may end a stay, although no step shows its own entry', () => {
  assert.equal(verdictAfter({}), 'ok');
});

test('an entry by the same gateway, under no higher epoch, or into another region excuses no lost stay', () => {
  for (const entry of [{ gateway: NODE }, { epoch: 5 }, { region: 102 }])
    assert.match(verdictAfter(entry), /lets 7 go/);
});

/** Node 2 is the player's gateway. The primary ends the stay this long after it last heard of the player. */
function verdictAfterSilence(silenceUs: number): string {
  const [verdicts, queue, gateway] = [new Verdicts(), { nowUs: 0 }, nodeId(2)];
  const checks = new SpaceInvariants({ regions: [EARTH] } as unknown as Topology, queue as EventQueue, verdicts);
  const earth = new Region(EARTH);
  const [residents, presence] = [new Residents(earth), new Presence(() => EARTH.number, ENTRY.epoch - 1)];
  const spacesWith = (own?: Presence, held?: Residents) =>
    ({ presences: { presenceOf: () => own }, primaryOf: () => NODE, residentsOf: () => held }) as unknown as Spaces;
  const stepPrimary = () => {
    checks.touched(NODE);
    checks.stepped(NODE);
  };
  checks.walks(ENTRY.player);
  checks.lives(NODE, spacesWith(undefined, residents));
  checks.lives(gateway, spacesWith(presence));
  const body = encodeSpaceMessage(ENTRY);
  presence.enter(ENTRY.place, 0);
  checks.sent(gateway, NODE, encodePeerMessage({ kind: 'space', region: EARTH.number, body }));
  checks.heard(NODE, gateway, EARTH.number, body);
  residents.enter(gateway, ENTRY, 0);
  stepPrimary();
  presence.entered({ region: EARTH.number, epoch: ENTRY.epoch }, earth.described, 0);
  checks.stepped(gateway);

  for (; queue.nowUs < silenceUs; queue.nowUs += 100_000) stepPrimary();
  residents.leave(gateway, { ...ENTRY, kind: 'leave' }, 0);
  stepPrimary();
  return verdicts.first?.what ?? 'ok';
}

test('a primary whose clock is 25 % fast may end a silent stay after 2.8 s, and no sooner', () => {
  assert.equal(verdictAfterSilence(2_800_000), 'ok');
  assert.match(verdictAfterSilence(2_700_000), /lets 7 go/);
});
