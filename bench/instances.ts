// What it costs a region's log to open and close instances, and whether their memory comes back.
//
// It measures the state machine alone, without disks and copies. Each instance has a player, 40 monsters and 4 doors.
import { feature, t, table, takes, tilemaps, world } from '../src/index.ts';
import { TIME_ENTRY } from '../src/runtime/applied-state.ts';
import { commandsOf } from '../test/sim/steps/group.ts';
import { createVersionedMachine } from '../src/world/group-machine.ts';
import { onlyThese } from '../src/world/core/feature-versions.ts';
import { heapBytes } from './heap.ts';
import { mustEqual } from './proof.ts';
import { spread, table as printed } from './spread.ts';

const AT_ONCE = 500;
/** Each round opens and closes this many batches of instances. */
const BATCHES = 20;
const MONSTERS = 40;
const DOORS = 4;
const LASTS_MS = 60_000;
const HERE = { number: 101, name: 'region', otherRegions: [], homeOf: () => undefined };

const inRow = (type: string, count: number, y: number) =>
  Array.from({ length: count }, (_, x) => ({ type, x: x + 0.5, y }));
const grid = {
  rows: Array.from({ length: 64 }, () => '.'.repeat(64)),
  objects: [...inRow('spawn', 1, 0.5), ...inRow('mob', MONSTERS, 8.5), ...inRow('door', DOORS, 4.5)],
};
const field = feature('regional', {
  maps: tilemaps({ town: grid, vault: grid }, { start: 'town', instanced: ['vault'], metresPerTile: 2 }),
  monsters: table({ id: t.int.key, place: t.place, hp: t.int.seen }),
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
})
  .opened(({ monsters, doors }, map) => {
    for (const { id, place } of map.objects('mob')) monsters.put({ id, place, hp: 100 });
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
  })
  .commands({
    descend: takes({ hero: t.player }, ({ maps, move }, { hero }) => {
      const run = maps.open('vault', { lastsMs: LASTS_MS });
      if (run !== undefined) move(hero, run.spawn);
    }),
  });
const features = world({ field }).filter(({ promise }) => promise === 'regional');
const commandOf = commandsOf(features);

/** Its word is the number of instances that are open at once. */
export async function benchInstances(rounds: number, [atOnce = String(AT_ONCE)]: readonly string[]): Promise<void> {
  const all = Array.from({ length: rounds }, () => round(Number(atOnce)));
  const line = Object.fromEntries(
    Object.keys(all[0] ?? {}).map((name) => [name, spread(all.map((each) => each[name] ?? 0))]),
  );
  const title = `${atOnce} instances at once, ${BATCHES * Number(atOnce)} in all: min / median / max of the rounds`;
  process.stdout.write(printed([line], title));
}

/** The first batch warms the engine up, and gives the level to which memory must return. */
function round(atOnce: number): Readonly<Record<string, number>> {
  const region = new Region();
  const emptyBytes = heapBytes();
  region.open(atOnce);
  const openBytes = heapBytes();
  region.closeAll();
  const levelBytes = heapBytes();
  let openUs = 0;
  let closeUs = 0;
  for (let batch = 1; batch < BATCHES; batch++) {
    openUs += timed(() => region.open(atOnce));
    closeUs += timed(() => region.closeAll());
  }
  const lastBytes = heapBytes();
  region.mustHave(0);
  const count = (BATCHES - 1) * atOnce;
  return {
    'µs to open one': openUs / count,
    'µs to close one': closeUs / count,
    'KB for an open one': (openBytes - emptyBytes) / atOnce / 1_000,
    'KB left after the first batch': (levelBytes - emptyBytes) / 1_000,
    'KB left after all': (lastBytes - emptyBytes) / 1_000,
  };
}

function timed(work: () => void): number {
  const began = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(began);
  return user + system;
}

class Region {
  readonly #log = createVersionedMachine(onlyThese(features), HERE, ({ cause }) => {
    throw cause;
  });
  #index = 0;
  #timeMs = 1_800_000_000_000;

  open(count: number): void {
    for (let hero = 1; hero <= count; hero++) this.#apply(commandOf(hero, this.#index + 1, 'field.descend', { hero }));
    this.mustHave(count);
  }

  closeAll(): void {
    this.#timeMs += LASTS_MS;
    while ((this.#log.machine.dueMs?.(this.#timeMs) ?? Infinity) <= this.#timeMs) this.#apply(TIME_ENTRY);
    this.mustHave(0);
  }

  /** The town has as many rows as an instance. */
  mustHave(instances: number): void {
    const tables = this.#log.parts().flatMap(({ feature: each, state }) => each.tables?.(state) ?? []);
    const sizeOf = (name: string) => tables.find((each) => each.name === name)?.size;
    mustEqual('the plots in use', sizeOf('$plots.plots'), instances + 1);
    mustEqual('the monsters', sizeOf('field.monsters'), (instances + 1) * MONSTERS);
  }

  #apply(command: Uint8Array): void {
    this.#log.machine.apply({ index: ++this.#index, timeMs: this.#timeMs, command });
  }
}
