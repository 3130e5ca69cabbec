// What a feature saves never changes under the same version: nodes of two releases compare their states while a
// world is upgraded, and the one that saves otherwise than the others ends itself.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { type ByteReader, ByteReader as Reader, ByteWriter } from '../../src/base/bytes.ts';
import { atOnce } from '../../src/base/slices.ts';
import { formerFeatures } from '../../src/system/frozen/released-features.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { isDescribed } from '../../src/world/core/feature-versions.ts';
import { Faults } from '../../src/world/core/faults.ts';
import type { NeededStates } from '../../src/world/core/feature.ts';
import { SendWindows } from '../../src/world/sagas/send-windows.ts';
import { UndoLog } from '../../src/world/tables/undo-log.ts';
import { filesOf, worldNames, WORLDS } from '../released/archive.ts';
import { type KeptStates, type StateDigests, stateDigestsOf, unreleasedStates } from '../released/states.ts';

interface Saved {
  load(reader: ByteReader, needed: NeededStates): unknown;
  save(state: unknown, writer: ByteWriter): void;
}

const KEPT = JSON.parse(readFileSync(join(WORLDS, '../states.json'), 'utf8')) as readonly KeptStates[];
const ADVICE = 'Put the bytes back, or give the feature a new version: test/released/README.md';
/** Not a feature's own, and in the states of features or logs. */
const SHARED: Readonly<Record<string, Saved>> = {
  lanes: {
    load(reader) {
      const windows = new SendWindows(new UndoLog());
      windows.load(reader);
      return windows;
    },
    save: (windows, writer) => (windows as SendWindows).save(writer),
  },
  faults: { load: (reader) => Faults.load(reader), save: (faults, writer) => (faults as Faults).save(writer) },
};

const released = new Map<string, StateDigests>(
  worldNames().flatMap((name) => {
    const { states } = JSON.parse(readFileSync(join(WORLDS, `${name}.json`), 'utf8')) as {
      readonly states?: StateDigests;
    };
    return states === undefined ? [] : [[name, states]];
  }),
);

for (const [name, states] of released) {
  test(`each feature saves its states as in ${name}`, () => {
    assert.deepEqual(stateDigestsOf(filesOf(name)), states, ADVICE);
  });
}

for (const [place, states] of KEPT.entries()) {
  const [last = ''] = Object.keys(states).slice(-1);
  test(`a kept state of ${last} is loaded, and saved as it was (${place + 1})`, () => {
    const loaded = new Map<string, unknown>();
    for (const [named, bytes] of Object.entries(states)) {
      const saved = savedAs(named);
      const state = saved.load(new Reader(Buffer.from(bytes, 'base64')), loaded);
      const writer = new ByteWriter();
      saved.save(state, writer);
      assert.equal(Buffer.from(writer.finish()).toString('base64'), bytes, `${named} is saved otherwise. ${ADVICE}`);
      loaded.set(named.replace(/ .*/, ''), state);
    }
  });
}

test('there is a saved state of each version of each stock feature', () => {
  const known = new Set([...released.values(), ...KEPT].flatMap((states) => Object.keys(states)));
  // Versions that follow from the columns can't stay the same for other bytes.
  const written = [...stockFeatures, ...formerFeatures].filter(({ version }) => !isDescribed(version));
  const versions = written.map(({ name, version }) => `${name} ${version}`);
  const missing = versions.filter((version) => !known.has(version));
  const found = missing.length === 0 ? '' : JSON.stringify(unreleasedStates(known), null, 2);
  assert.deepEqual(
    missing,
    [],
    `add a state of each to test/released/states.json. In the logs of released worlds: ${found}`,
  );
});

function savedAs(named: string): Saved {
  const shared = SHARED[named];
  if (shared !== undefined) return shared;
  const feature = [...stockFeatures, ...formerFeatures].find(({ name, version }) => `${name} ${version}` === named);
  assert.ok(feature !== undefined, `no code saves ${named} any more: keep it in formerFeatures`);
  return {
    load: (reader, needed) => atOnce(feature.load(reader, needed)),
    save: (state, writer) => feature.save(state, writer),
  };
}
