// Heroes of `examples/quest` who walk, fight and chat through three gateways, with the page's seven live queries.
//
// `count.ts` counts what a second of one hero costs. Their choices follow from their numbers, so all runs are alike.
import assert from 'node:assert/strict';
import 'bluemarble/register';
import type { Player } from '../../src/client/index.ts';
import type { Point } from '../../src/base/tile-grid.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { type Counts, CountedWorld, sleep } from './counted-world.ts';

const { default: quest } = await import('../../examples/quest/world.ts');

const HEROES = 12;
const GATEWAYS = 3;
const FRAME_MS = 100;
const WARM_FRAMES = 20;
const COUNTED_FRAMES = 40;
const ATTACK_FRAMES = 10;

class Hero {
  readonly deeds = { steps: 0, blows: 0, lines: 0 };
  readonly #me: Player<typeof quest>;
  readonly #number: number;

  constructor(me: Player<typeof quest>, number: number) {
    this.#me = me;
    this.#number = number;
  }

  async goToMeadow(): Promise<void> {
    const { position, places, field, holdings, shop, parties, market, seasons, chat } = this.#me;
    await position.enter().orThrow();
    await sleep(5 * FRAME_MS);
    const [portal = assert.fail('the town has a portal')] = this.#nearest('places.scenery', 'portal');
    while (position.walkTo(portal.point, FRAME_MS) === 'walking') await sleep(FRAME_MS);
    await sleep(3 * FRAME_MS);
    await places.travel({ portal: portal.key }).orThrow();
    for (const query of [field.me, holdings.mine, shop.catalogue, parties.mine, market.lots]) query.watch(() => {});
    for (const query of [seasons.top, seasons.around]) query.watch({}, () => {});
    chat.said.on(() => (this.deeds.lines += 1));
    await sleep(3 * FRAME_MS);
  }

  async hunt(frames: number): Promise<void> {
    const { position, field, chat } = this.#me;
    const pick = () => this.#nearest('field.monsters')[this.#number % 4];
    let prey = pick();
    // Real players don't act in step.
    await sleep(7 * this.#number);
    if (this.#number === 0) void chat.say({ channel: 'world', text: 'Anybody for the vault?' });
    for (let frame = 0; frame < frames; frame++) {
      await sleep(FRAME_MS);
      if (prey && position.walkTo(prey.point, FRAME_MS) === 'walking') this.deeds.steps += 1;
      if ((frame + this.#number) % ATTACK_FRAMES > 0) continue;
      prey = pick();
      const [foe] = this.#nearest('field.monsters');
      if (foe === undefined || foe.tiles > 6) continue;
      const blow = field.attack({ monster: foe.key, skill: foe.tiles > 1.4 ? 'bolt' : 'strike' });
      void blow.then(({ kind }) => (this.deeds.blows += Number(kind === 'done')));
    }
  }

  #nearest(table: string, kind?: string): readonly { key: number; point: Point; tiles: number }[] {
    const { map, point: here, things } = this.#me.position;
    if (map === undefined || here === undefined) return [];
    return [...things.values()]
      .filter(({ of, row }) => of === table && (kind === undefined || row['kind'] === kind))
      .map(({ key, place }) => {
        const point = map.pointOf(place);
        return { key: Number(key), point, tiles: Math.hypot(point.x - here.x, point.y - here.y) };
      })
      .sort((a, b) => a.tiles - b.tiles);
  }
}

/** Returns the counts of the whole game, and for how many seconds all heroes together have played. */
export async function countWholeGame(folder: string): Promise<{ readonly counts: Counts; readonly seconds: number }> {
  const world = new CountedWorld(quest, folder, withAllFeatures(seedTopology({ world: 'seed' }), quest));
  const heroes = (await world.enter<typeof quest>(HEROES, GATEWAYS)).map((me, number) => new Hero(me, number));
  const all = (play: (hero: Hero) => Promise<void>) => Promise.all(heroes.map(play));
  await world.run(all((hero) => hero.goToMeadow()));
  await world.run(all((hero) => hero.hunt(WARM_FRAMES)));
  for (const { deeds } of heroes) Object.assign(deeds, { steps: 0, blows: 0, lines: 0 });
  const counts = await world.count(() => all((hero) => hero.hunt(COUNTED_FRAMES)));
  for (const deed of ['steps', 'blows', 'lines'] as const) {
    const count = heroes.reduce((sum, { deeds }) => sum + deeds[deed], 0);
    assert.ok(count >= HEROES / 2, `A game with only ${count} ${deed} is too cheap to count.`);
  }
  return { counts, seconds: (HEROES * COUNTED_FRAMES * FRAME_MS) / 1_000 };
}
