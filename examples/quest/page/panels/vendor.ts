// The vendor's wares. Players sell from the bag, which opens beside this window.
import type { Game } from '../play/game.ts';
import { button, coins, fill, part } from './elements.ts';
import { itemRow } from './item-row.ts';

export function showVendor(game: Game): void {
  game.wares.subscribe(({ value: wares = [] }) => {
    const rows = wares
      .filter(({ isSold }) => isSold)
      .map(({ kind, name, price }) => {
        const row = itemRow(game, kind);
        row.append(button(`Buy ${name}`, () => game.act(game.me.vendor.buy({ kind, count: 1 })), 'Buy ', coins(price)));
        return row;
      });
    fill(part('wares'), ...rows);
  });
}
