// The other machines of a world, as the supervisor of this one sees them: what runs there, and how it gets orders.
//
// `up.ts` has one where a world runs on several machines. Commands act on nodes through `nodeControl`, whichever machine they
// run on: a far one hands each word to the supervisor there.
// Invariant: what another machine says of its nodes is as old as the latest `look`; one that does not answer says nothing.
import { Certificates } from '../adapters/node/certificates.ts';
import type { ControlAnswer } from '../adapters/node/control.ts';
import {
  type MachineAddress,
  MachineCaller,
  type MachineServer,
  openMachineServer,
} from '../adapters/node/machine-server.ts';
import { loadWorldKey, markOfKey } from '../adapters/node/world-key.ts';
import { atHost } from '../base/host.ts';
import { lineageOf } from '../services/topology/lineage.ts';
import { ageOf, OPERATOR_PORT, type Topology } from '../services/topology/topology.ts';
import { commonLevel } from './code-levels.ts';
import { isLater, type PublishedCode } from './kept-code.ts';
import type { Did, MachineQuestion, MachineReport } from './machine-questions.ts';
import type { NodeAction, NodeControl } from './node-process.ts';
import type { NodeFacts } from './view.ts';
import { KEY_FILE } from './world-folder.ts';

/** A look at the world waits no longer for a node either. */
const LOOK_MS_MAX = 400;
/** In looks: a machine that answered a moment ago and does not now is slow, unless its system says that nobody listens. */
const MISSES_MAX = 5;
/** For a machine that did not answer the latest look either. */
const GONE_MS_MAX = 1_000;
/** `restart` waits for a process to end. */
const ACT_MS_MAX = 15_000;

interface Silence {
  readonly why: string;
  /** It listens, or is cut off, and did not answer in time. */
  readonly isSlow: boolean;
}

export interface MachinesOptions {
  readonly caller: Pick<MachineCaller, 'ask'>;
  /** As it is now. */
  topology(): Topology;
  /** The names of the nodes that run on this machine. */
  here(): readonly string[];
}

export class Machines {
  readonly #options: MachinesOptions;
  /** By host, of the latest look. */
  #reports: ReadonlyMap<string, MachineReport> = new Map();
  #silences: ReadonlyMap<string, Silence> = new Map();
  readonly #misses = new Map<string, number>();

  constructor(options: MachinesOptions) {
    this.#options = options;
  }

  /** What the machines said that answered, by host. */
  get reports(): ReadonlyMap<string, MachineReport> {
    return this.#reports;
  }

  /** Why a machine did not. */
  whySilent(host: string): string | undefined {
    return this.#silences.get(host)?.why;
  }

  /** Of all nodes that do not run here. */
  get facts(): readonly NodeFacts[] {
    const { topology, here } = this.#options;
    const own = here();
    return topology()
      .nodes.filter(({ name }) => !own.includes(name))
      .map(({ name }) => this.#factsOf(name));
  }

  /** The clause that says what is done elsewhere to the members of groups, and where. */
  get inHand(): string | undefined {
    for (const [host, { inHand }] of this.#reports) if (inHand !== undefined) return `${inHand} from ${host}`;
    return undefined;
  }

  /** The clause that says which machine knows of lost or replaced nodes that this one is yet to learn of. */
  get ahead(): string | undefined {
    const mine = this.#options.topology();
    for (const [host, { topology }] of this.#reports) {
      const isLater = ageOf(topology) > ageOf(mine) && lineageOf(mine, topology).kind === 'earlier';
      if (isLater) return `this machine learns from ${host} which nodes were replaced`;
    }
    return undefined;
  }

  /** The clauses that say which machines are yet to take over what was published. */
  lacking(published: PublishedCode): readonly string[] {
    return this.#others().flatMap(({ host }) => {
      const report = this.#reports.get(host);
      if (report === undefined) return `no supervisor answers at ${host}`;
      return isLater(published, report.published) ? `${host} has not got the file yet` : [];
    });
  }

  /** The highest API level that all machines can run, by the latest look. */
  get apiLevel(): number {
    return commonLevel(this.#others().map(({ host }) => this.#reports.get(host)));
  }

  /** Whether no machine before this one, in the order of the topology, carries replacements on. */
  get isFirst(): boolean {
    const { topology, here } = this.#options;
    const isHere = (names: readonly string[]): boolean => names.some((name) => here().includes(name));
    const finishes = addressesOf(topology()).find(({ host, names }) => {
      return isHere(names) || this.#reports.get(host)?.finishes === true;
    });
    return finishes !== undefined && isHere(finishes.names);
  }

  /** Asks every other machine what runs there; within half a second, unless more is allowed. */
  async look(answerMs: number = LOOK_MS_MAX): Promise<void> {
    const reports = new Map<string, MachineReport>();
    const silences = new Map<string, Silence>();
    await Promise.all(
      this.#others().map(async (machine) => {
        const reply = await this.#options.caller.ask(machine, { kind: 'machine' }, answerMs);
        const { host } = machine;
        const answer = reply.kind === 'answered' ? (reply.answer as MachineReport | null) : undefined;
        const report = answer?.kind === 'machine' ? answer : this.#lastOf(host, reply);
        if (report !== undefined) reports.set(host, report);
        else silences.set(host, silenceOf(reply));
        if (answer?.kind === 'machine') this.#misses.delete(host);
      }),
    );
    this.#reports = reports;
    this.#silences = silences;
  }

  /** `undefined` for a node that runs here, or is not there. */
  nodeControl(name: string): NodeControl | undefined {
    const machine = this.#others().find(({ names }) => names.includes(name));
    if (machine === undefined || this.#options.here().includes(name)) return undefined;
    const facts = (): NodeFacts => this.#factsOf(name);
    const ask = (question: MachineQuestion): Promise<unknown> => this.#ask(machine, question, ACT_MS_MAX);
    const act = async (action: NodeAction): Promise<boolean> => isDone(await ask({ kind: 'act', node: name, action }));
    return {
      get facts() {
        return facts();
      },
      kill: () => act('kill'),
      pause: () => act('pause'),
      resume: () => act('resume'),
      restart: async () => void (await act('restart')),
      notify: (message) => void ask({ kind: 'tell', node: name, message }),
    };
  }

  /** The hosts of those that did not say that it is done there. */
  async notifyAll(question: MachineQuestion): Promise<readonly string[]> {
    // Whoever does not answer learns it later: nobody waits long for a machine that is gone.
    const answers = await this.askAll(question, (host) => (this.#reports.has(host) ? ACT_MS_MAX : GONE_MS_MAX));
    return [...answers].filter(([, answer]) => !isDone(answer)).map(([host]) => host);
  }

  /** What the machine answers; `undefined` where nobody does. */
  async askOne(host: string, question: object, answerMs: number): Promise<unknown> {
    const machine = this.#others().find((each) => each.host === host);
    return machine && this.#ask(machine, question, answerMs);
  }

  /** What each of them answers, by host; `undefined` where nobody did. */
  async askAll(question: object, answerMs: number | ((host: string) => number)): Promise<ReadonlyMap<string, unknown>> {
    const answers = this.#others().map(async (machine) => {
      const limitMs = typeof answerMs === 'number' ? answerMs : answerMs(machine.host);
      return [machine.host, await this.#ask(machine, question, limitMs)] as const;
    });
    return new Map(await Promise.all(answers));
  }

  /** What it said last. */
  #lastOf(host: string, { kind }: ControlAnswer): MachineReport | undefined {
    const misses = (this.#misses.get(host) ?? 0) + 1;
    this.#misses.set(host, misses);
    return kind === 'silent' && misses <= MISSES_MAX ? this.#reports.get(host) : undefined;
  }

  #factsOf(name: string): NodeFacts {
    const { host = '', port = 0 } =
      addressesOf(this.#options.topology()).find(({ names }) => names.includes(name)) ?? {};
    const reported = this.#reports.get(host)?.nodes.find((node) => node.name === name);
    if (reported !== undefined) return reported;
    const at = atHost(host, port);
    const cause = this.#reports.has(host)
      ? `the supervisor at ${at} does not have it: start it there with \`bluemarble up --only\``
      : `no supervisor answers at ${at} (${this.whySilent(host) ?? 'nobody was asked yet'})`;
    const { isSlow } = this.#silences.get(host) ?? {};
    return { name, condition: 'away', pid: undefined, selfExits: 0, outsideEnds: 0, cause, isSlow };
  }

  /** Machines on which no node of ours runs. */
  #others(): readonly MachineAddress[] {
    const { topology, here } = this.#options;
    return addressesOf(topology()).filter(({ names }) => !names.some((name) => here().includes(name)));
  }

  async #ask(machine: MachineAddress, question: object, answerMs: number): Promise<unknown> {
    const reply = await this.#options.caller.ask(machine, question, answerMs);
    return reply.kind === 'answered' ? (reply.answer ?? undefined) : undefined;
  }
}

function silenceOf(reply: Awaited<ReturnType<MachineCaller['ask']>>): Silence {
  const why = reply.kind === 'answered' ? 'it speaks otherwise' : (reply.why ?? 'no answer');
  return { why, isSlow: reply.kind === 'silent' };
}

function isDone(answer: unknown): boolean {
  return (answer as Did | null | undefined)?.done === true;
}

export interface ApartOptions {
  readonly folder: string;
  /** As they are now. */
  topology(): Topology;
  here(): readonly string[];
}

/** What a supervisor has besides where its world runs on several machines: its certificates, the others, its own door. */
export class Apart {
  readonly machines: Machines;
  readonly keyMark: string;
  readonly #options: ApartOptions;
  readonly #certificates: Certificates;
  readonly #caller: MachineCaller;
  #server: MachineServer | undefined;

  /** Throws `StartError` where the key or a certificate is missing, or of no use. */
  constructor(options: ApartOptions) {
    const { folder } = options;
    const { world } = options.topology();
    const [name = ''] = options.here();
    this.#options = options;
    this.keyMark = markOfKey(loadWorldKey(`${folder}/${KEY_FILE}`));
    this.#certificates = new Certificates({ folder, name, world });
    this.#caller = new MachineCaller(this.#certificates);
    this.machines = new Machines({ ...options, caller: this.#caller });
  }

  /** Lets the other machines in, and operators from elsewhere. Throws `StartError` when the port can't be opened. */
  async openDoor(answer: (question: unknown) => Promise<unknown>): Promise<void> {
    const here = this.#options.here();
    const own = addressesOf(this.#options.topology()).filter(({ names }) => names.some((name) => here.includes(name)));
    const [first] = own;
    if (first === undefined) return;
    const plan = { hosts: own.map(({ host }) => host), port: first.port, certificates: this.#certificates };
    this.#server = await openMachineServer(plan, answer);
  }

  async close(): Promise<void> {
    this.#caller.close();
    await this.#server?.close();
  }
}

/** Where the supervisors of a world listen. Nodes with the same host run on the same machine; in the order of their first nodes. */
export function addressesOf({ nodes, operatorPort: port = OPERATOR_PORT, world }: Topology): readonly MachineAddress[] {
  const hosts = new Set(nodes.map(({ host }) => host));
  return Array.from(hosts, (host) => {
    return { host, port, world, names: nodes.filter((node) => node.host === host).map(({ name }) => name) };
  });
}
