// Tracks a world's other machines for this supervisor: it polls what runs there, and sends them commands.
//
// `up.ts` creates one if a world runs on several machines. Commands act on any node through `nodeControl`. For a remote
// node, that forwards each action to the supervisor there.
// Invariant: facts about remote nodes date from the latest `look`. A machine that doesn't answer has no report.
import type { ControlAnswer } from '../../adapters/node/processes/control.ts';
import {
  type AnswerHolder,
  type MachineAddress,
  MachineCaller,
  type MachineServer,
  openMachineServer,
} from '../../adapters/node/http/machine-server.ts';
import { loadWorldKey, markOfKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost } from '../../base/host.ts';
import { lineageOf } from '../../services/topology/lineage.ts';
import { ageOf, OPERATOR_PORT, type Topology } from '../../services/topology/topology.ts';
import { isReportTooOld, TOO_OLD } from '../../wire/peers/oldest-release.ts';
import { isLater, type PublishedCode } from '../core/kept-code.ts';
import { MachineCertificate } from './machine-certificate.ts';
import type { MachineAck, MachineQuestion, MachineReport } from './machine-questions.ts';
import type { NodeAction, NodeControl } from '../supervisor/node-process.ts';
import type { NodeFacts } from '../status/view.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { speakerOf } from './certificate-rights.ts';
import { storingHosts } from '../../services/topology/network.ts';
import { areWithheld } from '../../services/topology/salts.ts';

/** A status poll waits just as long for a node. */
const LOOK_MS_MAX = 400;
/** A machine that misses up to this many polls only counts as slow, unless it refuses the connection. */
const MISSES_MAX = 5;
/** The timeout for a machine that also missed the latest poll. */
const GONE_MS_MAX = 1_000;
/** `restart` waits for a process to end. */
const ACT_MS_MAX = 15_000;

interface Silence {
  readonly why: string;
  /** The machine didn't answer in time. It may be listening, or cut off. */
  readonly isSlow: boolean;
}

export interface MachinesOptions {
  readonly caller: Pick<MachineCaller, 'ask'>;
  /** Returns the current topology. */
  topology(): Topology;
  /** The names of the nodes that run on this machine. */
  here(): readonly string[];
}

export class Machines {
  readonly #options: MachinesOptions;
  /** The reports from the latest poll, by host. */
  #reports: ReadonlyMap<string, MachineReport> = new Map();
  #silences: ReadonlyMap<string, Silence> = new Map();
  readonly #misses = new Map<string, number>();
  /** The hosts whose latest answer came from a release that is too old. They have no report. */
  readonly #tooOld = new Set<string>();

  constructor(options: MachinesOptions) {
    this.#options = options;
  }

  /** The reports of the machines that answered, by host. */
  get reports(): ReadonlyMap<string, MachineReport> {
    return this.#reports;
  }

  /** Returns why a machine didn't answer. */
  whySilent(host: string): string | undefined {
    return this.#tooOld.has(host) ? `it ${TOO_OLD}` : this.#silences.get(host)?.why;
  }

  /** These machines store data, and may be running behind a cut. One that refuses the connection has stopped. */
  get outOfReach(): readonly string[] {
    const storing = storingHosts(this.#options.topology());
    return [...this.#silences].flatMap(([host, { why }]) => (storing.has(host) && why !== 'ECONNREFUSED' ? host : []));
  }

  /** The facts about all nodes on other machines. */
  get facts(): readonly NodeFacts[] {
    const { topology, here } = this.#options;
    const own = here();
    return topology()
      .nodes.filter(({ name }) => !own.includes(name))
      .map(({ name }) => this.#factsOf(name));
  }

  /** A clause that names an operation in progress on another machine, and that machine's host. */
  get inHand(): string | undefined {
    for (const [host, { inHand }] of this.#reports) if (inHand !== undefined) return `${inHand} from ${host}`;
    return undefined;
  }

  /** A clause that names a machine that knows of lost or replaced nodes, which this machine doesn't know yet. */
  get ahead(): string | undefined {
    const mine = this.#options.topology();
    for (const [host, { topology }] of this.#reports) {
      const isLater = ageOf(topology) > ageOf(mine) && lineageOf(mine, topology).kind === 'earlier';
      if (isLater) return `this machine learns from ${host} which nodes were replaced`;
    }
    return undefined;
  }

  /** Returns a clause for each machine that doesn't have the published code yet, and that the publish waits for. */
  lacking(published: PublishedCode): readonly string[] {
    return this.#others().flatMap(({ host }) => {
      const report = this.#reports.get(host);
      if (report === undefined) return published.isFenced === true ? [] : `no supervisor answers at ${host}`;
      return isLater(published, report.published) ? `${host} has not got the file yet` : [];
    });
  }

  /** Throws `StartError` if the latest poll found a machine that can't run beside this release. */
  refuseTooOld(): void {
    // A machine with only gateways must not keep others from starting.
    const [host] = this.#tooOld.intersection(storingHosts(this.#options.topology()));
    if (host !== undefined) throw new StartError(`${host} ${TOO_OLD}. Nothing was changed.`);
  }

  /** Returns the refusal for a request from this node's machine, if that machine is too old. */
  refusalFor(node: string, question: unknown): object | undefined {
    const host = this.#options.topology().nodes.find(({ name }) => name === node)?.host ?? '';
    if (!this.#isBarred(host, question)) return undefined;
    return { kind: 'refused', sentence: `${host} ${TOO_OLD}.`, isUsage: true };
  }

  /** Polls every other machine for what runs there. By default it takes less than half a second. A longer poll keeps no old report. */
  async look(answerMs: number = LOOK_MS_MAX): Promise<void> {
    const reports = new Map<string, MachineReport>();
    const silences = new Map<string, Silence>();
    await Promise.all(
      this.#others().map(async (machine) => {
        const reply = await this.#options.caller.ask(machine, { kind: 'machine' }, answerMs);
        const { host } = machine;
        const answer = reply.kind === 'answered' ? (reply.answer as MachineReport | null) : undefined;
        if (this.#noteRelease(host, reply)) return;
        const last = (): MachineReport | undefined => (answerMs > LOOK_MS_MAX ? undefined : this.#lastOf(host, reply));
        const report = answer?.kind === 'machine' ? this.#completed(this.#usable(answer)) : last();
        if (report !== undefined) reports.set(host, report);
        else silences.set(host, silenceOf(reply));
        if (answer?.kind === 'machine') this.#misses.delete(host);
      }),
    );
    this.#reports = reports;
    this.#silences = silences;
  }

  /** Asks only one machine, a different one for each `turn`. It doesn't change `reports`. */
  async reportInTurn(turn: number): Promise<MachineReport | undefined> {
    const others = this.#others();
    const machine = others[turn % others.length];
    const answer =
      machine && ((await this.#ask(machine, { kind: 'machine' }, LOOK_MS_MAX)) as MachineReport | undefined);
    return answer?.kind === 'machine' ? this.#usable(answer) : undefined;
  }

  /** Returns `undefined` for a local or unknown node. */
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

  /** Sends the request to all other machines, and returns the hosts that didn't confirm it. */
  async notifyAll(question: MachineQuestion, goneMs: number = GONE_MS_MAX): Promise<readonly string[]> {
    // By default, don't wait long for a machine that is gone. It catches up later.
    const answers = await this.askAll(question, (host) => (this.#reports.has(host) ? ACT_MS_MAX : goneMs));
    return [...answers].filter(([, answer]) => !isDone(answer)).map(([host]) => host);
  }

  /** Returns the machine's answer, or `undefined` if it doesn't answer. */
  async askOne(host: string, question: object, answerMs: number): Promise<unknown> {
    const machine = this.#others().find((each) => each.host === host);
    return machine && this.#ask(machine, question, answerMs);
  }

  /** Returns each machine's answer by host, with `undefined` for a machine that didn't answer. */
  async askAll(
    question: object,
    answerMs: number | ((host: string) => number),
    hosts?: ReadonlySet<string>,
  ): Promise<ReadonlyMap<string, unknown>> {
    const asked = this.#others().filter(({ host }) => hosts?.has(host) !== false);
    const answers = asked.map(async (machine) => {
      const limitMs = typeof answerMs === 'number' ? answerMs : answerMs(machine.host);
      return [machine.host, await this.#ask(machine, question, limitMs)] as const;
    });
    return new Map(await Promise.all(answers));
  }

  /** Only a machine that has left may adopt a topology without its salts. The others get it from their nodes. */
  #usable(report: MachineReport): MachineReport {
    if (!areWithheld(report.topology.salts)) return report;
    const here = this.#options.here();
    const topology = this.#options.topology();
    const own = topology.nodes.filter(({ name }) => here.includes(name)).map(({ id }) => id);
    return report.topology.nodes.some(({ id }) => own.includes(id)) ? { ...report, topology } : report;
  }

  /** A limited report lacks external services, and this machine must not lose its own by adopting that topology. */
  #completed(report: MachineReport): MachineReport {
    const { engines } = this.#options.topology();
    if (report.limit === undefined || engines === undefined) return report;
    return { ...report, topology: { ...report.topology, engines } };
  }

  /** Counts a missed poll, and returns the machine's last report while it only counts as slow. */
  #lastOf(host: string, { kind }: ControlAnswer): MachineReport | undefined {
    const misses = (this.#misses.get(host) ?? 0) + 1;
    this.#misses.set(host, misses);
    return kind === 'silent' && misses <= MISSES_MAX ? this.#reports.get(host) : undefined;
  }

  #factsOf(name: string): NodeFacts {
    const { nodes, operatorPort: port = OPERATOR_PORT } = this.#options.topology();
    const host = nodes.find((node) => node.name === name)?.host ?? '';
    const reported = this.#reports.get(host)?.nodes.find((node) => node.name === name);
    if (reported !== undefined) return reported;
    const at = atHost(host, port);
    const cause = this.#reports.has(host)
      ? `the supervisor at ${at} does not have it: start it there with \`bluemarble up --only\``
      : `no supervisor answers at ${at} (${this.whySilent(host) ?? 'nobody was asked yet'})`;
    const { isSlow } = this.#silences.get(host) ?? {};
    return { name, condition: 'away', pid: undefined, selfExits: 0, outsideEnds: 0, cause, isSlow };
  }

  /** Returns the machines that run none of this supervisor's nodes. */
  #others(): readonly MachineAddress[] {
    const { topology, here } = this.#options;
    return addressesOf(topology()).filter(({ names }) => !names.some((name) => here().includes(name)));
  }

  async #ask(machine: MachineAddress, question: object, answerMs: number): Promise<unknown> {
    if (this.#isBarred(machine.host, question)) return undefined;
    const reply = await this.#options.caller.ask(machine, question, answerMs);
    if (kindOf(question) === 'machine' && this.#noteRelease(machine.host, reply)) return undefined;
    return reply.kind === 'answered' ? (reply.answer ?? undefined) : undefined;
  }

  /** Takes the reply to a poll, and returns whether the machine is too old. A late reply changes nothing. */
  #noteRelease(host: string, reply: ControlAnswer): boolean {
    if (reply.kind === 'answered' && isReportTooOld(reply.answer)) this.#tooOld.add(host);
    else if (reply.kind !== 'silent') this.#tooOld.delete(host);
    return this.#tooOld.has(host);
  }

  /** Polls and `down --all` still pass between this machine and one that is too old. */
  #isBarred(host: string, question: unknown): boolean {
    const kind = kindOf(question);
    return this.#tooOld.has(host) && kind !== 'machine' && kind !== 'world-ends';
  }
}

function silenceOf(reply: Awaited<ReturnType<MachineCaller['ask']>>): Silence {
  const why = reply.kind === 'answered' ? 'it speaks otherwise' : (reply.why ?? 'no answer');
  return { why, isSlow: reply.kind === 'silent' };
}

function kindOf(question: unknown): string | undefined {
  return (question as MachineQuestion | null | undefined)?.kind;
}

function isDone(answer: unknown): boolean {
  return (answer as MachineAck | null | undefined)?.done === true;
}

export interface ApartOptions {
  readonly folder: string;
  /** These return the current values. */
  topology(): Topology;
  here(): readonly string[];
}

/** Holds a supervisor's extra parts in a world on several machines: certificates, the other machines and a server. */
export class MultiMachineSupervisor {
  readonly machines: Machines;
  readonly keyMark: string;
  readonly #options: ApartOptions;
  readonly #certificates: MachineCertificate;
  readonly #caller: MachineCaller;
  #server: MachineServer | undefined;

  /** Throws `StartError` if the key or a certificate is missing or unusable. */
  constructor(options: ApartOptions) {
    const { folder } = options;
    const { world } = options.topology();
    this.#options = options;
    this.keyMark = markOfKey(loadWorldKey(`${folder}/${KEY_FILE}`));
    this.#certificates = new MachineCertificate({
      folder,
      world,
      speaker: () => speakerOf(options.topology(), options.here()),
    });
    this.#caller = new MachineCaller(this.#certificates);
    this.machines = new Machines({ ...options, caller: this.#caller });
  }

  /** Starts the server for other machines and remote operators. Throws `StartError` if the port can't be opened. */
  async openServer(answer: AnswerHolder): Promise<void> {
    const here = this.#options.here();
    const own = addressesOf(this.#options.topology()).filter(({ names }) => names.some((name) => here.includes(name)));
    const [first] = own;
    if (first === undefined || this.#server !== undefined) return;
    const plan = { hosts: own.map(({ host }) => host), port: first.port, certificates: this.#certificates };
    this.#server = await openMachineServer(
      plan,
      async (question, holder) => this.machines.refusalFor(holder.name, question) ?? answer(question, holder),
    );
  }

  async close(): Promise<void> {
    this.#caller.close();
    await this.#server?.close();
  }
}

/** Returns the addresses of a world's supervisors, in the order of their first nodes. Each host is one machine. */
export function addressesOf(topology: Topology): readonly MachineAddress[] {
  const { nodes, operatorPort: port = OPERATOR_PORT, world } = topology;
  return Array.from(
    Map.groupBy(nodes, ({ host }) => host),
    ([host, plans]) => ({ host, port, world, names: plans.map(({ name }) => name), mayHaveOthers: true }),
  );
}
