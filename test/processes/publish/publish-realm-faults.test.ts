// A studio tries two realms on one machine, and publishes while `fault` has taken one of them away.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { isOfRules } from '../../../src/services/core/open-rules.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { Computer } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { allUp, until } from '../../support/real-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

/** Each version but the first adds the owned column `level`. The regional column is `depth`, and then `size`. */
function rules(version: string, was = ''): string {
  const [name, level] = version === 'a' ? ['depth', ''] : ['size', 'level: t.int.default(3)'];
  return `
import { feature, t, table, tilemaps, world } from 'bluemarble';
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  holes: table({ id: t.id, ${name}: t.int.default(0)${was} }),
}).commands({
  dig: ({ holes }) => holes.insert({ ${name}: 7 }) && '${version} ' + holes.all().map((hole) => hole.${name}).join(),
});
const farm = feature('linearizable', {
  plots: table({ player: t.player.key, seeds: t.int, ${level} }).ownedBy('player'),
}).commands({
  sow({ plots, player }) {
    plots.put({ player, seeds: (plots.get(player)?.seeds ?? 0) + 1 });
    return '${version} ' + plots.get(player).seeds + ' ' + plots.get(player).level;
  },
});
export default world({ field, farm }, { topology: 'small', stock: [] });`;
}

const isSettled = (view: WorldView): boolean =>
  allUp(view) && view.regions.every(({ primary }) => primary !== undefined) && !view.troubles.some(isOfRules);

test('a publish on one machine goes on while a realm is killed, paused or cut off', { skip: untilNight }, async (t) => {
  const machine = new Computer(t, { 'world.ts': rules('a') });
  const port = String(await freeBasePort());
  const world = machine.up('--world', 'world.ts', '--realms', 'eu,asia', '--port', port, '--start-limit', '5m');
  await until(world, isSettled);
  const run = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await machine.run(...words);
    assert.equal(code, 0, out + err);
    return out;
  };
  const publish = (source: string): Promise<string> => {
    writeFileSync(join(machine.project, 'world.ts'), source);
    return run('publish', 'world.ts', '--no-tests', '--no-simulation');
  };
  const asia = findWorld(machine.data)?.topology.nodes.filter(({ site }) => site === 'asia') ?? [];
  const bao = connect({
    urls: asia.map(({ host, httpPort }) => `ws://${host}:${httpPort}/v1/ws`),
    calls: {
      'field.dig': { kind: 'command', promise: 'regional' },
      'farm.sow': { kind: 'command', promise: 'linearizable' },
    },
    deadlineMs: PATIENCE_MS,
    unavailableMs: PATIENCE_MS,
  });
  t.after(() => bao.close());
  valueOf(await bao.register({ name: 'bao', password: 'long enough' }));
  const play = async () => [valueOf(await bao.ask('field.dig', null)), valueOf(await bao.ask('farm.sow', null))];
  assert.deepEqual(await play(), ['a 7', 'a 1 undefined']);
  const unreached =
    /These logs are decided by the published file: .*economy.*\nThese logs were not reached: .*site-asia/;

  await run('fault', 'kill', 'realm:asia');
  assert.match(await publish(rules('b', ".was('depth')")), unreached);
  assert.match(await publish(rules('c')), unreached);
  await run('node', 'restart', ...asia.map(({ name }) => name));
  await until(world, isSettled);
  assert.deepEqual(await play(), ['c 7,7', 'c 2 3']);

  await run('fault', 'pause', 'realm:asia');
  assert.match(await publish(rules('d')), unreached);
  await run('fault', 'resume', 'realm:asia');
  await until(world, isSettled);
  assert.deepEqual(await play(), ['d 7,7,7', 'd 3 3']);

  // The supervisor reaches all nodes past this cut.
  await run('fault', 'partition', 'realm:asia', '/', 'rest');
  await until(world, ({ nodes }) => nodes.filter(({ lacksHub }) => lacksHub).length === asia.length);
  assert.match(await publish(rules('e')), /All logs are decided by the published file/);
  assert.deepEqual(await play(), ['e 7,7,7,7', 'e 4 3']);
  const renamed = rules('e').replace('level: t.int.default(3)', "rank: t.int.default(3).was('level')");
  await publish(renamed);
  const plain = renamed.replace(".was('level')", '');
  await assert.rejects(publish(plain), /the realm asia is cut off.*\n.*keep each `\.was`/);
  await run('fault', 'heal');
  await until(
    world,
    ({ nodes, homes = [] }) =>
      !nodes.some(({ lacksHub }) => lacksHub) && homes.every(({ silent }) => silent.length === 0),
  );
  await publish(plain);
  assert.equal(findWorld(machine.data)?.published, undefined);
  await machine.stop();
});
