// Measures the bytes of items and stacks, and what a catalogue costs a trade of plain gold.
//
// It applies commands to one log's state in this process, without disks or a network. So nothing dilutes a difference.
import { feature, holdings, t } from '../src/authoring/index.ts';
import { world } from '../src/authoring/world.ts';
import { worldFeatures } from '../src/presets/registry.ts';
import { commandsOf } from '../test/sim/steps/group.ts';
import { decodeReply } from '../src/wire/calls/command.ts';
import type { Feature } from '../src/world/core/feature.ts';
import { createGroupMachine } from '../src/world/group-machine.ts';
import { SETUP } from '../src/world/core/world-setup.ts';
import { collectGarbage, heapBytes } from './heap.ts';
import { prove } from './proof.ts';
import { spread, table } from './spread.ts';

const PLAYERS = 20_000;
/** Each player gets this many items or stacks. */
const EACH = 10;
const TRADES_PER_PLAYER = 5;
const STACKS = Array.from({ length: EACH }, (_, place) => ({ kind: `potion-${place}`, stack: 20 }));
const OPTIONS = { trade: 'gifts' as const, stock: [], newPlayers: { gold: 1_000, items: [] } };

const goods = holdings.with({
  kinds: [{ kind: 'sword' }, ...STACKS],
  props: { bonus: t.int(0, 9), crit: t.int(0, 100), wear: t.int(0, 1_000) },
});
const plainChest = feature('linearizable', { holdings }).commands({
  items: ({ holdings: held, player }) => {
    for (let made = 0; made < EACH; made++) held.make(player, 'sword');
  },
});
const chest = feature('linearizable', { goods }).commands({
  items: ({ goods: held, player }) => {
    for (let made = 0; made < EACH; made++) held.make(player, 'sword');
  },
  loot: ({ goods: held, player, random }) => {
    for (let made = 0; made < EACH; made++) {
      held.make(player, 'sword', { bonus: random.int(0, 9), crit: random.int(0, 100), wear: random.int(1, 1_000) });
    }
  },
  stacks: ({ goods: held, player }) => {
    for (const { kind } of STACKS) prove(held.give(player, kind, { count: 15 }) === undefined, 'a stack was refused');
  },
});
const inEconomy = (own: readonly Feature[]): readonly Feature[] =>
  worldFeatures(own).filter(({ name }) => [SETUP, 'holdings', 'trade', 'chest'].includes(name));
const PLAIN = inEconomy(world({ chest: plainChest }, OPTIONS));
const CATALOGUED = inEconomy(world({ chest }, OPTIONS));
const SIZES = [
  ['an item, without a catalogue', PLAIN, 'chest.items'],
  ['an item with default properties', CATALOGUED, 'chest.items'],
  ['an item with three properties', CATALOGUED, 'chest.loot'],
  ['a stack', CATALOGUED, 'chest.stacks'],
] as const;

/** Its word is the number of players. */
export async function benchItems(rounds: number, [given = String(PLAYERS)]: readonly string[]): Promise<void> {
  const players = Number(given);
  // All states exist from the start. Otherwise one would be freed while the next is measured.
  const cases = SIZES.map(([what, features, call]) => ({ what, call, economy: new Economy(features, players) }));
  const sizes = cases.map(({ what, call, economy }) => ({ what, ...economy.bytesOf(call) }));
  process.stdout.write(table(sizes, `bytes for each of ${players * EACH}`));

  const [plain, catalogued] = [new Economy(PLAIN, players), new Economy(CATALOGUED, players)];
  // The worlds take turns, so that both meet the same noise. The first round warms the engine up.
  const times = Array.from({ length: rounds + 1 }, () => [plain.timeTrades(), catalogued.timeTrades()] as const).slice(
    1,
  );
  const line = {
    'without a catalogue': spread(times.map(([without]) => without)),
    'with one': spread(times.map(([, withOne]) => withOne)),
    'with one, in %': spread(times.map(([without, withOne]) => (100 * withOne) / without)),
  };
  process.stdout.write(table([line], 'µs of CPU time for a trade.give of gold, min / median / max of the rounds'));
}

class Economy {
  readonly #machine: ReturnType<typeof createGroupMachine>;
  readonly #commandOf: ReturnType<typeof commandsOf>;
  readonly #players: number;
  #number = 0;
  #index = 0;

  constructor(features: readonly Feature[], players: number) {
    this.#machine = createGroupMachine(features);
    this.#commandOf = commandsOf(features);
    this.#players = players;
    this.#apply(this.#byEachPlayer('holdings.open'));
    // A session keeps its last answer. This one is as short as those that follow.
    this.#apply(this.#gifts());
  }

  bytesOf(call: string): { readonly heap: string; readonly snapshot: string } {
    const [saved, heap] = [this.#savedBytes(), heapBytes()];
    this.#apply(this.#byEachPlayer(call));
    const each = (bytes: number): string => (bytes / this.#players / EACH).toFixed(1);
    return { heap: each(heapBytes() - heap), snapshot: each(this.#savedBytes() - saved) };
  }

  /** Returns the microseconds of one trade. */
  timeTrades(): number {
    const commands = Array.from({ length: TRADES_PER_PLAYER }, () => this.#gifts()).flat();
    const began = process.cpuUsage();
    this.#apply(commands);
    const { user, system } = process.cpuUsage(began);
    return (user + system) / commands.length;
  }

  #savedBytes(): number {
    const { length } = this.#machine.snapshot();
    // A buffer leaves the count only with the second collection after its use.
    collectGarbage();
    return length;
  }

  #gifts(): readonly Uint8Array[] {
    return this.#byEachPlayer('trade.give', (player) => ({ to: 1 + (player % this.#players), gold: 1, items: [] }));
  }

  #byEachPlayer(call: string, argsOf: (player: number) => unknown = () => null): readonly Uint8Array[] {
    this.#number += 1;
    return Array.from({ length: this.#players }, (_, at) =>
      this.#commandOf(at + 1, this.#number, call, argsOf(at + 1)),
    );
  }

  #apply(commands: readonly Uint8Array[]): void {
    for (const command of commands) {
      const reply = decodeReply(this.#machine.apply({ index: ++this.#index, timeMs: 1_000, command }).reply);
      if (reply.kind !== 'done') prove(false, `a command was refused as ${reply.reason}`);
    }
  }
}
