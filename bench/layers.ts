// Measures the memory, the saved bytes and the time that a million edited tiles take on the largest map.
//
// A studio's rule writes them in a region's log. A second log then loads the snapshot, and a rule there checks each tile.
import { feature, layer, noise, t, takes, tilemaps, world } from '../src/index.ts';
import { encodeCommand, OF_A_SERVICE } from '../src/wire/calls/command.ts';
import { encodeWith, integer } from '../src/wire/schema.ts';
import { createGroupMachine } from '../src/world/group-machine.ts';
import { collectGarbage, heapBytes } from './heap.ts';
import { mustApply, prove } from './proof.ts';
import { table } from './spread.ts';

const SIDE = 16_384;
const TILES = 1_000_000;
const TILES_PER_CALL = 500;
const WARM_UP_TILES = 20_000;
const BYTES_PER_TILE_MAX = 8;
const KINDS = ['wall', 'floor', 'field', 'stump'] as const;

type Log = ReturnType<typeof logWith>;
type Layout = (n: number) => { readonly x: number; readonly y: number };

const LAYOUTS: Readonly<Record<string, Layout>> = {
  '200 bases of 5,000 tiles': (n) => {
    const [base, piece] = [Math.floor(n / 5_000), n % 5_000];
    return { x: (base % 15) * 1_000 + (piece % 71), y: Math.floor(base / 15) * 1_000 + Math.floor(piece / 71) };
  },
  'scattered over the map': (n) => {
    // An odd factor gives each number another tile.
    const tile = Math.imul(n, 0x9e3779b) & (SIDE * SIDE - 1);
    return { x: tile % SIDE, y: Math.floor(tile / SIDE) };
  },
};

export async function benchLayers(rounds: number): Promise<void> {
  const cases = Array.from({ length: rounds }, () => Object.entries(LAYOUTS)).flat();
  // All logs stay in memory. Otherwise a case would subtract the bytes of the one before it.
  const logs = cases.map(([name, layout]) => ({ name, written: logWith(layout), loaded: logWith(layout) }));
  const lines = logs.map(({ name, written, loaded }) => ({ 'a million edits': name, ...measure(written, loaded) }));
  process.stdout.write(table(lines, 'for each tile, with a word and a number from 0 to 100; times are CPU time'));
}

function measure(written: Log, loaded: Log): Record<string, string> {
  // Compiled code is no part of the tiles. A second collection frees the buffers that the first has found.
  loaded.runAll('build', WARM_UP_TILES);
  collectGarbage();
  const before = heapBytes();
  const setMicros = written.runAll('build');
  const bytes = (heapBytes() - before) / TILES;
  const snapshot = written.machine.snapshot();
  loaded.machine.restore(snapshot);
  const getMicros = loaded.runAll('check');
  prove(bytes > snapshot.length / TILES && bytes < BYTES_PER_TILE_MAX, `a tile takes ${bytes} bytes`);
  return {
    'bytes of memory': bytes.toFixed(1),
    'saved bytes': (snapshot.length / TILES).toFixed(1),
    'µs to set': setMicros.toFixed(1),
    'µs to get': getMicros.toFixed(1),
  };
}

function logWith(layout: Layout) {
  const machine = createGroupMachine(worldWith(layout).filter(({ promise }) => promise === 'regional'));
  const runAll = (call: 'build' | 'check', tiles = TILES): number => {
    const start = process.cpuUsage();
    for (let from = 0; from < tiles; from += TILES_PER_CALL) {
      const command = encodeCommand({
        ...OF_A_SERVICE,
        call: `home.${call}`,
        args: encodeWith(integer(0, TILES), from),
      });
      const index = 1 + (from + (call === 'check' ? TILES : 0)) / TILES_PER_CALL;
      mustApply(machine, { index, timeMs: 1_000, command });
    }
    const { user, system } = process.cpuUsage(start);
    return (user + system) / tiles;
  };
  return { machine, runAll };
}

function worldWith(layout: Layout) {
  const isle = { width: SIDE, height: SIDE, objects: [{ type: 'spawn', x: 1, y: 1 }] };
  const tileOf = (n: number) => ({ kind: KINDS[noise(n, 0) % KINDS.length] ?? 'wall', hp: noise(n, 1) % 101 });
  const home = feature('regional', {
    maps: tilemaps({ isle }, { start: 'isle' }),
    land: layer({ kind: t.word('grass', ...KINDS).default('grass').seen, hp: t.int(0, 100).default(0) }),
  }).commandsBy('service', {
    build: takes({ from: t.int(0, TILES) }, ({ land }, { from }) => {
      for (let n = from; n < from + TILES_PER_CALL; n++) land.set(layout(n), tileOf(n));
    }),
    check: takes({ from: t.int(0, TILES) }, ({ land }, { from }) => {
      for (let n = from; n < from + TILES_PER_CALL; n++) {
        const [found, wanted] = [land.get(layout(n)), tileOf(n)];
        if (found?.kind !== wanted.kind || found.hp !== wanted.hp) throw new Error(`tile ${n} is wrong`);
      }
    }),
  });
  return world({ home }, { stock: [] });
}
