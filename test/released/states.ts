// How each feature saves its state: what the logs of a released world come to, entry by entry.
//
// A test compares it with what the release itself wrote. As a program it prints that, for the facts of a world: run by a
// checkout of the release that wrote it. With `unreleased` it prints states of versions that no release has. See README.md.
import { crc32c } from '../../src/base/crc32c.ts';
import { storeCopies, storeFeatures } from '../../src/services/topology/store-plan.ts';
import { parseTopology } from '../../src/services/topology/topology.ts';
import { STORE } from '../../src/wire/calls/levels.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import { decodeRecord, decodeUpdate } from '../../src/world/convergent/records.ts';
import type { FeatureVersions } from '../../src/world/core/feature-versions.ts';
import type { VersionedMachine } from '../../src/world/group-machine.ts';
import { type Files, filesOf, worldNames } from './archive.ts';
import { journalIn, logsOf, type ReleasedLog } from './logs.ts';
import { codeOfWorld } from './world-code.ts';

/** Of a feature's states after all entries of all logs, by its name and version, such as `shards 1`. */
export type StateDigests = Readonly<Record<string, number>>;

/** States of one log at one moment, by name and version: each comes after those that it needs. As base64. */
export type KeptStates = Readonly<Record<string, string>>;

export function stateDigestsOf(files: Files): StateDigests {
  const digests = new Map<string, number>();
  const note = (name: string, state: Uint8Array): void => {
    digests.set(name, crc32c(state, 0, state.length, digests.get(name)));
  };
  for (const log of logsOf(files)) {
    replay(log, log.open(), (states) => states.forEach((state, name) => note(name, state)));
  }
  for (const { name, bytes } of storedIn(files)) note(name, bytes);
  return Object.fromEntries([...digests].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** The largest states that today's rules come to in the logs of released worlds, for versions that are not in `known`. */
export function unreleasedStates(known: ReadonlySet<string>): readonly KeptStates[] {
  const largest = new Map<string, { readonly bytes: number; readonly states: KeptStates }>();
  for (const log of worldNames().flatMap((world) => logsOf(filesOf(world)))) {
    if (log.today.every(({ name, version }) => known.has(`${name} ${version}`))) continue;
    replay(log, log.open(log.today), (states) => {
      for (const [name, { length }] of states) {
        if (known.has(name) || length <= (largest.get(name)?.bytes ?? -1)) continue;
        const all = [...states].slice(0, [...states.keys()].indexOf(name) + 1);
        const kept = all.map(([each, state]) => [each, Buffer.from(state).toString('base64')]);
        largest.set(name, { bytes: length, states: Object.fromEntries(kept) as KeptStates });
      }
    });
  }
  return [...largest.values()].map(({ states }) => states);
}

/** `each` is told all states after each entry. */
function replay(
  { entries }: Pick<ReleasedLog, 'entries'>,
  { machine, featureVersions, states }: VersionedMachine,
  each: (states: ReadonlyMap<string, Uint8Array>) => void,
): void {
  const versionIn = (all: FeatureVersions, name: string): number =>
    all.find((ruled) => ruled.name === name)?.version ?? 1;
  for (const { index, timeMs, kind, data: command } of entries) {
    if (kind === 'command') machine.apply({ index, timeMs, command });
    const all = featureVersions();
    each(new Map([...states()].map(([name, state]) => [`${name} ${versionIn(all, name)}`, state])));
  }
}

/** What the first copy of the store comes to, feature by feature: no rule runs again in it. */
function storedIn(files: Files): readonly { readonly name: string; readonly bytes: Uint8Array }[] {
  const topology = parseTopology(JSON.parse(Buffer.from(files.get('topology.json') ?? []).toString()));
  const copies = storeCopies(topology).map((id) => topology.nodes.find((node) => node.id === id)?.name);
  const journals = copies.map((name) => journalIn(files, `${name}/store/`).get(STORE) ?? []);
  const entries = journals.find(([first]) => first?.index === 1) ?? [];
  const features = storeFeatures(codeOfWorld(files).features);
  const here = { number: STORE, name: 'store', otherRegions: [], homeOf: () => undefined };
  const states = new ConvergentStates({ features, here, failed: () => {} });
  for (const { index, timeMs, data: command } of entries) states.apply({ index, timeMs, command });
  return [...states.records()].map(decodeRecord).flatMap((record) => {
    if (record.kind !== 'taken') return [];
    const { feature, delta } = decodeUpdate(record.update);
    return [{ name: `${feature} ${features.find(({ name }) => name === feature)?.version ?? 1}`, bytes: delta }];
  });
}

if (import.meta.main) {
  for (const world of process.argv.slice(2)) console.log(JSON.stringify(stateDigestsOf(filesOf(world)), null, 2));
}
