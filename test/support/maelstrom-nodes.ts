// Nodes of a Maelstrom run in the memory of a test, in virtual time.
import assert from 'node:assert/strict';
import { MaelstromPeers } from '../../src/adapters/maelstrom/harness.ts';
import { Random } from '../../src/base/random.ts';
import { MaelstromNode } from '../../src/services/maelstrom/maelstrom-node.ts';
import type { Members } from '../../src/services/maelstrom/workload.ts';
import { workloads } from '../../src/services/maelstrom/workloads.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { readBody } from '../../src/wire/peers/maelstrom.ts';
import { openCopyStorage } from './copy-storage.ts';
import { type Body, MaelstromWires, type Message, type WireOptions } from './maelstrom-wires.ts';
import { VirtualClock } from './virtual-clock.ts';

interface Running {
  readonly node: MaelstromNode;
  peers: MaelstromPeers | undefined;
}

export class MaelstromNodes extends MaelstromWires {
  readonly clock: VirtualClock;
  readonly logged: { readonly event: string }[] = [];
  readonly #workload: string;
  readonly #entropy: Random;
  readonly #nodes = new Map<string, Running>();
  readonly #asked = new Map<number, (answer: Body) => void>();
  #lastId = 0;

  /** All nodes start, and are told who they are. */
  constructor(options: WireOptions & { readonly workload: string }) {
    const clock = new VirtualClock();
    super(options, clock);
    this.clock = clock;
    this.#workload = options.workload;
    this.#entropy = new Random(options.seed).split('entropy');
    for (const name of this.names) this.#start(name);
  }

  /** Calls `answered` once, unless the message is never answered. */
  ask(node: string, body: Body, answered: (answer: Body) => void): void {
    this.#lastId += 1;
    this.#asked.set(this.#lastId, answered);
    this.carry({ src: 'c1', dest: node, body: { ...body, msg_id: this.#lastId } });
  }

  /** The answer, which comes within three seconds. */
  now(node: string, body: Body): Body {
    const answers: Body[] = [];
    this.ask(node, body, (answer) => answers.push(answer));
    for (let ms = 0; ms < 3_000 && answers.length === 0; ms += 5) this.clock.advance(5);
    const [answer] = answers;
    assert.ok(answer !== undefined, `${node} answers ${JSON.stringify(body)}`);
    return answer;
  }

  #start(name: string): void {
    const open = workloads.get(this.#workload);
    assert.ok(open !== undefined);
    const node = new MaelstromNode(open, {
      clock: this.clock,
      entropy: { bytes: (count) => Uint8Array.from({ length: count }, () => this.#entropy.integer(0, 255)) },
      logger: { log: (_, event, facts) => this.logged.push({ event, ...facts }) },
      named: () => undefined,
      openPeers: (members) => this.#openPeers(name, members),
      openStorage: () => openCopyStorage(new VirtualDisk()),
      fail(cause) {
        throw cause;
      },
    });
    this.#nodes.set(name, { node, peers: undefined });
    const init = { type: 'init', node_id: name, node_ids: this.names };
    this.ask(name, init, ({ type }) => assert.equal(type, 'init_ok'));
  }

  #openPeers(src: string, { self, names }: Members): MaelstromPeers {
    const carry = (frames: readonly { readonly to: string; readonly frame: string }[]): void => {
      for (const { to, frame } of frames) this.carry({ src, dest: to, body: { type: 'frame', frame } });
    };
    const peers = new MaelstromPeers({ self, names, clock: this.clock, carry });
    const running = this.#nodes.get(src);
    if (running !== undefined) running.peers = peers;
    return peers;
  }

  protected override deliver({ src, dest, body }: Message): void {
    const running = this.#nodes.get(dest);
    if (running === undefined) this.#asked.get(Number(body['in_reply_to']))?.(body);
    else if (body['type'] === 'frame') running.peers?.heard(src, String(body['frame']));
    else {
      running.node.asked(readBody(body), (answer) => {
        this.carry({ src: dest, dest: src, body: { ...answer, in_reply_to: body['msg_id'] } });
      });
    }
  }
}
