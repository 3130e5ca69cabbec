// Describes an item in the same way in the bag, at the vendor and in the auction.
import type { Game, Item } from '../play/game.ts';
import { element, picture } from './elements.ts';

const PLAIN = { bonus: 0, crit: 0 };

export function titleOf({ wares }: Game, kind: string, { bonus }: Item['props'] = PLAIN): string {
  const name = wares.get().value?.find((ware) => ware.kind === kind)?.name ?? kind;
  return bonus > 0 ? `${name} +${bonus}` : name;
}

/** Returns a row with the item's icon, name and properties. Append its buttons to it. */
export function itemRow(game: Game, kind: string, props: Item['props'] = PLAIN): HTMLElement {
  const { slot, power = 0, rarity = 'common' } = game.wareOf(kind) ?? {};
  const effect = slot
    ? `${power + props.bonus} ${slot === 'armor' ? 'defence' : 'damage'}`
    : power > 0
      ? `Restores ${power} health`
      : 'The vendor buys it';
  const facts = element('small', '', effect, props.crit > 0 && ` · ${props.crit}% critical`);
  const words = element('div', 'words', element('b', '', titleOf(game, kind, props)), facts);
  return element('div', `row ${rarity}`, element('span', 'slot', picture(kind)), words);
}
