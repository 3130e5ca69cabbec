// Plans the change of a world whose features or code differ from its last run.
//
// `host/core/world-change.ts` and `game.publish` use it. It's pure. It returns the new topology, each log's initial
// features, and a line for each change. It refuses a change that would lose data or can't be migrated.
import { withOwnFeatures } from '../../services/topology/own-features.ts';
import { shardsOf } from '../../services/topology/shards.ts';
import { storageFaults } from '../../services/topology/storage-faults.ts';
import { withZoneFeatures } from '../../services/topology/zone-features.ts';
import type { GroupPlan, RegionPlan, Topology } from '../../services/topology/topology.ts';
import { shardsForbidden } from '../../world/findings/findings.ts';
import { findFeature, findOtherVersion, requiredStockNames, stockFeatures, worldFeatures } from '../registry.ts';
import { hasStacks } from '../../system/item-holdings.ts';
import { formerVersions, foundingVersions } from '../../system/frozen/released-features.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { isHandedOver } from '../../world/changes/handed-over.ts';
import {
  areSameVersions,
  type FeatureVersions,
  isDescribed,
  versionOfFeature,
} from '../../world/core/feature-versions.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import type { Feature } from '../../world/core/feature.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import { type ListedFeature, setupOf } from '../../world/core/world-setup.ts';
import { retiredLine } from './retired-stock.ts';
import { giftLines, welcomeLosses } from './welcome-change.ts';
import { StockChange } from './stock-change.ts';
import { type FormerWorld, type NamedFeatures, remembered } from './former-world.ts';
import { olderShardFaults } from '../../services/topology/older-shard-faults.ts';
import { realmFaults } from '../../services/topology/realm-faults.ts';

export interface WorldChange {
  readonly topology: Topology;
  /** Describes the change to the operator beforehand. It's empty if nothing changes. */
  readonly lines: readonly string[];
  /** The groups and regions whose rules change. */
  readonly logs: readonly string[];
}

/** Returns all reasons instead, a line each, if the world can't change this way. */
export function planFeatureChange(
  world: FormerWorld,
  file: NamedFeatures | undefined,
  stock: readonly Feature[] = stockFeatures,
): WorldChange | string {
  const change = new Change(world, file, stock);
  const listed = file?.features ?? [];
  const faults = [
    ...change.faults(),
    ...realmFaults(world.topology, listed),
    ...olderShardFaults(world.topology, listed),
  ];
  if (faults.length > 0) return faults.join('\n');
  const forbidden = shardsOf(world.topology).length > 1 ? shardsForbidden(listed) : undefined;
  if (forbidden !== undefined) return forbidden;
  const lines = [...change.featureLines(), ...change.codeLines()];
  const topology = lines.length === 0 ? world.topology : change.topology();
  const [unstorable] = lines.length === 0 ? [] : storageFaults(topology);
  return unstorable ?? { lines, topology, logs: change.logsOf(topology) };
}

/** Returns a sentence for each of the world's features that the file lacks. A missing file lacks all of them. */
export function lostFeatures(world: FormerWorld, file: NamedFeatures | undefined): readonly string[] {
  // A bare topology doesn't say which of its features are the studio's.
  const own = world.own ?? (file && remembered(file));
  return new Change({ ...world, own }, file, stockFeatures).losses();
}

class Change {
  readonly #world: FormerWorld;
  readonly #file: NamedFeatures | undefined;
  /** The features of a world without options, in this release. */
  readonly #known: readonly Feature[];
  /** The system and stock features of the world after the change. */
  readonly #stock: readonly Feature[];
  readonly #stockChange: StockChange;
  /** The guarantee of each feature that has a log. It follows from the kind of log that holds the feature. */
  readonly #before: ReadonlyMap<string, Feature['promise']>;

  constructor(world: FormerWorld, file: NamedFeatures | undefined, stock: readonly Feature[]) {
    this.#world = world;
    this.#file = file;
    this.#known = stock;
    this.#stock = stockAfter(world, file, stock);
    this.#stockChange = new StockChange(world, file);
    const named = (plans: readonly { readonly features: readonly string[] }[]): readonly string[] =>
      plans.flatMap(({ features }) => features);
    const grouped = named(world.topology.groups);
    // A feature that runs in every log is listed in both groups and regions, and is linearizable.
    const regional = named(world.topology.regions).filter((name) => !grouped.includes(name));
    this.#before = new Map([
      ...grouped.map((name) => [name, 'linearizable'] as const),
      ...regional.map((name) => [name, 'regional'] as const),
    ]);
  }

  losses(): readonly string[] {
    const lost = [...this.#before.keys()].filter((name) => this.#wasOwn(name) && !this.#isAccountedFor(name));
    const allMissing = [...lost, ...this.#stockChange.missing];
    return [
      ...lost.map((name) => this.#lossOf(name, allMissing)),
      ...this.#stockChange.losses(allMissing),
      ...welcomeLosses(this.#world, this.#file),
    ];
  }

  faults(): readonly string[] {
    const ofStock = [...this.#stockChange.faults(), ...this.#catalogueFaults()];
    // These faults would cause misleading further ones, such as a wrong version.
    if (ofStock.length > 0) return ofStock;
    return [...this.losses(), ...this.#today.flatMap((each) => this.#faultsOf(each))];
  }

  featureLines(): readonly string[] {
    const { leaving, arriving } = this.#stockChange;
    const gone = [...this.#gone.filter((name) => this.#wasOwn(name) && !isGeneratedFeature(name)), ...namesOf(leaving)];
    return [
      ...gone.map(
        (name) => `"${name}" is removed, and its calls stop working. Its data is kept in case you add it back`,
      ),
      ...namesOf(arriving).map((name) => `"${name}" comes in`),
      ...this.#today.filter(({ name }) => !isGeneratedFeature(name)).flatMap((feature) => this.#linesOf(feature)),
    ];
  }

  codeLines(): readonly string[] {
    const { own } = this.#world;
    // A world's first file may have nothing but options.
    if (own === undefined && setupOf(this.#file?.features ?? []) !== undefined)
      return ["the file's options apply", ...giftLines(this.#world, this.#file)];
    const isSame = own === undefined || this.#file === undefined || this.#file.digest === own.digest;
    if (isSame) return [];
    const kept = (this.#file && remembered(this.#file).effects) ?? [];
    const removed = (own.effects ?? []).filter((name) => !kept.includes(name));
    return [
      ...removed.map((name) => `the effect ${name} is removed. Its open work gets no outcome until you add it back`),
      ...giftLines(this.#world, this.#file),
      'your features run their changed code',
    ];
  }

  topology(): Topology {
    const { topology } = this.#world;
    const renamed = new Map(this.#today.map((feature) => [this.#formerName(feature), feature.name]));
    const kept = <Plan extends GroupPlan | RegionPlan>(plan: Plan): Plan => ({
      ...plan,
      began: plan.began ?? this.#beganWith(plan),
      features: plan.features.filter((name) => !this.#gone.includes(name)).map((name) => renamed.get(name) ?? name),
    });
    const { removed: _, ...rest } = topology;
    const { removed } = this.#stockChange;
    const refilled = (group: GroupPlan): GroupPlan => ({
      ...group,
      features: [...this.#stockChange.returningTo(group.number), ...group.features],
    });
    const logs = { groups: topology.groups.map(kept).map(refilled), regions: topology.regions.map(kept) };
    const moved = { ...rest, ...logs, ...(removed.length === 0 ? {} : { removed }) };
    const placed = this.#today.filter((feature) => this.#isIn(feature));
    return withZoneFeatures(withOwnFeatures(moved, placed), this.#today);
  }

  /** Returns the logs whose features, or versions of features, differ in the new topology. */
  logsOf(topology: Topology): readonly string[] {
    const logs = [...this.#world.topology.groups, ...this.#world.topology.regions];
    const before = logs.map(({ features }) => this.#versionOfFeature(features, this.#formerStock));
    const after = [...topology.groups, ...topology.regions].map(({ name, features }) => {
      const featureVersions = this.#today
        .filter((feature) => features.includes(feature.name))
        .map((feature) => versionOfFeature(feature, this.#isOwn(feature.name) ? this.#file?.digest : ''));
      return {
        name,
        featureVersions: featureVersions.toSorted((a, b) => features.indexOf(a.name) - features.indexOf(b.name)),
      };
    });
    const changed = after
      .filter(({ featureVersions }, place) => !areSameVersions(featureVersions, before[place] ?? []))
      .map(({ name }) => name);
    // Homes run a part of the hub's features, which their plans don't list.
    const [hub, ...further] = shardsOf(topology);
    const homes = further.filter((shard) => shard.homes !== undefined && changed.includes(hub?.name ?? ''));
    return [...new Set([...changed, ...homes.map(({ name }) => name)])];
  }

  /**
   * Whether the feature belongs in the topology. An existing stock feature that this world left out stays out, until a
   * file chooses it. The stock features of the CRDT store change no log.
   */
  #isIn(feature: Feature): boolean {
    const { name } = feature;
    if (isConvergent(feature) && !this.#isOwn(name)) return false;
    if (this.#stockChange.isChosen) return true;
    return this.#isOwn(name) || this.#before.has(name) || !Object.hasOwn(this.#formerStock, name);
  }

  get #today(): readonly Feature[] {
    return [...this.#stock, ...(this.#file?.features ?? [])];
  }

  /** The first release didn't record its stock versions. */
  get #formerStock(): Readonly<Record<string, number>> {
    return this.#world.stock ?? foundingVersions([...this.#before.keys()].filter((name) => !this.#wasOwn(name)));
  }

  get #gone(): readonly string[] {
    const { features = [], retired = [] } = this.#file ?? {};
    const isUnnamed = (name: string): boolean =>
      this.#file !== undefined &&
      name !== PLOTS &&
      isGeneratedFeature(name) &&
      !features.some((each) => each.name === name);
    const isLeaving = (name: string): boolean => this.#stockChange.isChosen && this.#isOwn(name);
    return [...this.#before.keys()].filter((name) =>
      this.#wasOwn(name) ? retired.includes(name) || isUnnamed(name) : isLeaving(name),
    );
  }

  /** Whether no stock feature has the name after the change. */
  #isOwn(name: string): boolean {
    return !this.#stock.some((feature) => feature.name === name);
  }

  /** Whether the name was a studio's before the change. */
  #wasOwn(name: string): boolean {
    if (Object.hasOwn(this.#world.own?.versions ?? {}, name)) return true;
    return findFeature(name) === undefined && !this.#known.some((each) => each.name === name);
  }

  #catalogueFaults(): readonly string[] {
    const isKept = hasStacks(this.#stock.find(({ name }) => name === 'holdings')?.version);
    if (this.#file === undefined || isKept || !hasStacks(this.#world.stock?.['holdings'])) return [];
    return [
      `The world in ${this.#world.folder} has a catalogue, and ${this.#file.file} does not: ` +
        'keep holdings.with() in one of its features.',
    ];
  }

  #formerName({ name, formerly }: Feature): string {
    const isRenamed = formerly !== undefined && !this.#before.has(name) && this.#before.has(formerly);
    return isRenamed ? formerly : name;
  }

  #formerVersion(name: string): number | undefined {
    return this.#isOwn(name) ? this.#world.own?.versions[name] : this.#formerStock[name];
  }

  /**
   * Returns the feature versions that the log had before its first change. Stock features may have been upgraded since,
   * at the world's first start.
   */
  #beganWith({ features }: GroupPlan | RegionPlan): FeatureVersions {
    const founding = foundingVersions(
      features.filter((name) => !this.#wasOwn(name)),
      this.#formerStock,
    );
    return this.#versionOfFeature(features, { ...this.#formerStock, ...founding });
  }

  #versionOfFeature(features: readonly string[], stock: Readonly<Record<string, number>>): FeatureVersions {
    return features.map((name) => {
      const isOwn = this.#wasOwn(name);
      const version = isOwn ? this.#world.own?.versions[name] : stock[name];
      return versionOfFeature({ name, version: version ?? 1 }, isOwn ? this.#world.own?.digest : '');
    });
  }

  #linesOf(feature: Feature): readonly string[] {
    const { name, version } = feature;
    const former = this.#formerName(feature);
    const { leaving, arriving } = this.#stockChange;
    // The lines of the listed features cover their helpers, and the system features that adapt to them.
    const isCovered = leaving.length + arriving.length > 0 && (!this.#before.has(name) || isDescribed(version));
    if (this.#wasInStore(name) || (isCovered && !this.#isOwn(name))) return [];
    if (!this.#before.has(former)) return this.#isIn(feature) ? [`"${name}" comes in`] : [];
    const from = this.#formerVersion(former) ?? version;
    return [
      ...(former === name ? [] : [`"${former}" is renamed to "${name}"`]),
      ...(from === version ? [] : [versionLine(name, from, version)]),
    ];
  }

  /** Whether the studio's feature existed without a log, which means in the CRDT store. */
  #wasInStore(name: string): boolean {
    return !this.#before.has(name) && this.#formerVersion(name) !== undefined && this.#isOwn(name);
  }

  /** Whether the file keeps, renames or retires this feature of the studio's. */
  #isAccountedFor(name: string): boolean {
    const stays = this.#file?.features.some((feature) => feature.name === name || this.#formerName(feature) === name);
    return stays === true || this.#gone.includes(name);
  }

  #lossOf(name: string, allMissing: readonly string[]): string {
    const [{ folder, own }, file] = [this.#world, this.#file];
    if (Object.hasOwn(this.#formerStock, name) && !Object.hasOwn(own?.versions ?? {}, name)) {
      return `The world in ${folder} has the feature "${name}" of a newer BlueMarble: start it with that.`;
    }
    if (file === undefined) {
      return `The world in ${folder} has the feature "${name}": name the file that has it with --world.`;
    }
    if (name === PLOTS) {
      return (
        `The world in ${folder} has maps, and ${file.file} has none, so players couldn't reach their places and things. ` +
        `List tilemaps() in a feature again, or give the maps up with \`${retiredLine([...(file.retired ?? []), ...allMissing])}\`.`
      );
    }
    return (
      `The world in ${folder} has the feature "${name}", and ${file.file} does not: put it back into the list, ` +
      `or take it out with \`${retiredLine([...(file.retired ?? []), ...allMissing])}\`.`
    );
  }

  #faultsOf(feature: Feature): readonly string[] {
    const { name, promise, version, migrate } = feature;
    const former = this.#formerName(feature);
    const promised = this.#before.get(former) ?? (this.#wasInStore(name) ? 'convergent' : undefined);
    const from = this.#formerVersion(former) ?? version;
    if (promised === undefined) return [];
    const there = `in the world in ${this.#world.folder}`;
    const here = this.#isOwn(name) ? `in ${this.#file?.file}` : 'in this version of BlueMarble';
    if (former !== name && (this.#today.some((each) => each.name === former) || this.#gone.includes(former))) {
      return [
        `"${name}" was formerly "${former}" ${here}, which is there as well, in the list or in retired: only ` +
          'one of them can have its state.',
      ];
    }
    if (promised === 'convergent' && isConvergent(feature)) {
      if (from === version) return [];
      return [
        `"${name}" is at version ${from} ${there} and at ${version} ${here}: copies of a ${promise} feature can't ` +
          'be carried over, so put the version back, and give what is new another name.',
      ];
    }
    if (promised !== promise) {
      return [
        `"${name}" is ${promised} ${there} and ${promise} ${here}: a world keeps the promises that it began ` +
          'with, so change it back, or give the new one another name.',
      ];
    }
    if (isDescribed(from) || isDescribed(version)) return formFaults(feature, { from, here, there });
    if (from > version) {
      const cure = this.#isOwn(name) ? `put version ${from} back` : 'start it with a newer BlueMarble';
      return [`"${name}" is at version ${from} ${there} and at ${version} ${here}: ${cure}.`];
    }
    if (from === version || migrate?.[from] !== undefined || takesRowsOver(feature, from)) return [];
    return [
      `"${name}" is at version ${from} ${there} and at ${version} ${here}: add migrate[${from}], which makes ` +
        `today's state out of that of version ${from}.`,
    ];
  }
}

/** Returns the system and stock features that a world has with this file. `all` are those of a world without options. */
function stockAfter(world: FormerWorld, file: NamedFeatures | undefined, all: readonly Feature[]): readonly Feature[] {
  const own = file?.features ?? [];
  const chosen = worldFeatures(own).filter((feature) => !isOwnFeature(feature));
  if (setupOf(own) !== undefined) return chosen;
  // A stock feature yields to a studio's feature of the same name, which may be older. So do the stock features that
  // depend on it.
  const isStudios = (name: string): boolean =>
    Object.hasOwn(world.own?.versions ?? {}, name) || own.some((feature) => feature.name === name);
  const isReplaced = (feature: Feature): boolean =>
    (stockFeatures.includes(feature) && !chosen.includes(feature)) || requiredStockNames(feature).some(isStudios);
  return all.filter((feature) => !isReplaced(feature));
}

function namesOf(listed: readonly ListedFeature[]): readonly string[] {
  return listed.map(({ name }) => name);
}

/** Whether a stock feature gets the rows of its former version in memory, and so needs no migration. */
function takesRowsOver(feature: Feature, from: number): boolean {
  if (isOwnFeature(feature)) return false;
  if (formerVersions[feature.name] === from) return true;
  // A world that gains a catalogue comes from the version that worlds without one still have.
  const former = findFeature(feature.name);
  return former?.version === from && isHandedOver(former, feature);
}

/** Whether `world()` added this feature, for example to notify other features about players. No author names it. */
export function isGeneratedFeature(name: string): boolean {
  return name.startsWith('$');
}

/** Rows migrate by column, whichever version is newer. The log itself reports rows that don't fit. */
function formFaults(
  { name, version, migrate }: Feature,
  { from, here, there }: { readonly from: number; readonly here: string; readonly there: string },
): readonly string[] {
  if (isDescribed(from) === isDescribed(version) || migrate?.[from] !== undefined) return [];
  const [tables, own] = ['keeps its state in tables', 'saves its state itself'];
  return [
    `"${name}" ${isDescribed(from) ? tables : own} ${there}, and ${isDescribed(from) ? own : tables} ${here}: neither can read ` +
      `the other's. Leave "${name}" as it was, and give the new feature another name.`,
  ];
}

function versionLine(name: string, from: number, to: number): string {
  // Some stock features have a second version with the same columns.
  if (isDescribed(to) && findOtherVersion(name, from) && findOtherVersion(name, to))
    return `the rules of "${name}" change`;
  return isDescribed(to) ? `the columns of "${name}" change` : `"${name}" goes from version ${from} to ${to}`;
}
