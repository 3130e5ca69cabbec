// Sessions and devices that were ended after a restored moment stay ended.
import assert from 'node:assert/strict';
import test from 'node:test';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { LaterSignOuts } from '../../../src/services/restore/later-sign-outs.ts';
import { AddedEntries, openPastLog, rowsIn } from '../../../src/services/restore/past-log.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

const rules = { topology: withAllFeatures(seedTopology({ world: 'past' }), []), code: { features: stockFeatures } };
const open = (entries: readonly Entry[]) => openPastLog(rules, 1, { snapshot: undefined, entries });
const deviceOf = (name: string) => ({ device: name.repeat(43), key: name.repeat(43), name, isKept: true });

test("a restore repeats later sign-outs, and leaves a guest's only way in", () => {
  const newest = open([]);
  const played = new AddedEntries(newest);
  const call = (feature: string, name: string, args: object): void => {
    const called = stockFeatures.find((each) => each.name === feature) ?? assert.fail();
    assert.equal(played.add(called, name, args, 1_000 + played.entries.length), undefined);
  };
  for (const subject of ['a', 'b', 'c'])
    call('proofs', 'identify', { issuer: 'steam', subject, device: deviceOf(subject) });
  call('proofs', 'enterAsGuest', deviceOf('d'));
  call('moderation', 'signOut', { player: 3, by: 'mara' });
  const atCut = [...played.entries];
  call('proofs', 'signOut', { player: 1, by: 'mara' });
  call('moderation', 'signOut', { player: 2, by: 'mara' });
  call('proofs', 'setPassword', { player: 4, session: 4, name: 'dan', credential: Uint8Array.of(1), device: null });
  call('sessions', 'endAll', { by: 'mara' });

  const [signOuts, cut] = [new LaterSignOuts(), open(atCut)];
  signOuts.note(newest);
  const { entries, players } = signOuts.repeat(cut, cut.end.timeMs, 5_000);
  const restored = open([...atCut, ...entries]);
  const column = (table: string, name: string) =>
    Array.from(rowsIn<Record<string, unknown>>(restored, table), (row) => row[name]);
  assert.deepEqual(players, [1, 2, 4]);
  assert.deepEqual(column('moderation.list', 'player'), [3, 1, 2, 4, 0]);
  assert.deepEqual(column('proofs.devices', 'isEnded'), [true, false, false, false]);
});
