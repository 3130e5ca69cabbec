// A small Maelstrom: node processes, and a seeded network between their standard inputs and outputs.
//
// Every process that it started is dead when the test is over.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { Lines } from '../../src/adapters/maelstrom/harness.ts';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { type Body, MaelstromWires, type Message, type WireOptions } from './maelstrom-wires.ts';
import { PROGRAM } from './program.ts';
import { PATIENCE_MS } from './wait-until.ts';

const WORDS_LENGTH_MAX = 4_000;

export interface NetworkOptions extends WireOptions {
  readonly workload: string;
  /** Further words of the command line. */
  readonly words?: readonly string[];
}

export class MaelstromNetwork extends MaelstromWires {
  readonly #options: NetworkOptions;
  readonly #nodes = new Map<string, { readonly child: ChildProcess; readonly lines: Lines }>();
  readonly #waiting = new Map<number, (body: Body) => void>();
  #nextId = 1;
  #words = '';

  constructor(t: TestContext, options: NetworkOptions) {
    super(options, systemClock);
    this.#options = options;
    t.after(() => this.kill(...this.names));
  }

  /** What nodes logged last, for people who look at a failed test. */
  get lastWords(): string {
    return this.#words;
  }

  /** Starts all nodes, and tells them who they are. */
  async start(...names: readonly string[]): Promise<void> {
    const started = names.length === 0 ? this.names : names;
    for (const name of started) this.launch(name);
    await Promise.all(
      started.map(async (name) => {
        const init = { type: 'init', node_id: name, node_ids: this.names };
        const answer = await this.ask('c0', name, init, PATIENCE_MS);
        assert.equal(answer?.['type'], 'init_ok', JSON.stringify(answer));
      }),
    );
  }

  /** Starts a process that does not yet know who it is. */
  launch(name: string): ChildProcess {
    const { workload, words = [] } = this.#options;
    const args = [...PROGRAM, 'fault', 'maelstrom', workload, ...words];
    const child = spawn(process.execPath, args, { stdio: 'pipe' });
    child.stderr.on('data', (chunk) => {
      this.#words = (this.#words + String(chunk)).slice(-WORDS_LENGTH_MAX);
    });
    const lines = new Lines(child.stdout, child.stdin, {
      line: (text) => this.carry(JSON.parse(text)),
      skipped: () => assert.fail(`${name} wrote a line that is too long`),
      closed: () => undefined,
    });
    this.#nodes.set(name, { child, lines });
    return child;
  }

  /** SIGKILL; returns when they are gone. */
  async kill(...names: readonly string[]): Promise<void> {
    await Promise.all(
      names.map(async (name) => {
        const child = this.#nodes.get(name)?.child;
        this.#nodes.delete(name);
        if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
        child.kill('SIGKILL');
        await once(child, 'exit');
      }),
    );
  }

  /** Nothing when no answer came in time; one that comes later is dropped. */
  ask(client: string, node: string, body: Body, withinMs: number): Promise<Body | undefined> {
    const id = this.#nextId++;
    return new Promise((resolve) => {
      const timer = setTimeout(() => settle(undefined), withinMs);
      const settle = (answer: Body | undefined): void => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        resolve(answer);
      };
      this.#waiting.set(id, settle);
      this.carry({ src: client, dest: node, body: { ...body, msg_id: id } });
    });
  }

  /** Hands a node a line as it is. */
  say(node: string, line: string): void {
    this.#nodes.get(node)?.lines.write([line]);
  }

  protected override deliver(message: Message): void {
    if (this.names.includes(message.dest)) this.say(message.dest, JSON.stringify(message));
    else this.#waiting.get(Number(message.body['in_reply_to']))?.(message.body);
  }
}
