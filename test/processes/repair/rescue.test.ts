// Two of three machines are lost for good: the third goes on at an operator's word, and nobody hears the lost ones again.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { furnish, type Machines, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, ask, end, order, until, up, type Up, upSixNodes } from '../../support/real-world.ts';
import type { Traded } from '../../support/recorded-traders.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { beginOnMachines, ELSEWHERE, isWhole } from '../../support/world-on-machines.ts';

const skip = whyNoMachines() || untilNight;
const SURVIVOR = 'global-2';
const GROUPS = ['auth', 'economy', 'guild', 'world'];

/** Players on a machine without nodes; what they were told all along, when they are told to end. */
async function trade(machines: Machines, file: string): Promise<() => Promise<Traded>> {
  const traders = await machines.play(ELSEWHERE, 'recorded-traders.ts', file, machines.folder);
  return async () => {
    const traded = JSON.parse(await traders.finish()) as Traded;
    assert.deepEqual(traded.verdicts, { gold: 'ok', items: 'ok', names: 'ok' }, JSON.stringify(traded));
    assert.ok(traded.done > 0);
    return traded;
  };
}

function lose(machines: Machines, machine: number, world: Up): void {
  machines.cut(machine);
  world.process.kill('SIGKILL');
}

test('the last of three machines goes on at a word, and gets new companions', { skip }, async (t) => {
  const {
    machines,
    file,
    worlds: [first, second, third],
    asked,
  } = await beginOnMachines(t);
  // Whoever leads has all that was answered, so that players must not notice any loss.
  for (const group of GROUPS) {
    await order(first, { kind: 'transfer', group, node: 'global-1' }, ({ groups }) => {
      return groups.some((each) => each.group === group && each.leader === 'global-1');
    });
  }
  const traded = await trade(machines, file);
  lose(machines, 2, second);
  lose(machines, 3, third);
  await until(first, ({ groups, nodes }) => {
    return (
      groups.every(({ leader }) => leader === undefined) &&
      nodes.filter(({ condition }) => condition === 'away').length === 4
    );
  });

  const reported = await asked('node', 'promote', 'economy', 'global-1');
  assert.equal(reported.code, 1);
  for (const group of GROUPS)
    assert.match(reported.err, new RegExp(`^${group}: 1 of 3 members answers; global-1 has all up to`, 'm'));
  assert.match(reported.err, /Nothing is changed\. Bring global-2 or global-3 back/);
  const beganMs = performance.now();
  const done = await asked('node', 'promote', 'economy', 'global-1', '--accept-loss');
  t.diagnostic(`groups answer ${Math.round(performance.now() - beganMs)} ms after the command was typed`);
  assert.equal(done.code, 0, done.err);
  for (const group of GROUPS) assert.match(done.out, new RegExp(`^global-1 leads ${group}`, 'm'));
  assert.match(
    (await asked('node', 'promote', 'economy', 'global-1', '--accept-loss')).err,
    /economy has a leader, global-1, so you don't need to lose anything/,
  );
  for (const region of ['west', 'east']) {
    await order(first, { kind: 'promote', region, node: 'west', acceptLoss: true }, ({ regions }) => {
      return regions.some((each) => each.region === region && each.primary === 'west' && !each.isSought);
    });
  }

  // One of the lost machines comes back, with all that it knew.
  machines.join(3);
  const back = machines.start(3, third.folder);
  await until(back, ({ nodes }) =>
    nodes.some(({ name, condition, cause = '' }) => {
      return name === 'global-3' && condition === 'failed' && /goes on without global-3/.test(cause);
    }),
  );
  await order(first, { kind: 'replace', node: 'global-3' });
  await until(first, ({ inHand }) => inHand === undefined);
  for (const node of ['global-2', 'east']) {
    await order(first, { kind: 'replace', node, host: machines.hostOf(ELSEWHERE) });
    await until(first, ({ inHand }) => inHand === undefined);
  }
  await machines.run(ELSEWHERE, 'world', 'certs', '--topology', file, '--out', `${machines.folder}/keys`);
  const fourth = machines.start(ELSEWHERE, furnish(machines, ELSEWHERE), '--topology', file, '--only', 'global-2,east');
  await until(fourth, isWhole);
  const { longestMs, done: answered } = await traded();
  t.diagnostic(`${answered} calls were answered; the longest took ${Math.round(longestMs)} ms`);
  // The group has its full size: it can do without the survivor.
  first.process.kill('SIGKILL');
  await until(fourth, ({ groups }) => groups.every(({ leader }) => leader !== undefined && leader !== 'global-1'));
  await waitUntil('players are answered', async () => (await asked('world', 'audit', 'player', '1')).out !== '');
});

test(
  'whoever is killed once the loss is accepted, the survivor leads after the next start',
  { skip: untilNight },
  async (t) => {
    const { world } = await upSixNodes(t);
    await until(world, allUp);
    await order(world, { kind: 'kill', nodes: ['global-1', 'global-3'] });
    await until(world, ({ groups }) => groups.every(({ leader }) => leader === undefined));
    void ask(world, { kind: 'promote', region: 'economy', node: SURVIVOR, acceptLoss: true });
    // `topology.json` changes earlier, and a start takes that half of the change back.
    await waitUntil('the loss is written down', () => findWorld(world.folder)?.topology.lost?.length === 2);
    world.process.kill('SIGKILL');
    await once(world.process, 'exit');
    const again = up(t, world.folder);
    await until(again, ({ groups }) => groups.every(({ leader }) => leader === SURVIVOR));
    for (const node of ['global-1', 'global-3']) {
      await order(again, { kind: 'replace', node });
      await until(again, ({ inHand }) => inHand === undefined);
    }
    await until(again, isWhole);
    await end(again, 'SIGTERM');
  },
);
