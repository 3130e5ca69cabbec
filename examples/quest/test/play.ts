// Steps that the tests share. In a simulated world, a hero doesn't walk, but stands wherever the test says.
import assert from 'node:assert/strict';
import type { Game, Player } from 'bluemarble/test';
import type world from '../world.ts';

export type Quest = Game<typeof world>;
export type Hero = Player<typeof world>;

/** Logs a new hero in. They stand in town, with their dagger in hand. */
export async function newHero(game: Quest, name: string): Promise<Hero> {
  const hero = await game.player(name);
  hero.position.enter();
  const [dagger] = (await hero.holdings.mine().orThrow()).items;
  await hero.heroes.equip({ item: dagger?.id ?? 0 }).orThrow();
  return hero;
}

/** Returns the things of a table that the hero sees. */
export const seen = (hero: Hero, of: string) => hero.position.things.filter((thing) => thing.of === of);

/** Puts the hero onto the first thing of this kind, and returns its key. */
export function goTo(hero: Hero, of: string, kind: string): number {
  const thing = seen(hero, of).find(({ row }) => row['kind'] === kind);
  assert.ok(thing?.point, `the hero sees no ${kind}`);
  hero.position.moveTo(thing.point);
  return Number(thing.key);
}

export async function takePortal(hero: Hero): Promise<void> {
  await hero.places.travel({ portal: goTo(hero, 'places.scenery', 'portal') }).orThrow();
}

/** The heroes strike and shoot at the first monster of this kind until it's dead. */
export async function slay(game: Quest, heroes: readonly Hero[], kind: string): Promise<void> {
  for (let round = 0; round < 100; round++) {
    for (const hero of heroes) {
      const monster = goTo(hero, 'field.monsters', kind);
      for (const skill of ['bolt', 'strike'] as const) {
        const blow = await hero.field.attack({ monster, skill });
        if (blow.kind === 'done' && blow.value.hp === 0) return;
      }
    }
    await game.pass('800 ms');
  }
  assert.fail(`the ${kind} still lives`);
}

export const reasonOf = (outcome: { kind: string; reason?: string }) => outcome.reason ?? outcome.kind;
