// Holds the options of `world()`: stock features, the goods of new players, the character limit, and the catalogue.
//
// `world()` puts them into the studio's list as the feature `$setup`. So they're part of the kept code and its digest.
// Every log has this feature. A publish changes the options at one entry, and earlier entries replay with their own.
import type { Mailer } from '../../wire/accounts/email.ts';
import type { Catalogue } from '../../wire/economy/item-catalogue.ts';
import type { Feature } from './feature.ts';
import { isIdle, vouched } from './idle-promise.ts';
import { UndoLog } from '../tables/undo-log.ts';
import type { TopologyName } from '../../wire/topology/topology-names.ts';

export const SETUP = '$setup';

/** The goods that each player gets once, from `holdings.open`. */
export interface NewPlayers {
  /** The amount of gold. */
  readonly gold: number;
  /** The kind of each item, such as `'sword'`. */
  readonly items: readonly string[];
}

export interface WorldSetup {
  /** The names of the stock features that the studio listed. */
  readonly stock: readonly string[];
  readonly newPlayers?: NewPlayers;
  /** How many characters an account may have. */
  readonly characters?: number;
  readonly catalogue?: Catalogue;
  /** The limits of trade. A world without them allows all trade. */
  readonly trade?: TradeLimits;
}

export interface TradeLimits {
  /** The option `trade`. */
  readonly allows: false | 'offers' | 'gifts';
  /** Names the features that have `.trading` rules. */
  readonly guards: readonly string[];
}

/** A stock feature that a world can list. Import these from `bluemarble/stock`. */
export interface ListedFeature<Name extends string = string> {
  readonly kind: 'stock';
  /** The feature's name. Its calls are named `name.call`. */
  readonly name: Name;
  /** The names of the stock features that a world must list too. */
  readonly needs: readonly string[];
  /** The feature itself, followed by the internal helpers that come with it. */
  readonly features: readonly Feature[];
}

interface SetupState {
  readonly undoLog: UndoLog;
}

export interface SetupFeature extends Feature<SetupState> {
  readonly setup: WorldSetup;
  /** The topology with which a new world starts. No log reads it. */
  readonly topology?: TopologyName;
  /** The option `email`. Only gateways call it. */
  readonly mailer?: Mailer;
  readonly listed: readonly ListedFeature[];
  /** The stock features that the world lacks. `worldFeatures` fills this in, because old entries may need them. */
  readonly unlisted: readonly ListedFeature[];
  /** Every version of a stock feature that a catalogue brings or replaces. `worldFeatures` fills this in too. */
  readonly otherVersions?: readonly Feature[];
}

const WITHOUT_RULES = vouched<Feature<SetupState>>({
  name: SETUP,
  promise: 'linearizable',
  version: 1,
  isEverywhere: true,
  needs: [],
  commands: {},
  queries: {},
  create: () => ({ undoLog: new UndoLog() }),
  advance() {},
  due: () => undefined,
  [isIdle]: () => true,
  undoLog: ({ undoLog }) => undoLog,
  save() {},
  *load() {
    return { undoLog: new UndoLog() };
  },
});

export function setupFeature(
  listed: readonly ListedFeature[],
  newPlayers?: NewPlayers,
  catalogue?: Catalogue,
  trade?: TradeLimits,
): SetupFeature {
  const setup = {
    stock: listed.map(({ name }) => name),
    ...(newPlayers === undefined ? {} : { newPlayers }),
    ...(catalogue === undefined ? {} : { catalogue }),
    ...(trade === undefined ? {} : { trade }),
  };
  return { ...WITHOUT_RULES, setup, listed, unlisted: [] };
}

/** A stored file that has no option but its level has this form of `$setup`. It selects no stock features. */
export function bareSetup(trade: TradeLimits): Feature {
  return { ...WITHOUT_RULES, trade } as Feature;
}

export function tradeLimitsIn(features: readonly (Feature & Pick<WorldSetup, 'trade'>)[]): TradeLimits | undefined {
  return (setupOf(features) ?? features.find(({ name }) => name === SETUP))?.trade;
}

/** Returns the same options with a character limit. */
export function withCharacters(feature: SetupFeature, characters: number): SetupFeature {
  return { ...feature, setup: { ...feature.setup, characters } };
}

/** Returns the options of a world, or `undefined` if its file has none. Pass the studio's features, or all of them. */
export function setupOf(features: readonly Feature[]): WorldSetup | undefined {
  return features.find(isSetup)?.setup;
}

/** Returns the topology that a world file names for a new world. */
export function topologyNameOf(features: readonly Feature[]): TopologyName {
  return features.find(isSetup)?.topology ?? 'standard';
}

/** Returns the option `email`, if the world has it. */
export function mailerOf(features: readonly Feature[]): Mailer | undefined {
  return features.find(isSetup)?.mailer;
}

/** Returns a world's catalogue of items, if it has one. Pass the studio's features, or all of them. */
export function catalogueOf(features: readonly Feature[]): Catalogue | undefined {
  return setupOf(features)?.catalogue;
}

export function isSetup(feature: Feature): feature is Feature & SetupFeature {
  return feature.name === SETUP && 'setup' in feature;
}

/** Returns the listed stock feature that is or includes the feature of this name. */
export function listedWith(name: string, listed: readonly ListedFeature[]): ListedFeature | undefined {
  return listed.find(({ features }) => features.some((feature) => feature.name === name));
}

/** Returns the stock features that a world with options didn't list. Pass all features of the world. */
export function unlistedIn(features: readonly Feature[]): readonly ListedFeature[] {
  return features.find(isSetup)?.unlisted ?? [];
}
