// A new file must say whether a player may claim a reward once in each realm or region.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, positions, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { enterLoad } from '../../src/base/former-code.ts';
import { collectSources, noteSource } from '../../src/base/loading-sources.ts';

const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const land = (realms: boolean) =>
  feature('regional', { maps: tilemaps({ town }, { start: 'town', ...(realms && { realms }) }) });
const marks = table({ player: t.player.key });
const won = event({ player: t.player });
const giftWith = (claimed: typeof marks) =>
  feature('regional', { claimed, won }).commands({
    claim({ claimed, player, send }) {
      if (claimed.get(player)) return reject('claimed');
      claimed.insert({ player });
      send('won', { player });
    },
  });
const gift = giftWith(marks);
const daily = feature('regional', { days: table({ player: t.player.key, day: t.int.key }), won }).joined((it) => {
  const key = { player: it.player, day: Math.floor(it.now / 86_400_000) };
  if (it.days.get(key)) return;
  it.days.put(key);
  it.send('won', key);
});

function during(leave: () => void, work: () => void): void {
  try {
    work();
  } finally {
    leave();
  }
}

test('a world with realms is refused for a gift or a daily reward, until its table allows one in each', () => {
  assert.throws(() => world({ land: land(true), gift }), /each realm has its own rows of gift\.claimed.*inEachRegion/);
  assert.throws(() => world({ land: land(true), daily }), /daily\.days/);
  world({ land: land(true), gift: giftWith(marks.inEachRegion()) });
  world({ land: land(false), gift });
  during(enterLoad(true), () => world({ land: land(true), gift }));
});

test("a flag in a hero's row is a claim too, unless a rule clears it", () => {
  const heroes = table({ player: t.player.key, hasKit: t.flag });
  const kit = feature('regional', { heroes, won }).commands({
    claim({ heroes, player, send }) {
      if (heroes.get(player)?.hasKit !== false) return reject('claimed');
      heroes.update(player, { hasKit: true });
      send('won', { player });
    },
  });
  assert.throws(() => world({ land: land(true), kit }), /kit\.heroes/);
  world({ land: land(true), kit: kit.left(({ heroes, player }) => void heroes.update(player, { hasKit: false })) });
});

test('a row that a rule deletes again is no claim', () => {
  world({ land: land(true), gift: gift.left(({ claimed, player }) => void claimed.delete(player)) });
});

test('a row that a helper changes, or that no rule checks, is no claim', () => {
  const tally = feature('regional', { kills: table({ player: t.player.key, count: t.int }), won }).commands({
    hit({ kills, player, send }) {
      kills.put({ player, count: (kills.get(player)?.count ?? 0) + 1 });
      send('won', { player });
    },
  });
  world({ land: land(true), tally });
  during(collectSources(), () => {
    noteSource('export const forget = ({ claimed }, player) => claimed.delete(player);');
    world({ land: land(true), gift });
  });
});

test('a file for the Earth is refused too, unless the reward lies at one place', () => {
  const shrine = feature('regional', { positions, marks, won }).commands({
    pray: takes({}, ({ marks, isNear, player, send }) => {
      if (marks.get(player) || !isNear({ lat: 0, lon: 0 }, 5)) return reject('no-luck');
      send('won', marks.insert({ player }));
    }),
  });
  during(collectSources(), () => {
    noteSource('');
    assert.throws(() => world({ gift }), /each region has its own rows of gift\.claimed/);
    world({ shrine });
  });
});
