// A player's gold, stacks and items, and the forms that give and take them.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { grouped } from '../../base/grouped.ts';
import type { ItemsView } from '../../wire/economy/goods.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { addressOf } from '../kit/address.ts';
import { type Field, fieldsFor } from '../kit/field-values.ts';
import { Badge, Card, Table } from '../kit/parts.tsx';
import { callFacts, may } from '../kit/server.ts';
import { count, valueText } from '../kit/words.ts';
import type { Who } from './sanctions.tsx';
import { kindsIn, propsIn, stacksIn } from './typed-goods.ts';

type Item = Pick<ItemsView['items'][number], 'id' | 'kind' | 'locked'> & Partial<ItemsView['items'][number]>;

/** Only a world with a catalogue has stacks, properties and slots. */
export interface Held extends Pick<ItemsView, 'gold' | 'goldLocked'>, Partial<Pick<ItemsView, 'stacks' | 'bag'>> {
  readonly items: readonly Item[];
}

/** A longer list gets a filter, and shows this many items. */
const ITEMS_SHOWN_MAX = 50;

const FIELDS: Readonly<Record<string, Partial<Field>>> = {
  gold: { label: 'Gold', hint: 'Such as 1,000.' },
  items: { label: 'Items', hint: 'Their kinds, such as 2 sword, ring.', read: kindsIn },
  stacks: { label: 'Stacks and currencies', hint: 'Such as 50 gems, 3 flask.', read: stacksIn },
  props: { label: 'Properties of the items', hint: 'Such as bonus=9, cursed=true.', read: propsIn },
};

/** Returns those of these fields that the world's call takes. */
function goodsFields(call: string, names: readonly string[]): readonly Field[] {
  const all = fieldsFor(callFacts(call)?.args ?? { kind: 'nothing' });
  return names.flatMap((name) =>
    all.filter((field) => field.name === name).map((field) => ({ ...field, ...FIELDS[name], mayBeEmpty: true })),
  );
}

export function GiveButton({ who: { player, name } }: { readonly who: Who }): JSX.Element | null {
  if (!may('holdings.give')) return null;
  return (
    <ActionButton
      name={`give ${player}`}
      title={`Give goods to ${name}`}
      label="Give goods"
      verb="Give"
      fields={goodsFields('holdings.give', ['gold', 'items', 'stacks', 'props'])}
      toCall={(values) => ({ call: 'holdings.give', args: { ...values, player } })}
    />
  );
}

export function Goods({ who, held }: { readonly who: Who; readonly held: Held }): JSX.Element {
  const amounts = [{ kind: 'gold', count: held.gold, locked: held.goldLocked }, ...(held.stacks ?? [])];
  const take = may('holdings.take') && (
    <ActionButton
      name={`take ${who.player}`}
      title={`Take an amount from ${who.name}`}
      label="Take an amount"
      verb="Take"
      look="small"
      fields={goodsFields('holdings.take', ['gold', 'stacks'])}
      toCall={(values) => ({ call: 'holdings.take', args: { ...values, player: who.player } })}
    />
  );
  return (
    <Card title="Goods" actions={take}>
      <dl class="amounts">
        {amounts.map(({ kind, count: free, locked }) => (
          <div>
            <dt>{kind}</dt>
            <dd>
              {grouped(free)} {locked > 0 && <small>and {grouped(locked)} set aside</small>}
            </dd>
          </div>
        ))}
      </dl>
      <Items who={who} items={held.items} />
      {held.bag !== undefined && (
        <small>{`The bag has ${count(held.bag.size, 'place')}, with ${held.bag.used} in use.`}</small>
      )}
    </Card>
  );
}

function Items({ who, items }: { readonly who: Who; readonly items: readonly Item[] }): JSX.Element {
  const [sought, setSought] = useState('');
  const found = items.filter(({ kind, id }) => `${kind} #${id}`.toLowerCase().includes(sought.trim().toLowerCase()));
  const hasProps = items.some(({ props = {} }) => Object.keys(props).length > 0);
  const take = ({ id, kind, locked }: Item): JSX.Element | false =>
    !locked && (
      <ActionButton
        name={`take item ${id}`}
        title={`Take ${kind} #${id}`}
        verb="Take"
        look="small"
        toCall={() => ({ call: 'holdings.take', args: { player: who.player, items: [id] } })}
        says={() => [`Take ${kind} #${id} from ${who.name}`, 'The item is destroyed. Its history stays.']}
      />
    );
  return (
    <>
      {items.length > ITEMS_SHOWN_MAX && (
        <input
          type="search"
          aria-label="Filter the items"
          placeholder="Filter the items"
          onInput={(event) => setSought(event.currentTarget.value)}
        />
      )}
      <Table
        label="Items"
        rows={found.slice(0, ITEMS_SHOWN_MAX)}
        keyOf={({ id }) => id}
        empty="No items."
        columns={[
          { title: 'Item', cell: ({ id, kind }) => <ItemLink item={id} kind={kind} /> },
          {
            title: 'Where',
            cell: ({ locked, slot }) =>
              locked ? <Badge tone="warn">set aside</Badge> : slot ? `worn: ${slot}` : 'bag',
          },
          ...(hasProps ? [{ title: 'Properties', cell: ({ props }: Item) => valueText(props) }] : []),
          ...(may('holdings.take') ? [{ title: 'Actions', isActions: true, cell: take }] : []),
        ]}
      />
      {found.length > ITEMS_SHOWN_MAX && (
        <small>{`The filter finds the other ${count(found.length - ITEMS_SHOWN_MAX, 'item')}.`}</small>
      )}
    </>
  );
}

export function ItemLink({ item, kind }: { readonly item: number; readonly kind: string }): JSX.Element {
  return <a href={addressOf(['items', item])}>{`${kind} #${item}`}</a>;
}
