// Clients that `examples/quest` doesn't ship play it on real servers: cheaters keep to walls and speed, and a C# bot gets its loot.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Point } from '../../../src/client/index.ts';
import { compileCSharp, CSHARP, librarySources, runMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import * as cheats from '../../support/quest-cheater.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const { BURST_TILES, enterTown, GOAL, START, TILES_PER_SECOND, TRICKS, walkTo } = cheats;
const WORLD = join(import.meta.dirname, '../../../examples/quest/world.ts');
/** The server allows 5 % more than a player's speed. */
const TOP_SPEED = 1.05 * TILES_PER_SECOND;
/** The vendor serves within three tiles of 12.5, 9.5. */
const TILES_TO_VENDOR = Math.hypot(START.x - 12.5, START.y - 9.5) - 3;
/** Rules follow a burst at one and a half times the speed, and may see a player one step early. */
const RULES_LEAD_MAX = TILES_TO_VENDOR / 3 + 2;
/** Other clients see the burst at once, and predict a little further. */
const SEEN_LEAD_MAX = BURST_TILES + 3;

/** The yard has walls all around, and one closed door at 8.5, 15.5. */
const isInYard = ({ x, y }: Point): boolean => x >= 5 && x < 11 && y >= 16 && y < 20;
const SHORTCUTS = [
  { through: 'water', from: { x: 17.5, y: 12.5 }, to: { x: 17.5, y: 11.5 } },
  { through: 'a wall', from: { x: 13.5, y: 17.5 }, to: { x: 8.5, y: 17.5 } },
  { through: 'the corner between two walls', from: { x: 11.5, y: 15.5 }, to: { x: 10.5, y: 16.5 } },
  { through: 'a closed door', from: { x: 8.5, y: 12.5 }, to: { x: 8.5, y: 16.5 } },
];

interface Town {
  readonly urls: readonly string[];
  readonly watcher: cheats.Hero;
}

const seenAt = ({ watcher }: Town, { session }: cheats.Hero) => watcher.position.map?.others.get(session.player);

async function standAt(town: Town, me: cheats.Hero, point: Point): Promise<void> {
  await walkTo(me, point, () => {
    const seen = seenAt(town, me);
    return (
      seen !== undefined && Math.hypot(seen.x - point.x, seen.y - point.y) < 0.4 && me.position.point?.x === point.x
    );
  });
  // A silence lets the rules catch up, and gives the cheater the longest burst.
  await sleep(3_500);
}

async function tryShortcuts(t: TestContext, town: Town): Promise<void> {
  const { me } = await enterTown(t, town.urls, 'ghost');
  const trespasses: Point[] = [];
  const watch = setInterval(() => {
    const seen = seenAt(town, me);
    if (seen && (isInYard(seen) || !town.watcher.position.map?.isFree(seen))) trespasses.push({ x: seen.x, y: seen.y });
  }, 20);
  t.after(() => clearInterval(watch));
  const reasons: string[] = [];
  me.position.on((motion) => void (motion.kind === 'correction' && reasons.push(motion.correction.reason)));
  const door = await waitUntil('the door is in sight', () =>
    [...(me.position.map?.things.values() ?? [])].find(({ of }) => of === 'places.doors'),
  );
  for (const { through, from, to } of SHORTCUTS) {
    await standAt(town, me, from);
    me.position.moveTo(to);
    // The door is within reach from each place in the yard, and from none of the places before it.
    await waitUntil(`the step through ${through} is corrected`, async () => {
      const opened = await me.places.open({ door: Number(door.key) });
      assert.equal(opened.kind === 'rejected' && opened.reason, 'too-far', through);
      return reasons.length > 0;
    });
    assert.deepEqual([...new Set(reasons.splice(0))], ['blocked'], through);
  }
  assert.deepEqual(trespasses, []);
}

async function race(t: TestContext, town: Town, name: string, trick: (typeof TRICKS)[string]): Promise<void> {
  const cheater = await enterTown(t, town.urls, name);
  await standAt(town, cheater.me, START);
  const beganMs = performance.now();
  const onFoot = (): number => (TOP_SPEED * (performance.now() - beganMs)) / 1_000;
  let seenLead = -Infinity;
  let rulesLead: number | undefined;
  const watch = setInterval(async () => {
    seenLead = Math.max(seenLead, START.x - (seenAt(town, cheater.me) ?? START).x - onFoot());
    const bought = await cheater.me.vendor.buy({ kind: 'flask', count: 1 });
    if (bought.kind === 'done') rulesLead ??= TILES_TO_VENDOR - onFoot();
  }, 200);
  t.after(() => clearInterval(watch));
  await trick(cheater);
  await walkTo(cheater.me, GOAL, () => rulesLead !== undefined);
  clearInterval(watch);
  t.diagnostic(`the lead in tiles: ${rulesLead?.toFixed(1)} for rules, ${seenLead.toFixed(1)} for the watcher`);
  assert.ok(Number(rulesLead) <= RULES_LEAD_MAX, `the vendor served the cheater ${rulesLead} tiles early`);
  assert.ok(seenLead <= SEEN_LEAD_MAX, `the watcher saw the cheater ${seenLead} tiles ahead`);
}

async function playInCSharp(t: TestContext, url: string): Promise<void> {
  const types = join(studioFolder(t), 'World.cs');
  const { code, err } = await runCommand(['feature', 'types', '--csharp', WORLD, '--out', types]);
  assert.equal(code, 0, err);
  const bot = await compileCSharp(t, 'bot.exe', [...librarySources(), types, join(CSHARP, 'tests/types/QuestBot.cs')]);
  assert.deepEqual((await runMono(bot, url)).trim().split('\n'), [
    'entered town at 17.50, 14.50',
    'equipped weapon',
    'corrected Moved',
    'arrived at 6.50, 21.50',
    'the loot is in the bag True',
  ]);
}

test('other clients play quest on real servers', { skip: untilNight, concurrency: true }, async (t) => {
  const { world, basePort } = await upSmall(t, '--world', WORLD, '--json');
  await until(world, allUp);
  const urls = [urlOf(basePort + 4), urlOf(basePort + 5)] as const;
  const town = { urls, watcher: (await enterTown(t, urls, 'watcher')).me };
  await Promise.all([
    t.test('a cheater passes no wall, water or closed door, and rules never see them there', (t) =>
      tryShortcuts(t, town),
    ),
    ...Object.entries(TRICKS).map(([how, trick], number) =>
      t.test(`a cheater only catches up the time that they stood still, by ${how}`, (t) =>
        race(t, town, `racer${number}`, trick),
      ),
    ),
    t.test('a C# bot equips, takes a portal, kills a slime and picks up its loot', { skip: withoutMono }, (t) =>
      playInCSharp(t, urls[1]),
    ),
  ]);
});
