// Three members of a group whose log others keep, in this process, with disks that remember.
//
// A test brings the log: in memory, or in a real engine.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { nodeId } from '../../src/base/id.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { GROUP_LIMITS, TIME_ENTRY } from '../../src/runtime/applied-state.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import { ExternalLogGroup } from '../../src/runtime/external-log-group.ts';
import type { CommandLog } from '../../src/runtime/ports.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import type { GroupAnswer } from '../../src/wire/peers/peer.ts';
import { waitUntil } from './wait-until.ts';

const MEMBERS = [1, 2, 3] as const;

/** Remembers every command in order, and answers with how many there were. The log's own bring the time and nothing else. */
class Roll implements StateMachine {
  said: string[] = [];
  /** Nothing else is decided before this word is said. */
  rules: string | undefined;

  opening(): Uint8Array | undefined {
    return this.rules === undefined || this.said.includes(this.rules) ? undefined : Buffer.from(this.rules);
  }

  mustWait(): boolean {
    return this.opening() !== undefined;
  }

  apply({ command }: { readonly command: Uint8Array }) {
    if (!Buffer.from(command).equals(TIME_ENTRY)) this.said.push(Buffer.from(command).toString());
    return { reply: Buffer.from(String(this.said.length)), notices: [] };
  }

  query(): Uint8Array {
    return Buffer.from(this.said.join(' '));
  }

  snapshot(): Uint8Array {
    return Buffer.from(JSON.stringify(this.said));
  }

  restore(state: Uint8Array): void {
    this.said = JSON.parse(Buffer.from(state).toString());
  }
}

export interface Member {
  readonly roll: Roll;
  readonly group: ExternalLogGroup;
}

export class ExternalLogCluster {
  readonly alive = new Map<number, Member>();
  /** What an operator reads, by what it is about. */
  readonly troubles = new Map<string, string>();
  readonly #disks = new Map(MEMBERS.map((id) => [id as number, new VirtualDisk()]));
  readonly #logOf: (id: number) => CommandLog;
  readonly #t: TestContext;

  constructor(t: TestContext, logOf: (id: number) => CommandLog) {
    this.#t = t;
    this.#logOf = logOf;
    for (const id of MEMBERS) this.start(id);
    t.after(() => {
      for (const id of [...this.alive.keys()]) this.kill(id);
    });
  }

  start(id: number): void {
    const [roll, disk] = [new Roll(), this.#disks.get(id) ?? assert.fail()];
    const checkpoints = new Checkpoints(disk);
    const group = new ExternalLogGroup({
      self: nodeId(id),
      members: MEMBERS.map(nodeId),
      name: 'roll',
      number: 7,
      machine: roll,
      checkpoints,
      restored: checkpoints.usable('roll', { term: 0, index: 0 }),
      log: this.#logOf(id),
      limits: { ...GROUP_LIMITS, checkpointBytesMin: 2_000 },
      clock: systemClock,
      connected: (other) => this.alive.has(other),
      send: (to, body) => setImmediate(() => this.alive.get(to)?.group.receive(nodeId(id), body)),
      onNotices: () => {},
      onElected: () => {},
      fail: (cause) => this.#t.diagnostic(String(cause)),
      troubles: {
        report: (about, text) => this.troubles.set(about, text),
        end: (about) => this.troubles.delete(about),
      },
    });
    this.alive.set(id, { roll, group });
    group.start();
  }

  /** It says nothing any more; whoever brought the log sees to it that it writes nothing. */
  kill(id: number): void {
    const { group } = this.alive.get(id) ?? assert.fail();
    this.alive.delete(id);
    void group.leave();
  }

  leader(): Promise<Member & { readonly id: number }> {
    return waitUntil('a member leads', () => {
      const found = [...this.alive].find(([, { group }]) => group.status().role === 'leader');
      return found === undefined ? undefined : { id: found[0], ...found[1] };
    });
  }

  /** Until it is in the log; a command may be there twice, as no session stands before this state. */
  async say(word: string): Promise<void> {
    await waitUntil(`"${word}" is said`, async () => {
      const { group } = await this.leader();
      return (await propose(group, word)).kind === 'answered';
    });
  }

  async agree(): Promise<readonly string[]> {
    await waitUntil(
      'all have the same',
      () => new Set(Array.from(this.alive.values(), ({ roll }) => roll.said.join(' '))).size === 1,
    );
    return [...this.alive.values()][0]?.roll.said ?? [];
  }
}

export function propose(group: ExternalLogGroup, word: string): Promise<GroupAnswer> {
  return ask((answered) => group.propose(Buffer.from(word), answered));
}

export function ask(start: (answered: (answer: GroupAnswer) => void) => void): Promise<GroupAnswer> {
  return new Promise(start);
}
