// A region's log with the tower's world, in which a test can run any rule.
import assert from 'node:assert/strict';
import { feature, type LevelData, type Point3, t, table, world } from 'bluemarble';
import type { Place } from '../../src/wire/calls/calls.ts';
import type { Plots } from '../../src/world/maps/plots.ts';
import { PLOTS, saveStays } from '../../src/world/terrain/terrain.ts';
import { ChangingLog } from './changing-log.ts';
import { towerFeature, towerMaps } from './tower-world.ts';

type TowerMaps = ReturnType<typeof towerMaps>;
type Context = Parameters<Parameters<ReturnType<typeof probeOn>['opened']>[0]>[0];

let probe: (context: Context) => void = () => {};

function probeOn(maps: TowerMaps) {
  return feature('regional', { maps, crates: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }) });
}

export function towerFile(maps: TowerMaps) {
  const test = probeOn(maps).commands({ run: (context) => probe(context as unknown as Context) });
  return world({ play: towerFeature(maps), test }).filter(({ promise }) => promise === 'regional');
}

export class TowerLog extends ChangingLog {
  readonly faults: string[] = [];

  constructor(maps: TowerMaps) {
    super(towerFile(maps), []);
    this.failed = ({ cause }) => void this.faults.push(String(cause));
    this.pass(1);
  }

  get plots(): Plots {
    return this.stateOf(PLOTS) as Plots;
  }

  /** Publishes another level, and returns the refusal. */
  replace(level: LevelData, options = {}): string | undefined {
    const refusal = this.publish(towerFile(towerMaps(level, options)));
    this.pass(1);
    return refusal;
  }

  /** Runs a rule of player 1, and throws what it throws. `at` makes places on the tower. */
  run<Result>(rule: (context: Context, at: (point: Point3) => Place) => Result): Result {
    let end: { result: Result } | { error: unknown } | undefined;
    probe = (context) => {
      try {
        end = { result: rule(context, context.maps.get('tower').placeOf) };
      } catch (error) {
        end = { error };
      }
    };
    this.ask(1, 'test.run');
    if (end === undefined || 'error' in end) throw end?.error ?? new Error('the rule has not run');
    return end.result;
  }

  /** Returns the name of a player's map, and their point. */
  where(player: number): readonly [string, unknown] {
    const { map, place } = this.plots.stayOf(player);
    return [map.name, this.pointOf(place)];
  }

  /** Rounds to decimetres. */
  pointOf(place: Place): object {
    const point = (this.plots.mapAt(place) ?? assert.fail()).ground.pointOf(place);
    return Object.fromEntries(Object.entries(point).map(([axis, value]) => [axis, Math.round(10 * value) / 10 + 0]));
  }

  /** Saves a place, as the primary does. */
  walk(player: number, point: Point3): void {
    const { map, moves } = this.plots.stayOf(player);
    this.serve(`${PLOTS}.save`, saveStays, [{ player, moves, ...map.ground.placeOf(point) }]);
  }

  /** Lists the points of a table's rows on the tower. */
  pointsIn(table: string): readonly object[] {
    const { register } = this.plots;
    const rows = register.placed.standingOn(register.named('tower') ?? assert.fail(), table);
    return rows.map(({ place }) => this.pointOf(place));
  }
}
