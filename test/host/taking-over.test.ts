// Machines of one world that take over what is published at another one: each with its own folder and nodes that remember their code.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { type ChangeableWorld, OperationLock, type WorldHome } from '../../src/host/repair/changeable-world.ts';
import { type DescribedFile, writeDescription } from '../../src/host/core/kept-code.ts';
import { isCodeKept, keepCode, studioCode } from '../../src/host/core/kept-code.ts';
import { type AskedMachine, answerMachine } from '../../src/host/machines/machine-questions.ts';
import type { MachineReport } from '../../src/host/machines/machine-questions.ts';
import { Machines } from '../../src/host/machines/machines.ts';
import { publishCode } from '../../src/host/publish/publishing.ts';
import type { Published } from '../../src/host/supervisor/questions.ts';
import { takePublished, type PublishStep } from '../../src/host/core/kept-code.ts';
import { keepUp, takeOver } from '../../src/host/joining/catching-up.ts';
import type { NodeFacts, WorldView } from '../../src/host/status/view.ts';
import { remembered, todaysStock } from '../../src/host/core/kept-code.ts';
import { readWorldFile, type WorldFile } from '../../src/host/core/world-file.ts';
import { findWorld, saveWorld, type World } from '../../src/host/core/world-folder.ts';
import { LiveFeatures } from '../../src/services/topology/live-features.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import type { Clock } from '../../src/runtime/ports.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import type { NodeStatus } from '../../src/wire/status/status.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { smallTopology } from '../support/small-topology.ts';
import { studioFolder } from '../support/studio-folder.ts';

const HOSTS = ['10.0.0.1', '10.0.0.2', '10.0.0.3'] as const;

/** `more`: another argument, which changes the bytes of the call. */
const rules = (reply: string, more = ''): string => `
import { feature, t, table, takes, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id, text: t.text(40) }) })
  .commands({ write: takes({ text: t.text(40)${more} }, ({ notes }, { text }) => notes.insert({ text: '${reply}' + text })) });
export default world({ notes });`;

/** Waits are over as soon as nothing else is to be done. */
function hurriedClock(): Clock {
  let nowMs = 0;
  return {
    monotonicMs: () => nowMs,
    wallMs: () => nowMs,
    wakeAt(atMs, wake) {
      const due = setImmediate(() => {
        nowMs = Math.max(nowMs, atMs);
        wake();
      });
      return () => clearImmediate(due);
    },
    defer: (run) => void setImmediate(run),
  };
}

interface Machine {
  readonly world: ChangeableWorld;
  readonly home: WorldHome;
  /** By node: the code that it has taken. */
  codes(): readonly string[];
  /** Its nodes are ended and started again, as the folder says. */
  restart(): void;
}

/** One machine for each host, that ask each other unless they are in `away`. */
async function threeMachines(t: TestContext): Promise<{
  readonly machines: readonly [Machine, Machine, Machine];
  readonly away: Set<string>;
  /** How many machines had the code when nodes took it. */
  readonly readers: ReadonlySet<number>;
  read(source: string): Promise<WorldFile>;
}> {
  const [studio, parent] = [studioFolder(t), mkdtempSync(join(tmpdir(), 'bm-taking-'))];
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  let files = 0;
  const read = (source: string): Promise<WorldFile> => {
    const file = join(studio, `world-${(files += 1)}.ts`);
    writeFileSync(file, source);
    return readWorldFile(file);
  };
  const first = await read(rules('a'));
  const small = withAllFeatures(smallTopology({ basePort: 7_400, gateways: 0 }), first.features);
  const topology = {
    ...small,
    nodes: small.nodes.map((node, at) => ({ ...node, host: HOSTS[at % HOSTS.length] ?? '' })),
  };
  const away = new Set<string>();
  const asked = new Map<string, AskedMachine>();
  const readers = new Set<number>();
  const machines = HOSTS.map((host) => machineAt(host, { parent, topology, first, asked, away, readers }));
  return { machines: machines as unknown as readonly [Machine, Machine, Machine], away, readers, read };
}

function machineAt(
  host: string,
  o: {
    parent: string;
    topology: Topology;
    first: WorldFile;
    asked: Map<string, AskedMachine>;
    away: ReadonlySet<string>;
    readers: Set<number>;
  },
): Machine {
  const { topology, first, asked, away, readers } = o;
  const folder = join(o.parent, host);
  const here = topology.nodes.filter((node) => node.host === host).map(({ name }) => name);
  keepCode(folder, first);
  let world: World = { folder, basePort: 7_400, topology, own: remembered(first), stock: todaysStock(), here };
  saveWorld(world);
  const start = (): LiveFeatures =>
    new LiveFeatures(worldFeatures(first.features), findWorld(folder)?.own?.digest ?? '');
  const nodes = new Map(here.map((name) => [name, start()]));
  const factsOf = (name: string, condition: NodeFacts['condition'] = 'up'): NodeFacts => {
    return { name, condition, pid: 7, selfExits: 0, outsideEnds: 0, cause: undefined };
  };
  const nodeControl = (name: string) => {
    const live = nodes.get(name);
    const ask = (step: PublishStep): Promise<unknown> => {
      // To prepare takes the code itself, and holds up nobody.
      if (step.step !== 'prepare')
        readers.add([...asked.values()].filter((other) => isCodeKept(other.folder, step.digest)).length);
      return Promise.resolve(
        live && (takePublished(step, { folder, live, node: { async prepare() {}, hold() {}, become() {} } }) ?? null),
      );
    };
    return live && { facts: factsOf(name), ask };
  };
  const home = {
    folder,
    nodeControl,
    world: () => world,
    publish(next: Topology, code: Partial<World>) {
      world = { ...world, ...code, topology: next };
      saveWorld(world);
    },
  } as unknown as WorldHome;
  const isCut = (other: string): boolean => away.has(host) || away.has(other);
  const others = new Machines({
    topology: () => world.topology,
    here: () => here,
    caller: {
      async ask({ host: other }, question) {
        const to = asked.get(other);
        if (to === undefined || isCut(other)) return { kind: 'nobody' };
        // As it comes over the network.
        return { kind: 'answered', answer: JSON.parse(JSON.stringify((await answerMachine(to, question)) ?? null)) };
      },
    },
  });
  const inHand = new OperationLock();
  const changeable: Machine['world'] = {
    clock: hurriedClock(),
    topology: () => world.topology,
    async view() {
      await others.look();
      const seen = topology.nodes.map(({ name, host: at }) => ({
        name,
        condition: isCut(at) && at !== host ? 'away' : 'up',
      }));
      return { nodes: seen, troubles: [], groups: [{ group: 'economy', leader: 'global-1' }] } as unknown as WorldView;
    },
    latest: () => {
      const statuses = [...nodes].map(([name, { taken: code }]) => [name, { code } as NodeStatus] as const);
      return { view: { nodes: [], troubles: [] } as unknown as WorldView, statuses: new Map(statuses) };
    },
    membersOf: () => undefined,
    nodeControl: () => undefined,
    adopt: () => assert.fail('nobody is replaced'),
    home,
    machines: others,
    inHandElsewhere: () => others.inHand,
    event: () => {},
    inHand,
    isEnding: () => false,
  };
  asked.set(host, {
    folder,
    report: (): MachineReport => {
      const { own, stock, published } = world;
      const facts = here.map((name) => factsOf(name));
      return {
        kind: 'machine',
        apiLevel: 4,
        keyMark: '',
        nodes: facts,
        inHand: inHand.work,
        topology: world.topology,
        own,
        stock,
        published,
      };
    },
    takeOver: (from: string, step: 'keep' | 'take', digest?: string) => takeOver(changeable, from, { step, digest }),
  } as unknown as AskedMachine);
  return {
    world: changeable,
    home,
    codes: () => [...nodes.values()].map(({ taken }) => taken),
    restart: () => here.forEach((name) => nodes.set(name, start())),
  };
}

const publishAt = ({ world, home }: Machine, file: WorldFile): Promise<Published> => {
  keepCode(home.folder, file);
  return publishCode(world, file);
};

const haveTaken = (machines: readonly Machine[], { digest }: WorldFile): void => {
  for (const machine of machines) {
    assert.deepEqual(new Set(machine.codes()), new Set([digest]));
    assert.equal(findWorld(machine.home.folder)?.own?.digest, digest, 'it is written down for the next start');
    assert.ok(isCodeKept(machine.home.folder, digest));
  }
};

test('what is published on one machine is taken by the nodes of all, and so is the way back', async (t) => {
  const { machines, read, readers } = await threeMachines(t);
  const [second, first] = [await read(rules('b')), await read(rules('a'))];
  assert.equal((await publishAt(machines[1], second)).kind, 'in-force');
  haveTaken(machines, second);
  assert.equal((await publishAt(machines[2], first)).kind, 'in-force');
  haveTaken(machines, first);
  assert.deepEqual(
    machines.map(({ home }) => home.world().published?.number),
    [2, 2, 2],
  );
  assert.deepEqual([...readers], [3], "no gateway hears of code that it can't read yet");
});

test('a description that comes later than its code reaches all machines', async (t) => {
  const { machines, read } = await threeMachines(t);
  const second = await read(rules('b'));
  await publishAt(machines[0], second);
  const write = { args: { kind: 'nothing' }, value: { kind: 'flag' }, refusals: [] };
  writeDescription(second.file, {
    format: 1,
    version: '1',
    code: second.digest,
    features: { notes: { calls: { write } } },
  } as unknown as DescribedFile);
  assert.equal((await publishAt(machines[0], second)).kind, 'in-force');
  const known = machines.map(({ home }) => studioCode(home.folder, second.digest).answers?.(second.digest));
  assert.deepEqual(
    known,
    Array.from(machines, () => ({ notes: { write } })),
  );
  assert.deepEqual(
    machines.map(({ home }) => home.world().published?.number),
    [2, 2, 2],
  );
});

test('a machine that was cut off takes what it missed as soon as it sees another one', async (t) => {
  const { machines, away, read } = await threeMachines(t);
  const [one, two, three] = machines;
  const second = await read(rules('b'));
  away.add(HOSTS[2]);
  const { kind, text } = await publishAt(one, second);
  assert.equal(kind, 'in-force');
  assert.match(text, /These nodes get it when they return: global-3, spare\./);
  haveTaken([one, two], second);
  assert.ok(!three.codes().includes(second.digest));
  away.clear();
  await three.world.view();
  await keepUp(three.world);
  haveTaken(machines, second);
  const { number } = one.home.world().published ?? assert.fail();
  assert.equal((await publishAt(one, second)).kind, 'in-force');
  assert.equal(one.home.world().published?.number, number, 'the same command again is the same change');
});

test('only the larger side of a cut can publish, and all machines take its file', async (t) => {
  const { machines, away, read } = await threeMachines(t);
  const [one, , three] = machines;
  const [left, right] = [await read(rules('left')), await read(rules('right'))];
  away.add(HOSTS[2]);
  await publishAt(one, left);
  const { kind, text } = await publishAt(three, right);
  assert.equal(kind, 'later');
  assert.match(text, /can't reach .*which may have a later file/);
  away.clear();
  for (const { world } of machines) await world.view();
  for (const { world } of machines) await keepUp(world);
  haveTaken(machines, left);
});

test('nodes that were stopped before they had the file take it with the next look', async (t) => {
  const {
    machines: [one],
    read,
  } = await threeMachines(t);
  const second = await read(rules('b'));
  keepCode(one.home.folder, second);
  one.home.publish(one.world.topology(), { own: remembered(second), stock: todaysStock() });
  assert.ok(!one.codes().includes(second.digest));
  await keepUp(one.world);
  haveTaken([one], second);
  one.restart();
  haveTaken([one], second);
});

test('a change of what calls mean waits until enough machines are there, and then needs no others', async (t) => {
  const { machines, away, read } = await threeMachines(t);
  const [one, , three] = machines;
  away.add(HOSTS[1]).add(HOSTS[2]);
  const changed = await read(rules('a', ', to: t.text(9)'));
  const { kind, text } = await publishAt(one, changed);
  assert.equal(kind, 'later');
  assert.match(text, /^Not published: .*can't reach global-2, global-3/);
  assert.equal(one.home.world().published, undefined);
  away.delete(HOSTS[2]);
  assert.equal((await publishAt(one, changed)).kind, 'in-force');
  haveTaken([one, three], changed);
});
