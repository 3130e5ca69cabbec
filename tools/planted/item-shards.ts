// Faults of stacks, properties and slots that travel between shards.
import type { PlantedFault } from './fault.ts';

export const inItemShards: readonly PlantedFault[] = [
  {
    name: 'travelling-stack-doubled',
    what: 'a stack that leaves for another shard stays at home too',
    changes: [
      {
        file: 'world/ledger/item-ledger.ts',
        from: `this.stacks.release(holder.player, purse.stacks);`,
        to: `this.stacks.release(holder.player, []);`,
      },
    ],
  },
  {
    name: 'properties-lost-in-travel',
    what: 'an item arrives in another shard with default properties',
    changes: [
      {
        file: 'world/shards/lent-items.ts',
        from: `return { ...item, slot };`,
        to: `return { ...item, packed: '', slot };`,
      },
    ],
  },
  {
    name: 'slot-held-twice',
    what: 'a lent item keeps its slot although another item has taken it',
    changes: [
      {
        file: 'world/shards/lent-items.ts',
        from: `return slot !== '' && !isDisplaced &&`,
        to: `return slot !== '' || !isDisplaced &&`,
      },
    ],
  },
  {
    name: 'lent-weapon-vanishes',
    what: "a player's home shows no weapon while the weapon visits another shard",
    changes: [
      {
        file: 'world/shards/older/remote-commands.ts',
        from: `  state.lend(player, purse, 'command');\n`,
        to: ``,
      },
    ],
  },
];
