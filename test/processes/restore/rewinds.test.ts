// Real worlds that go back: nothing from before may name a player who comes afterwards.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import type { WorldView } from '../../../src/host/status/view.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, urlOf, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, order, until, up, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

async function bluemarble({ folder }: Up, ...words: string[]): Promise<{ code: number | null; said: string }> {
  const child = spawn(process.execPath, [...PROGRAM, ...words, '--data', folder], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode, said: out + err };
}

async function succeeds(world: Up, ...words: string[]): Promise<string> {
  const { code, said } = await bluemarble(world, ...words);
  assert.equal(code, 0, said);
  return said;
}

interface Entered {
  readonly player: number;
  readonly token: string;
}

/** Makes one call on a new link, as a game without our client would. */
async function called(port: number, frame: object): Promise<{ kind: string; reason?: string; value: Entered }> {
  const socket = new WebSocket(urlOf(port));
  await once(socket, 'open');
  socket.send(JSON.stringify({ id: 1, ...frame }));
  const [{ data }] = await once(socket, 'message');
  socket.close();
  return JSON.parse(data).outcome;
}

async function registered(port: number, name: string): Promise<Entered> {
  const frame = { call: 'account.register', args: { name, password: 'long enough' }, commandId: name.padEnd(16, '.') };
  for (;;) {
    const { kind, value } = await called(port, frame);
    assert.notEqual(kind, 'rejected');
    if (kind === 'done') return value;
  }
}

async function resumes(port: number, { token }: Entered): Promise<boolean> {
  return (await called(port, { call: 'account.resume', args: { token } })).kind === 'done';
}

/** The backup has the keys of `shop` and of `mara`, who has left since. */
async function keepsKeys(world: Up): Promise<void> {
  const paused = ({ troubles }: WorldView) => troubles.filter(({ about }) => about === 'keys');
  const view = await until(world, (each) => paused(each).length === 2);
  assert.match(JSON.stringify(paused(view)), /paused 1 key.*keys keep NAME.*staff keep NAME/);
  assert.match(await succeeds(world, 'access', 'staff'), /mara .* paused/);
  await succeeds(world, 'access', 'staff', 'remove', 'mara');
  assert.match((await bluemarble(world, 'access', 'staff', 'keep', 'mara')).said, /has no key that can go on/);
  for (let round = 0; round < 2; round++) await succeeds(world, 'access', 'keys', 'keep', 'shop');
  assert.match(await succeeds(world, 'access', 'keys'), /shop .* until/);
  await until(world, (each) => paused(each).length === 0);
}

test('after two restores of one backup, nothing from before names a newcomer', { skip: untilNight }, async (t) => {
  const { world: first, basePort } = await upSixNodes(t, '--engine', 'archive=sqlite:../archive.db');
  const port = basePort + 5;
  await until(first, allUp);
  const known = [await registered(port, 'ada')];
  const backup = `${first.folder}-backup`;
  await succeeds(first, 'access', 'keys', 'add', 'shop', '--may', 'holdings.give');
  await succeeds(first, 'access', 'staff', 'add', 'mara', '--role', 'lead');
  await succeeds(first, 'backup', backup);
  await succeeds(first, 'access', 'staff', 'remove', 'mara');
  known.push(await registered(port, 'ben'));
  await succeeds(first, 'world', 'archive');
  let world = first;
  for (const name of ['cat', 'dan']) {
    await end(world, 'SIGINT');
    world = up(t, `${first.folder}-${name}`, '--replace', '--backup', backup);
    await until(world, allUp);
    const newcomer = await registered(port, name);
    for (const before of known) {
      assert.ok(newcomer.player > before.player);
      assert.equal(await resumes(port, before), before === known[0], 'only the session in the backup goes on');
    }
    assert.ok(await resumes(port, newcomer));
    known.push(newcomer);
  }
  const isStale = ({ text: said }: { readonly text: string }): boolean => said.includes('that this world has lost');
  await until(world, ({ troubles }) => troubles.some(isStale));
  await succeeds(world, 'world', 'archive', '--rebuild');
  await until(world, ({ troubles }) => !troubles.some(isStale));
  assert.match(
    await succeeds(world, 'player', 'gift', '--to', 'all', '--gold', '1', '--why', 'sorry', '--text', 'Sorry'),
    /\b2 players/,
  );

  await keepsKeys(world);

  const eve = await registered(port, 'eve');
  await succeeds(world, 'access', 'end-sessions', '--why', 'a leak');
  await waitUntil('the token has ended', async () => !(await resumes(port, eve)));
  const fay = await registered(port, 'fay');
  assert.ok(await resumes(port, fay));
  assert.match((await bluemarble(world, 'access', 'replace-key')).said, /is running/);
  await end(world, 'SIGINT');
  await succeeds(world, 'access', 'replace-key');
  await until(up(t, world.folder), allUp);
  assert.equal(await resumes(port, fay), false);
});

/** On a busy machine, the survivor may miss the supervisor's look. Then no group shows a leader, and the command refuses. */
async function acceptsLoss(world: Up): Promise<void> {
  const promote = () => bluemarble(world, 'node', 'promote', 'auth', 'global-1', '--accept-loss');
  const { nodes } = await until(world, () => true);
  const pid = nodes.find(({ name }) => name === 'global-1')?.pid ?? assert.fail('global-1 runs');
  process.kill(pid, 'SIGSTOP');
  try {
    await until(world, ({ groups }) => groups.every(({ leader }) => leader === undefined));
    assert.match((await promote()).said, /Nothing needs to be lost yet: global-1/);
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  // The survivor may also lead for another moment. Only the topology says that the loss is accepted.
  await waitUntil('the loss is accepted', async () => {
    await promote();
    return (await until(world, () => true)).troubles.some(({ about }) => about === 'lost');
  });
}

test('a lone primary and a lone member go on, and the loss ends all tokens', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSixNodes(t);
  const port = basePort + 4;
  await until(world, allUp);
  const ada = await player(t, { name: 'ada', ports: [port] });
  // A slow start can begin an election, and that would never end with one copy.
  await until(world, ({ regions }) =>
    regions.every(({ isSought, copies }) => !isSought && copies.every((each) => each.isHealthy)),
  );
  await order(world, { kind: 'kill', nodes: ['east', 'spare'] });
  await until(world, ({ troubles }) => troubles.some(({ about }) => about === 'copies of west'));
  assert.match(
    await succeeds(world, 'node', 'promote', 'west', 'west', '--accept-loss'),
    /`bluemarble node replace east`/,
  );
  await succeeds(world, 'node', 'promote', 'east', 'west', '--accept-loss');
  await succeeds(world, 'node', 'replace', 'east');
  await until(world, ({ inHand, troubles }) => !inHand && troubles.every(({ about }) => about !== 'copies of west'));
  valueOf(await ada.call('chat.say', { channel: 'region', text: 'back' }, { region: 'west', ack: 'quorum' }));

  const ben = await registered(port, 'ben');
  await order(world, { kind: 'kill', nodes: ['global-2', 'global-3'] });
  await acceptsLoss(world);
  await until(world, ({ groups }) => groups.every(({ leader }) => leader === 'global-1'));
  assert.equal(await resumes(port, ben), false);
  const cat = await registered(port, 'cat');
  assert.ok(cat.player > ben.player + 1);
  assert.ok(await resumes(port, cat));
  valueOf(await ada.call('names.claim', { name: 'Ada' }));
});
