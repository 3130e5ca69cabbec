// A copy of a real world for the simulator: what the logs that change hold by now, or a share of it.
//
// `rehearsal.ts` makes one before a change is published. A simulated world keeps three copies of each log in one process, so a
// large state is thinned out. Nothing is lost by it: the change itself has been tried on all rows already (`host/publish/change-trial`).
import { systemClock } from '../adapters/node/clock.ts';
import { keptFeatures } from '../host/core/kept-code.ts';
import { type ChangeToTry, type ChangedLog, changedLogs, withAllShards } from '../host/publish/change-trial.ts';
import { applyFirstCommands, replay } from '../services/restore/past-log.ts';
import { codeOf } from '../host/code/remembered-code.ts';
import type { OwnFeatures } from '../host/core/world-change.ts';
import type { World } from '../host/core/world-folder.ts';
import { endOfState } from '../runtime/stored-log.ts';
import { logRules, type WorldCode } from '../services/topology/log-rules.ts';
import { surroundingsOf } from '../services/topology/surroundings.ts';
import type { Topology } from '../services/topology/topology.ts';
import type { CopiedWorld } from '../sim/simulate/game.ts';
import { accounts } from '../system/accounts.ts';
import { placement } from '../system/placement.ts';
import { SHARDS } from '../wire/economy/journeys.ts';
import { TOPOLOGY_FEATURE } from '../wire/topology/topology-calls.ts';
import { ZONES } from '../wire/zones/zones.ts';
import { isOwnFeature } from '../world/core/stock-mark.ts';
import type { KnownValues } from '../world/test-players/drawn-calls.ts';
import type { FeatureRegistry, FeatureVersions } from '../world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../world/group-machine.ts';
import type { Table } from '../world/tables/table.ts';
import { haveSameMoves, letterCountsIn } from '../world/zones/lost-moves.ts';
import { copiedTopology, withFirstRealmsOnly } from './copied-topology.ts';
import { eventStateIn } from '../world/core/events.ts';
import { logsOf } from '../services/changes/unfinished-changes.ts';

/** Of one log: a larger one is thinned out. A simulated world with so much takes about two seconds of a processor. */
const STATE_BYTES_MAX = 2_000_000;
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
  const changed = changedLogs({ ...change, topology, logs: withZones(topology, withAllShards(topology, change.logs)) });
  const few = withFirstRealmsOnly(topology);
  const copied = changed.filter(({ number }) => logsOf(few).some((plan) => plan.number === number));
  for (const family of Map.groupBy(copied, familyOf).values()) {
    const members: OpenedLog[] = [];
    for (const log of family) members.push(await opened(log, { code, topology, alive }));
    for (const [number, copy] of copiesOf(members, code, few === topology)) logs.set(number, copy);
  }
  const copies = [...logs.values()];
  const { digest } = world.own;
  const earlier = new Set(copies.flatMap(({ codes }) => codes).filter((each) => each !== '' && each !== digest));
  const rows = copies.flatMap(({ tables, isWhole }) =>
    tables
      .filter(({ name }) => !name.includes('$'))
      .map(({ size }) => ({ size, copied: isWhole ? size : Math.min(size, ROWS_MAX) })),
  );
  return {
    world: {
      topology: copiedTopology(few, logs),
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
}

interface OpenedLog extends Pick<ChangedLog, 'plan' | 'number' | 'isRegion'> {
  readonly whole: OpenMachine;
  readonly here: Surroundings;
  readonly timeMs: number;
}

function withZones({ regions }: Topology, logs: readonly string[]): readonly string[] {
  const changed = regions.filter(({ name }) => logs.includes(name)).map(({ number, zoneOf }) => zoneOf ?? number);
  return [
    ...logs,
    ...regions.filter(({ number, zoneOf }) => changed.includes(zoneOf ?? number)).map(({ name }) => name),
  ];
}

/** Shards count each other's events and goods, and so do a region and its zones. Such logs are copied together. */
function familyOf({ plan, number }: ChangedLog): number | string {
  return plan.features.includes(SHARDS) ? SHARDS : (plan.zoneOf ?? number);
}

async function opened(log: ChangedLog, { code, topology, alive }: Copying): Promise<OpenedLog> {
  const { plan, number, isRegion } = log;
  const here = surroundingsOf(topology, number);
  const stored = await log.stored();
  const whole = new OpenMachine(logRules(plan, { ...code, topology }), (rules) => createVersionedMachine(rules, here));
  replay(whole.ruled, { stored, isRegion, at: alive });
  if (stored !== undefined && whole.ruled.former() !== undefined) applyFirstCommands(whole.ruled, endOfState(stored));
  alive();
  return { plan, number, isRegion, whole, here, timeMs: stored === undefined ? 0 : endOfState(stored).timeMs };
}

/** All logs of a family are copied whole, or none is. A thinned region or hub gets the rows of its zones or homes. */
function copiesOf(
  family: readonly OpenedLog[],
  code: WorldCode,
  hasAllRealms: boolean,
): readonly (readonly [number, CopiedLog])[] {
  // A whole state would name the logs of the realms that the copy lacks.
  if (hasAllRealms && family.every(mayStayWhole) && fitTogether(family))
    return family.map((log) => [
      log.number,
      { ...described(log), state: log.whole.ruled.machine.snapshot(), isWhole: true },
    ]);
  const [region] = family;
  if (region?.isRegion === true) return [[region.number, thinned(region, family, code)]];
  const homes = family.filter(isHome);
  return family.map((log) => [log.number, thinned(log, isHome(log) ? [] : [log, ...homes], code)]);
}

function isHome({ plan }: OpenedLog): boolean {
  return 'homes' in plan && plan.homes === 'on';
}

/** Simulated players register. Without the real accounts they get the numbers of the first players, and own their rows. */
function mayStayWhole({ plan, whole }: OpenedLog): boolean {
  const bytes = [...whole.ruled.states().values()].reduce((sum, { length }) => sum + length, 0);
  return bytes <= STATE_BYTES_MAX && !plan.features.includes(accounts.name);
}

/** Rows may move between zones or homes while their logs are read one after the other. */
function fitTogether(family: readonly OpenedLog[]): boolean {
  if (family.some(isHome)) return family.every((one) => family.every((other) => hasTakenAll(one, other)));
  const counted = family.map(({ number, whole }) => ({
    log: number,
    letters: letterCountsIn(whole.ruled.parts()) ?? [],
  }));
  return counted.every((one) => counted.every((other) => one === other || haveSameMoves(one, other)));
}

function hasTakenAll(taker: OpenedLog, sender: OpenedLog): boolean {
  const [taken, sent] = [taker, sender].map(({ whole }) => eventStateIn(whole.ruled.parts()));
  return taker === sender || (taken?.cursors.get(sender.number)?.upTo ?? 0) === sent?.outboxes.lastNumber(taker.number);
}

function described({ whole, timeMs }: OpenedLog): Omit<CopiedLog, 'state' | 'isWhole'> {
  const all = whole.ruled.featureVersions();
  const featureVersions = all.filter(({ name, isAsleep }) => !isAsleep && name !== ZONES && name !== TOPOLOGY_FEATURE);
  return { featureVersions, codes: all.map(({ code }) => code), timeMs, tables: whole.ownTables() };
}

/** The copy gets the newest rows of `sources`. */
function thinned(log: OpenedLog, sources: readonly OpenedLog[], code: WorldCode): CopiedLog {
  const [{ plan, here }, { featureVersions, codes, timeMs }] = [log, described(log)];
  const tables = sources.flatMap(({ whole }) => whole.ownTables());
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
  const save: Feature['save'] = (_state, writer) => feature.save(feature.create(new Map()), writer);
  return Object.create(feature, { save: { value: save } }) as Feature;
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
