// A server of somebody else's, started for a while: found on this machine, kept in a folder, ended with us.
//
// `postgres.ts` and its sisters start one with it, for `bluemarble world engines up` and for tests. It sits in a
// process group of its own. A shell stands guard: when this process dies in whatever way, the server is told to end.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import {
  accessSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { takenPort } from '../node/http/listen.ts';
import { StartError } from '../node/start-error.ts';
import type { LostServer, StartedEngine } from './engine.ts';
import { reservePorts } from './reserve-ports.ts';

/** A machine that is busy with all else lets a server wait. */
const START_MS_MAX = 120_000;
const POLL_MS = 50;
/** Then it is ended at once. */
const END_MS_MAX = 20_000;
const TAIL_LINES = 5;
const PORTS_FILE = 'ports.json';
/** "$@" is the server; standard input has signals for it, and closes when whoever started this is gone. */
const GUARD = `end=$1; shift; exec 3<&0; "$@" </dev/null 4>&- & server=$!
(while read -r signal <&3; do kill -s "$signal" $server; echo done >&4; done; kill -s "$end" $server; kill -s CONT $server) 2>/dev/null &
wait $server`;

export interface ServerStart {
  /** For sentences. */
  readonly name: string;
  readonly file: string;
  readonly args: readonly string[];
  /** Where it runs, with what it says in `server.log`. */
  readonly folder: string;
  /** Another name for that file, where several servers share the folder. */
  readonly logName?: string;
  /** For those that refuse to run as root. */
  readonly user?: User | undefined;
  /** How it is asked to end in order. */
  readonly endBy?: 'TERM' | 'INT';
  /** Asked again and again until it answers true. */
  readonly isReady: () => Promise<boolean>;
}

export interface Server {
  /** Resolves with its last words when it has ended, however that came. */
  readonly ended: Promise<string>;
  /** Ends it in order, or at once after a while. */
  stop(): Promise<void>;
  /** Ends it at once, as a crash would. */
  kill(): Promise<void>;
  /** To the server itself, not to processes that it has for each connection; resolves when it has it. */
  signal(signal: 'STOP' | 'CONT'): Promise<void>;
}

export interface User {
  readonly uid: number;
  readonly gid: number;
}

/** Where a program lies; `undefined` where it is not installed. */
export function findProgram(name: string, folders: readonly string[] = []): string | undefined {
  const places = [...folders, ...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/usr/local/sbin'];
  return places.map((place) => join(place, name)).find(isExecutable);
}

/** Who runs a server that root must not run: the first of these that the machine has. */
export function userFor(names: readonly string[]): User | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const users = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((line) => line.split(':'));
  const found = names.flatMap((name) => users.filter(([known]) => known === name))[0];
  return found === undefined ? undefined : { uid: Number(found[2]), gid: Number(found[3]) };
}

/** Makes a folder, the user's where one is given. Throws `StartError` where he can't get there. */
export function makeServerFolder(folder: string, user?: User): void {
  mkdirSync(folder, { recursive: true });
  if (user === undefined) return;
  chownSync(folder, user.uid, user.gid);
  if (spawnSync('ls', [folder], user).status === 0) return;
  throw new StartError(
    `Root may not run this server, and its own user may not enter ${folder}: choose another folder.`,
  );
}

/**
 * Reserves unused ports below those that the system hands out by itself. With `above`, each also gets the port that
 * much higher.
 */
export async function freePorts(count: number, above: number = 0): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = 10_000 + Math.floor(Math.random() * (20_000 - above));
    const needed = portsFrom(port, above);
    // The probe listens for a moment, so it must not touch a port that another server is about to take.
    if ((await reservePorts(needed)) && (await takenPort('127.0.0.1', needed)) === undefined) ports.push(port);
  }
  return ports;
}

function portsFrom(port: number, above: number): readonly number[] {
  return above === 0 ? [port] : [port, port + above];
}

/**
 * Ports for what lives in a folder, the same at each start: whoever uses it remembers them. Throws `StartError` where another
 * program has one by now.
 */
export async function keptPorts(folder: string, count: number, above: number = 0): Promise<readonly number[]> {
  const file = join(folder, PORTS_FILE);
  const kept: readonly number[] = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  if (kept.length !== count) {
    const ports = await freePorts(count, above);
    writeFileSync(file, JSON.stringify(ports));
    return ports;
  }
  // Servers of a start that was killed end by themselves.
  const untilMs = Date.now() + END_MS_MAX;
  for (;;) {
    const taken = await takenPort(
      '127.0.0.1',
      kept.flatMap((port) => portsFrom(port, above)),
    );
    if (taken === undefined) return kept;
    if (Date.now() > untilMs) {
      throw new StartError(
        `Port ${taken}, where the server in ${folder} was before, is taken: end the program that has it, or choose another folder with --data.`,
      );
    }
    await sleep(POLL_MS);
  }
}

/** Runs something to its end. Throws `StartError` with its last words where it fails. */
export function runOnce({ name, file, args, folder, user }: Omit<ServerStart, 'isReady'>): void {
  const { status, stderr, stdout } = spawnSync(file, args, { cwd: folder, ...user, encoding: 'utf8' });
  if (status !== 0) throw new StartError(`${name} can't be set up: ${tailOf(`${stdout}\n${stderr}`)}`);
}

/** Resolves when it answers. Throws `StartError` with its last words where it does not. */
export async function startServer(start: ServerStart): Promise<Server> {
  const { name, file, args, folder, user, endBy = 'TERM', isReady } = start;
  const log = join(folder, start.logName ?? 'server.log');
  const output = openSync(log, 'a');
  const child = spawn('sh', ['-c', GUARD, 'sh', endBy, file, ...args], {
    cwd: folder,
    ...user,
    stdio: ['pipe', output, output, 'ignore', 'pipe'],
    detached: true,
  });
  closeSync(output);
  const ended = new Promise<string>((resolve) => {
    // Its folder may be gone with it.
    const notify = (): void => resolve(existsSync(log) ? tailOf(readFileSync(log, 'utf8')) : '');
    child.once('exit', notify).once('error', notify);
  });
  const server = serverOf(child, ended);
  const untilMs = Date.now() + START_MS_MAX;
  try {
    while (!(await isReady())) {
      const isOver = child.exitCode !== null || child.signalCode !== null || child.pid === undefined;
      if (isOver || Date.now() > untilMs) {
        throw new StartError(`${name} did not start: ${tailOf(readFileSync(log, 'utf8'))}`);
      }
      await sleep(POLL_MS);
    }
    return server;
  } catch (cause) {
    // Also where the driver that would ask it is not installed.
    await server.kill();
    throw cause;
  }
}

/** Starts all servers of an engine, side by side. */
export async function startedEngine(
  addresses: Pick<StartedEngine, 'address' | 'secured'>,
  runs: readonly (() => Promise<Server>)[],
): Promise<StartedEngine> {
  const running = new Map<number, Server>();
  let reportLost: LostServer = () => {};
  /** Without it among those that run: what ends from then on is meant to. */
  const taken = (place: number): Server | undefined => {
    const server = running.get(place);
    running.delete(place);
    return server;
  };
  const begin = async (run: () => Promise<Server>, place: number): Promise<void> => {
    if (running.has(place)) return;
    const server = await run();
    running.set(place, server);
    void server.ended.then((lastWords) => {
      if (running.get(place) !== server) return;
      running.delete(place);
      reportLost({ lastWords, left: running.size });
    });
  };
  const start = async (): Promise<void> => {
    const started = await Promise.allSettled(runs.map(begin));
    const failed = started.find((each) => each.status === 'rejected');
    if (failed === undefined) return;
    await stop();
    throw failed.reason;
  };
  const resume = async (): Promise<void> => {
    await Promise.all(Array.from(running.values(), (server) => server.signal('CONT')));
  };
  const stop = async (): Promise<void> => {
    await Promise.all(Array.from(running.keys(), (place) => taken(place)?.stop()));
  };
  await start();
  return {
    ...addresses,
    stop,
    restart: start,
    resume,
    onLost: (notify) => void (reportLost = notify),
    async pause(only) {
      const wanted = [...running].filter(([place]) => only === undefined || place === only);
      await Promise.all(wanted.map(([, server]) => server.signal('STOP')));
    },
    async crash(only) {
      const places = [...running.keys()].filter((place) => only === undefined || place === only);
      await Promise.all(places.map((place) => taken(place)?.kill()));
    },
  };
}

function serverOf(child: ChildProcess, ended: Promise<string>): Server {
  const killGroup = (): void => {
    // The group may be gone already.
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, 'SIGKILL');
  };
  return {
    ended,
    async signal(signal) {
      const sent = new Promise((resolve) => child.stdio[4]?.once('data', resolve));
      child.stdin?.write(`${signal}\n`);
      await Promise.race([sent, ended]);
    },
    async stop() {
      child.stdin?.end();
      const timer = setTimeout(killGroup, END_MS_MAX);
      await ended;
      clearTimeout(timer);
    },
    async kill() {
      killGroup();
      await ended;
    },
  };
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function tailOf(text: string): string {
  return text.trim().split('\n').slice(-TAIL_LINES).join('; ');
}
