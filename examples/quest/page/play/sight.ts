// Copies the figures in sight into the scene, and starts an animation for each change: a blow, a wound or a death.
import type { FigureOf, FigureView, PlayerMap, Tracker } from 'bluemarble/client';
import type world from '../../world.ts';
import { Land, type Landmark } from '../art/land.ts';
import { BLUE, BONE, GOLD, LIME, RED, TEAL, VIOLET, WHITE } from '../art/palette.ts';
import { makeRoom } from '../view/elbow-room.ts';
import { SLAM } from '../view/figures.ts';
import { Actor, BOSS, type Drop, type Scene } from '../view/scene.ts';
import type { Game } from './game.ts';

type Hero = FigureOf<typeof world, 'field.fighters'>;
type Monster = FigureOf<typeof world, 'field.monsters'>;

const RARITY_COLOURS = { common: WHITE, fine: LIME[2], rare: BLUE[3], epic: VIOLET[3] };

export class Sight {
  readonly #game: Game;
  readonly #heroes: Tracker;
  readonly #monsters: Tracker;
  #map: PlayerMap | undefined;
  #isLandStale = true;

  constructor(game: Game) {
    const { position } = game.me;
    this.#game = game;
    this.#heroes = position.track('field.fighters', (figure) => heroView(game, figure));
    this.#monsters = position.track('field.monsters', (figure) => monsterView(game, figure));
    position.onThing(({ thing }) => void (this.#isLandStale ||= thing.of === 'places.scenery'));
  }

  /** Call it once for each frame. */
  update(elapsedMs: number): void {
    const { scene, me, party } = this.#game;
    const { position } = me;
    const { map, point } = position;
    if (!map || !point) return;
    if (map !== this.#map) {
      scene.monsters.clear();
      this.#monsters.clear();
    }
    if (map !== this.#map || this.#isLandStale)
      scene.land = new Land(map, position.figuresOf('places.scenery').map(landmarkOf));
    this.#map = map;
    this.#isLandStale = false;

    // The camera needs the hero's place before their row has arrived.
    Object.assign(scene.self, point);
    scene.party = party.get().value?.members ?? [];
    scene.doors = position.figuresOf('places.doors').map(({ key, x, y, row }) => ({ id: key, x, y, ...row }));
    scene.drops = new Map(position.figuresOf('field.drops').map((drop) => [drop.key, dropOf(this.#game, drop)]));
    this.#heroes.draw();
    this.#monsters.draw();
    makeRoom(scene, elapsedMs);
  }
}

export function showBlow({ effects }: Scene, hero: Actor, foe: Actor, skill: string): void {
  hero.strike(foe);
  if (skill === 'bolt') effects.bolt(hero, foe);
  else effects.slash(hero, foe);
}

function landmarkOf({ key, x, y, row }: FigureOf<typeof world, 'places.scenery'>): Landmark {
  // Places are rounded on their way, and objects lie on half tiles.
  return { ...row, id: key, x: Math.round(x * 2) / 2, y: Math.round(y * 2) / 2 };
}

function dropOf(game: Game, { key: id, x, y, row }: FigureOf<typeof world, 'field.drops'>): Drop {
  const { drops, self } = game.scene;
  const rarity = game.wareOf(row.kind)?.rarity;
  const colour = rarity ? RARITY_COLOURS[rarity] : GOLD[2];
  return {
    ...row,
    id,
    x,
    y,
    colour,
    fellMs: drops.get(id)?.fellMs ?? performance.now(),
    isMine: row.owner === self.id,
  };
}

function heroView(game: Game, first: Hero): FigureView<Hero> {
  const { scene, bag } = game;
  const hero = first.isMe ? scene.self : new Actor(first.key, 'hero', first);
  scene.heroes.set(hero.id, hero);
  return {
    draw(figure) {
      const { row, isMe } = figure;
      // The row learns of new equipment only at the next blow, and the own bag at once.
      const wornAt = (slot: 'weapon' | 'armor') =>
        (isMe ? bag.get().value?.items.find((item) => item.slot === slot)?.kind : row[slot]) ?? '';
      hero.follow(figure);
      hero.name = game.nameOf(hero.id);
      hero.weapon = wornAt('weapon');
      hero.armor = wornAt('armor');
      if (hero.level > 0 && row.level > hero.level) scene.effects.levelUp(hero);
      hero.level = row.level;
      seeHealth(scene, hero, row);
      // The own blows have shown at the click.
      const foe = !isMe && blowOf(hero, row) && scene.monsters.get(hero.target);
      if (foe) showBlow(scene, hero, foe, row.skill);
    },
    remove: () => void (first.isMe || scene.heroes.delete(hero.id)),
  };
}

function monsterView({ scene, me }: Game, first: Monster): FigureView<Monster> {
  const { monsters, heroes, effects } = scene;
  const monster = new Actor(first.key, first.row.kind, first);
  monsters.set(monster.id, monster);
  return {
    draw(figure) {
      const { row } = figure;
      monster.follow(figure);
      seeHealth(scene, monster, row);
      const prey = blowOf(monster, row) && heroes.get(monster.target);
      if (prey) monster.strike(prey);
      if (row.slamsAt === null && monster.windsUpMs !== undefined) {
        effects.ring(monster, WHITE, SLAM.tiles);
        effects.shake(350);
      }
      // By the world's clock, the circle is full when the slam lands, whatever the ping.
      monster.windsUpMs =
        row.slamsAt === null ? undefined : performance.now() + (row.slamsAt - me.session.now) - SLAM.windUpMs;
    },
    remove() {
      // Only a monster in a fight has died. One on the player's former map has left the scene already.
      if (!monsters.delete(monster.id) || (monster.target === 0 && monster !== scene.foe)) return;
      effects.float(monster, `${monster.hp}`, WHITE);
      effects.burst(monster, monster.kind === 'slime' ? TEAL[2] : BONE[1], monster.kind === BOSS ? 60 : 18);
    },
  };
}

/** Returns whether the row reports a blow that the page hasn't shown yet. */
function blowOf(actor: Actor, { struckAt, target }: (Hero | Monster)['row']): boolean {
  const former = actor.struckAt;
  actor.struckAt = struckAt;
  actor.target = target ?? 0;
  return former !== undefined && former !== struckAt;
}

function seeHealth({ effects, self }: Scene, actor: Actor, { hp, maxHp }: (Hero | Monster)['row']): void {
  if (hp < actor.hp) {
    actor.woundedMs = performance.now();
    effects.float(actor, `${actor.hp - hp}`, actor.kind === 'hero' ? RED[3] : WHITE);
    effects.burst(actor, actor.kind === 'hero' ? RED[2] : GOLD[2], 7);
    if (actor === self) effects.shake(90);
  }
  actor.hp = hp;
  actor.maxHp = maxHp;
}
