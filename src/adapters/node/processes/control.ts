// Carries an operator's requests to a running world, over a Unix domain socket in the world's folder.
//
// `host/up` serves it, and the CLI's commands call it. Each connection carries one line of JSON each way. Only the
// folder's owner can connect (mode 0600). An answer also proves that the process is alive, which a pid file can't. So
// `host/bots/players` uses such a socket as a lock on its players.
import { createHash } from 'node:crypto';
import { existsSync, realpathSync, rmSync } from 'node:fs';
import { createConnection, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { publishJson, readJson, removeFile } from '../files/process-files.ts';
import { trackConnections } from '../open-connections.ts';
import { StartError } from '../start-error.ts';

/** The supervisor's. */
const CONTROL = 'control';
/** The least that operating systems allow for the path of a socket is 104 bytes, with a final zero. */
const SOCKET_PATH_BYTES_MAX = 100;
const LINE_BYTES_MAX: number = 1024 * 1024;
/** An answer may list all files of a backup. */
const ANSWER_BYTES_MAX: number = 16 * 1024 * 1024;
const CONNECTIONS_MAX = 32;
/** Longer than any action takes: `restart` waits for a process to end. */
const ANSWER_MS_MAX = 15_000;

export interface ControlClaim {
  readonly folder: string;
  /** Which socket of the folder; the supervisor's when not said. */
  readonly name?: string;
  /** The sentence for whoever comes second. */
  readonly inUse: string;
}

export interface ControlServer {
  /** Stops listening and removes every trace from the folder. */
  close(): Promise<void>;
}

/**
 * Serves questions about the world in this folder; `answer` never rejects. Throws `StartError` when a
 * live process already does.
 */
export async function serveControl(
  { folder, name = CONTROL, inUse }: ControlClaim,
  answer: (question: unknown) => Promise<unknown>,
): Promise<ControlServer> {
  const path = socketPath(folder, name);
  const former = await connectTo(path);
  if (former !== undefined) {
    former.destroy();
    throw new StartError(inUse);
  }
  // Nobody answers there, so whoever made it is dead.
  rmSync(path, { force: true });
  const server = createServer((link) => serveOne(link, answer));
  const endConnections = trackConnections(server);
  server.maxConnections = CONNECTIONS_MAX;
  await listenPrivately(server, path);
  const close = async (): Promise<void> => {
    const closed = Promise.withResolvers<void>();
    server.close(() => closed.resolve());
    endConnections();
    removeFile(folder, pointerFile(name));
    await closed.promise;
  };
  try {
    publishJson(folder, pointerFile(name), { socket: path, pid: process.pid });
  } catch (cause) {
    // As long as it listens the process does not end.
    await close();
    throw cause;
  }
  return { close };
}

export type ControlAnswer =
  | { readonly kind: 'answered'; readonly answer: unknown }
  /** No supervisor is alive for this folder. */
  | { readonly kind: 'nobody' }
  /** A supervisor is there and did not answer in time, or not in our language. */
  | { readonly kind: 'silent' };

/** The process of the supervisor of the world in this folder; `undefined` when none is alive. */
export async function supervisorOf(folder: string): Promise<number | undefined> {
  const { socket, pid } = pointerIn(folder);
  const link = socket === undefined ? undefined : await connectTo(socket);
  link?.destroy();
  return link === undefined ? undefined : pid;
}

/** Asks the supervisor of the world in this folder. */
export async function askControl(
  folder: string,
  question: object,
  withinMs: number = Infinity,
): Promise<ControlAnswer> {
  const { socket } = pointerIn(folder);
  const link = socket === undefined ? undefined : await connectTo(socket);
  if (link === undefined) return { kind: 'nobody' };
  return new Promise((resolve) => {
    const settle = (answer: ControlAnswer): void => {
      resolve(answer);
      link.destroy();
    };
    link.setTimeout(Math.min(ANSWER_MS_MAX, withinMs), () => settle({ kind: 'silent' }));
    link.on('error', () => settle({ kind: 'silent' }));
    link.on('close', () => settle({ kind: 'silent' }));
    readLine(link, ANSWER_BYTES_MAX, (line) => {
      settle(line.kind === 'json' ? { kind: 'answered', answer: line.value } : { kind: 'silent' });
    });
    link.write(`${JSON.stringify(question)}\n`);
  });
}

/** Returns the supervisor's answer, or `undefined` if there is none. */
export async function answerOfSupervisor(folder: string, question: object): Promise<unknown> {
  const reply = await askControl(folder, question);
  return reply.kind === 'answered' ? reply.answer : undefined;
}

function serveOne(link: Socket, answer: (question: unknown) => Promise<unknown>): void {
  // A link that breaks has nobody left to tell.
  link.on('error', () => link.destroy());
  link.setTimeout(ANSWER_MS_MAX, () => link.destroy());
  readLine(link, LINE_BYTES_MAX, (line) => {
    if (line.kind !== 'json') {
      link.destroy();
      return;
    }
    void answer(line.value).then((value) => link.end(`${JSON.stringify(value)}\n`));
  });
}

type Line = { readonly kind: 'json'; readonly value: unknown } | { readonly kind: 'unreadable' };

function readLine(link: Socket, bytesMax: number, done: (line: Line) => void): void {
  let text = '';
  link.setEncoding('utf8');
  const read = (chunk: string): void => {
    text += chunk;
    const end = chunk.includes('\n') ? text.indexOf('\n') : -1;
    if (end < 0 && text.length <= bytesMax) return;
    link.off('data', read);
    done(end < 0 ? { kind: 'unreadable' } : parseLine(text.slice(0, end)));
  };
  link.on('data', read);
}

function parseLine(text: string): Line {
  try {
    return { kind: 'json', value: JSON.parse(text) };
  } catch (cause) {
    if (cause instanceof SyntaxError) return { kind: 'unreadable' };
    throw cause;
  }
}

/** A standing connection, or `undefined` when nobody listens there. */
function connectTo(path: string): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const link = createConnection(path);
    const failed = (): void => {
      link.destroy();
      resolve(undefined);
    };
    link.once('error', failed);
    link.once('connect', () => {
      link.off('error', failed);
      // Until the caller adds his own, a link that breaks must not end the process.
      link.on('error', () => link.destroy());
      resolve(link);
    });
  });
}

function listenPrivately(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => {
      const code = 'code' in cause ? String(cause.code) : cause.message;
      reject(
        new StartError(`The control socket ${path} can't be made (${code}): choose another folder with --data.`, {
          cause,
        }),
      );
    });
    // The socket is made within `listen`: at no moment may others connect to it.
    const before = process.umask(0o177);
    server.listen(path, resolve);
    process.umask(before);
  });
}

/** Where the socket is, for those who ask: its path may be too long for the folder itself. */
function pointerFile(name: string): string {
  return `${name}.json`;
}

function socketPath(folder: string, name: string): string {
  // Each spelling of a folder must lead to the same socket, or two worlds could claim it.
  const real = existsSync(folder) ? realpathSync.native(folder) : folder;
  const digest = createHash('sha256').update(`${real} ${name}`).digest('hex').slice(0, 16);
  if (process.platform === 'win32') return `\\\\.\\pipe\\bluemarble-${digest}`;
  const inside = join(real, `${name}.sock`);
  if (Buffer.byteLength(inside) <= SOCKET_PATH_BYTES_MAX) return inside;
  return join(tmpdir(), `bluemarble-${digest}.sock`);
}

interface Pointer {
  readonly socket?: string;
  readonly pid?: number;
}

function pointerIn(folder: string): Pointer {
  const file = readJson(folder, pointerFile(CONTROL));
  if (file.kind !== 'json' || typeof file.value !== 'object' || file.value === null) return {};
  const { socket, pid } = { socket: undefined, pid: undefined, ...file.value };
  const isSound = typeof socket === 'string' && typeof pid === 'number' && pid > 1;
  return isSound ? { socket, pid } : {};
}
