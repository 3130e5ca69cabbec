// Two players in the wilds of a real world, by the client that games use.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { distanceMm } from '../../../src/base/earth.ts';
import { Random } from '../../../src/base/random.ts';
import { connect, type Player, type SeenThing } from '../../../src/client/index.ts';
import { Walker } from '../../../src/crowd/walker.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, folderOf, order, until, up, type Up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const PARIS: Place = { lat: 488_566_000, lon: 23_522_000 };
/** No beast appears there by chance, so only the bear of a lair bites. */
const TAME_WORLD = join(import.meta.dirname, '../../support/tame-world.ts');
const HERB = { kind: 'herb', place: { lat: PARIS.lat + 1_350, lon: PARIS.lon } };
const LAIR_HEALTH = 120;

class Hunter {
  readonly me: Player<unknown>;
  readonly #walker = new Walker({ random: new Random('hunter'), start: PARIS, mayStand: () => true });
  #steppedAtMs = performance.now();

  constructor(me: Player<unknown>) {
    this.me = me;
    me.position.on((motion) => {
      if (motion.kind === 'correction') this.#walker.putBack(motion.correction);
    });
  }

  sees(isWanted: (thing: SeenThing) => boolean): SeenThing | undefined {
    return [...this.me.position.things.values()].find(isWanted);
  }

  /** Runs after the thing until it is within reach, or out of sight. */
  async goTo({ of, key }: SeenThing): Promise<void> {
    await waitUntil(`a hunter is at ${of} ${key}`, () => {
      const thing = this.sees((each) => each.of === of && each.key === key);
      const nowMs = performance.now();
      const stepMs = nowMs - this.#steppedAtMs;
      this.#steppedAtMs = nowMs;
      if (thing === undefined || distanceMm(this.#walker.place, thing.place) < 1_500) return true;
      this.#walker.headFor(thing.place);
      this.me.position.moveTo(this.#walker.step(stepMs));
      return false;
    });
  }

  /** The health of the bear after a blow; `undefined` if it is not there, or the player can't strike now. */
  async strike(): Promise<number | undefined> {
    const bear = this.sees(isBear);
    if (bear === undefined) return undefined;
    await this.goTo(bear);
    const blow = await this.me.wilds.strike({ beast: Number(bear.key) });
    return blow.kind === 'done' ? blow.value.health : undefined;
  }

  strikeOnce(): Promise<number> {
    return waitUntil('the bear is struck', () => this.strike());
  }

  async has(kind: string): Promise<boolean> {
    const { items } = await this.me.holdings.mine().orThrow();
    return items.some((item) => item.kind === kind);
  }
}

/** That of the lair, which lies far in the south. */
const isBear = ({ row, place }: SeenThing): boolean => row['kind'] === 'bear' && place.lat < 0;

/** All stand in Paris, in the region of the node `east`, through which they came. */
async function enter(
  t: TestContext,
  ...others: readonly string[]
): Promise<{ readonly world: Up; readonly ann: Hunter; readonly bob: Hunter; readonly all: readonly Hunter[] }> {
  const [folder, basePort] = [folderOf(t), await freeBasePort()];
  const small = smallTopology({ basePort, gateways: 0 });
  const groups = small.groups.map((group) =>
    group.name === 'economy' ? { ...group, features: [...group.features, 'spoils'] } : group,
  );
  const regions = small.regions.map((region) => ({ ...region, features: [...region.features, 'wilds'] }));
  const file = join(folder, '..', 'wild.json');
  writeFileSync(file, JSON.stringify({ ...small, groups, regions }));
  const world = up(t, folder, '--topology', file, '--world', TAME_WORLD);
  await until(world, allUp);
  const entrance = connect(
    [5, 6, 4].map((node) => `ws://127.0.0.1:${basePort + node}`),
    { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS },
  );
  const all = await Promise.all(
    ['ann', 'bob', ...others].map(async (name) => {
      const me = await entrance.enter({ name, password: 'long enough' });
      t.after(() => me.session.close());
      await me.position.enter(PARIS).orThrow();
      return new Hunter(me);
    }),
  );
  const [ann, bob] = all;
  assert.ok(ann !== undefined && bob !== undefined);
  return { world, ann, bob, all };
}

async function plantHerb(world: Up): Promise<void> {
  const grow = [
    'feature',
    'call',
    'wilds.grow',
    JSON.stringify({ finds: [HERB], beasts: [] }),
    '--region',
    'east',
    '--why',
    'a test',
  ];
  await promisify(execFile)(process.execPath, [...PROGRAM, ...grow, '--data', world.folder]);
}

test('one of two players has the herb, and both fight on in a lair when their gateway and its region’s primary die', async (t) => {
  const { world, ann, bob } = await enter(t);
  await plantHerb(world);
  const find = await waitUntil('something lies there', () => ann.sees(({ of }) => of === 'wilds.finds'));
  const taken = { find: Number(find.key) };
  const early = await ann.me.wilds.pick(taken);
  assert.equal(early.kind === 'rejected' && early.reason, 'too-far');
  await Promise.all([ann.goTo(find), bob.goTo(find)]);
  const picked = await Promise.all([ann, bob].map(({ me }) => me.wilds.pick(taken)));
  assert.deepEqual(picked.map((outcome) => (outcome.kind === 'rejected' ? outcome.reason : outcome.kind)).sort(), [
    'done',
    'gone',
  ]);
  const taker = picked[0]?.kind === 'done' ? ann : bob;
  await waitUntil('its taker has it', () => taker.has(String(find.row['kind'])));

  const { lair } = await ann.me.wilds.descend({ lair: null }).orThrow();
  await bob.me.wilds.descend({ lair }).orThrow();
  assert.deepEqual([await ann.strikeOnce(), await bob.strikeOnce()], [LAIR_HEALTH - 1, LAIR_HEALTH - 2]);
  await order(world, { kind: 'kill', nodes: ['east'] });
  assert.deepEqual([await bob.strikeOnce(), await ann.strikeOnce()], [LAIR_HEALTH - 3, LAIR_HEALTH - 4]);
});

test('a bear has players lie down, and leaves something to all who felled it', { skip: untilNight }, async (t) => {
  const { world, ann, all } = await enter(t, 'eve', 'dan', 'zoe');
  await plantHerb(world);
  const { lair } = await ann.me.wilds.descend({ lair: null }).orThrow();
  for (const { me } of all) await me.wilds.descend({ lair }).orThrow();
  const bitten: number[] = [];
  for (const { me } of all) me.wilds.bitten.on(({ health }) => bitten.push(health));
  // Five hunters who fight on could fell the bear before it has beaten anybody.
  await Promise.all(all.map((hunter) => hunter.strikeOnce()));
  await waitUntil('a player lies down', () => bitten.includes(0));
  let isFelled = false;
  const fight = async (hunter: Hunter): Promise<boolean> => {
    if ((await hunter.strike()) === 0) isFelled = true;
    return isFelled;
  };
  await Promise.all(all.map((hunter) => waitUntil('the bear is felled', () => fight(hunter))));
  for (const hunter of all) await waitUntil('they have a claw', () => hunter.has('claw'));
  await ann.me.wilds.ascend().orThrow();
  await waitUntil('Paris is in sight again', () => ann.sees(({ place }) => distanceMm(place, PARIS) < 1_000_000));
});
