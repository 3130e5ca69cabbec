// The items that players wear, as the source of a mirror.
//
// `holdings.with()` attaches it to its result. With shards, only the log with a player's slot knows their equipment.
// Properties travel by position. A catalogue can only gain properties at the end, so all rules can read them.
import type { Catalogue, PropValue } from '../../wire/economy/item-catalogue.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { GOODS_SENDER } from '../../wire/events/mirrors.ts';
import type { ItemLedger } from '../../world/ledger/item-ledger.ts';
import { hubOf, type Shards } from '../../world/shards/state.ts';
import type { ItemWithProps } from './item-holdings.ts';
import type { MirrorSource, SourceRows } from '../mirrors/mirror-source.ts';

/** The methods by which a regional rule reads the mirror of `holdings.with()`. */
export interface MirroredGoods<P, Slot extends string> {
  /** Returns the items that a player wears, by slot. It has none unless `status` is `ready`. */
  equipped(player: number): { readonly [Name in Slot]?: ItemWithProps<P> };
}

type Worn = readonly [slot: string, id: number, kind: string, ...props: PropValue[]];

const NOTHING = Object.freeze({});

export function mirroredGoods(catalogue: Catalogue): MirrorSource<MirroredGoods<unknown, string>> {
  const propsOf = (values: readonly PropValue[]) =>
    Object.fromEntries(
      catalogue.props.map(({ name, initial }, at) => [name, at < values.length ? values[at] : initial]),
    );
  return {
    senderIn: () => ({
      name: GOODS_SENDER,
      // The sender runs after `shards`, so it sees where the entry has moved a player.
      needs: ['holdings', SHARDS],
      isSharded: true,
      isOwned: true,
      open: (needed) => rowsIn(needed.get('holdings') as ItemLedger, needed.get(SHARDS) as Shards),
    }),
    read: (worn) =>
      Object.fromEntries(
        (worn as readonly Worn[]).map(([slot, id, kind, ...values]) => [slot, { id, kind, props: propsOf(values) }]),
      ),
    understands: () => true,
    methods: (valueOf) => ({ equipped: (player) => valueOf(player) ?? NOTHING }),
  };
}

function rowsIn(ledger: ItemLedger, shards: Shards): SourceRows {
  const { undoLog } = ledger;
  return {
    undoLog,
    changed: () => ledger.equipment.changed,
    moved({ hub }) {
      if (hub === undefined) return [];
      const moved = undoLog.changed().filter(({ table }) => table === shards.tables.homes.name);
      return moved.map(({ key }) => key as number);
    },
    of(player) {
      const worn = Object.entries(ledger.equipped(player)).toSorted(([, a], [, b]) => a.id - b.id);
      const { props: listed } = ledger.catalogue.data;
      return worn.map(([slot, { id, kind, props }]) => [slot, id, kind, ...listed.map(({ name }) => props[name])]);
    },
    homeOf(player, here) {
      const home = shards.homeOf(player);
      if (home === undefined) return here.number;
      // Only the hub always knows a player's home.
      return here.number === hubOf(here) ? home : hubOf(here);
    },
  };
}
