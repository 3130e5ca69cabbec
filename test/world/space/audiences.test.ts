// An outsider gets the very same bytes, however much is hidden around them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ThingsInSight } from '../../../src/client/things.ts';
import { Memberships } from '../../../src/services/space/memberships.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import { HiddenThings } from '../../../src/world/space/hidden-things.ts';
import { inAudiences } from '../../../tools/planted/audiences.ts';
import * as crowd from '../../support/hidden-crowd.ts';
import { withPlanted } from '../../support/planted-modules.ts';

const { MEMBER, OUTSIDER } = crowd;

function compareOutsiders({ motionWith, thingsWith }: typeof crowd, players: number, things: number): void {
  assert.deepEqual(motionWith(players)[OUTSIDER], motionWith(0)[OUTSIDER]);
  assert.deepEqual(thingsWith(things)[OUTSIDER], thingsWith(0)[OUTSIDER]);
}

test('hidden players and things change no byte for an outsider, even if they would fill every limit', () => {
  compareOutsiders(crowd, 900, 300);
});

test('a member gets all hidden players and things', () => {
  const ticks = crowd.motionWith(900)[MEMBER]?.map(decodeServerMotion) ?? [];
  const players = ticks.flatMap((tick) => (tick.kind === 'tick' ? tick.avatars.map(({ player }) => player) : []));
  assert.equal(new Set(players).size, 903);
  const things = new ThingsInSight();
  for (const frame of crowd.thingsWith(300)[MEMBER] ?? []) things.saw(decodeThings(frame, 0));
  assert.equal(things.at(0).size, 300);
});

test('a gateway without a current report shows nothing new, and soon takes back the rest', () => {
  let [nowMs, epoch] = [0, 1];
  const memberships = new Memberships({ monotonicMs: () => nowMs }, () => epoch);
  const report = (serial: number, groups: string[], of = epoch) =>
    memberships.received(1, { serial, viewers: [{ player: MEMBER, epoch: of, groups, isPublic: true }] });
  const [hidden, numbers] = [new HiddenThings(MEMBER), new Array<number>()];
  const thing = { of: 'a.traps', key: '1', place: { lat: 0, lon: 0 }, row: '{}', shownTo: ['red'] };
  const addTrap = () => {
    numbers.push(-1 - numbers.length);
    const get = (number: number) => ({ number, thing, cell: { log: 1, key: 1, checkedIn: 2 } });
    const checks = { want: () => assert.fail("the cell is checked, and lies in the player's log") };
    const scene = { changed: numbers, all: () => numbers, get, isLingering: () => false, round: 1, checks };
    const { put, gone } = hidden.take(scene, memberships.of(MEMBER), nowMs);
    return [put.length, gone.length];
  };
  assert.deepEqual(addTrap(), [0, 0]);
  report(1, ['red']);
  assert.deepEqual(addTrap(), [2, 0]);
  epoch = 2;
  report(2, ['red'], 1);
  assert.deepEqual(addTrap(), [0, 0]);
  nowMs = 3_000;
  assert.deepEqual(addTrap(), [0, 2]);
  report(4, []);
  report(3, ['red']);
  assert.deepEqual(addTrap(), [0, 0]);
});

for (const fault of inAudiences) {
  test(`it is found when ${fault.what}`, async () => {
    const planted = await withPlanted<typeof crowd>(fault, 'test/support/hidden-crowd.ts');
    compareOutsiders(crowd, 4, 8);
    assert.throws(() => compareOutsiders(planted, 4, 8), { name: 'AssertionError' });
  });
}
