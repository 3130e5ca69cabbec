// On several machines, a restore reads the newest copy, or says that it can't.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { MachineAnswer } from '../../../src/host/machines/machine-questions.ts';
import { chooseCopy } from '../../../src/host/repair/chosen-copy.ts';

const endAt = (index: number) => ({ last: { term: 1, index }, end: { epoch: 1, sequence: index + 1, timeMs: index } });
const FOUND = { kind: 'restorable', sequence: 10, newestEpoch: 1 } as const;
const able = (index: number): MachineAnswer => ({ ...FOUND, ...endAt(index), risks: [], needsConsent: false });

function choose(answers: Readonly<Record<string, MachineAnswer>>) {
  const chosen = chooseCopy('eu', new Map(Object.entries(answers)));
  if (chosen.kind === 'refused') return assert.fail(chosen.sentence);
  return [chosen.host, chosen.beyond.sequence, chosen.compared.map(({ text }) => text).join()] as const;
}

test('the machine with the newest copy restores', () => {
  assert.deepEqual(choose({ a: able(20), b: able(22), c: able(21) }), ['b', 23, '']);
});

test("a newer copy that doesn't reach back far enough is named", () => {
  const [host, goesOnAt, named] = choose({ a: able(20), b: { kind: 'refused', sentence: 'Too old.', ...endAt(22) } });
  assert.deepEqual([host, goesOnAt], ['a', 23]);
  assert.match(named, /ends at entry 20\. It can't read the newer copy on b, which ends at entry 22\./);
});
