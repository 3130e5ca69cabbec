// Machines at the addresses 127.0.0.1, 127.0.0.2 and so on, which only Linux has by default.
//
// Each has a studio's project, in which a release is installed, and a data folder. They need no privileges, unlike
// those of `machines.ts`, but can't be cut off.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Client, connect, type OwnCalls } from '../../src/client/index.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import { freeBasePort } from './free-base-port.ts';
import type { Said } from './machines.ts';
import { type Ending, valueOf } from './players.ts';
import type { Up } from './real-world.ts';
import { smallTopology } from './small-topology.ts';
import { studioFolder } from './studio-folder.ts';
import { PATIENCE_MS, waitUntil } from './wait-until.ts';

export const whyNoLoopbackMachines: string | false =
  process.platform !== 'linux' && 'only Linux has several loopback addresses';

/** The folder of today's package. */
export const TODAY: string = join(import.meta.dirname, '../..');
/** The nodes of each machine. */
export const NODES: readonly string[] = ['global-1,west', 'global-2,east', 'global-3,spare'];

/** A computer with the studio's project: `world.ts`, `my.json` and an installed release. */
export class Computer {
  readonly project: string;
  readonly #t: Ending;
  #release = TODAY;
  #world: Up | undefined;

  constructor(t: Ending, files: Readonly<Record<string, string>>) {
    this.#t = t;
    this.project = studioFolder(t);
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.project, name), content);
  }

  /** The default data folder. */
  get data(): string {
    return join(this.project, '.bluemarble');
  }

  /** The supervisor that was started last. */
  get world(): Up {
    assert.ok(this.#world !== undefined, 'a world was started on this computer');
    return this.#world;
  }

  /** `release` is the folder of a built package. */
  install(release: string): void {
    const link = join(this.project, 'node_modules', 'bluemarble');
    rmSync(link);
    symlinkSync(release, link);
    this.#release = release;
  }

  /** Runs a command in the project's folder, to its end. */
  async run(...words: string[]): Promise<Said> {
    const { process: child, out, err } = this.#launch(words);
    await once(child, 'close');
    return { code: child.exitCode, out: await out, err: await err };
  }

  up(...words: string[]): Up {
    this.#world = this.#launch(['up', ...words]);
    return this.#world;
  }

  /** Resolves when the supervisor has ended. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const { process: child } = this.world;
    const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
    if (hasEnded()) return;
    child.kill(signal);
    await waitUntil('up ends', hasEnded);
  }

  #launch(words: readonly string[]): Up {
    const child = spawn(process.execPath, [join(this.#release, 'dist/cli/main.js'), ...words], {
      cwd: this.project,
      stdio: ['ignore', 'pipe', 'pipe'],
      // An operator's computer refuses to make a backup's key in a CI job.
      env: { ...process.env, CI: '', BLUEMARBLE_LAUNCHER: String(process.pid) },
    });
    this.#t.after(() => child.kill('SIGKILL'));
    return { process: child, folder: this.data, out: text(child.stdout), err: text(child.stderr) };
  }
}

export interface LoopbackWorld {
  /** Has the folder `keys`, and no nodes. */
  readonly operator: Computer;
  readonly machines: readonly [Computer, Computer, Computer];
  /** The addresses of the three gateways. */
  readonly urls: readonly string[];
  readonly operatorPort: number;
  readonly nodes: Topology['nodes'];
  /** Starts the nodes of one of the three machines, always with the same words. */
  start(machine: Computer): Up;
  /** A further computer with the same project. */
  another(): Computer;
  /** Registers a player, whose client tries all three gateways. */
  player(name: string, calls: OwnCalls): Promise<Client>;
}

/** The small world with the features of `source`, on three machines that have their keys. Nothing runs yet. */
export async function loopbackWorld(
  t: Ending,
  source: string,
  release: string = TODAY,
  reshape: (topology: Topology) => Topology = (same) => same,
): Promise<LoopbackWorld> {
  const basePort = await freeBasePort();
  const small = reshape(smallTopology({ basePort, gateways: 0 }));
  const nodes = small.nodes.map((node, place) => ({ ...node, host: `127.0.0.${1 + (place % 3)}` }));
  const operatorPort = basePort + 49;
  const files = { 'world.ts': source, 'my.json': JSON.stringify({ ...small, nodes, operatorPort }) };
  const another = (): Computer => {
    const computer = new Computer(t, files);
    computer.install(release);
    return computer;
  };
  const operator = another();
  const made = await operator.run('world', 'certs', '--topology', 'my.json');
  assert.equal(made.code, 0, made.err);
  const machines = [another(), another(), another()] as const;
  for (const [place, { data }] of machines.entries()) {
    cpSync(join(operator.project, 'keys', `127.0.0.${place + 1}`), data, { recursive: true });
  }
  const urls = nodes.flatMap(({ kind, host, httpPort }) => (kind === 'region' ? `ws://${host}:${httpPort}/v1/ws` : []));
  const namesOn = (machine: Computer): string =>
    nodes.flatMap(({ name }, place) => (machines[place % 3] === machine ? name : [])).join();
  return {
    operator,
    machines,
    another,
    urls,
    operatorPort,
    nodes,
    start: (machine) => machine.up('--world', 'world.ts', '--topology', 'my.json', '--only', namesOn(machine)),
    async player(name, calls) {
      const client = connect({ urls, calls, deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
      t.after(() => client.close());
      const credentials = { name, password: 'long enough' };
      const outcome = await client.register(credentials);
      valueOf(outcome.kind === 'rejected' ? await client.logIn(credentials) : outcome);
      return client;
    },
  };
}
