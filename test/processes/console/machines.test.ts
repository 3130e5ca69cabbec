// The console of a real world on three machines. Its own machine has no group, so each history comes from the others.
import assert from 'node:assert/strict';
import test from 'node:test';
import { freeBasePort } from '../../support/free-base-port.ts';
import { ConsoleBrowser } from '../../support/console-browser.ts';
import { loopbackWorld, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, order, until } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';

const WORLD = `import { world } from 'bluemarble';
export default world({}, { stock: [], newPlayers: { gold: 10, items: [] } });`;
/** The machines take these nodes in turn. */
const ORDER = ['west', 'global-1', 'global-3', 'east', 'global-2', 'spare'];

/** They stay within the daily limit of support. */
const CLICKS_MAX = 100;

function reshape(small: Topology): Topology {
  return { ...small, nodes: small.nodes.toSorted((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name)) };
}

test('a console on one of three machines', { skip: whyNoLoopbackMachines }, async (t) => {
  const { machines, operator, urls, ...spread } = await loopbackWorld(t, WORLD, TODAY, reshape);
  const [first, ...others] = machines;
  const address = `http://127.0.0.1:${await freeBasePort()}`;
  const world = first.up('--world', 'world.ts', '--topology', 'my.json', '--only', 'west,east', '--console', address);
  for (const machine of others) spread.start(machine);
  await until(world, allUp);
  const asOperator = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await operator.run(...words, '--data', 'keys/operator');
    return code === 0 ? out.trim() : assert.fail(err);
  };
  const ada = await spread.player('ada', {});
  valueOf(await ada.call('holdings.open', null));
  const key = await asOperator('access', 'staff', 'add', 'mara', '--role', 'support');
  const mara = new ConsoleBrowser(address);
  await waitUntil(
    'mara is signed in',
    async () => (await mara.signIn(key).catch(() => undefined))?.kind === 'signed-in',
  );
  const found = await mara.ask({ kind: 'player', text: 'ada' });
  const player = (found.kind === 'player' ? found.shown?.player : undefined) ?? assert.fail(JSON.stringify(found));

  const clicked: string[] = [];

  await t.test('a double click during a failover acts once', async () => {
    const click = (id: string) =>
      waitUntil('the click is done', async () => {
        const answer = await mara.ask({
          kind: 'call',
          call: 'holdings.give',
          args: { player, gold: 1 },
          why: id,
          id,
        });
        if (answer.kind === 'refused') return assert.equal(answer.reason, 'away');
        assert.notEqual(answer.outcome.kind, 'rejected', JSON.stringify(answer));
        return answer.outcome.kind === 'done' && answer.outcome;
      });
    for (const node of ['leader:auth', 'west']) {
      let hasFailed = false;
      const failing = order(world, { kind: 'kill', nodes: [node] }).then(() => (hasFailed = true));
      // The clicks go on until the node is dead, so that some are under way when it dies.
      const ids: string[] = [];
      for (let isLast = false; !isLast && ids.length < CLICKS_MAX;) {
        isLast = hasFailed;
        const id = `${node}-${ids.length}`;
        const [one, other] = await Promise.all([click(id), click(id)]);
        assert.deepEqual(one, other);
        ids.push(id);
        clicked.push(id);
      }
      await failing;
      const { nodes } = await until(world, (view) => !allUp(view));
      const stopped = nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name);
      await order(world, { kind: 'restart', nodes: stopped });
      await until(world, allUp);
    }
    const held = await mara.call({ call: 'holdings.of', args: { player } });
    assert.equal(held.kind === 'done' && (held.value as { gold: number }).gold, 10 + clicked.length);
  });

  await t.test('the history is whole, and names the person', async () => {
    const story = await waitUntil('all machines answer', async () => {
      const answer = await mara.ask({ kind: 'history', of: 'player', id: player });
      return answer.kind === 'history' && answer.isWhole && answer;
    });
    const lines = story.lines.map(({ call, staff }) => (staff === undefined ? call : `${staff.by} ${staff.why}`));
    assert.deepEqual(lines.toReversed(), ['holdings.open', ...clicked.map((id) => `mara ${id}`)]);
  });

  await t.test('the command line gets it with a staff key, from a machine without a console', async () => {
    const gateway = new URL(urls.at(-1) ?? '').host;
    const env = { BLUEMARBLE_STAFF_URL: `http://${gateway}`, BLUEMARBLE_STAFF_KEY: key };
    const story = await runCommand(['world', 'audit', 'player', 'ada'], env);
    assert.equal(story.code, 0, story.err);
    assert.equal(story.out.match(/holdings\.give by mara/g)?.length, clicked.length);
    const log = await runCommand(['world', 'audit', 'staff'], env);
    assert.deepEqual([log.code, log.out], [1, '']);
    assert.match(log.err, /needs the role lead/);
    assert.match(await asOperator('world', 'audit', 'staff'), /who by mara \(world audit\)/);
  });

  await t.test('a removed person is out at once, and no output has their key', async () => {
    await asOperator('access', 'staff', 'remove', 'mara');
    assert.equal((await mara.session()).kind, 'signed-out');
    await first.stop();
    const said = (await world.out) + (await world.err);
    assert.ok(said.includes(`the staff's console: ${address}/`) && !said.includes(key), said);
  });
});
