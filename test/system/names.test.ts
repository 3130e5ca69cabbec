import assert from 'node:assert/strict';
import test from 'node:test';
import { names } from '../../src/system/names.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

const claim = (group: AskedGroup, player: number, name: string): Answer => group.ask(player, 'names.claim', { name });
const ownerOf = (group: AskedGroup, name: string): unknown => {
  const answer = group.query(9, 'names.owner', { name });
  return answer.kind === 'done' ? answer.value : answer;
};
const nameOf = (group: AskedGroup, player: number): unknown => {
  const answer = group.query(9, 'names.of', { player });
  return answer.kind === 'done' ? answer.value : answer;
};

test('a name is granted once in the world', () => {
  const group = new AskedGroup([names]);
  assert.equal(reasonOf(claim(group, 1, 'Ada')), 'done');
  assert.equal(reasonOf(claim(group, 2, 'Ada')), 'name-taken');
  assert.deepEqual(ownerOf(group, 'Ada'), { player: 1 });
  assert.deepEqual(nameOf(group, 2), { name: null });
});

test('operators look up many names at once', () => {
  const group = new AskedGroup([names]);
  for (const [place, name] of ['Ada', 'Sea Wolf', 'Zoë'].entries()) claim(group, place + 1, name);
  const found = group.query(0, 'names.named', { names: ['sea wolf', 'Zoe', 'nobody', '', '\u0000', 'Ada'] });
  assert.deepEqual(found.kind === 'done' && found.value, [
    { player: 2, name: 'sea wolf' },
    { player: 1, name: 'Ada' },
  ]);
});

test('names that people would take for the same are the same', () => {
  const group = new AskedGroup([names]);
  claim(group, 1, 'Sea Wolf');
  for (const name of ['sea wolf', 'SEA-WOLF', "sea'wolf", 'Sea_Wolf']) {
    assert.equal(reasonOf(claim(group, 2, name)), 'name-taken', name);
    assert.deepEqual(ownerOf(group, name), { player: 1 });
  }
  assert.equal(reasonOf(claim(group, 2, 'SeaWolf')), 'done');
  assert.deepEqual(nameOf(group, 1), { name: 'Sea Wolf' });
});

test('a player has one name, and claiming it again is no fault and changes nothing', () => {
  const group = new AskedGroup([names]);
  claim(group, 1, 'Sea Wolf');
  assert.equal(reasonOf(claim(group, 1, 'Ada')), 'has-a-name');
  const again = claim(group, 1, 'SEA WOLF');
  assert.deepEqual(again.kind === 'done' && again.value, { name: 'Sea Wolf' });
  assert.deepEqual(nameOf(group, 1), { name: 'Sea Wolf' });
});

test('a name that was released is free for anyone', () => {
  const group = new AskedGroup([names]);
  claim(group, 1, 'Ada');
  assert.equal(reasonOf(group.ask(1, 'names.release')), 'done');
  assert.equal(reasonOf(group.ask(1, 'names.release')), 'no-name');
  assert.deepEqual(ownerOf(group, 'Ada'), { player: null });
  assert.equal(reasonOf(claim(group, 2, 'ada')), 'done');
  assert.equal(reasonOf(claim(group, 1, 'Bob')), 'done');
});

test('names outlive a restart', () => {
  const group = new AskedGroup([names]);
  claim(group, 1, 'Sea Wolf');
  group.restart();
  assert.equal(reasonOf(claim(group, 2, 'sea-wolf')), 'name-taken');
  assert.deepEqual(nameOf(group, 1), { name: 'Sea Wolf' });
});

test('text that is no name is refused before anyone looks it up', () => {
  const { args } = names.commands['claim'] ?? assert.fail();
  for (const name of ['A', 'a'.repeat(21), ' Ada', 'Ada ', 'A  da', 'A--da', 'Ådа', 'Ada\n', '']) {
    assert.throws(() => args.parse({ name }, 'args'), name);
  }
  assert.deepEqual(args.parse({ name: "O'Hara 2-b_c" }, 'args'), { name: "O'Hara 2-b_c" });
});

test('a planet’s players have their names, and none that could be taken for another’s', () => {
  const group = new AskedGroup([names]);
  for (const [place, name] of ['José', 'Þóra', 'Олена', '李明'].entries()) {
    assert.equal(reasonOf(claim(group, place + 1, name)), 'done');
    assert.deepEqual(nameOf(group, place + 1), { name });
  }
  assert.equal(reasonOf(claim(group, 9, 'Jose\u0301')), 'name-taken');
  assert.equal(reasonOf(claim(group, 9, 'ОЛЕНА')), 'name-taken');
  assert.deepEqual(ownerOf(group, '李明'), { player: 4 });
  assert.equal(reasonOf(claim(group, 9, 'Jose')), 'done');
});

test('names of before that look alike by now stay with their owners, and are granted to nobody else', () => {
  const create: typeof names.create = (needed) => {
    const state = names.create(needed);
    for (const [place, name] of ['Barn', 'Bam', 'Ada'].entries()) state.tables[0]?.insert({ player: place + 1, name });
    state.undoLog.commit();
    return state;
  };
  const group = new AskedGroup([{ ...names, create }]);
  for (const [place, name] of ['Barn', 'Bam', 'Ada'].entries()) {
    assert.deepEqual(nameOf(group, place + 1), { name });
    assert.deepEqual(ownerOf(group, name.toLowerCase()), { player: place + 1 });
  }
  assert.equal(reasonOf(claim(group, 4, 'BARN')), 'name-taken');
  assert.equal(reasonOf(group.ask(1, 'names.release')), 'done');
  assert.equal(reasonOf(claim(group, 4, 'Barn')), 'name-taken');
  assert.equal(reasonOf(group.ask(2, 'names.release')), 'done');
  assert.equal(reasonOf(claim(group, 4, 'Barn')), 'done');
});
