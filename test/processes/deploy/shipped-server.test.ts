// Takes a game through `bluemarble world ship` to throwaway Debian servers, and plays it there over HTTPS.
//
// ssh, sudo, apt, npm, systemd, Caddy, nginx and certbot are real. Each step builds on the one before it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { shellWord } from '../../../src/base/shell-word.ts';
import { whyNoDebianServer } from '../../support/debian-server.ts';
import { untilNight } from '../../support/nightly.ts';
import { withS3 } from '../../support/s3-server.ts';
import {
  CONSOLE,
  DOMAIN,
  openShippingStudio,
  OTHER_ADDRESS,
  type RentedServer,
} from '../../support/shipping-studio.ts';
import { waitUntil } from '../../support/wait-until.ts';

const PLAY = `import { connect } from 'bluemarble/client';
const ann = await connect('wss://${DOMAIN}/v1/ws').enter({ name: 'ann', password: 'long enough' });
const { count } = await ann.waves.wave().orThrow();
console.log(JSON.stringify([count, await (await fetch('https://${DOMAIN}/news.txt')).text()]));
ann.session.close();`;
const SECRET = `it's "made up" $HOME \\ 100%`;
const SHIP = 'bluemarble world ship --no-tests';
const AS_ADMIN = `${SHIP} admin@${DOMAIN}`;
const WITH_SECRET = `MOTTO=${shellWord(SECRET)} ${AS_ADMIN} --secret MOTTO`;
const INSTALLED = 'cat /etc/farm.env /etc/systemd/system/farm.service; readlink /srv/farm /var/www/farm';

/** Runs a script in the studio's project, and returns all that it has printed. */
async function atStudio(server: RentedServer, script: string, wanted = 0): Promise<string> {
  const { code, out, err } = await server.atStudio(script);
  assert.equal(code, wanted, `${script}\n${out}\n${err}`);
  return `${out}\n${err}`;
}

/** Ann waves. Returns her count, and the news on the page. */
async function play(server: RentedServer): Promise<unknown> {
  await waitUntil('players can reach the world', async () => {
    const probe = `node -e "fetch('https://${DOMAIN}/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"`;
    return (await server.atStudio(probe)).code === 0;
  });
  return JSON.parse(await atStudio(server, `node --no-warnings --input-type=module -e ${shellWord(PLAY)}`));
}

/** A new member of staff signs in to the console over HTTPS. */
async function signIn(server: RentedServer, name: string): Promise<void> {
  const [key] = /bm_\S+/.exec(await server.read(`farm access staff add ${name} --role support`)) ?? assert.fail();
  const script = `const headers = { origin: 'https://${CONSOLE}', 'content-type': 'application/json' };
    const answer = await fetch('https://${CONSOLE}/v1/sign-in', { method: 'POST', headers, body: '{"key":"${key}"}' });
    console.log(answer.status, answer.headers.get('set-cookie'), await answer.text());`;
  const said = await atStudio(server, `node --input-type=module -e ${shellWord(script)}`);
  assert.match(said, new RegExp(`^200 .*Secure.*"${name}"`));
}

/** The next release adds `step` for each wave, and its page has that number. */
function change(server: RentedServer, step: number): Promise<string> {
  return atStudio(server, `sed -i -E 's/\\) \\+ [0-9]+ /) + ${step} /' waves.ts; printf ${step} >page/news.txt`);
}

function pidOf(server: RentedServer, unit: string): Promise<string> {
  return server.read(`systemctl show -P MainPID ${unit}`);
}

async function awaitBackup(server: RentedServer): Promise<void> {
  const sinceMs = Date.now();
  await waitUntil('the backup has the last wave', async () => {
    const { out } = await server.run('farm status --json');
    return JSON.parse(out).backup?.newestAtMs > sinceMs;
  });
}

const skip = untilNight || withS3.skip || whyNoDebianServer();

test('a shipped game lives through changes, a failed restart and the loss of its server', { skip }, async (t) => {
  const studio = await openShippingStudio(t);
  const plan = `--domain ${DOMAIN} --console ${CONSOLE} --backup ${shellWord(studio.bucket)}`;
  let server = await studio.rent('root', 'admin', 'guest');
  const step = async (name: string, work: () => Promise<void>): Promise<void> => {
    let hasPassed = false;
    await t.test(name, async () => {
      await work();
      hasPassed = true;
    });
    if (!hasPassed) assert.fail(`The servers' last lines:\n${await server.read('journalctl -n 80 -o cat')}`);
  };

  await step('a user without sudo is refused', async () => {
    await change(server, 1);
    await atStudio(server, `bluemarble world deploy server ${plan}`);
    assert.match(await atStudio(server, `${SHIP} guest@${DOMAIN} --new`, 2), /ssh can't act as root/);
  });

  await step('root founds the world behind Caddy, and only root reads its secrets', async () => {
    const said = await atStudio(server, 'bluemarble world ship --new');
    assert.match(said, /Installing.* caddy/);
    assert.doesNotMatch(said, /Ctrl-C/);
    assert.deepEqual(await play(server), [1, '1']);
    await signIn(server, 'mara');
    assert.equal(await server.read('stat -c %U:%a /etc/farm.env /var/lib/farm'), 'root:600\nfarm:700');
    assert.match(await server.read('runuser -u admin -- farm status'), /BACKUP +encrypted/);
  });

  await step('a sudo user ships new rules and a new page without a restart', async () => {
    const pid = await pidOf(server, 'farm');
    await change(server, 10);
    await atStudio(server, AS_ADMIN);
    assert.deepEqual([await play(server), await pidOf(server, 'farm')], [[11, '10'], pid]);
  });

  await step('a failed restart leaves the former rules, page, unit and secrets', async () => {
    const before = await server.read(INSTALLED);
    await change(server, 100);
    await atStudio(server, "sed -i 's/ --service / --mistyped&/' deploy/farm.service");
    const said = await atStudio(server, `${WITH_SECRET} --restart`, 1);
    assert.match(said, /--mistyped[^]*the former one runs again/);
    assert.deepEqual([await play(server), await server.read(INSTALLED)], [[21, '10'], before]);
  });

  await step('the corrected release restarts the world with its new secret, and the others are removed', async () => {
    await atStudio(server, "sed -i 's/ --mistyped//' deploy/farm.service");
    await atStudio(server, `${WITH_SECRET} --restart`);
    assert.deepEqual(await play(server), [121, '100']);
    assert.equal(
      await server.read(`grep -z ^MOTTO= /proc/${await pidOf(server, 'farm')}/environ`),
      `MOTTO=${SECRET}\0`,
    );
    assert.equal(await server.read('ls /srv/farm.releases | wc -l'), '1');
  });

  await step('the game comes back by itself after a crash of the server, and of Caddy', async () => {
    await server.crash();
    await server.boot();
    assert.deepEqual(await play(server), [221, '100']);
    await server.read('systemctl kill --signal=SIGKILL caddy');
    assert.deepEqual(await play(server), [321, '100']);
  });

  await step('the service restores a lost data folder by itself', async () => {
    await awaitBackup(server);
    await server.read('systemctl stop farm; rm -r /var/lib/farm; systemctl start farm');
    assert.deepEqual(await play(server), [421, '100']);
  });

  await step("a new server that the domain doesn't point at restores nothing", async () => {
    await awaitBackup(server);
    await server.crash();
    server = await studio.rent('admin');
    await atStudio(server, `bluemarble world deploy server nginx ${plan} --force`);
    const said = await atStudio(server, `${SHIP} admin@${OTHER_ADDRESS}`, 2);
    assert.match(said, /Installing.* nginx[^]*doesn't point at this server/);
    assert.equal(await server.read('find /etc /var/lib -maxdepth 1 -name farm -o -name farm.env'), '');
  });

  await step('a sudo user replaces the lost server by one with nginx and certbot', async () => {
    assert.match(await atStudio(server, AS_ADMIN), /Restoring/);
    assert.deepEqual(await play(server), [521, '100']);
    await signIn(server, 'ole');
    assert.match(await server.read('nginx -T'), /worker_connections 32768;/);
    await awaitBackup(server);
  });

  await step("a world without a backup gets one only with the studio's key", async () => {
    const key = await server.read('grep ^BLUEMARBLE_BACKUP_KEY= /etc/farm.env');
    await server.read("farm backup --stop; sed -i '/^BLUEMARBLE_BACKUP_KEY=/d; /^UP_OPTIONS=/d' /etc/farm.env");
    assert.match(await atStudio(server, `${AS_ADMIN} --restart`, 2), /no key for one.* add --new --restart/);
    await atStudio(server, `${AS_ADMIN} --new --restart`);
    assert.deepEqual(await play(server), [621, '100']);
    assert.equal(await server.read('grep ^BLUEMARBLE_BACKUP_KEY= /etc/farm.env'), key);
    await awaitBackup(server);
  });
});
