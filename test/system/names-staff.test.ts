// Names that staff assign and free: by the same rule for names that look alike.
import assert from 'node:assert/strict';
import test from 'node:test';
import { names } from '../../src/system/names.ts';
import { namesStaff } from '../../src/system/names-staff.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';

test("a player gets another name or none, and never one that could be taken for somebody else's", () => {
  const group = new AskedGroup([names, namesStaff] as readonly Feature[]);
  const nameOf = (player: number): unknown =>
    (group.query(player, 'names.of', { player }) as { readonly value: { readonly name: string | null } }).value.name;
  const assign = (player: number, name: string): string => reasonOf(group.serve('names.assign', { player, name }));
  group.ask(1, 'names.claim', { name: 'Ada' });
  group.ask(2, 'names.claim', { name: 'Rude Word' });
  assert.deepEqual([assign(2, 'ADA'), nameOf(2)], ['name-taken', 'Rude Word']);
  assert.deepEqual([assign(2, 'Bob'), nameOf(2)], ['done', 'Bob']);
  assert.deepEqual(
    group.notices.map(({ player, push, value }) => [player, push, value]),
    [[2, 'names.changed', { name: 'Bob', order: 4 }]],
  );
  // The old name is free, and one's own may be spelled anew.
  assert.deepEqual([assign(1, 'rude word'), assign(1, 'Rude-Word')], ['done', 'done']);
  assert.equal(reasonOf(group.serve('names.free', { player: 1 })), 'done');
  group.restart();
  assert.deepEqual([nameOf(1), reasonOf(group.serve('names.free', { player: 1 }))], [null, 'no-name']);
  for (const [call, answers] of answersOf(namesStaff, 'operator')) assert.deepEqual(group.reasons.get(call), answers);
});
