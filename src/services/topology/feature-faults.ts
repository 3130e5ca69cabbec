// Finds the faults in a studio's features that can be known before a world starts. Each fault is one sentence.
//
// `presets/sound-features.ts` refuses a world file with them. Otherwise each node would end as it starts, every time.
import { ByteReader, ByteWriter, joined } from '../../base/bytes.ts';
import { atOnce } from '../../base/slices.ts';
import { CALL_NAME_MAX } from '../../wire/clients/player.ts';
import { firstFeatures } from '../../wire/calls/stock-facts.ts';
import { hasDecimals } from '../../wire/decimals.ts';
import { formOf } from '../../wire/schema.ts';
import { isSystemName } from '../../system/system-features.ts';
import { ERRANDS } from '../../world/convergent/outbox-tasks.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import { EVENTS } from '../../world/core/events.ts';
import type { Feature, NeededStates } from '../../world/core/feature.ts';
import { isSagaFeature, type SagaFeature } from '../../world/sagas/feature.ts';
import type { Saga } from '../../world/sagas/saga.ts';
import { traitsOf } from '../../world/core/stock-mark.ts';
import { catalogueOf, listedWith, setupOf, unlistedIn } from '../../world/core/world-setup.ts';
import { asyncIn, isFeature, lacksOf, nameOf } from './feature-shape.ts';

/** Topologies limit a name's characters, and saved states limit its bytes. */
const NAME_MAX = 32;
const NAME_BYTES_MAX = 64;
/** Gateways use these names for their own calls, and each log for its events. */
const NAMES_TAKEN: readonly string[] = ['account', 'position', EVENTS];

const AT_ONCE = 'a feature must decide at once, so use a saga for work that takes time';

/** Checks the default export of a world file. `worldFeatures` returns all features of a world with these own ones. */
export function featureFaults(
  given: readonly unknown[],
  worldFeatures: (own: readonly Feature[]) => readonly Feature[],
): readonly string[] {
  if (given.length === 0) return ['the list of features is empty'];
  const lacking = given.flatMap((each, place) => {
    const lacks = lacksOf(each);
    return lacks.length === 0 ? [] : [`number ${place + 1} lacks ${lacks.join(', ')}`];
  });
  const features = given.filter(isFeature);
  const names = features.map(({ name }) => name);
  const twice = new Set(names.filter(isRepeated));
  const formerly = new Set(features.flatMap((feature) => feature.formerly ?? []).filter(isRepeated));
  const { ordered, circular } = inOrderOfNeeds(features);
  const all = worldFeatures(features);
  return [
    ...lacking,
    ...[...twice].map((name) => `two features are named "${name}"`),
    ...[...formerly].map((name) => `two features were formerly "${name}": only one can have its state`),
    ...features.flatMap((feature) => [
      ...nameFaults(feature.name, setupOf(features) !== undefined),
      ...promiseFaults(feature),
      ...callFaults(feature),
      ...(feature.events ?? []).flatMap(({ event }) => lengthFaults(event.name, 'an event')),
      ...asyncIn(feature).map((what) => `"${feature.name}" has an async ${what}: ${AT_ONCE}`),
    ]),
    ...features.flatMap((feature) => needFaults(feature, all, given)),
    ...features.flatMap((feature) => sagaFaults(feature, all)),
    ...circularFaults(circular),
    ...catalogueFaults(all),
    ...(twice.size > 0 ? [] : stateFaults(worldFeatures(ordered), features)),
  ];
}

/** Sorts each feature after those that it needs, and otherwise keeps the order. `circular` ones need each other. */
export function inOrderOfNeeds<Each extends Pick<Feature, 'name' | 'needs'>>(
  features: readonly Each[],
): { readonly ordered: readonly Each[]; readonly circular: readonly Each[] } {
  const ordered: Each[] = [];
  let waiting = features;
  for (;;) {
    const next = waiting.find(({ needs }) => !waiting.some(({ name }) => needs.includes(name)));
    if (next === undefined) return { ordered, circular: waiting };
    ordered.push(next);
    waiting = waiting.filter((feature) => feature !== next);
  }
}

function isRepeated(name: string, place: number, names: readonly string[]): boolean {
  return names.indexOf(name) !== place;
}

function nameFaults(name: string, hasOptions: boolean): readonly string[] {
  if (name.length === 0 || name.length > NAME_MAX || bytesOf(name) > NAME_BYTES_MAX) {
    return [`"${name}" is no name of a feature: it needs 1 to ${NAME_MAX} characters, ${NAME_BYTES_MAX} bytes at most`];
  }
  if (NAMES_TAKEN.includes(name)) return [`"${name}" means something else in a world: give your feature another name`];
  if (hasOptions) return isSystemName(name) ? [`every world has the feature "${name}": give yours another name`] : [];
  if (!firstFeatures.includes(name)) return [];
  const choice = isSystemName(name) ? '' : ', or list your stock features with world({ … }, { stock: [] })';
  return [`"${name}" is a feature of the stock world: give yours another name${choice}`];
}

function promiseFaults(feature: Feature): readonly string[] {
  const { name, promise } = feature;
  if (promise === 'linearizable' || promise === 'regional') return [];
  if (promise !== 'convergent' && promise !== 'tunable') {
    return [`"${name}" promises ${promise}: choose linearizable, regional, tunable or convergent`];
  }
  if (!isConvergent(feature)) return [`"${name}" promises ${promise}: make it with convergentFeature()`];
  return name === ERRANDS ? [`"${name}" means something else among them: give your feature another name`] : [];
}

function callFaults({ name: of, commands, queries }: Feature): readonly string[] {
  const both = Object.keys(commands).filter((call) => Object.hasOwn(queries, call));
  const calls = [...Object.entries(commands), ...Object.entries(queries)];
  return [
    ...calls.flatMap(([call]) => lengthFaults(`${of}.${call}`, 'a call')),
    ...calls.flatMap(([, { refusals = [] }]) => refusals.flatMap((reason) => lengthFaults(reason, 'a refusal'))),
    ...both.map((call) => `"${of}.${call}" is a command and a query: give one of them another name`),
  ];
}

/** The wire counts bytes, which are the characters of plain names. */
function lengthFaults(name: string, what: string): readonly string[] {
  if (bytesOf(name) <= CALL_NAME_MAX) return [];
  return [`"${name}" is longer than the ${CALL_NAME_MAX} characters of ${what}`];
}

/** Only features of one log can work on each other's states. */
function needFaults(
  { name, promise, needs }: Feature,
  all: readonly Feature[],
  given: readonly unknown[],
): readonly string[] {
  return needs.flatMap((need) => {
    const needed = all.find((feature) => feature.name === need);
    if (needed === undefined) {
      // The needed feature is incomplete, and has its own fault.
      if (given.some((each) => nameOf(each) === need)) return [];
      const unlisted = unlistedFault(need, all);
      if (unlisted !== undefined) return [`"${name}" needs "${need}", ${unlisted}`];
      return [`"${name}" needs "${need}", which there is not: add it to the list, or take it out of needs`];
    }
    if (needed.promise === promise || (promise === 'regional' && needed.isEverywhere === true)) return [];
    return [
      `"${name}" is ${promise} and needs "${need}", which is ${needed.promise} and in another log: ` +
        `make "${name}" ${needed.promise} too, or take "${need}" out of needs and send it events`,
    ];
  });
}

function unlistedFault(name: string, all: readonly Feature[]): string | undefined {
  const stock = listedWith(name, unlistedIn(all))?.name;
  return stock && `but the world doesn't list the stock feature "${stock}": add ${stock} to stock`;
}

function catalogueFaults(all: readonly Feature[]): readonly string[] {
  if (catalogueOf(all) === undefined) return [];
  return all
    .filter((feature) => traitsOf(feature).refusesCatalogue === true)
    .map(
      ({ name }) =>
        `the stock feature "${name}" makes the demo's items, so it can't run with holdings.with(): ` +
        `remove ${name}, and the features that need it, from stock`,
    );
}

function circularFaults(circular: readonly Feature[]): readonly string[] {
  if (circular.length === 0) return [];
  const names = circular.map(({ name }) => `"${name}"`).join(', ');
  return [`${names} can't begin, since each waits for what it needs: let one need no other of them`];
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}

/**
 * Finds saga steps that no feature can run, before a player pays for the earlier steps. It skips older versions,
 * because no saga starts with them any more. `all` holds the features of the whole world.
 */
function sagaFaults(feature: Feature, all: readonly Feature[]): readonly string[] {
  if (!isSagaFeature(feature)) return [];
  const isNewest = ({ name, version }: Saga): boolean =>
    feature.sagas.every((other) => other.name !== name || other.version <= version);
  return feature.sagas.filter(isNewest).flatMap(({ name, steps }) =>
    steps.flatMap((step) => {
      const calls = [
        { call: step.call, what: `step "${step.name}"` },
        ...(step.undo === undefined ? [] : [{ call: step.undo, what: `undo of "${step.name}"` }]),
      ];
      return calls.flatMap(({ call, what }) => {
        const fault = call.isOutside === true ? outsideFault(call.name, feature) : commandFault(call.name, all);
        return fault === undefined ? [] : [`"${feature.name}.${name}": its ${what} names "${call.name}", ${fault}`];
      });
    }),
  );
}

function outsideFault(name: string, { outside }: SagaFeature): string | undefined {
  const isThere = Object.hasOwn(outside, name) && typeof outside[name] === 'function';
  return isThere ? undefined : 'which is not among its functions: add it to outside';
}

function commandFault(name: string, all: readonly Feature[]): string | undefined {
  const dot = name.lastIndexOf('.');
  const [of, word] = [name.slice(0, dot), name.slice(dot + 1)];
  const feature = all.find((each) => each.name === of) ?? all.find((each) => each.formerly === of);
  const unlisted = feature === undefined ? unlistedFault(of, all) : undefined;
  if (unlisted !== undefined) return unlisted;
  if (feature === undefined || !Object.hasOwn(feature.commands, word)) {
    return 'and no feature has that command: name it as `feature.command`, or say isOutside';
  }
  if (feature.promise !== 'linearizable') return `which is ${feature.promise}: a saga asks linearizable features`;
  const command = feature.commands[word];
  if (command?.by !== 'service') return "which services may not ask: make it command('service', ...)";
  // A step has only whole numbers, so the command would read its 15 as 0.15.
  if ([command.args, command.value].map(formOf).some(hasDecimals))
    return 'which has a t.decimal, and a step has none: count its smallest unit in a t.int, as 15 for 0.15';
  return undefined;
}

/** The trial needs some realistic time. */
const NOW_MS = 1_800_000_000_000;

/**
 * Creates, saves and loads the state of each feature in `own` once. A fault here would end every copy at each start.
 * `features` holds all features of the world, in the order of their needs. One whose needs are missing is skipped.
 */
function stateFaults(features: readonly Feature[], own: readonly Feature[]): readonly string[] {
  const states = new Map<string, unknown>();
  const faults: string[] = [];
  for (const feature of features) {
    if (!feature.needs.every((need) => states.has(need))) continue;
    try {
      const state = feature.create(states);
      states.set(feature.name, state);
      const fault = own.includes(feature) ? savingFault(feature, state, states) : undefined;
      if (fault !== undefined) faults.push(`"${feature.name}" ${fault}`);
    } catch (cause) {
      faults.push(`"${feature.name}" can't make, save and load the state of a new world: ${String(cause)}`);
    }
  }
  return faults;
}

function savingFault(feature: Feature, state: unknown, states: NeededStates): string | undefined {
  const bytes = savedBy(feature, state);
  if (!isSame(bytes, savedBy(feature, feature.create(states)))) {
    return 'creates another state each time: take no chance and no clock in create';
  }
  const sliced = feature.slices === undefined ? [bytes] : atOnce(feature.slices(state));
  if (!isSame(bytes, joined(sliced))) return 'saves other bytes by slices than by save';
  const reader = new ByteReader(bytes);
  const loaded = atOnce(feature.load(reader, states));
  if (reader.remaining > 0) return `loads ${reader.remaining} bytes fewer than it saves`;
  if (!isSame(bytes, savedBy(feature, loaded))) return 'loads another state than it saved';
  feature.advance(loaded, NOW_MS, () => {});
  return undefined;
}

function savedBy(feature: Feature, state: unknown): Uint8Array {
  const writer = new ByteWriter();
  feature.save(state, writer);
  return writer.finish();
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, place) => byte === b[place]);
}
