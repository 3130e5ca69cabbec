// Compares the stock features that a stored world has with those that its next file chooses.
//
// `feature-change.ts` plans the change with it. It's pure, so it can't see goods: each log checks those itself
// (`world/changes/removed-stock.ts`).
import { defaultsBeside, findFeature, listableFeatures } from '../registry.ts';
import type { RemovedStock } from '../../services/topology/topology.ts';
import { isSystemName } from '../../system/system-features.ts';
import { CHARACTERS } from '../../wire/accounts/character-calls.ts';
import { EMAILS } from '../../wire/accounts/email.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import { type ListedFeature, listedWith, mailerOf, setupOf } from '../../world/core/world-setup.ts';
import { listedIn, partFault, retiredLine } from './retired-stock.ts';
import type { FormerWorld, NamedFeatures } from './former-world.ts';

/** Stands for the regions and the CRDT store in `RemovedStock`. */
const NO_GROUP = 0;

export class StockChange {
  /** The stock features that the world gives up, and those that it gets. */
  readonly leaving: readonly ListedFeature[];
  readonly arriving: readonly ListedFeature[];
  /** Whether this file or the previous one has options. Otherwise only a new release changes the stock features. */
  readonly isChosen: boolean;
  readonly #world: FormerWorld;
  readonly #file: NamedFeatures | undefined;
  readonly #before: readonly ListedFeature[];
  readonly #after: readonly ListedFeature[];
  readonly #hasOptions: boolean;

  constructor(world: FormerWorld, file: NamedFeatures | undefined) {
    this.#world = world;
    this.#file = file;
    this.#hasOptions = setupOf(file?.features ?? []) !== undefined;
    this.#before = listableFeatures.filter(({ name }) => this.#has(name));
    this.#after = listedIn(file?.features ?? []);
    this.isChosen = this.#hasOptions || world.own?.stock !== undefined;
    this.leaving = this.isChosen ? this.#before.filter((each) => !this.#after.includes(each)) : [];
    this.arriving = this.isChosen ? this.#after.filter((each) => !this.#before.includes(each)) : [];
  }

  /** The names of the stock features that leave, and that the file doesn't name in `retired`. */
  get missing(): readonly string[] {
    const isNamed = (name: string): boolean => this.#file?.retired?.includes(name) === true || this.#isOwnNext(name);
    return this.leaving.map(({ name }) => name).filter((name) => !isNamed(name));
  }

  /** Returns the topology's record of the stock features that the world has given up, after this change. */
  get removed(): readonly RemovedStock[] {
    const { groups, removed = [] } = this.#world.topology;
    const further = this.leaving
      .flatMap(({ features }) => features)
      .map(({ name }) => ({ name, group: groups.find(({ features }) => features.includes(name))?.number ?? NO_GROUP }));
    return [...removed.filter(({ name }) => listedWith(name, this.arriving) === undefined), ...further];
  }

  /**
   * Returns the features that return to this group, which has their data. It lists only those without needs, because
   * the others follow the features that they need.
   */
  returningTo(group: number): readonly string[] {
    const { removed = [] } = this.#world.topology;
    return this.arriving
      .flatMap(({ features }) => features)
      .filter(
        ({ name, needs }) => needs.length === 0 && removed.some((each) => each.name === name && each.group === group),
      )
      .map(({ name }) => name);
  }

  /** `allMissing` has the names of all features that the file lacks, the studio's too. */
  losses(allMissing: readonly string[]): readonly string[] {
    const [{ missing }, file] = [this, this.#file];
    if (missing.length === 0 || file === undefined) return [];
    const [noun, pronoun] = missing.length === 1 ? ['feature', 'it'] : ['features', 'them'];
    const kept = listableFeatures.filter((each) => this.#after.includes(each) || missing.includes(each.name));
    return [
      `The world in ${this.#world.folder} has the stock ${noun} ${quoted(missing)}, and ${file.file} does not.\n` +
        `To keep ${pronoun}, write \`stock: [${kept.map(({ name }) => name).join(', ')}]\`, and import these from ` +
        `'bluemarble/stock'.\nTo remove ${pronoun}, write \`${retiredLine([...(file.retired ?? []), ...allMissing])}\`.`,
    ];
  }

  faults(): readonly string[] {
    const file = this.#file;
    if (file === undefined || file.digest === this.#world.own?.digest) return [];
    return [
      ...this.#nameFaults(file),
      ...this.#ownNameFaults(file),
      ...this.#systemNameFaults(file),
      ...this.#retiredFaults(file),
      ...this.#characterFaults(file),
      ...this.#emailFaults(file),
    ];
  }

  /** Without the option, nobody could play the characters, and no sanction would reach them. */
  #characterFaults({ file, features }: NamedFeatures): readonly string[] {
    if (!this.#has(CHARACTERS) || setupOf(features)?.characters !== undefined) return [];
    return [
      `The world in ${this.#world.folder} has characters, and ${file} lacks that option. Put it back. ` +
        'To allow no new characters, write `characters: 1`.',
    ];
  }

  #emailFaults({ file, features }: NamedFeatures): readonly string[] {
    if (!this.#has(EMAILS) || mailerOf(features) !== undefined) return [];
    return [
      `The world in ${this.#world.folder} has the option email, and ${file} lacks it. ` +
        'Put it back, or players who signed up by e-mail could no longer log in.',
    ];
  }

  /** Logs and the CRDT store find a feature's data by its name. */
  #nameFaults({ file, features }: NamedFeatures): readonly string[] {
    const { folder, topology } = this.#world;
    const isTaken = (name: string): boolean => {
      const stock = findFeature(name);
      if (stock === undefined || this.#wasOwn(name)) return false;
      // A file without options has always been allowed to replace a stock feature of the CRDT store.
      if (isConvergent(stock) && !this.#hasOptions) return false;
      return this.#has(name) || topology.removed?.some((each) => each.name === name) === true;
    };
    return features
      .flatMap(({ name, formerly }) => (formerly === undefined || this.#wasOwn(name) ? [name] : [name, formerly]))
      .filter(isTaken)
      .map(
        (name) =>
          `The world in ${folder} keeps the data of the stock feature "${name}", so no feature in ${file} can take ` +
          `that name. Give yours another name, without .was('${name}'). Only a new world can have its own "${name}".`,
      );
  }

  /** The stock feature would hide the studio's data from exports and erasures. The CRDT store doesn't check this. */
  #ownNameFaults({ file }: NamedFeatures): readonly string[] {
    const { folder, topology, hadInStore } = this.#world;
    return this.arriving
      .filter(({ name }) => topology.removed?.some((each) => each.name === name) !== true)
      .filter(({ name }) => this.#wasOwn(name) || hadInStore?.(name) === true)
      .map(
        ({ name }) =>
          `The world in ${folder} keeps the data of your feature "${name}", so the stock feature can't take that ` +
          `name. Leave the stock feature out of ${file}.`,
      );
  }

  /** Options bring all system features, and these can't take over the data of a studio's feature. */
  #systemNameFaults({ file }: NamedFeatures): readonly string[] {
    const { folder, own } = this.#world;
    return (this.#hasOptions ? Object.keys(own?.versions ?? {}).filter(isSystemName) : []).map(
      (name) =>
        `The world in ${folder} keeps the data of your feature "${name}", so it can't get the system feature of that ` +
        `name. Keep running the previous code instead of ${file}, and see docs/upgrade/0.5.0.md.`,
    );
  }

  /** A file without options may retire its own feature of such a name. Only the stored world knows whose it is. */
  #retiredFaults({ file, retired = [] }: NamedFeatures): readonly string[] {
    return retired
      .filter((name) => this.#has(name))
      .flatMap((name) => partFault(name, this.#after) ?? [])
      .map((fault) => `${file} can't be run: ${fault}`);
  }

  /** Whether the stored world has the stock feature of this name. */
  #has(name: string): boolean {
    const { topology, own, stock = {} } = this.#world;
    const feature = findFeature(name);
    if (feature === undefined || this.#wasOwn(name)) return false;
    if (!isConvergent(feature)) {
      return [...topology.groups, ...topology.regions].some(({ features }) => features.includes(name));
    }
    // No topology names the features of the CRDT store.
    if (own?.stock !== undefined) return own.stock.includes(name);
    return Object.hasOwn(stock, name) && defaultsBeside(Object.keys(own?.versions ?? {})).includes(feature);
  }

  #wasOwn(name: string): boolean {
    return Object.hasOwn(this.#world.own?.versions ?? {}, name);
  }

  #isOwnNext(name: string): boolean {
    return this.#file?.features.some((feature) => feature.name === name) === true;
  }
}

function quoted(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(', ');
}
