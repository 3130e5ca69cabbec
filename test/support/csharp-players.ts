// Runs the C# programs of `clients/csharp/tests/world`, and acts as their operator. Tests and benchmarks use it.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { type WebSocket, WebSocketServer } from 'ws';
import { issue } from '../../src/adapters/pki/authority.ts';
import { toBase64Url } from '../../src/base/base64url.ts';
import { ByteWriter } from '../../src/base/bytes.ts';
import { writeAvatar, writeTickHead } from '../../src/wire/space/motion.ts';
import { MAP_PUSH, type MapNews } from '../../src/wire/space/map-calls.ts';
import { formatOutcome, formatPush, parsePlayerFrame } from '../../src/wire/clients/player.ts';
import { encodeThings } from '../../src/wire/space/things.ts';
import { authority } from './certificates.ts';
import { type CSharpRuntime, isForDotnet, MONO, startCSharp } from './csharp-runtimes.ts';
import { CSHARP, librarySources } from './mono.ts';
import type { Ending } from './players.ts';
import { PROGRAM } from './program.ts';
import { allUp, order, until, type Up } from './real-world.ts';
import { PATIENCE_MS } from './wait-until.ts';

export interface Played {
  /** By their sentences: why each test failed, or `undefined`. */
  readonly tests: ReadonlyMap<string, string | undefined>;
  readonly figures: Readonly<Record<string, number>>;
}
export type Operator = (words: readonly string[]) => Promise<unknown>;

export function compilePlayers(t: Ending, runtime: CSharpRuntime = MONO): Promise<string> {
  return runtime.compile(t, [...librarySources(), ...globSync(join(CSHARP, 'tests/world/*.cs'))]);
}

/** Runs one suite of `Program.cs`. Options for Mono may stand before the program. */
export async function play(
  t: Ending,
  [program = '', ...words]: readonly string[],
  operator: Operator = async () => {},
): Promise<Played> {
  const child = startCSharp(t, program, ...words);
  const [errors, ended] = [text(child.stderr), once(child, 'close')];
  const tests = new Map<string, string | undefined>();
  let figures = {};
  for await (const line of createInterface({ input: child.stdout })) {
    const [, verb, said = '', why] = /^(\S+) ([^\t]*)(?:\t(.*))?$/.exec(line) ?? [];
    if (verb === 'do') await operator(said.split(' ')).then(() => child.stdin.write('\n'));
    else if (verb === 'end') setTimeout(() => child.kill('SIGKILL'), PATIENCE_MS).unref();
    else if (verb === 'figures') figures = JSON.parse(said) as Played['figures'];
    else tests.set(said, verb === 'ok' ? undefined : why === undefined ? line : String(JSON.parse(why)));
  }
  await ended;
  assert.ok(
    tests.size > 0 && (await errors) === '' && child.signalCode === null,
    `the C# program crashed or didn't end: ${await errors}`,
  );
  return { tests, figures };
}

/** `kill NODES` returns when they are dead, `restart` when they are up again. Anything else is a command of `bluemarble`. */
export function operatorOf(world: Up): Operator {
  return async ([verb = '', ...words]) => {
    if (verb === 'kill') return order(world, { kind: 'kill', nodes: words });
    if (verb !== 'restart')
      return promisify(execFile)(process.execPath, [...PROGRAM, verb, ...words, '--data', world.folder]);
    const { nodes } = await until(world, (view) => !allUp(view));
    await order(world, {
      kind: 'restart',
      nodes: nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name),
    });
    return until(world, allUp);
  };
}

export interface Served {
  readonly url: string;
  readonly sockets: WebSocketServer;
}

/** A WebSocket server on loopback. With `isSecure` it has a certificate for play.example.org, which no system trusts. */
export async function serveSockets(t: Ending, isSecure: boolean): Promise<Served> {
  const issued = isSecure
    ? await issue(await authority(), { title: 'play.example.org', dnsName: 'play.example.org', days: 1 })
    : undefined;
  const server =
    issued === undefined ? createServer() : createSecureServer({ cert: issued.certificate, key: issued.key });
  const sockets = new WebSocketServer({
    server,
    // Common firewalls refuse a request without a User-Agent. The system's own WebSocket sends none.
    verifyClient: ({ req }, verified) =>
      req.url === '/echo' && req.headers['user-agent'] === undefined
        ? verified(false, 403)
        : verified(req.url?.split('?')[0] !== '/full', 503),
  });
  // Clients end without a word.
  sockets.on('connection', (socket) => socket.on('error', () => socket.terminate()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    for (const socket of sockets.clients) socket.terminate();
    server.close();
  });
  return { url: `${isSecure ? 'wss' : 'ws'}://127.0.0.1:${(server.address() as AddressInfo).port}`, sockets };
}

const IN_SIGHT = 50;
const TICKS_AT_ONCE = 50;
/** A corridor of ground that holds everybody in sight. Its sides are walls to slide along. */
const MAP: MapNews = {
  id: 1,
  name: 'corridor',
  isInstance: false,
  hash: 'h',
  width: 4,
  height: 2_048,
  origin: { lat: 180_000, lon: 0 },
  unitsPerTile: 90,
  metresPerTile: 1,
  doors: [{ of: 'wilds.beasts', column: 'isClosed' }],
  speed: 8,
  place: { lat: 0, lon: 0 },
};

/** Runs `Garbage.cs`. A stand-in sends the real encoders' frames, since a real gateway needs a quarter of an hour for so many ticks. */
export async function garbageOf(
  t: Ending,
  program: string,
  how: 'own' | 'tls' | 'system' | 'littering' | 'map',
): Promise<Played['figures']> {
  const gateway = await serveSockets(t, how === 'tls');
  sendTicks(gateway);
  const options = isForDotnet(program) ? [] : ['--gc-params=nursery-size=64k'];
  const { tests, figures } = await play(t, [...options, program, 'garbage', gateway.url, how]);
  assert.deepEqual([...tests.values()], [undefined]);
  return figures;
}

function sendTicks({ sockets }: Served): void {
  const values: Readonly<Record<string, unknown>> = {
    'account.logIn': { player: 1, session: 1, expiresAtMs: 1, token: 'token', region: 'eu' },
    'position.enter': { region: 'eu', tickMs: 100, sightMetres: 200 },
    'position.appear': { region: 'eu', tickMs: 100, sightMetres: 200 },
    'position.tiles': { tiles: toBase64Url(new Uint8Array(MAP.width * MAP.height * 0.25)), next: null },
  };
  sockets.on('connection', (socket) => {
    socket.on('message', (data, isBinary) => {
      if (isBinary) return;
      const { id, call } = parsePlayerFrame(String(data));
      if (call === 'position.appear') socket.send(formatPush(MAP_PUSH, JSON.stringify(MAP)));
      socket.send(formatOutcome(id, { kind: 'done', value: values[call] ?? null }));
      if (call === 'position.enter' || call === 'position.appear') tickOn(socket, 0);
    });
  });
}

function tickOn(socket: WebSocket, from: number): void {
  if (socket.readyState !== socket.OPEN) return;
  for (let tick = from; tick < from + TICKS_AT_ONCE; tick++) {
    const writer = new ByteWriter();
    writeTickHead(writer, tick);
    for (let other = 0; other < IN_SIGHT; other++)
      writeAvatar(writer, { player: other + 2, lat: tick, lon: other, north: other * 3, east: 0, atMs: tick }, tick);
    socket.send(writer.finish());
    const put = Array.from({ length: IN_SIGHT }, (_, number) => {
      const place = { lat: tick, lon: number, way: { north: 90, east: 0, since: tick, until: tick + 5_000 } };
      return {
        number: number + 1,
        region: 'eu',
        thing: { of: 'wilds.beasts', key: String(number), place, row: '{"kind":"wolf"}' },
        isMoved: tick > 0,
      };
    });
    for (const frame of encodeThings({ isAll: tick === 0, put, gone: [] }, tick)) socket.send(frame);
  }
  socket.ping('', false, () => setTimeout(() => tickOn(socket, from + TICKS_AT_ONCE), 5));
}
