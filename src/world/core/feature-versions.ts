// The versions of all features in a log, from some position of the log on.
//
// The first one is what the world began with. A `rules.change` in the log brings the next: what stands before
// it was decided by the former rules and is replayed by them, what stands behind it by the new ones, on every
// copy alike, whenever it gets there. A node's services ask for it, `next-features.ts` carries states over.
import { ByteWriter } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { boolean, integer, isWrittenAlike, list, object, type Schema, text } from '../../wire/schema.ts';
import type { Command, Feature } from './feature.ts';
import type { LostValues } from '../tables/renaming.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import type { Shortage } from '../tables/player-shares.ts';
import { traitsOf } from './stock-mark.ts';

/** A log lists this many features, with its removed ones and its marks. */
export const FEATURES_MAX = 512;
/** A topology gives a log this many features. A plan with that many still fits into one entry. */
export const LOG_FEATURES_MAX = 240;
export const RULES_CHANGE = 'rules.change';

/** Marks a log with the wide session limits. Each mark's name is longer than that of a studio's feature may be. */
export const MANY_SESSIONS = 'sessions of a million players a day';
/** Marks a log whose sagas end by the code that they began with (`sagas/saga-states.ts`). */
export const SAGAS_KEEP_CODE = 'sagas end by the code that they began with';
/** Marks a log that keeps the events that it skips (`skipped-events.ts`). */
export const EVENTS_ARE_KEPT = 'skipped events are kept';
/** Marks a log that checks the removal of a stock feature (`removed-stock.ts`). It implies `EVENTS_ARE_KEPT`. */
export const STOCK_IS_CHECKED = 'removals of stock features are checked';

/** The marks that a stored log may have among its features (`rule-marks.ts`). No world wants or disables them. */
export const LOG_RULES: readonly string[] = [
  MANY_SESSIONS,
  SAGAS_KEEP_CODE,
  'values and hidden state follow each rename',
  EVENTS_ARE_KEPT,
  STOCK_IS_CHECKED,
];

/** Whether this feature makes its log keep skipped events before revision 3. */
export function keepsSkippedEvents(feature: Feature): boolean {
  const { name, renaming } = feature;
  return (
    name === EVENTS_ARE_KEPT ||
    name === STOCK_IS_CHECKED ||
    traitsOf(feature).divides !== undefined ||
    renaming !== undefined
  );
}

/** A feature and the rules that it has. */
export interface FeatureVersion {
  readonly name: string;
  readonly version: number;
  /** The digest of the studio's code that it came from; empty for one of the stock world's. */
  readonly code: string;
  /** Disabled: it was removed, and its state is kept until it is added again. */
  readonly isAsleep: boolean;
}

/** In the order in which each comes after those that it needs. */
export type FeatureVersions = readonly FeatureVersion[];

export const featureVersions: Schema<FeatureVersions> = list(
  object({ name: text(1, 64), version: integer(0, 2 ** 31), code: text(0, 64), isAsleep: boolean() }),
  FEATURES_MAX,
);

/** Asked by whoever leads the log, for all that its world wants; no change where that is in force. */
export const changeRules: Shape<FeatureVersions, { readonly isChanged: boolean }, 'rules-refused'> = shape(
  featureVersions,
  object({ isChanged: boolean() }),
  ['rules-refused'],
);

export const RULES_STEP = 'rules.step';

/** Works like `changeRules`, but only while the studio's code `from` decides. A leader that still replays may be wrong about that. */
export const stepRules: Shape<RulesStep, { readonly isChanged: boolean }, 'rules-refused'> = shape(
  object({ from: text(0, 64), to: featureVersions }),
  object({ isChanged: boolean() }),
  ['rules-refused'],
);

interface RulesStep {
  readonly from: string;
  readonly to: FeatureVersions;
}

/** The rules of a publish that a log may have missed. */
export interface MissedRules {
  readonly code: string;
  /** This may load the code. */
  rules(): FeatureVersions;
}

/** All rules that a log may be decided by: those of today, and those of its past. */
export interface FeatureRegistry {
  /** What decides the entries before the first change. */
  readonly founding: FeatureVersions;
  /** What nobody can be without by now; absent where nothing ever changes. Everything else in the log is disabled. */
  readonly wanted?: FeatureVersions | undefined;
  /** What the world will want next. Copies build what it needs, and nothing else goes by it. */
  readonly coming?: FeatureVersions | undefined;
  /** The log takes those after its own code in turn, before `wanted`. Each file was only tried on the one before it. */
  readonly missed?: readonly MissedRules[] | undefined;
  /** Returns the world's last restore or accepted loss. */
  rewind?(): KnownRewind | undefined;
  /** Returns the epoch of this region's last forced promotion, which its log may still lack. Only a query uses it. */
  forcedEpoch?(): number;
  /** Returns that promotion as a rewind. */
  forcedRewind?(): KnownRewind | undefined;
  /** `changed` is to be called when the world wants others while the log runs. */
  watch?(changed: () => void): void;
  /** Whether every node knows the wanted rules by now, so that a leader may change them; always when not said. */
  mayChange?(): boolean;
  /** The log's revision before an entry raises it (`revision.ts`). The default is the newest. */
  readonly foundingRevision?: number;
  /** Returns the highest revision that every node knows. A leader raises its log to it. */
  commonRevision?(): number;
  /** Returns the memory that every copy has for one rule, given what the log has recorded. A leader records it. */
  ruleBytesMax?(recorded: number): number;
  /** Returns the worst shortage of memory at this node and the linked ones. A leader records that too. */
  shortage?(): Shortage;
  /** Called when an entry or a snapshot has set the log's revision. */
  revised?(revision: number): void;
  /** Bytes that nobody can guess, for the secret of a log whose features draw chance; absent where no log is led. */
  readonly entropy?: ((count: number) => Uint8Array) | undefined;
  /** Told when this log refuses rules, with the reason; of the same again when a process replays it. */
  refused?(sentence: string, rules?: FeatureVersions): void;
  /** Told with each state of the log whether its rules are those that its world wants. */
  settled?(isSettled: boolean): void;
  /** Told again and again while a log has many sessions: whether it gets no room for more, since `mayChange` says no. */
  crowded?(isHeldBack: boolean): void;
  /** Told when other rules are in force, from this place of the log on. */
  changed?(since: number): void;
  /** Hears what a coming or present change of rules takes away, even if the log then refuses the change. */
  readonly loses?: ((lost: readonly LostValues[]) => void) | undefined;
  /** Hears of each piece of work that a loaded state names as failed. The log repeats it at `againMs`, in Unix time. */
  readonly overdue?: ((at: string, againMs: number) => void) | undefined;
  /** Returns what operators have skipped in this log's family. A skip of its own entry comes only with a restart. */
  skips?(): readonly Skip[] | undefined;
  /** `skipped` is called whenever `skips` may have more. */
  watchSkips?(skipped: () => void): void;
  find(featureVersion: FeatureVersion): Feature | undefined;
  /** All features of a studio's by this code of it, those of other logs, too; absent where the code never changes. */
  allBy?(code: string): readonly Feature[] | undefined;
  /** Loads all kept code that may take this event, the newest first. Machines keep different code, so no entry may ask. */
  allKept?(event: string): Iterable<Feature>;
}

export function versionOfFeature(
  { name, version }: Pick<Feature, 'name' | 'version'>,
  code: string = '',
): FeatureVersion {
  return { name, version, code, isAsleep: false };
}

/** Of a log that never had other features than these. */
export function onlyThese(features: readonly Feature[]): FeatureRegistry {
  return {
    founding: features.map((feature) => versionOfFeature(feature)),
    find: ({ name, version }) => features.find((each) => each.name === name && each.version === version),
  };
}

/** Whether a feature's calls are decided alike in both, also where it is asked by a former name of it. */
export function isRuledAlike(
  name: string,
  both: readonly [FeatureVersions, FeatureVersions],
  rules: Pick<FeatureRegistry, 'find'>,
): boolean {
  const [one, other] = both.map((each) => ruleOf(name, each, rules));
  return one === undefined ? other === undefined : isSameRule(one, other);
}

/** Whether a call is understood by both: rules that differ may be asked in the same words. */
export function isAskedAlike(
  call: string,
  both: readonly [FeatureVersions, FeatureVersions],
  rules: Pick<FeatureRegistry, 'find'>,
): boolean {
  const [feature = '', name = ''] = call.split('.');
  if (isRuledAlike(feature, both, rules)) return true;
  const { find } = rules;
  const [one, other] = both.map((each) => ruleOf(feature, each, rules));
  if (one === undefined || other === undefined) return false;
  const [mine, theirs] = [describedIn(find(one), name), describedIn(find(other), name)];
  if (mine === undefined || theirs === undefined) return false;
  return isWrittenAlike(mine.args, theirs.args) && isWrittenAlike(mine.value, theirs.value);
}

function ruleOf(
  name: string,
  all: FeatureVersions,
  { find }: Pick<FeatureRegistry, 'find'>,
): FeatureVersion | undefined {
  return (
    all.find((featureVersion) => featureVersion.name === name) ??
    all.find((featureVersion) => find(featureVersion)?.formerly === name)
  );
}

function describedIn(feature: Feature | undefined, call: string): Pick<Command, 'args' | 'value'> | undefined {
  const calls: Readonly<Record<string, Pick<Command, 'args' | 'value'>>> = {
    ...feature?.commands,
    ...feature?.queries,
  };
  return Object.hasOwn(calls, call) ? calls[call] : undefined;
}

export function areSameVersions(a: FeatureVersions, b: FeatureVersions): boolean {
  return a.length === b.length && a.every((featureVersion, place) => isSameRule(featureVersion, b[place]));
}

export function isSameRule(a: FeatureVersion, b: FeatureVersion | undefined): boolean {
  if (b === undefined) return false;
  return a.name === b.name && a.version === b.version && a.code === b.code && a.isAsleep === b.isAsleep;
}

// The version of a feature whose state is tables is a number made of its columns, so that no author writes one. Whoever changes
// what is saved gets another number, and so all that goes by versions does the right thing.

/** Versions that people write are below it. A list of feature versions holds numbers up to twice as many. */
const DESCRIBED_MIN: number = 2 ** 30;

/** `description`: equal for equal bytes, and for nothing else. */
export function describedVersion(description: string): number {
  const bytes = new ByteWriter().text(description).finish();
  return DESCRIBED_MIN + (crc32c(bytes, 0, bytes.length) >>> 2);
}

/** Such versions have no order: none is newer than another. */
export function isDescribed(version: number): boolean {
  return version >= DESCRIBED_MIN;
}

/** A restore or an accepted loss, as a log records it. */
export interface KnownRewind {
  readonly id: string;
  readonly atMs: number;
  readonly isLoss: boolean;
}

export function isStudiosCode({ code, isAsleep }: FeatureVersion): boolean {
  return code !== '' && !isAsleep;
}

/** Returns the digest of the studio's code that decides by these versions. It's empty if none does. */
export function studioCodeOf(versions: FeatureVersions): string {
  return versions.find(isStudiosCode)?.code ?? '';
}

export const RULES_JOIN = 'rules.join';

/** Adds one of `joined-features.ts` to the log, by its name. Asking twice changes nothing. */
export const joinRules: Shape<string, { readonly isChanged: boolean }, 'rules-refused'> = shape(
  text(1, 64),
  object({ isChanged: boolean() }),
  ['rules-refused'],
);

export const JOIN = { name: RULES_JOIN, shape: joinRules };
