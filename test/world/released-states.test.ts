// What a feature saves never changes under the same version: nodes of two releases compare their states while a
// world is upgraded, and the one that saves otherwise than the others ends itself.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { type ByteReader, ByteReader as Reader, ByteWriter } from '../../src/base/bytes.ts';
import { atOnce } from '../../src/base/slices.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { isDescribed } from '../../src/world/core/feature-versions.ts';
import { isConvergent } from '../../src/world/convergent/feature.ts';
import { Faults } from '../../src/world/core/faults.ts';
import type { NeededStates } from '../../src/world/core/feature.ts';
import { SendWindows } from '../../src/world/sagas/send-windows.ts';
import { UndoLog } from '../../src/world/tables/undo-log.ts';
import { filesOf, WORLDS } from '../released/archive.ts';
import { logsOf } from '../released/logs.ts';

/** Has the states of one log at one moment, in Base64, by name and version. Each follows those that it needs. */
type KeptStates = Readonly<Record<string, string>>;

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
  const stored = logsOf(filesOf('e418477-demo')).flatMap(({ today }) => today);
  const known = new Set([...stored.map(({ name, version }) => `${name} ${version}`), ...KEPT.flatMap(Object.keys)]);
  // Versions that follow from the columns can't stay the same for other bytes.
  const written = stockFeatures.filter((feature) => !isDescribed(feature.version) && !isConvergent(feature));
  const missing = written.map(({ name, version }) => `${name} ${version}`).filter((version) => !known.has(version));
  assert.deepEqual(missing, [], 'add a state of each to test/released/states.json');
});

function savedAs(named: string): Saved {
  const shared = SHARED[named];
  if (shared !== undefined) return shared;
  const feature = stockFeatures.find(({ name, version }) => `${name} ${version}` === named);
  assert.ok(feature !== undefined, `no code saves ${named} any more`);
  return {
    load: (reader, needed) => atOnce(feature.load(reader, needed)),
    save: (state, writer) => feature.save(state, writer),
  };
}
