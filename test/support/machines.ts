// Machines of their own on this one: network namespaces of the kernel, joined by a bridge in another one.
//
// Nothing of the machine's own network is touched. Each has an address, a folder, and processes that see no other network;
// the kernel cuts it off and joins it again. Files are shared, so that a test looks at any supervisor by its socket.
import { type ChildProcessByStdio, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

import type { Topology } from '../../src/services/topology/topology.ts';
import type { Ending } from './players.ts';
import { PROGRAM } from './program.ts';
import type { Up } from './real-world.ts';

const NETWORK = '10.77.0';

export interface Said {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Playing {
  /** The line that the program has begun with. */
  readonly first: string;
  /** Tells the program to end; its last line. */
  finish(): Promise<string>;
}

export interface Machines {
  /** Where all folders lie. */
  readonly folder: string;
  hostOf(machine: number): string;
  /** Runs a command of ours on a machine, to its end. */
  run(machine: number, ...words: string[]): Promise<Said>;
  /** Starts one that goes on; ended with the test. */
  start(machine: number, folder: string, ...words: string[]): Up;
  /** Runs a program of the tests there until the test ends; the first that it says. */
  hear(machine: number, program: string, ...words: string[]): Promise<string>;
  /** Runs one that begins with a line once it is ready, and ends with another one when it is told to. */
  play(machine: number, program: string, ...words: string[]): Promise<Playing>;
  /** Runs a program of the system there until the test ends. */
  serve(machine: number, program: string, ...words: string[]): void;
  /** Starts a shell script there. It's ended with the test. */
  shell(machine: number, script: string): ChildProcessByStdio<null, Readable, Readable>;
  /** From its next process on, the machine knows the others by these names, in their order. */
  rename(machine: number, names: readonly string[]): void;
  /** Kills every process of the machine at once, as a power cut does. */
  crash(machine: number): void;
  /** The kernel drops all that comes to the machine or leaves it. */
  cut(machine: number): void;
  join(machine: number): void;
}

/** Why there can be none here; `false` where there can. */
export function whyNoMachines(): string | false {
  const name = `bm-${process.pid}-try`;
  const made = spawnSync('ip', ['netns', 'add', name], { encoding: 'utf8' });
  if (made.status !== 0) return `no machines of their own here: ${made.error?.message ?? made.stderr}`;
  const ruled = spawnSync('ip', ['netns', 'exec', name, 'nft', 'list', 'ruleset'], { encoding: 'utf8' });
  spawnSync('ip', ['netns', 'del', name]);
  return ruled.status !== 0 && `no rules for packets here: ${ruled.error?.message ?? ruled.stderr}`;
}

/**
 * Numbered from 1. `names`: what they call each other, in that order, if not by address. `program`: the one that they have, if not
 * that of the sources.
 */
export function openMachines(
  t: Ending,
  count: number,
  names: readonly string[] = [],
  program: () => readonly string[] = () => PROGRAM,
): Machines {
  const folder = mkdtempSync(join(tmpdir(), 'bm-machines-'));
  t.after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  const spaceOf = (machine: number): string => `bm-${process.pid}-${machine}`;
  const hostOf = (machine: number): string => `${NETWORK}.${machine}`;
  const hub = spaceOf(0);
  const writeHosts = (space: string, hosts: readonly string[]): void =>
    writeFileSync(
      `/etc/netns/${space}/hosts`,
      hosts.map((name, place) => `${hostOf(place + 1)} ${name}\n`).join('') + '127.0.0.1 localhost\n',
    );
  const add = (space: string): void => {
    ip('netns', 'add', space);
    t.after(() => void spawnSync('ip', ['netns', 'del', space]));
    ip('-n', space, 'link', 'set', 'lo', 'up');
    if (names.length === 0) return;
    // Each process in the namespace finds this in the place of the machine's own file.
    const etc = `/etc/netns/${space}`;
    mkdirSync(etc, { recursive: true });
    t.after(() => rmSync(etc, { recursive: true }));
    writeHosts(space, names);
  };
  add(hub);
  ip('-n', hub, 'link', 'add', 'bridge', 'type', 'bridge');
  ip('-n', hub, 'link', 'set', 'bridge', 'up');
  for (let machine = 1; machine <= count; machine++) {
    const [space, port] = [spaceOf(machine), `port${machine}`];
    add(space);
    ip('-n', hub, 'link', 'add', port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', space);
    ip('-n', hub, 'link', 'set', port, 'master', 'bridge', 'up');
    ip('-n', space, 'addr', 'add', `${hostOf(machine)}/24`, 'dev', 'eth0');
    ip('-n', space, 'link', 'set', 'eth0', 'up');
  }
  const launch = (
    machine: number,
    words: readonly string[],
    command = process.execPath,
  ): ChildProcessByStdio<null, Readable, Readable> => {
    const inside = ['netns', 'exec', spaceOf(machine), command, ...words];
    const env = { ...process.env, CI: '', BLUEMARBLE_LAUNCHER: String(process.pid) };
    const child = spawn('ip', inside, { stdio: ['ignore', 'pipe', 'pipe'], env });
    t.after(() => child.kill('SIGKILL'));
    return child;
  };
  return {
    folder,
    hostOf,
    async run(machine, ...words) {
      const child = launch(machine, [...program(), ...words]);
      const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
      return { code: child.exitCode, out, err };
    },
    start(machine, home, ...words) {
      const child = launch(machine, [...program(), 'up', '--data', home, ...words]);
      return { process: child, folder: home, out: text(child.stdout), err: text(child.stderr) };
    },
    async hear(machine, program, ...words) {
      const child = launch(machine, [...ofTests(program), ...words]);
      const err = text(child.stderr);
      for await (const said of child.stdout) return String(said);
      throw new Error(await err);
    },
    async play(machine, program, ...words) {
      const child = launch(machine, [...ofTests(program), ...words]);
      const err = text(child.stderr);
      const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
      const next = async (): Promise<string> => {
        const { done, value } = await lines.next();
        if (done === true) throw new Error(await err);
        return value;
      };
      return {
        first: await next(),
        finish() {
          child.kill('SIGTERM');
          return next();
        },
      };
    },
    serve: (machine, command, ...words) => void launch(machine, words, command).stderr.resume(),
    shell: (machine, script) => launch(machine, ['-ec', script], 'sh'),
    rename: (machine, hosts) => writeHosts(spaceOf(machine), hosts),
    crash(machine) {
      const { stdout } = spawnSync('ip', ['netns', 'pids', spaceOf(machine)], { encoding: 'utf8' });
      spawnSync('sh', ['-c', `kill -KILL ${stdout.replaceAll('\n', ' ')}`]);
    },
    cut: (machine) => rule(spaceOf(machine), RULES),
    join: (machine) => rule(spaceOf(machine), 'delete table ip cut'),
  };
}

/** Puts the topology's file, and what `bluemarble world certs` makes of it, into the folder; the file. */
export async function prepare(machines: Machines, topology: Topology): Promise<string> {
  const { folder } = machines;
  const file = join(folder, 'topology.json');
  writeFileSync(file, JSON.stringify(topology));
  const made = await machines.run(1, 'world', 'certs', '--topology', file, '--out', join(folder, 'keys'));
  if (made.code !== 0) throw new Error(made.err);
  return file;
}

/** What a person copies to a machine before its first start; its folder. */
export function furnish({ folder, hostOf }: Machines, machine: number, keysOf: number = machine): string {
  const home = join(folder, `machine-${machine}`);
  cpSync(join(folder, 'keys', hostOf(keysOf)), home, { recursive: true });
  return home;
}

const DROP = 'type filter hook HOOK priority 0; policy accept; oif lo accept; iif lo accept; drop;';
const RULES = `table ip cut {
  chain in { ${DROP.replace('HOOK', 'input').replace('oif lo accept; ', '')} }
  chain out { ${DROP.replace('HOOK', 'output').replace('iif lo accept; ', '')} }
}`;

/** What runs a program that lies beside this file. */
function ofTests(program: string): readonly string[] {
  const flags = process.execArgv.filter((flag) => !flag.startsWith('--test'));
  return [...flags, fileURLToPath(new URL(program, import.meta.url))];
}

function rule(space: string, rules: string): void {
  const done = spawnSync('ip', ['netns', 'exec', space, 'nft', '-f', '-'], { input: rules, encoding: 'utf8' });
  if (done.status !== 0) throw new Error(`nft: ${done.stderr}`);
}

function ip(...words: string[]): void {
  const done = spawnSync('ip', words, { encoding: 'utf8' });
  if (done.status !== 0) throw new Error(`ip ${words.join(' ')}: ${done.stderr}`);
}
