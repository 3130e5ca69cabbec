// The kill button of a game's page takes one node at a time. `quest-first-minutes.test.ts` kills a real one.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Answer, Question } from '../../../src/host/supervisor/questions.ts';
import { KillButton } from '../../../src/host/page/kill-button.ts';

function worldOf(names: readonly string[]) {
  const [down, timers] = [new Set<string>(), new Set<() => void>()];
  const faults = new Set<string>();
  const ask = async (question: Question) => {
    if (question.kind === 'partition') faults.add(question.sides);
    if (question.kind === 'heal') faults.delete(question.only ?? assert.fail('it heals everything'));
    if (question.kind === 'partition' || question.kind === 'heal')
      return { kind: 'network', text: '', faults: [...faults] } as const;
    if (question.kind === 'kill') down.add(question.nodes.join());
    if (question.kind === 'restart') down.delete(question.nodes.join());
    const nodes = names.map((name) => ({ name, condition: down.has(name) ? 'killed' : 'up' }));
    const regions = [{ region: 'east', copies: nodes, primary: names.find((name) => !down.has(name)) }];
    const kind = question.kind === 'status' ? 'status' : 'acted';
    return {
      kind,
      view: { nodes, regions, realms: [{ realm: 'eu' }, { realm: 'asia' }], linkFaults: [...faults] },
      deeds: [{ done: true }],
    } as unknown as Answer;
  };
  const wakeAt = (_: number, wake: () => void) => {
    timers.add(wake);
    return () => void timers.delete(wake);
  };
  return {
    down,
    timers,
    faults,
    button: new KillButton(ask, { monotonicMs: () => 0, wallMs: () => 0, defer() {}, wakeAt }),
  };
}

test('many clicks kill one node, and the next click works once that node has restarted', async () => {
  const { button, down, timers } = worldOf(['a', 'b', 'c']);
  const [first, second] = await Promise.all([button.press('east'), button.press('east')]);
  assert.deepEqual(first, { kind: 'killed', node: 'a', successor: 'b' });
  assert.deepEqual([second.kind, (await button.press('east')).kind, ...down], ['refused', 'refused', 'a']);
  for (const wake of timers) wake();
  assert.equal((await button.press('east')).kind, 'killed');
});

test('the button kills nothing for an unknown region, or one that needs all its copies', async () => {
  const { button, down } = worldOf(['a', 'b']);
  for (const region of ['east', 'all']) assert.equal((await button.press(region)).kind, 'refused');
  assert.equal(down.size, 0);
});

test('a world that has ended restarts no node', async () => {
  const { button, timers } = worldOf(['a', 'b', 'c']);
  await button.press('east');
  button.close();
  assert.equal(timers.size, 0);
});

test("the page cuts one realm of a whole world off for a while, and leaves an operator's faults alone", async () => {
  const { button, faults, timers, down } = worldOf(['a', 'b', 'c']);
  assert.equal((await button.cut('asia,a')).kind, 'refused');
  down.add('a');
  assert.equal((await button.cut('asia')).kind, 'refused');
  down.clear();
  assert.deepEqual(await button.cut('asia'), await button.cut('eu'));
  assert.deepEqual([...faults], ['realm:asia / rest']);
  faults.add('a / b');
  for (const wake of timers) wake();
  assert.equal((await button.cut('eu')).kind, 'refused');
  assert.deepEqual([...faults], ['a / b']);
});
