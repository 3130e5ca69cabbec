// Puts a button over each thing that the hero can use: traders, portals, signs and doors. `E` presses the nearest.
import { distance, type Landmark, nearest, type Point } from '../art/land.ts';
import type { Game } from '../play/game.ts';
import type { Orders } from '../play/orders.ts';
import type { Stage } from '../view/stage.ts';
import { button, part } from './elements.ts';
import { toast } from './notices.ts';
import { openWindow, type WindowName } from './windows.ts';

/** `rise` is the button's height over the thing, in tiles. */
const USES: Readonly<Record<string, { label?: string; rise: number; opens?: WindowName; showsWithin?: number }>> = {
  vendor: { label: 'Vendor', rise: 2.8, opens: 'vendor' },
  auctioneer: { label: 'Auctioneer', rise: 2.8, opens: 'auction' },
  board: { rise: 1.4, opens: 'ladder', showsWithin: 3 },
  gate: { rise: 2.7, opens: 'party' },
  portal: { rise: 2.5 },
  sign: { label: 'Read', rise: 0.8, showsWithin: 3 },
  door: { label: 'Open the door', rise: 1.3, showsWithin: 4 },
};
const KEY_TILES = 3;

export function isUsable({ kind }: Landmark): boolean {
  return kind in USES;
}

/** Walks up to a thing, and uses it. */
export function use(game: Game, orders: Orders, landmark: Landmark): void {
  const { id, kind, label } = landmark;
  const { places } = game.me;
  const opens = USES[kind]?.opens;
  const arrive = () => {
    if (opens) openWindow.set(opens);
    else if (kind === 'portal') void game.act(places.travel({ portal: id }));
    else if (kind === 'door') void game.act(places.open({ door: id }));
    else toast(label);
  };
  orders.visit(landmark, arrive, kind === 'portal' ? 0.6 : 1.3);
}

/** Returns a function that moves the buttons with the scene. Call it once for each frame. */
export function showSignposts(game: Game, orders: Orders, stage: Stage): () => void {
  const buttons = new Map<number, HTMLElement>();
  return () => {
    const { land, doors, self } = game.scene;
    const closed = doors
      .filter(({ isClosed }) => isClosed)
      .map((door) => ({ ...door, kind: 'door', label: '', width: 0, height: 0 }));
    const shown = [...(land?.landmarks ?? []), ...closed].filter(
      (each) => isUsable(each) && distance(each, self) < (USES[each.kind]?.showsWithin ?? Infinity),
    );
    for (const [id, made] of buttons) {
      if (shown.some((each) => each.id === id)) continue;
      made.remove();
      buttons.delete(id);
    }
    const closest = nearest(shown, self);
    for (const landmark of shown) {
      const { label = landmark.label, rise = 0 } = USES[landmark.kind] ?? {};
      const made =
        buttons.get(landmark.id) ?? part('signposts').appendChild(button(label, () => use(game, orders, landmark)));
      buttons.set(landmark.id, made);
      made.dataset['key'] = landmark === closest && distance(landmark, self) < KEY_TILES ? 'KeyE' : '';
      place(made, stage.toScreen({ x: landmark.x, y: landmark.y - rise }));
    }
  };
}

function place(made: HTMLElement, { x, y }: Point): void {
  made.style.translate = `calc(${x}px - 50%) calc(${y}px - 100%)`;
}
