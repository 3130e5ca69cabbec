// `bluemarble replay LOG:ENTRY` on the folder of a world in which calls have failed.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { FAILED_CALLS_MAX, openFailedCalls } from '../../../src/adapters/node/files/failed-calls.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { connect } from '../../../src/client/index.ts';
import { Development, type News } from '../../../src/dev/development.ts';
import { answerLogFiles } from '../../../src/host/machines/log-files.ts';
import { findCall } from '../../../src/host/replay/call-sources.ts';
import { replayCall } from '../../../src/host/replay/replay-command.ts';
import { findWorld, type World } from '../../../src/host/core/world-folder.ts';
import { type CallName, parseCallName } from '../../../src/wire/status/call-place.ts';
import type faulty from '../../support/faulty-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { PROGRAM } from '../../support/program.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../support/faulty-world.ts', import.meta.url), 'utf8');
const FIXED = SOURCE.replace('count === 13', 'count === -1');
const GIFT = { giftCode: 'SESAME-1234', note: 'for mum' };
const project = studioFolder({ after });
const folder = join(project, 'data');
const news: News[] = [];

function saved(name: string, source: string): string {
  writeFileSync(join(project, name), source);
  return join(project, name);
}

function entryOf(call: string): string {
  return news.flatMap((each) => (each.kind === 'threw' && each.call === call ? [each.entry] : []))[0] ?? '';
}

async function inDev<Result>(source: string, play: (address: string) => Promise<Result>): Promise<Result> {
  const [file, basePort] = [saved('world.ts', source), await freeBasePort()];
  const notify = (each: News): void => void news.push(each);
  const dev = new Development({ file, basePort, folder, isAnew: false, version: 'test', notify, fail: assert.ifError });
  try {
    await dev.start();
    return await play(news.findLast((each) => each.kind === 'ready')?.address ?? '');
  } finally {
    await dev.stop();
  }
}

const bought = await inDev(SOURCE, async (address) => {
  const entrance = connect<typeof faulty>(address);
  const ann = await waitUntil('ann is in', () =>
    entrance.enter({ name: 'ann', password: 'long enough' }).catch(() => undefined),
  );
  using _session = { [Symbol.dispose]: () => ann.session.close() };
  const first = await ann.shop.buy({ count: 2, ...GIFT });
  await assert.rejects(async () => ann.shop.buy({ count: 13, ...GIFT }), { reason: 'faulty-call' });
  await assert.rejects(async () => ann.shop.price({ count: 13 }), { reason: 'faulty-call' });
  await ann.shop.buy({ count: 5, ...GIFT });
  await ann.likes.like({ count: 1 });
  await assert.rejects(async () => ann.likes.like({ count: 13 }), { reason: 'faulty-call' });
  await assert.rejects(async () => ann.field.help({ friend: ann.session.player, count: 13 }), {
    reason: 'faulty-call',
  });
  await ann.field.dig({ count: 13 });
  await ann.shop.order({ count: 13 });
  await waitUntil(
    'the event and the timer fail',
    () => entryOf('field.dug') !== '' && entryOf('shop.orders.dueAt') !== '',
  );
  return first;
});
// The world has other code by now, and a replay must still use that of the call.
await inDev(FIXED.replace("console.log('deliver', count);", ''), async () => {});

async function replayed(entry: string, file?: string): Promise<string> {
  let text = '';
  const terminal = { print: (more: string) => void (text += more) } as Terminal;
  const code = await replayCall(parseCallName(entry) as CallName, { folder, isJson: false, file }, terminal);
  return `${text}exit ${code}`;
}

function filesOf(root: string): readonly string[] {
  const names = readdirSync(root, { recursive: true, encoding: 'utf8' });
  return names.map((name) => `${name} ${statSync(join(root, name)).mtimeMs}`);
}

test('dev prints each line once, and none again after a restart', () => {
  const printed = news.flatMap((each) => (each.kind === 'printed' ? [each.text] : []));
  assert.equal(
    printed.toSorted().join().replaceAll(' <hidden>', ''),
    'buy 13,buy 2,buy 5,deliver 13,dig 13,help 13,like 1,like 13,pay 13,price 13',
  );
});

test('every kind of failed call throws again with its output and its stack, and no file changes', async () => {
  const before = filesOf(folder);
  for (const call of ['shop.buy', 'shop.price', 'likes.like', 'field.help', 'field.dug', 'shop.orders.dueAt']) {
    const text = await replayed(entryOf(call));
    assert.match(
      text,
      new RegExp(`\n${call} for player 1 with .*count: 13.*\n  printed: \\w+ 13.*\n  threw Error: unlucky`),
    );
    assert.match(text, /at check .*world\.ts:5:\d+[^]*No rows or goods change\.\nexit 1$/);
    assert.doesNotMatch(text, /SESAME|[0-9a-f]{64}/);
  }
  assert.deepEqual(filesOf(folder), before);
});

test('a call that succeeded gives the same answer, with its rows and goods', async () => {
  assert.ok(bought.kind === 'done');
  const text = await replayed(`economy:${bought.order}`);
  assert.ok(text.includes(`Answer to shop.buy: done: { count: 2, luck: ${bought.value.luck} }`), text);
  assert.match(text, /shop\.sales: new { player: 1, count: 2 }\n {2}2 gold leaves player 1\nexit 0$/);
});

test('corrected code gets the state before the call, also with a new column and a new argument', async () => {
  const file = saved('fixed.ts', FIXED);
  const same = await replayed(entryOf('shop.buy'), file);
  assert.match(same, /{ player: 1, count: 2 } becomes { player: 1, count: 15 }\n {2}13 gold leaves player 1\nexit 0$/);
  assert.match(await replayed(entryOf('shop.price'), file), /Answer to shop\.price: done: 15\n/);
  assert.match(await replayed(entryOf('likes.like'), file), /likes\.given: .*count: 1 } becomes .*count: 14 }/);
  assert.match(await replayed(entryOf('shop.orders.dueAt'), file), /shop\.orders: deleted/);
  const wider = FIXED.replace('sales: table({', '$& stars: t.int.default(3),').replace(
    /count: t.int,\s+giftCode/,
    'tip: t.int.default(0), $&',
  );
  const changed = await replayed(entryOf('shop.buy'), saved('wider.ts', wider));
  assert.match(changed, /with { tip: 0, count: 13[^]*becomes { .*stars: 3/);
  assert.equal(/done: .*/.exec(changed)?.[0], /done: .*/.exec(same)?.[0]);
});

test('a wrong log, entry or call is refused with the reason', async () => {
  await assert.rejects(replayed('ecomony:5'), /no log "ecomony"\. It has .*economy/);
  await assert.rejects(replayed('economy:0'), /no entry 0/);
  await assert.rejects(replayed('economy/1'), /runs no rule/);
  await assert.rejects(replayed('economy:99999'), /The newest one ends at \d+/);
  await assert.rejects(replayed('economy:5+00000000'), /No reachable node has the call/);
});

test('a machine without a copy fetches the same call and state from another one', async (t) => {
  const world = findWorld(folder) as World;
  const empty = { ...world, folder: studioFolder(t), here: [] };
  for (const call of ['shop.price', 'field.help', 'likes.like']) {
    const name = parseCallName(entryOf(call)) as CallName;
    const far = await findCall(name, { world: empty, ask: async (question) => answerLogFiles(folder, question) });
    const near = await findCall(name, { world, ask: () => assert.fail('all is here') });
    assert.deepEqual(far, { ...near, source: 'another machine' });
  }
  assert.deepEqual(readdirSync(empty.folder), ['node_modules', 'package.json']);
});

test('a node keeps a bounded number of failed calls, for a day', (t) => {
  const node = studioFolder(t);
  const [keep, kept] = [openFailedCalls(node, assert.ifError), join(node, 'failed-calls')];
  const unlogged = { kind: 'query', request: new Uint8Array(), timeMs: 0, code: '' } as const;
  keep({ log: 'economy', index: 1, unlogged });
  const [first = ''] = readdirSync(kept);
  for (let copy = 0; copy < FAILED_CALLS_MAX; copy++) cpSync(join(kept, first), join(kept, `${copy}`));
  keep({ log: 'economy', index: 2, unlogged });
  assert.equal(readdirSync(kept).length, FAILED_CALLS_MAX);
  for (const name of readdirSync(kept)) utimesSync(join(kept, name), 0, 0);
  openFailedCalls(node, assert.ifError);
  assert.deepEqual(readdirSync(kept), []);
});

interface DebuggerMessage {
  readonly id?: number;
  readonly method?: string;
  readonly result?: { readonly result?: { readonly value: unknown } };
  readonly params?: {
    readonly scriptId?: string;
    readonly sourceMapURL?: string;
    readonly callFrames?: {
      callFrameId: string;
      location: { scriptId: string; lineNumber: number; columnNumber: number };
    }[];
  };
}

test("a debugger on loopback stops once, in the rule's first line, and sees the written source", async (t) => {
  const words = ['replay', entryOf('shop.buy'), '--data', folder, '--inspect', '--port', `${await freeBasePort()}`];
  const child = spawn(process.execPath, [...PROGRAM, ...words], { stdio: ['ignore', 'ignore', 'pipe'] });
  t.after(() => child.kill('SIGKILL'));
  const [exit, heard] = [once(child, 'exit'), new Array<DebuggerMessage>()];
  let notes = '';
  child.stderr.on('data', (more) => (notes += more));
  const url = await waitUntil('it waits', () => {
    assert.equal(child.exitCode, null, notes);
    return /(ws:\/\/127\.0\.0\.1:\S+)[^]*Waiting/.exec(notes)?.[1];
  });
  const socket = new WebSocket(url);
  socket.addEventListener('message', ({ data }) => heard.push(JSON.parse(data)));
  await once(socket, 'open');
  const send = (id: number, method: string, params = {}): void => socket.send(JSON.stringify({ id, method, params }));
  send(1, 'Debugger.enable');
  send(2, 'Runtime.runIfWaitingForDebugger');
  const paused = () => heard.find(({ method }) => method === 'Debugger.paused')?.params?.callFrames?.[0];
  const { callFrameId, location } = await waitUntil('it stops', paused);
  const script = heard.find(({ params }) => params?.scriptId === location.scriptId)?.params;
  const map = new SourceMap(JSON.parse(atob(script?.sourceMapURL?.split(',')[1] ?? '')));
  assert.deepEqual(map.payload.sourcesContent, [SOURCE]);
  const lines = SOURCE.split('\n');
  const originalLine = lines.findIndex((line) => line.endsWith('args) => {'));
  const start = { originalLine, originalColumn: lines[originalLine]?.lastIndexOf('{') };
  assert.partialDeepStrictEqual(map.findEntry(location.lineNumber, location.columnNumber), start);
  send(3, 'Debugger.evaluateOnCallFrame', { callFrameId, expression: '[args.count, sales.get(player).count].join()' });
  assert.equal((await waitUntil('it answers', () => heard.find(({ id }) => id === 3))).result?.result?.value, '13,2');
  send(4, 'Debugger.resume');
  assert.deepEqual(await exit, [1, null]);
});
