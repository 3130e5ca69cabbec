// The seed world in one process, with a folder and a port, so that staff commands run against it as shipped.
//
// Its studio made two mistakes: `chest.open` and `well.draw` each pay 100 gold for nothing.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { feature, holdings, world as studioWorld } from 'bluemarble';
import { answerCall } from '../../src/adapters/node/http/http-calls.ts';
import { openSecrets } from '../../src/adapters/node/keys/secrets.ts';
import type { Terminal } from '../../src/adapters/node/terminal.ts';
import { loadOrCreateWorldKey } from '../../src/adapters/node/keys/world-key.ts';
import type { AskOptions, CommandPorts } from '../../src/host/core/commands.ts';
import { KEY_FILE } from '../../src/host/core/world-folder.ts';
import type { Secrets } from '../../src/runtime/ports.ts';
import { makeCallerKey } from '../../src/services/outside/caller-key.ts';
import { issueKey } from '../../src/services/outside/service-key.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { withShards } from '../../src/services/topology/shards.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { encodeLine } from '../../src/wire/staff/audit-log.ts';
import type { OutsideCall, StaffAnswer } from '../../src/wire/staff/outside-call.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { openCopyStorage } from './copy-storage.ts';
import { REGION, SeedWorld } from './seed-world.ts';
import { memoryLogger, plainSecrets } from './tiny-world.ts';

const chest = feature('linearizable', { holdings }).commands({
  open: ({ holdings: held, player }) => void held.earn(player, 100),
});
const well = feature('linearizable', { holdings }).commands({
  draw: ({ holdings: held, player }) => void held.earn(player, 100),
});

export type StaffCommand = (options: AskOptions, ports: CommandPorts) => Promise<number>;

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface Entered {
  readonly name: string;
  readonly player: number;
  /** Makes a command, which must succeed. */
  play(call: string, args?: object): Promise<void>;
}

export class StaffedWorld {
  readonly seed: SeedWorld;
  readonly folder: string = mkdtempSync(join(tmpdir(), 'bm-staffed-'));
  /** The latest call that wasn't done, with its answer: commands don't always show it. */
  lastTrouble = 'none';
  readonly #secrets: Secrets;
  #made = 0;

  private constructor(own: readonly Feature[], shards: number, edit: (topology: Topology) => Topology) {
    const real = openSecrets(loadOrCreateWorldKey(join(this.folder, KEY_FILE)));
    // Commands sign with the real key. Real hashes of passwords would only cost time.
    const secrets = {
      ...plainSecrets(),
      sign: real.sign,
      verify: real.verify,
      staff: real.staff ?? null,
      digest: real.digest,
    };
    this.#secrets = secrets;
    for (const { name } of seedTopology({ world: 'seed' }).nodes) mkdirSync(join(this.folder, name));
    const fileOf = (log: string): string => join(this.folder, 'global-1', `books-${log}-${'0'.repeat(16)}.bin`);
    const topology = edit(withAllFeatures(seedTopology({ world: 'seed' }), own));
    this.seed = new SeedWorld(shards > 1 ? withShards(topology, shards) : topology, own, undefined, (id) => ({
      secrets,
      openStore: () => openCopyStorage(new VirtualDisk()),
      ...(id === 1 ? { openBooks: (log) => (line) => appendFileSync(fileOf(log), encodeLine(line)) } : {}),
    }));
  }

  static async open(
    t: TestContext,
    own = studioWorld({ chest, well }) as readonly Feature[],
    shards = 1,
    edit = (topology: Topology): Topology => topology,
  ): Promise<StaffedWorld> {
    const world = new StaffedWorld(own, shards, edit);
    const logger = memoryLogger();
    const server = createServer(
      (request, response) => void answerCall({ request, response, logger }, (call) => world.#call(call)),
    );
    // On a slow machine, a connection that the server closes could cost a call.
    server.keepAliveTimeout = 0;
    t.after(() => {
      server.close().closeAllConnections();
      rmSync(world.folder, { recursive: true });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port: httpPort } = server.address() as AddressInfo;
    const { topology } = world.seed;
    const nodes = topology.nodes.map((node) => (node.kind === 'region' ? { ...node, httpPort } : node));
    writeFileSync(join(world.folder, 'world.json'), JSON.stringify({ format: 1, topology: { ...topology, nodes } }));
    await world.seed.ready();
    return world;
  }

  /** Returns a time as staff type it, with a second of quiet on both sides. */
  moment(): string {
    const { clock } = this.seed;
    clock.advance(1_000);
    const now = new Date(clock.wallMs()).toISOString();
    clock.advance(1_000);
    return now;
  }

  /** A new player with holdings. */
  async enter(): Promise<Entered> {
    const name = `player-${(this.#made += 1)}`;
    const { link, session } = await this.seed.player(name);
    const { player } = link.outcome(1)?.['value'] as { readonly player: number };
    let number = 0;
    const play = async (call: string, args?: object): Promise<void> => {
      const outcome = await link.call(call, args ?? null, `${session}.${(number += 1)}`);
      assert.equal(outcome['kind'], 'done', JSON.stringify(outcome));
    };
    await play('holdings.open');
    return { name, player, play };
  }

  /** Runs a command as the CLI does with `--json`. */
  async run(command: StaffCommand): Promise<Ran> {
    const said = { out: '', err: '' };
    const terminal: Terminal = {
      ...{ isLive: false, columns: 80, rows: 24, paint: (_tone, text) => text, onStop: () => () => {} },
      print: (text) => void (said.out += text),
      note: (text) => void (said.err += text),
    };
    const code = await command({ folder: this.folder, isJson: true }, { terminal, clock: this.waitingClock });
    return { code, ...said };
  }

  /** Asks as a second person. */
  ask(call: string, args: unknown, more: Partial<OutsideCall> = {}): Promise<StaffAnswer> {
    const key = issueKey(this.#secrets, { name: 'ole', endsAtMs: this.seed.clock.wallMs() + 60_000, calls: undefined });
    return this.#call({ call, args, key, id: `ole-${(this.#made += 1)}`, by: 'ole', why: 'a test', ...more });
  }

  /** Adds a lead who owns these players. */
  keyOfLead(name: string, players: readonly number[]): Promise<string> {
    return this.keyOf(name, { role: 'lead', players });
  }

  /** Adds a person or a program. Their daily limits are 0, unless `rights` has others. */
  async keyOf(name: string, rights: object): Promise<string> {
    const { number: keyNumber, text } = makeCallerKey(this.#secrets, { bytes: (count) => new Uint8Array(count) }, name);
    const limits = { goldADay: 0, itemsADay: 0, callsAMinute: 60, endsAtMs: this.seed.clock.wallMs() + 3_600_000 };
    await this.valueOf('staff.addCaller', { name, may: [], keyNumber, ...limits, ...rights });
    return text;
  }

  confirm(staffCall: number): Promise<StaffAnswer> {
    return this.ask('staff.confirm', null, { confirms: staffCall });
  }

  async valueOf<Value>(call: string, args: unknown): Promise<Value> {
    const answer = await this.ask(call, args);
    return answer.kind === 'done' ? (answer.value as Value) : assert.fail(JSON.stringify(answer));
  }

  async goldOf({ player }: Entered): Promise<number> {
    return (await this.valueOf<{ readonly gold: number }>('holdings.of', { player })).gold;
  }

  /** The world's clock. It runs on while a command waits for it. */
  get waitingClock(): CommandPorts['clock'] {
    const { clock } = this.seed;
    return {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      defer: (run) => clock.defer(run),
      wakeAt: (atMs, wake) => {
        void setImmediate().then(() => clock.live(atMs - clock.monotonicMs() + 1));
        return clock.wakeAt(atMs, wake);
      },
    };
  }

  /** Time passes only while the gateway works on a call. */
  async #call(call: OutsideCall): Promise<StaffAnswer> {
    const asked = this.seed.node(REGION).call?.(call) ?? assert.fail('a region node takes calls');
    const progress = { isAnswered: false };
    const end = (): void => void (progress.isAnswered = true);
    asked.then(end, end);
    while (!progress.isAnswered) await this.seed.clock.live(1);
    const answer = await asked;
    if (answer.kind !== 'done') this.lastTrouble = `${call.call} ${JSON.stringify(answer)}`;
    return answer;
  }
}
