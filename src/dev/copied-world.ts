// A copy of a real world for the simulator: what the logs that change hold by now, or a share of it.
//
// `rehearsal.ts` makes one before a change is published. A simulated world keeps three copies of each log in one process, so a
// large state is thinned out. Nothing is lost by it: the change itself has been tried on all rows already (`host/publish/change-trial`).
import { systemClock } from '../adapters/node/clock.ts';
import { keptFeatures } from '../host/code/kept-code.ts';
import { type ChangeToTry, type ChangedLog, changedLogs, withAllShards } from '../host/publish/change-trial.ts';
import { replay } from '../host/code/log-trial.ts';
import { codeOf } from '../host/code/remembered-code.ts';
import type { OwnFeatures } from '../host/code/world-change.ts';
import type { World } from '../host/world-folder.ts';
import { endOfState } from '../runtime/stored-log.ts';
import { isInLog } from '../services/topology/beside-0.2.0.ts';
import { holdersOf, isZone, namedRegions, zonesOf } from '../services/topology/growth.ts';
import { logRules, type WorldCode } from '../services/topology/log-rules.ts';
import { surroundingsOf } from '../services/topology/surroundings.ts';
import type { GroupPlan, RegionPlan, Topology } from '../services/topology/topology.ts';
import type { CopiedWorld } from '../sim/simulate/game.ts';
import { accounts } from '../system/accounts.ts';
import { placement } from '../system/placement.ts';
import { SHARDS } from '../wire/economy/journeys.ts';
import { ZONES } from '../wire/zones/zones.ts';
import { isOwnFeature } from '../world/stock-mark.ts';
import type { KnownValues } from '../world/drawn-calls.ts';
import type { FeatureRegistry, FeatureVersions } from '../world/feature-versions.ts';
import type { Feature } from '../world/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../world/group-machine.ts';
import { Placement } from '../world/placement/state.ts';
import type { Table } from '../world/tables/table.ts';

/** Of one log: a larger one is thinned out. A simulated world with so much takes about two seconds of a processor. */
const STATE_BYTES_MAX = 2_000_000;
const MEMBERS = 3;
/** Of each table, the newest: rows mostly refer to others of their time. */
const ROWS_MAX = 5_000;
/** Of each column, for arguments. */
const VALUES_MAX = 100;

export interface Copy {
  readonly world: CopiedWorld;
  readonly values: KnownValues;
  /** How many rows of the studio's own tables there are, and how many of them the copy has. */
  readonly rows: number;
  readonly copiedRows: number;
}

interface CopiedLog {
  readonly state: Uint8Array;
  readonly featureVersions: FeatureVersions;
  /** The digests of its features, also of removed ones, which a change may bring back. */
  readonly codes: readonly string[];
  readonly timeMs: number;
  readonly isWhole: boolean;
  readonly tables: readonly Table[];
}

/** `world`: as it is before the change. `alive` is called while entries are applied. Throws `StartError` where its code can't be loaded, and what its files throw. */
export async function copiedWorld(
  world: World & { readonly own: OwnFeatures },
  change: ChangeToTry,
  alive: () => void,
): Promise<Copy> {
  const code = await codeOf(world);
  const logs = new Map<number, CopiedLog>();
  const { topology } = world;
  const ofZones = changedLogs({ ...change, topology, logs: topology.regions.filter(isZone).map(({ name }) => name) });
  const undivided = { ...topology, regions: namedRegions(topology) };
  const changed = changedLogs({ ...change, topology: undivided, logs: withAllShards(topology, change.logs) });
  for (const log of changed) {
    // This log holds the real world's topology and witnesses, which the simulated nodes must not follow.
    if (isInLog(world.topology) && log.plan.features.includes(placement.name)) continue;
    const zones = ofZones.filter(({ number }) => zonesOf(topology, log.number).some((zone) => zone.number === number));
    logs.set(log.number, await copyOf(log, zones, { code, topology, alive }));
  }
  // Shards count each other's events and goods, so all keep their ledgers or none does.
  const shards = changed.filter(({ plan }) => plan.features.includes(SHARDS));
  const whole = shards.filter(({ number }) => logs.get(number)?.isWhole === true);
  for (const log of whole.length < shards.length ? whole : [])
    logs.set(log.number, await copyOf(log, [], { code, topology, alive, bytesMax: 0 }));
  const copies = [...logs.values()];
  const { digest } = world.own;
  const earlier = new Set(copies.flatMap(({ codes }) => codes).filter((each) => each !== '' && each !== digest));
  const rows = copies.flatMap(({ tables, isWhole }) =>
    tables.map(({ size }) => ({ size, copied: isWhole ? size : Math.min(size, ROWS_MAX) })),
  );
  return {
    world: {
      topology: asSimulated(undivided, logs),
      states: new Map([...logs].map(([number, { state }]) => [number, state])),
      wallMs: Math.max(systemClock.wallMs(), ...copies.map(({ timeMs }) => timeMs)),
      digest,
      earlier: new Map([...earlier].map((each) => [each, keptFeatures(world.folder, each)])),
    },
    values: valuesIn(copies.flatMap(({ tables }) => tables)),
    rows: rows.reduce((sum, { size }) => sum + size, 0),
    copiedRows: rows.reduce((sum, { copied }) => sum + copied, 0),
  };
}

interface Copying {
  readonly code: WorldCode;
  readonly topology: Topology;
  readonly alive: () => void;
  readonly bytesMax?: number;
}

async function opened(log: ChangedLog, { code, topology, alive }: Copying) {
  const { plan, number, isRegion } = log;
  const here = surroundingsOf(topology, number);
  const stored = await log.stored();
  const whole = new OpenMachine(logRules(plan, code), (rules) => createVersionedMachine(rules, here));
  replay(whole.ruled, { stored, isRegion, at: alive });
  alive();
  return { whole, here, timeMs: stored === undefined ? 0 : endOfState(stored).timeMs };
}

/** The copy of a region also gets the rows of its `zones`, because the simulator runs it undivided. */
async function copyOf(log: ChangedLog, zones: readonly ChangedLog[], copying: Copying): Promise<CopiedLog> {
  const [{ plan }, { code, bytesMax = STATE_BYTES_MAX }] = [log, copying];
  const { whole, here, timeMs } = await opened(log, copying);
  const featureVersions = whole.ruled.featureVersions().filter(({ name, isAsleep }) => !isAsleep && name !== ZONES);
  const codes = whole.ruled.featureVersions().map((each) => each.code);
  const tables = [...whole.ownTables()];
  for (const zone of zones) tables.push(...(await opened(zone, copying)).whole.ownTables());
  const bytes = [...whole.ruled.states().values()].reduce((sum, { length }) => sum + length, 0);
  // Simulated players register. Without the real accounts they get the numbers of the first players, and own their rows.
  const hasAccounts = plan.features.includes(accounts.name);
  if (bytes <= bytesMax && !hasAccounts && zones.length === 0)
    return { state: whole.ruled.machine.snapshot(), featureVersions, codes, timeMs, isWhole: true, tables };
  const few = new OpenMachine({ ...logRules(plan, code), founding: featureVersions }, (rules) =>
    createVersionedMachine(rules, here),
  );
  for (const table of few.ownTables()) {
    const rows = tables.filter(({ name }) => name === table.name).flatMap((former) => former.newest(ROWS_MAX));
    // A row may have moved between the reading of two logs.
    for (const row of rows) if (!table.has(table.keyOf(row))) table.insert(row);
  }
  few.commit();
  return { state: few.ruled.machine.snapshot(), featureVersions, codes, timeMs, isWhole: false, tables };
}

/** A log's state machine, whose features show their tables. */
class OpenMachine {
  readonly ruled: VersionedMachine;
  readonly #states = new Map<string, { readonly feature: Feature; readonly state: unknown }>();

  constructor(rules: FeatureRegistry, create: (rules: FeatureRegistry) => VersionedMachine) {
    const shown = (feature: Feature): Feature => {
      const keep = (state: unknown): unknown => {
        this.#states.set(feature.name, { feature, state });
        return state;
      };
      return Object.create(feature, {
        create: { value: (...words: Parameters<Feature['create']>) => keep(feature.create(...words)) },
        load: {
          *value(...words: Parameters<Feature['load']>) {
            return keep(yield* feature.load(...words));
          },
        },
      }) as Feature;
    };
    const opened = new Map<Feature, Feature>();
    const find = (ruled: Parameters<FeatureRegistry['find']>[0]): Feature | undefined => {
      const feature = rules.find(ruled);
      if (feature === undefined || !(isOwnFeature(feature) || feature.name === placement.name)) return feature;
      const known = opened.get(feature) ?? (isOwnFeature(feature) ? shown(feature) : savedEmpty(feature));
      opened.set(feature, known);
      return known;
    };
    this.ruled = create({ ...rules, find });
  }

  /** Of the studio's features. */
  ownTables(): readonly Table[] {
    return [...this.#states.values()].flatMap(({ feature, state }) => feature.tables?.(state) ?? []);
  }

  commit(): void {
    for (const { feature, state } of this.#states.values()) feature.undoLog?.(state).commit();
  }
}

/**
 * Leaves placement's state out of the copy. Simulated regions start with empty disks. The real placement would take
 * that for data loss, and never elect a primary.
 */
function savedEmpty(feature: Feature): Feature {
  const save: Feature['save'] = (_state, writer) => new Placement().save(writer);
  return Object.create(feature, { save: { value: save } }) as Feature;
}

/** The same places in one process, whose logs begin with what was copied. More members than needed would show nothing more. */
function asSimulated(real: Topology, logs: ReadonlyMap<number, CopiedLog>): Topology {
  const { engines: _, tiles: _tiles, moves: _moves, ...topology } = real;
  const begun = <Plan extends GroupPlan | RegionPlan>(plan: Plan): Plan => {
    const featureVersions = logs.get(plan.number)?.featureVersions;
    // A log that isn't copied begins with today's code, because the simulator lacks the code that it began with.
    return featureVersions === undefined ? (omitted(plan, ['began']) as Plan) : { ...plan, began: featureVersions };
  };
  const groups = topology.groups.map(({ log: _outside, founders: _former, ...group }) => {
    return begun({ ...group, members: group.members.slice(0, MEMBERS) });
  });
  return asUnlogged({ ...topology, groups, regions: topology.regions.map(begun) });
}

/** The copy founds a new world. It has no sites, no unfinished changes, and no nodes without logs. */
function asUnlogged(topology: Topology): Topology {
  if (!isInLog(topology)) return topology;
  const groups = topology.groups
    .filter(({ site }) => site === undefined)
    .map((group) => omitted(group, ['wanted', 'admitted', 'isOpening']));
  const regions = topology.regions.map((region) => omitted(region, ['wanted', 'admitted', 'site', 'wantedSite']));
  const holders = new Set([...groups, ...regions].flatMap(holdersOf));
  const nodes = topology.nodes
    .filter(({ id }) => holders.has(id))
    .map((node) => omitted(node, ['site', 'isDraining', 'replaces']));
  const founded = omitted(topology, ['revision', 'highest', 'drained', 'store', 'storeWanted', 'storeChange']);
  return { ...founded, nodes, groups, regions };
}

function omitted<Plan extends object, Key extends keyof Plan>(plan: Plan, keys: readonly Key[]): Omit<Plan, Key> {
  return Object.fromEntries(Object.entries(plan).filter(([key]) => !keys.includes(key as Key))) as Omit<Plan, Key>;
}

function valuesIn(tables: readonly Table[]): KnownValues {
  const values = new Map<string, unknown[]>();
  for (const table of tables.filter(({ name }) => !name.includes('$'))) {
    for (const row of table.newest(VALUES_MAX)) {
      for (const [column, value] of Object.entries(row)) {
        const known = values.get(column) ?? [];
        values.set(column, known);
        if (known.length < VALUES_MAX) known.push(value);
      }
    }
  }
  return values;
}
