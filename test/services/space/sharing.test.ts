// What a region node shows of its players to a supervisor.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { Sharing } from '../../../src/services/space/sharing.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { decodeShare, encodeShare, NOTICES_MAX, parseShareQuery, shareQuery } from '../../../src/wire/page/share.ts';
import { Region } from '../../../src/world/space/region.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { topology } from '../../support/world-views.ts';

const ANN = playerId(1);
const BOB = playerId(2);
const CAIRO = { lat: 300_500_000, lon: 312_500_000 };

function open(at: number = 2) {
  const clock = new VirtualClock();
  const plan = topology.regions.find(({ name }) => name === 'eu');
  assert.ok(plan !== undefined);
  const region = new Region({ ...plan, isLand: () => true });
  for (const player of [ANN, BOB]) region.enter(player, CAIRO, 0);
  const spaces = { open: () => [{ at, regionAt: 2, plan, region }], sights: { lookAt: () => [] } };
  const sharing = new Sharing({ clock, spaces, serves: (player) => player === ANN });
  const ask = (after: number, players: readonly number[] = []) =>
    sharing.answer({ after, wantsCrowd: true, wantsThings: false, players });
  const hear = (player: number, push: string, region?: number): void => {
    sharing.heard({ kind: 'notice', player, push, value: '{}', ...(region === undefined ? {} : { region }) });
  };
  return { clock, ask, hear, number: plan.number };
}

test('everybody is shown with his region, and whoever is around a player as he sees them', () => {
  const { ask } = open();
  const { regions, dots, streets } = decodeShare(encodeShare(ask(0, [ANN, 99])));
  assert.deepEqual(regions, [2]);
  assert.deepEqual(
    dots.map(({ player, region, walks }) => [player, region, walks]),
    [
      [1, 2, false],
      [2, 2, false],
    ],
  );
  const [around = new Uint8Array(), nobody] = streets;
  const motion = decodeServerMotion(around);
  assert.ok(motion.kind === 'tick');
  assert.deepEqual(
    motion.avatars.map(({ player }) => player),
    [ANN, BOB],
  );
  assert.equal(nobody?.length, 0, 'he is in no region of this node');
});

test("the players of a world's 300th log are shown with that zone's region", () => {
  const { regions, dots, zones } = decodeShare(encodeShare(open(299).ask(0)));
  assert.deepEqual([regions, dots], [[], []]);
  const shown = zones?.flatMap((zone) => zone.dots.map(({ player, region }) => [zone.at, player, region]));
  assert.deepEqual(shown, [
    [299, 1, 2],
    [299, 2, 2],
  ]);
});

test('notices are kept once somebody watches: those to players and regions of this node', () => {
  const { clock, ask, hear, number } = open();
  hear(ANN, 'missed');
  const { newest } = ask(0);
  hear(ANN, 'hers');
  hear(BOB, 'through another gateway');
  hear(0, 'said here', number);
  hear(0, 'said elsewhere', 999);
  const reported = ask(newest);
  assert.deepEqual(
    reported.notices.map(({ push }) => push),
    ['hers', 'said here'],
  );
  assert.deepEqual(ask(reported.newest).notices, []);
  clock.advance(60_000);
  hear(ANN, 'nobody watches any more');
  assert.deepEqual(ask(reported.newest).notices, []);
});

test('who asks too seldom misses the oldest, and a number of another process says nothing', () => {
  const { ask, hear } = open();
  ask(0);
  for (let count = 0; count < 2 * NOTICES_MAX; count++) hear(ANN, `push ${count}`);
  assert.equal(ask(0).notices.length, NOTICES_MAX);
  assert.equal(ask(1_000_000).notices.length, NOTICES_MAX);
});

test('a question survives its way as the query of an address, and nonsense is refused', () => {
  for (const question of [
    { after: 0, wantsCrowd: true, wantsThings: false, players: [] },
    { after: 7, wantsCrowd: false, wantsThings: true, players: [3, 4] },
  ]) {
    assert.deepEqual(parseShareQuery(shareQuery(question)), question);
  }
  for (const query of ['', 'after=-1', 'after=x', 'after=1&near=a', `after=1${'&near=1'.repeat(17)}`]) {
    assert.throws(() => parseShareQuery(query), /ask with after=NUMBER/, query);
  }
});

test('a supervisor of an earlier release is answered as it knows it, and one of this release reads both answers', () => {
  const { ask } = open();
  const former = ask(0, [ANN]);
  const [seen, former1] = [Uint8Array.of(6, 0), encodeShare(former)];
  assert.deepEqual([former1[0], encodeShare({ ...former, things: [seen] })[0]], [1, 2]);
  assert.deepEqual(decodeShare(former1), former);
  assert.deepEqual(decodeShare(encodeShare({ ...former, things: [seen] })).things, [seen]);
});
