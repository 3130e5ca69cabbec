// Shows the health and experience of the hero, and the health of their party and of the boss.
import { hero } from '../art/heroes.ts';
import { distance } from '../art/land.ts';
import { GOLD } from '../art/palette.ts';
import type { Game } from '../play/game.ts';
import { CONNECTION, sentenceInLine } from '../play/sentences.ts';
import { BOSS } from '../view/scene.ts';
import { coins, element, fill, meter, part, partOf } from './elements.ts';
import { announce } from './notices.ts';

const BOSS_TILES = 12;

export function showVitals(game: Game): void {
  const { me, scene } = game;
  const draw = () => {
    const [sheet, bag] = [game.sheet.get().value, game.bag.get().value];
    if (!sheet || !bag) return;
    const { hp, maxHp, level, xp, xpFrom, xpTo } = sheet;
    const armor = bag.items.find(({ slot }) => slot === 'armor')?.kind ?? '';
    partOf('portrait', HTMLImageElement).src = hero(scene.self.id, armor, 0, false).toDataURL();
    fill(
      part('figures'),
      element('div', 'heading', element('b', '', game.nameOf(scene.self.id)), coins(bag.gold)),
      meter('health', hp / maxHp, `${hp} / ${maxHp}`),
      meter('experience', (xp - xpFrom) / (xpTo - xpFrom), `Level ${level} · ${xp - xpFrom} / ${xpTo - xpFrom} XP`),
    );
    document.body.classList.toggle('fallen', hp === 0 && maxHp > 0);
  };
  for (const live of [game.sheet, game.bag, game.names]) live.subscribe(draw);
  me.field.slew.on(({ xp }) => scene.effects.float(scene.self, `+${xp} XP`, GOLD[3], 0.9));
  me.field.hurt.on(
    ({ by, hp }) => hp === 0 && announce('You have fallen', `The ${by} was too strong. You rise in a moment.`),
  );
  // The door's own notice says why it keeps the player out.
  const showState = () =>
    (part('connection').textContent = me.session.door.refusal ? '' : CONNECTION[me.session.state]);
  me.session.on(showState);
  me.session.onDoor(showState);
  me.session.onPlace((place) => (part('connection').textContent = sentenceInLine(place)));
}

/** Draws the bars that follow the scene. Call it once for each frame. */
export function drawOthersVitals({ scene }: Game): void {
  const { heroes, monsters, party, self } = scene;
  const companions = party.flatMap((player) => (player === self.id ? [] : (heroes.get(player) ?? [])));
  fill(
    part('companions'),
    ...companions.map(({ name, level, hp, maxHp }) => meter('friend', hp / maxHp, `${name} · level ${level}`)),
  );
  const boss = [...monsters.values()].find((each) => each.kind === BOSS && distance(each, self) < BOSS_TILES);
  fill(part('boss'), boss && meter('boss', boss.hp / boss.maxHp, `The Warden · ${boss.hp} / ${boss.maxHp}`));
}
