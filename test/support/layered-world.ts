// A world whose players edit a tile layer, and a region's log that runs it.
import {
  type BlankMap,
  type Columns,
  feature,
  layer,
  type Layer,
  reject,
  t,
  takes,
  tilemaps,
  type TilemapsOptions,
  world,
} from 'bluemarble';
import type { Plots } from '../../src/world/maps/plots.ts';
import { PLOTS } from '../../src/world/terrain/terrain.ts';
import { ChangingLog } from './changing-log.ts';

const objects = [{ type: 'spawn', x: 1.5, y: 1.5 }];
export const ISLE = { width: 16_384, height: 16_384, objects };
export const COLUMNS = { hp: t.int(-5, 300).default(0), kind: t.word('grass', 'tree', 'wall', 'smoke').seen };

/** Trees stand in every hundredth column. */
export const forest = layer(COLUMNS, {
  generate: ({ x }) => (x % 100 === 99 ? { kind: 'tree', hp: 30 } : { kind: 'grass' }),
  blocks: { steps: { kind: ['tree', 'wall'] }, sight: { kind: ['wall', 'smoke'] } },
});

/** The calls pass their JSON on unchecked, as a careless rule would. */
export function layeredWorld(land: Layer = forest, isle: BlankMap = ISLE, options: Partial<TilemapsOptions> = {}) {
  const small = { rows: ['....', '...#'], objects };
  const maps = tilemaps<string, string>(
    { isle, town: small, vault: small },
    { start: 'isle', instanced: ['vault'], ...options },
  );
  const json = { json: t.text(1_000_000) } satisfies Columns;
  const home = feature('regional', { maps, land: land as typeof forest })
    .commands({
      edit: takes(json, (call, args) => {
        for (const [at, changes] of JSON.parse(args.json)) {
          if (changes === 'reject') return reject('no');
          if (changes === null) call.land.reset({ map: 'isle', ...at });
          else call.land.set({ map: 'isle', ...at }, changes);
        }
        return null;
      }),
      look: takes(json, (call, args) => {
        const [from, to] = JSON.parse(args.json).map(call.maps.get('isle').placeOf);
        const way = call.maps.walk(from, to, 5)?.way;
        return { sees: call.maps.canSee(from, to), walks: way ? (way.north === 0 ? 'straight' : 'around') : 'not' };
      }),
      go: takes(json, (call, args) => {
        const { map = 'isle', ...point } = JSON.parse(args.json);
        call.move(call.player, call.maps.get(map).placeOf(point));
      }),
      open: (call) => call.maps.open('vault', { lastsMs: 20_000 })?.id ?? 0,
    })
    .queries({
      tiles: takes(json, (call, args) =>
        (JSON.parse(args.json) as { x: number; y: number }[]).map(
          (at) => call.land.get({ map: 'isle', ...at }) ?? null,
        ),
      ),
    });
  const siege = feature('regional', { home }).commands({
    hit: takes({ place: t.place }, (call, { place }) => call.home.land.set(place, { hp: 1 })),
  });
  return world({ home, siege }, { stock: [] });
}

type File = Parameters<typeof layeredWorld>;

const regional = (file: File) => layeredWorld(...file).filter(({ promise }) => promise === 'regional');

export class LayeredLog extends ChangingLog {
  readonly faults: string[] = [];

  constructor(...file: File) {
    super(regional(file), []);
    this.failed = ({ cause }) => void this.faults.push(String(cause));
  }

  get plots(): Plots {
    return this.stateOf(PLOTS) as Plots;
  }

  call(name: string, value: unknown): unknown {
    return this.ask(1, `home.${name}`, { json: JSON.stringify(value) });
  }

  change(...file: File): string | undefined {
    return this.publish(regional(file));
  }
}
