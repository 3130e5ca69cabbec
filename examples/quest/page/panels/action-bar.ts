// The row of buttons at the bottom: skills with their cooldowns, flasks, and the windows.
import { SKILLS } from '../play/fighting.ts';
import type { Game } from '../play/game.ts';
import type { Orders } from '../play/orders.ts';
import { button, element, part, picture } from './elements.ts';
import { toggleWindow } from './windows.ts';

/** Returns a function that draws the cooldowns. Call it once for each frame. */
export function showActionBar(game: Game, orders: Orders): () => void {
  const flasks = element('small', '');
  game.bag.subscribe(
    ({ value }) => (flasks.textContent = `${value?.stacks.find(({ kind }) => kind === 'flask')?.count ?? 0}`),
  );
  const skills = {
    strike: action('Strike', '1', 'sword', () => orders.fightNearest('strike')),
    bolt: action('Bolt', '2', 'bolt', () => orders.fightNearest('bolt')),
  };
  const drink = action('Drink a flask', '3', 'flask', () => orders.fighter.drink());
  drink.append(flasks);
  part('actions').append(
    skills.strike,
    skills.bolt,
    drink,
    element('hr', ''),
    action('Bag', 'B', 'pouch', () => toggleWindow('bag')),
    action('Party', 'P', 'party', () => toggleWindow('party')),
    action('Auction', 'H', 'gold', () => toggleWindow('auction')),
    action('Leaderboard', 'L', 'crown', () => toggleWindow('ladder')),
  );
  return () => {
    for (const skill of ['strike', 'bolt'] as const) {
      const left = Math.max(0, orders.fighter.readyMs[skill] - performance.now()) / SKILLS[skill].cooldownMs;
      skills[skill].style.setProperty('--cooldown', `${Math.round(left * 100)}%`);
    }
  };
}

function action(label: string, key: string, kind: string, press: () => unknown): HTMLElement {
  const made = button(label, press, picture(kind), element('kbd', '', key));
  made.dataset['key'] = /\d/.test(key) ? `Digit${key}` : `Key${key}`;
  return Object.assign(made, { className: 'slot', title: label });
}
