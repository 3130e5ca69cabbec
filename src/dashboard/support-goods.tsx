// A player's goods in a world with a catalogue: items with their properties and slots, stacks and currencies.
//
// `support.tsx` shows it in the section `holdings`. An item's number opens its history.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ItemsView } from '../wire/economy/goods.ts';
import { Rows } from './features.tsx';
import { History } from './support-history.tsx';
import type { Asking } from './support-words.ts';

export function isItemsView(value: unknown): value is ItemsView {
  return typeof value === 'object' && value !== null && 'bag' in value;
}

export function Goods({ view, ask }: { readonly view: ItemsView; readonly ask: Asking }): JSX.Element {
  const [followed, setFollowed] = useState<number | undefined>(undefined);
  const amounts = [
    { kind: 'gold', free: view.gold, locked: view.goldLocked },
    ...view.stacks.map(({ kind, count, locked }) => ({ kind, free: count, locked })),
  ].map((row, place) => ({ ...row, place }));
  return (
    <div class="goods">
      <Rows rows={amounts} fresh={undefined} columns={['kind', 'free', 'locked']} keys={['place']} none="" />
      {view.items.length > 0 && (
        <div class="rows" tabIndex={0}>
          <table>
            <thead>
              <tr>
                {['item', 'kind', 'where', 'properties'].map((title) => (
                  <th key={title} scope="col">
                    {title}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {view.items.map((item) => (
                <ItemRow
                  key={item.id}
                  item={item}
                  isFollowed={item.id === followed}
                  onFollow={() => setFollowed(item.id === followed ? undefined : item.id)}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {followed !== undefined && (
        <figure class="table" key={followed}>
          <figcaption>
            <b>history of item {followed}</b>
          </figcaption>
          <History of="item" id={followed} ask={ask} />
        </figure>
      )}
    </div>
  );
}

interface ItemProps {
  readonly item: ItemsView['items'][number];
  readonly isFollowed: boolean;
  onFollow(): void;
}

function ItemRow({ item: { id, kind, slot, locked, props }, isFollowed, onFollow }: ItemProps): JSX.Element {
  const shown = Object.entries(props).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return (
    <tr>
      <td class="number">
        <button type="button" title="Shows the item's history" aria-expanded={isFollowed} onClick={onFollow}>
          {id}
        </button>
      </td>
      <td>{kind}</td>
      <td>{locked ? 'locked' : slot === null ? 'bag' : `slot ${slot}`}</td>
      <td>{shown.join(', ')}</td>
    </tr>
  );
}
