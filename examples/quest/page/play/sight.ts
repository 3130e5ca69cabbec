// Copies what the player sees into the scene, and starts an animation for each change: a blow, a wound or a death.
import type { MapThing, PlayerMap } from 'bluemarble/client';
import { Land, type Landmark } from '../art/land.ts';
import { BLUE, BONE, GOLD, LIME, RED, TEAL, VIOLET, WHITE } from '../art/palette.ts';
import { withRoom } from '../view/elbow-room.ts';
import { SLAM } from '../view/figures.ts';
import { Actor, BOSS, type Drop, type Scene } from '../view/scene.ts';
import type { Game } from './game.ts';

const RARITY_COLOURS = { common: WHITE, fine: LIME[2], rare: BLUE[3], epic: VIOLET[3] };
/** Others glide to where the server has them in about this time, which hides the turns of their paths. */
const GLIDE_MS = 70;

// The columns of a thing have no types, so the page checks each one that it reads.
const numberOf = (value: unknown): number => (typeof value === 'number' ? value : 0);
const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

export class Sight {
  readonly #game: Game;
  #map: PlayerMap | undefined;
  #isLandStale = true;

  constructor(game: Game) {
    this.#game = game;
    game.me.position.onThing(({ thing }) => void (this.#isLandStale ||= thing.of === 'places.scenery'));
  }

  /** Call it once for each frame. */
  update(elapsedMs: number): void {
    const { scene, me, party } = this.#game;
    const { map, point } = me.position;
    if (!map || !point) return;
    const things = Map.groupBy(map.things.values(), ({ of }) => of);
    const rowsOf = (table: string) => things.get(table) ?? [];
    if (map !== this.#map) scene.monsters.clear();
    if (map !== this.#map || this.#isLandStale) scene.land = new Land(map, rowsOf('places.scenery').map(landmarkOf));
    this.#map = map;
    this.#isLandStale = false;

    const share = 1 - Math.exp(-elapsedMs / GLIDE_MS);
    scene.self.approach(point, 1);
    scene.party = party.value?.members ?? [];
    scene.doors = rowsOf('places.doors').map(({ key, x, y, row }) => ({
      id: numberOf(key),
      x,
      y,
      isClosed: row['isClosed'] === true,
    }));
    scene.drops = new Map(rowsOf('field.drops').map((thing) => [numberOf(thing.key), this.#dropOf(thing)]));
    this.#seeHeroes(map, rowsOf('field.fighters'), share);
    seeMonsters(scene, rowsOf('field.monsters'), share);
  }

  #seeHeroes({ others }: PlayerMap, fighters: readonly MapThing[], share: number): void {
    const { scene, bag, sheet } = this.#game;
    const { heroes, self } = scene;
    const gone = new Set(heroes.values());
    const placed = [self, ...scene.monsters.values()];
    for (const { key, row } of fighters) {
      const point = others.get(numberOf(key));
      if (!point) continue;
      const hero = heroes.get(numberOf(key)) ?? new Actor(numberOf(key), 'hero', point);
      heroes.set(hero.id, hero);
      gone.delete(hero);
      hero.approach(withRoom(hero, point, placed, scene.land), share);
      placed.push(hero);
      hero.weapon = textOf(row['weapon']);
      hero.armor = textOf(row['armor']);
      seeHealth(scene, hero, row);
      const foe = blowOf(hero, row) && scene.monsters.get(hero.target);
      if (foe) showBlow(scene, hero, foe, textOf(row['skill']));
    }
    for (const hero of gone) if (hero !== self) heroes.delete(hero.id);
    for (const hero of heroes.values()) hero.name = this.#game.nameOf(hero.id);
    if (sheet.value) seeHealth(scene, self, sheet.value);
    const wornAt = (slot: string) => bag.value?.items.find((item) => item.slot === slot)?.kind ?? '';
    self.weapon = wornAt('weapon');
    self.armor = wornAt('armor');
  }

  #dropOf({ key, x, y, row }: MapThing): Drop {
    const { scene } = this.#game;
    const [id, kind] = [numberOf(key), textOf(row['kind'])];
    const rarity = this.#game.wareOf(kind)?.rarity;
    const colour = rarity ? RARITY_COLOURS[rarity] : GOLD[2];
    const fellMs = scene.drops.get(id)?.fellMs ?? performance.now();
    return { id, kind, x, y, colour, fellMs, count: numberOf(row['count']), isMine: row['owner'] === scene.self.id };
  }
}

export function showBlow({ effects }: Scene, hero: Actor, foe: Actor, skill: string): void {
  hero.strike(foe);
  if (skill === 'bolt') effects.bolt(hero, foe);
  else effects.slash(hero, foe);
}

function landmarkOf({ key, x, y, row }: MapThing): Landmark {
  const [width, height] = [numberOf(row['width']), numberOf(row['height'])];
  // Places are rounded on their way, and objects lie on half tiles.
  const middle = { x: Math.round(x * 2) / 2, y: Math.round(y * 2) / 2 };
  return { id: numberOf(key), kind: textOf(row['kind']), label: textOf(row['label']), width, height, ...middle };
}

function seeMonsters(scene: Scene, things: readonly MapThing[], share: number): void {
  const { monsters, heroes, effects } = scene;
  const gone = new Set(monsters.values());
  for (const thing of things) {
    const id = numberOf(thing.key);
    const monster = monsters.get(id) ?? new Actor(id, textOf(thing.row['kind']), thing);
    monsters.set(id, monster);
    gone.delete(monster);
    monster.approach(withRoom(monster, thing, [scene.self], scene.land), share);
    seeHealth(scene, monster, thing.row);
    const prey = blowOf(monster, thing.row) && heroes.get(monster.target);
    if (prey) monster.strike(prey);
    if (numberOf(thing.row['slamsAt']) > 0) monster.windsUpMs ??= performance.now();
    else if (monster.windsUpMs !== undefined) {
      monster.windsUpMs = undefined;
      effects.ring(monster, WHITE, SLAM.tiles);
      effects.shake(350);
    }
  }
  for (const monster of gone) {
    monsters.delete(monster.id);
    // A monster also goes when the player leaves the map. Only one in a fight has died.
    if (monster.target === 0 && monster !== scene.foe) continue;
    effects.float(monster, `${monster.hp}`, WHITE);
    effects.burst(monster, monster.kind === 'slime' ? TEAL[2] : BONE[1], monster.kind === BOSS ? 60 : 18);
  }
}

/** Returns whether the row reports a blow that the page hasn't shown yet. */
function blowOf(actor: Actor, row: MapThing['row']): boolean {
  const former = actor.struckAt;
  actor.struckAt = numberOf(row['struckAt']);
  actor.target = numberOf(row['target']);
  return former !== undefined && former !== actor.struckAt;
}

function seeHealth({ effects, self }: Scene, actor: Actor, row: MapThing['row']): void {
  const [hp, level] = [numberOf(row['hp']), numberOf(row['level'])];
  if (hp < actor.hp) {
    actor.woundedMs = performance.now();
    effects.float(actor, `${actor.hp - hp}`, actor.kind === 'hero' ? RED[3] : WHITE);
    effects.burst(actor, actor.kind === 'hero' ? RED[2] : GOLD[2], 7);
    if (actor === self) effects.shake(90);
  }
  if (actor.level > 0 && level > actor.level) effects.levelUp(actor);
  actor.hp = hp;
  actor.level = level;
  actor.maxHp = numberOf(row['maxHp']);
}
