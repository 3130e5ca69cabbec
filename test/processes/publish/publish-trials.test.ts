// A studio publishes from its project, in a world whose groups and regions lie on different machines.
import assert from 'node:assert/strict';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { checkTypes } from '../../../src/adapters/node/code/studio-project.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { tryChange } from '../../../src/host/publish/change-trial.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { Computer, TODAY, whyNoLoopbackMachines as skip } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { type Ending, player, valueOf } from '../../support/players.ts';
import { until } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { isWhole } from '../../support/world-on-machines.ts';

function source({
  column = 'level',
  gone = '',
  max = 60,
  tables = '',
  kinds = '',
  props = '',
  options = '',
} = {}): string {
  return `import { feature, holdings, removed, t, table, takes, world } from 'bluemarble';
const goods = holdings.with({ kinds: [{ kind: 'sword' }, ${kinds}], props: { bonus: t.int, ${props} } });
const shop = feature('linearizable', { goods }).commands({ look: takes({}, () => 5, { spends: () => ({}) }) });
const heroes = table({ player: t.player.key, ${column}: t.int(1, ${max}).default(1), ${gone} });
const camp = feature('regional', { heroes, ${tables} }).commands({
  train: ({ heroes, player }) => heroes.put({ player, ${column}: 60 }),
});
export default world({ shop, camp }, { stock: [], ${options} });`;
}

/** Returns the machine of the groups and that of the regions. One hero has trained. */
async function twoMachines(t: Ending): Promise<readonly [Computer, Computer]> {
  const basePort = await freeBasePort();
  const small = smallTopology({ basePort, gateways: 0 });
  const nodes = small.nodes.map((node) => ({ ...node, host: node.kind === 'global' ? '127.0.0.2' : '127.0.0.1' }));
  const files = { 'world.ts': source(), 'my.json': JSON.stringify({ ...small, nodes, operatorPort: basePort + 49 }) };
  const machines = [new Computer(t, files), new Computer(t, files)] as const;
  const [{ project }] = machines;
  await machines[0].run('world', 'certs', '--topology', 'my.json');
  const worlds = machines.map((machine, place) => {
    const host = `127.0.0.${2 - place}`;
    const only = nodes.flatMap((node) => (node.host === host ? node.name : []));
    cpSync(join(project, 'keys', host), join(machine.project, 'my-world'), { recursive: true });
    const world = machine.up(
      '--data',
      'my-world',
      '--world',
      'world.ts',
      '--topology',
      'my.json',
      '--only',
      only.join(),
    );
    return { ...world, folder: join(machine.project, 'my-world') };
  });
  for (const world of worlds) await until(world, isWhole);
  const calls = playerCalls((await readWorldFile(join(project, 'world.ts'))).features);
  const ann = await player(t, { name: 'ann', ports: [basePort + 4], calls });
  valueOf(await ann.ask('camp.train'));
  return machines;
}

test(
  'publish tries a change on all rows of a world, and knows the way back',
  { skip: untilNight || skip },
  async (t) => {
    const [groups, regions] = await twoMachines(t);
    const run = async (words: string, machine = groups, code = 0) => {
      const said = await machine.run(...words.split(' '), '--data', 'my-world');
      assert.equal(said.code, code, said.out + said.err);
      return said;
    };
    const publish = async (text: string, words: string, machine = groups) => {
      writeFileSync(join(machine.project, 'world.ts'), text);
      const { out, err } = await run(`publish world.ts --json ${words}`, machine);
      return { ...JSON.parse(out), err };
    };

    await t.test('each machine names the deleted values, and says that characters are for good', async () => {
      for (const machine of [groups, regions]) {
        const text = source({ column: 'rank', gone: 'level: removed', options: 'characters: 2' });
        const { losses, logs, err } = await publish(text, '--dry-run --no-simulation', machine);
        assert.match(losses.join(), /deletes the values of camp\.heroes\.level in 1 row/);
        assert.ok(logs.find(({ log }: { log: string }) => log === 'auth').entry > 0);
        assert.match(err, /You can't roll this change back.*\n.*has characters/);
        assert.equal(existsSync(join(machine.project, 'my-world/.publish')), false);
      }
    });

    await t.test('additions say what would prevent a rollback, which works after a shard was added', async () => {
      const more = { max: 70, tables: 'pets: table({ id: t.id })', kinds: "{ kind: 'bow' }", props: 'wear: t.int' };
      const { catalogue, rollback } = await publish(source(more), '--no-simulation');
      assert.deepEqual([catalogue.kinds.added, catalogue.props.added], [['bow'], ['wear']]);
      assert.deepEqual(rollback, {
        refusals: [],
        obstacles: [
          'a player holds "bow"',
          'camp.pets has rows',
          "camp.heroes.level has a value that the previous file doesn't allow",
        ],
      });
      await run('shard add economy-2 --no-simulation');
      const { rehearsed } = await publish(source(), '--no-tests');
      assert.match(rehearsed.join(), /Simulated with all of your 1 rows/);
    });

    await t.test("data, keys and a backup add nothing for the project's compiler or for git", async () => {
      await run('backup monday');
      await run('backup monday --check');
      const sources = globSync('{my-world,keys,monday}/**/*.?(c|m)[jt]s', { cwd: groups.project });
      assert.deepEqual(sources, []);
      for (const folder of ['my-world', 'keys', 'monday'])
        assert.equal(readFileSync(join(groups.project, folder, '.gitignore'), 'utf8'), '*\n');
    });

    await t.test("an operator's folder tries the change on the copy that it fetches", async () => {
      writeFileSync(join(groups.project, 'world.ts'), source({ column: 'rank' }));
      const said = await groups.run('publish', 'world.ts', '--dry-run', '--no-simulation', '--data', 'keys/operator');
      assert.match(said.err, /camp\.heroes\.level has values, and the file lacks it/, said.out);
    });

    await t.test('a trial refuses a copy that is behind its log', async () => {
      const world = findWorld(join(regions.project, 'my-world')) ?? assert.fail();
      const change = { ...world, own: world.own, logs: ['west'], ends: new Map([['west', 1e9]]) };
      const { refusal = '' } = await tryChange(change, { clock: systemClock });
      assert.match(refusal, /^west: the copy for the trial ends at entry \d+ of 1000000000/);
    });

    await t.test('a change is refused while no machine has its rows', async () => {
      await regions.stop();
      writeFileSync(join(groups.project, 'world.ts'), source({ column: 'rank' }));
      assert.match((await run('publish world.ts', groups, 2)).err, /can't be tried on the rows of west/);
      await groups.stop();
      assert.match((await run('up --dry-run --world world.ts')).out, /west wasn't tried/);
    });
  },
);

test("the type check before a publish passes over an earlier release's backup, but not the project's files", async (t) => {
  const project = studioFolder(t);
  symlinkSync(join(TODAY, 'node_modules/typescript'), join(project, 'node_modules/typescript'), 'junction');
  mkdirSync(join(project, 'monday/code/abc'), { recursive: true });
  for (const name of ['tsconfig.json', 'monday/code/abc/module.json']) writeFileSync(join(project, name), '{}');
  for (const name of ['0.ts', 'monday/code/abc/0.ts']) writeFileSync(join(project, name), 'export const a: 1 = 2;');
  const errors = await checkTypes(join(project, '0.ts')).errors;
  assert.deepEqual(
    errors.map((line) => line.split('(')[0]),
    ['0.ts'],
  );
});
