// The bag and the equipment. A click selects an item, and its buttons depend on the window that is open beside it.
import { hero } from '../art/heroes.ts';
import type { Bag, Game, Item } from '../play/game.ts';
import { button, coins, element, fill, keyed, part, picture } from './elements.ts';
import { itemRow, titleOf } from './item-row.ts';
import { openWindow } from './windows.ts';

const SLOTS = ['weapon', 'armor', 'charm'];

/** One place in the bag: a numbered item, or a part of a stack. */
interface Entry {
  readonly key: string;
  readonly kind: string;
  readonly count: number;
  readonly item?: Item;
}

export function showBag(game: Game): void {
  let selected = '';
  const select = (key: string) => {
    selected = key;
    draw();
  };
  const cell = (entry: Entry | undefined, emptyText = '') => {
    if (!entry) return element('span', 'slot empty', emptyText);
    const { key, kind, count, item } = entry;
    const label = `${titleOf(game, kind, item?.props)}${item?.slot ? ', worn' : ''}`;
    const made = button(label, () => select(key), picture(kind), count > 1 && element('small', '', `${count}`));
    made.className = `slot ${game.wareOf(kind)?.rarity} ${item?.locked ? 'locked' : ''}`;
    return keyed(key, Object.assign(made, { title: label, ariaPressed: `${key === selected}` }));
  };
  const draw = () => {
    const [bag, sheet] = [game.bag.get().value, game.sheet.get().value];
    if (!bag || !sheet) return;
    const entries = entriesOf(game, bag);
    const loose = entries.filter(({ item }) => !item?.slot);
    const armor = entries.find(({ item }) => item?.slot === 'armor')?.kind ?? '';
    const figure = Object.assign(element('img', 'figure'), {
      src: hero(game.scene.self.id, armor, 0, false).toDataURL(),
    });
    const figures = [`${sheet.power} damage`, `${sheet.armor} defence`, `${sheet.crit}% critical`];
    const worn = SLOTS.map((slot) =>
      cell(
        entries.find(({ item }) => item?.slot === slot),
        slot,
      ),
    );
    fill(part('worn'), figure, ...worn, element('div', 'words', ...figures.map((text) => element('small', '', text))));
    fill(
      part('places'),
      ...Array.from({ length: Math.max(bag.bag.size, loose.length) }, (_, place) => cell(loose[place])),
    );
    const chosen = entries.find(({ key }) => key === selected);
    fill(
      part('chosen'),
      ...(chosen ? detailsOf(game, chosen) : [element('p', 'quiet', 'Click an item to see what it does.')]),
    );
  };
  for (const live of [game.bag, game.sheet, game.wares, openWindow]) live.subscribe(draw);
}

function entriesOf(game: Game, { items, stacks }: Bag): Entry[] {
  const piles = stacks.flatMap(({ kind, count }) => {
    const size = game.wareOf(kind)?.stack ?? count;
    const pile = (index: number) => ({ key: `${kind} ${index}`, kind, count: Math.min(size, count - index * size) });
    return Array.from({ length: Math.ceil(count / size) }, (_, index) => pile(index));
  });
  return [...items.map((item) => ({ key: `${item.id}`, kind: item.kind, count: 1, item })), ...piles];
}

function detailsOf(game: Game, { key, kind, count, item }: Entry): HTMLElement[] {
  const { heroes, vendor, field } = game.me;
  const row = itemRow(game, kind, item?.props);
  if (item?.locked) return [row, element('p', 'quiet', 'This item is up for auction.')];
  const actions = keyed(`${key} ${count}`, element('div', 'actions'));
  if (item?.slot) actions.append(button('Take off', () => game.act(heroes.unequip({ item: item.id }))));
  else if (item) actions.append(button('Equip', () => game.act(heroes.equip({ item: item.id }))));
  else if (kind === 'flask') actions.append(button('Drink', () => game.act(field.drink())));
  if (openWindow.value === 'vendor' && !item?.slot) {
    const sell = () => game.act(item ? vendor.sell({ item: item.id }) : vendor.sellStack({ kind, count }));
    actions.append(button('Sell', sell, 'Sell for ', coins((game.wareOf(kind)?.sellsFor ?? 0) * count)));
  }
  if (openWindow.value === 'auction' && item && !item.slot) actions.append(auctionForm(game, item));
  return [row, actions];
}

function auctionForm(game: Game, { id, kind }: Item): HTMLElement {
  const price = element('input', '');
  Object.assign(price, { type: 'number', min: '1', max: '999999', required: true, ariaLabel: 'Price in gold' });
  price.defaultValue = `${Math.ceil((game.wareOf(kind)?.price ?? 2) / 2)}`;
  const form = element('form', '', price, element('button', '', 'Put up for auction'));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    void game.act(game.me.market.open({ item: id, buyout: price.valueAsNumber }));
  });
  return form;
}
