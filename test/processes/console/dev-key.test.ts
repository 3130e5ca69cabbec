// The link that `dev` prints signs the developer in, and nothing else on this machine does.
import assert from 'node:assert/strict';
import test from 'node:test';
import { KEY_FRAGMENT, SESSION_PATH } from '../../../src/wire/console/session.ts';
import { ConsoleBrowser } from '../../support/console-browser.ts';
import { devProject } from '../../support/dev-project.ts';
import { runCommand } from '../../support/program.ts';

const WORLD = `import { world } from 'bluemarble';
export default world({}, { stock: [] });`;

test("dev's link opens only its own console, where staff keys work too", async (t) => {
  const [mine, other] = [await devProject(t, WORLD), await devProject(t, WORLD)];
  const [ready, elsewhere] = await Promise.all([mine.run().next('ready'), other.run().next('ready')]);
  const [address = '', key = ''] = ready.console.split(KEY_FRAGMENT);
  const browser = new ConsoleBrowser(address);
  assert.deepEqual(await browser.session(), { kind: 'signed-out', stage: 'dev' });
  assert.equal((await browser.send(SESSION_PATH, undefined, { host: 'rebound.example' })).status, 403);
  assert.equal((await new ConsoleBrowser(elsewhere.console).signIn(key)).kind, 'refused');
  const session = await browser.signIn(key);
  assert.deepEqual(session.kind === 'signed-in' && session.person, { name: 'developer', role: 'operator' });
  const move = await browser.call({ call: 'placement.move', id: 'a' });
  assert.match(JSON.stringify(move), /changes the servers/);

  const own = (await mine.command('access', 'staff', 'add', 'lea', '--role', 'lead')).trim();
  const later = await browser.signIn(own);
  assert.equal(later.kind === 'signed-in' && later.person.name, 'lea');
  const env = { BLUEMARBLE_STAFF_URL: ready.address.replace('ws:', 'http:'), BLUEMARBLE_STAFF_KEY: own };
  const log = await runCommand(['world', 'audit', 'staff'], env);
  assert.equal(log.code, 0, log.err);
  assert.match(log.out, /staff\.addCaller by .*a key for lea/);
});
