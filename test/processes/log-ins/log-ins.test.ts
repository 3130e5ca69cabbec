// Players log in by other services, in worlds whose file names the services: one of `bluemarble dev`, and at night one of many processes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { browserLogIn, connect, type Entrance } from '../../../src/client/index.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Ending } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { GAME, TestSteam } from '../../support/steam.ts';
import { waitUntil } from '../../support/wait-until.ts';

type By = Parameters<Entrance<unknown>['enter']>[0];

interface Studio {
  readonly folder: string;
  readonly file: string;
  readonly issuer: TestIssuer;
  /** The client's, which nodes have from their environment. */
  readonly secret: string;
  /** Writes the file once more, with a further service. */
  save(more?: string): void;
}

async function studio(t: Ending): Promise<Studio> {
  const [folder, issuer, secret] = [studioFolder(t), await TestIssuer.open(t), randomUUID()];
  process.env['BM_TEST_SECRET'] = secret;
  t.after(() => delete process.env['BM_TEST_SECRET']);
  issuer.secret = secret;
  const file = join(folder, 'world.ts');
  const save = (more = ''): void =>
    writeFileSync(
      file,
      `import { type LogIns, reject, steamLogIn, world } from 'bluemarble';
export const logIns = {
  google: { issuer: '${issuer.address}', client: '${CLIENT}', secret: process.env.BM_TEST_SECRET },
  steam: async ({ ticket }) => {
    if (ticket === 'broken') throw new Error('https://store.example/?key=' + process.env.BM_TEST_SECRET);
    return ticket === 'right' ? '76561198000000001' : reject('ticket-refused');
  },
  ${more}
} satisfies LogIns;
export default world({});
`,
    );
  save();
  return { folder, file, issuer, secret, save };
}

/** The number of the player. A slow machine may not answer the first time. */
function enter(gateway: string, by: By): Promise<number> {
  return waitUntil('the player is in the world', async () => {
    const outcome = await connect(gateway).enter(by).outcome();
    assert.notEqual(outcome.kind, 'rejected', JSON.stringify(outcome));
    if (outcome.kind !== 'done') return undefined;
    outcome.value.session.close();
    return outcome.value.session.player;
  });
}

/** By a token, a ticket and a browser; and what is refused. */
async function playersComeAndGo(gateway: string, issuer: TestIssuer): Promise<void> {
  const ada = await enter(gateway, { google: await issuer.token() });
  assert.equal(await enter(gateway, { google: await issuer.token() }), ada);
  const game = connect(gateway);
  await assert.rejects(game.enter({ google: await issuer.forged('its-key') }), { reason: 'ticket-refused' });
  await assert.rejects(game.enter({ apple: await issuer.token() }), { reason: 'unknown-service' });
  assert.notEqual(await enter(gateway, { steam: 'right' }), ada);

  const { address, nonce } = await browserLogIn(gateway, 'google', 'http://127.0.0.1:1/');
  const follow = async (page: string): Promise<string> =>
    (await fetch(page, { redirect: 'manual' })).headers.get('location') ?? '';
  const ticket = new URL(await follow(await follow(await follow(address)))).searchParams.get('ticket') ?? '';
  assert.equal(await enter(gateway, { google: { ticket, nonce } }), ada);
  await assert.rejects(
    game.enter({ steam: 'broken' }),
    /enter did not happen: steam can't be asked now\. Try again later/,
  );
}

test('players log in by the services that the world file names, also by one that was saved a moment ago', async (t) => {
  const { folder, issuer, save } = await studio(t);
  const basePort = await freeBasePort();
  const gateway = `http://127.0.0.1:${basePort + 6}`;
  const child = spawn(process.execPath, [...PROGRAM, 'dev', '--json', '--port', String(basePort)], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  let news = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => (news += part));
  await waitUntil('the world is ready', () => news.includes('"ready"'));
  await playersComeAndGo(gateway, issuer);
  // The author reads where the function threw.
  assert.match(news, /"call":"logIns\.steam"/);
  const steam = await TestSteam.open(t);
  save(
    `epic: ({ ticket }) => 'epic-' + ticket, valve: steamLogIn(${JSON.stringify({ ...GAME, address: steam.address })}),`,
  );
  await waitUntil('the saved file is in force', () => news.includes('"saved"'));
  await enter(gateway, { epic: 'carl' });
  await enter(gateway, { valve: steam.ticket('76561198000000002') });
  child.kill('SIGINT');
  assert.deepEqual(await once(child, 'exit'), [0, null]);
});

test('a published file adds a service, and no secret is anywhere in the world', { skip: untilNight }, async (t) => {
  const { file, issuer, save, secret } = await studio(t);
  const { world, basePort } = await upSixNodes(t, '--world', file);
  await until(world, allUp);
  const gateway = `http://127.0.0.1:${basePort + 4}`;
  await playersComeAndGo(gateway, issuer);
  await until(world, (view) => /log-ins by steam: its function threw Error at/.test(JSON.stringify(view)));

  // Players tell support the ID that they know.
  const who = spawn(process.execPath, [...PROGRAM, 'player', 'who', '76561198000000001', '--data', world.folder], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  assert.match(await text(who.stdout), /^player 2 [^]*log-ins +steam/);

  save("epic: ({ ticket }) => 'epic-' + ticket,");
  const published = spawn(process.execPath, [...PROGRAM, 'publish', file, '--data', world.folder], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  assert.deepEqual(await once(published, 'exit'), [0, null]);
  await enter(gateway, { epic: 'carl' });

  const files = readdirSync(world.folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  assert.ok(files.some(({ name }) => name === 'log.jsonl'));
  for (const { parentPath, name } of files)
    assert.equal(readFileSync(join(parentPath, name)).includes(secret), false, name);
  const status = await (await fetch(`${gateway}/v1/status`)).text();
  assert.equal(status.includes(secret), false);
});
