// The steps for a leaked `world.key` have the effects that the manual's page on security names.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { feature, t as column, table, world as studioWorld } from 'bluemarble';
import { openSecrets } from '../../../src/adapters/node/keys/secrets.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { loadOrCreateWorldKey, loadWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { replaceKey } from '../../../src/host/staff/replace-key.ts';
import { KEY_FILE, saveWorld } from '../../../src/host/core/world-folder.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { untilNight } from '../../support/nightly.ts';
import { folderOf } from '../../support/real-world.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const terminal = { ...openTerminal(), print: () => {}, note: () => {} };

/** Each delivery returns its number. */
const shop = feature('linearizable', { orders: table({ id: column.id }) }).commandsBy('service', {
  deliver: ({ orders }) => orders.insert({}).id,
});
const SHOP = studioWorld({ shop }) as readonly Feature[];

/** Makes the folder of a stopped world on one machine. */
function stoppedWorld(t: TestContext): string {
  const [folder, topology] = [folderOf(t), seedTopology({ world: 'seed' })];
  for (const { name } of topology.nodes) {
    mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(join(folder, name, 'incarnations.json'), '{}');
  }
  saveWorld({ folder, topology, basePort: 7_400 });
  loadOrCreateWorldKey(join(folder, KEY_FILE));
  return folder;
}

test("a service's Idempotency-Keys outlast a restart, but not `replace-key`", { skip: untilNight }, async (t) => {
  const folder = stoppedWorld(t);
  const secrets = () => {
    const { sign, verify, staff = null } = openSecrets(loadWorldKey(join(folder, KEY_FILE)));
    return { ...plainSecrets(), sign, verify, staff };
  };
  const world = new SeedWorld({}, SHOP, undefined, () => ({ secrets: secrets() }));
  await world.ready();
  const deliver = async (): Promise<unknown> => {
    const call = 'shop.deliver';
    const key = issueKey(secrets(), { name: 'shop', endsAtMs: world.clock.wallMs() + 60_000, calls: [call] });
    const asked = world.node(REGION).call?.({ call, args: null, key, id: 'order-9931' });
    await world.clock.live(200);
    const answer = await asked;
    return answer?.kind === 'done' ? answer.value : assert.fail(JSON.stringify(answer));
  };
  /** Only the gateway uses the key for this call. */
  const restart = async (): Promise<void> => {
    await world.stop(REGION);
    world.start(REGION);
    for (const other of world.nodes.keys()) if (other !== REGION) world.network.mend(REGION, other);
    await world.ready();
  };
  assert.equal(await deliver(), 1);
  await restart();
  assert.equal(await deliver(), 1);
  await replaceKey({ folder, certs: undefined, isJson: true }, terminal);
  await restart();
  assert.equal(await deliver(), 2);
});
