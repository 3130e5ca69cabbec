// Runs a world of real processes in a temporary folder, and reads what it uses.
//
// A load test plays in it, so bots never reach a studio's data. It uses only public commands and routes, so the
// benchmark can also run another checkout.
import { auditLogBytes } from '../../adapters/node/audit/audit-log-file.ts';
import { makeTempFolder } from '../../adapters/node/files/drill-files.ts';
import { hasFile, readTopologyFile, removeFolder } from '../../adapters/node/files/process-files.ts';
import { getJson } from '../../adapters/node/http/http-json.ts';
import { type SideProcess, startSideProcess } from '../../adapters/node/processes/side-process.ts';
import { bytesWrittenToDiskOf, usageOf } from '../../adapters/node/processes/usage.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost } from '../../base/host.ts';
import { playersAddress } from '../../crowd/gateways.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type NodePlan, parseTopology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import type { Report } from '../status/report.ts';
import { pauseUntil } from '../core/waits.ts';
import { LoadError, type ServersSample } from './load-report.ts';
import type { LoadedServers } from './load-steps.ts';
import { WITHOUT_EFFECTS } from '../../adapters/node/processes/effect-host.ts';

const START_MS_MAX = 180_000;
const ANSWER_MS_MAX = 15_000;
const SHOWN_LINES_MAX = 20;
const READY = /^ready in /m;
/** As a shell reports a process that Ctrl-C ended. */
export const EXIT_STOPPED = 130;

export interface TemporaryWorldOptions {
  /** The arguments with which Node.js runs `bluemarble`. */
  readonly program: readonly string[];
  readonly world: string;
  readonly port: number;
  /** These three are options of `up`. */
  readonly topology?: string | undefined;
  readonly shards?: number | undefined;
  readonly bots?: string | undefined;
  /** Only a benchmark of webhooks sets it. A studio's effects would reach real services. */
  readonly runsEffects?: boolean;
}

export class TemporaryWorld implements LoadedServers {
  readonly folder: string;
  readonly #program: readonly string[];
  readonly #clock: Clock;
  readonly #up: SideProcess;
  #hasEnded = false;
  /** It's empty until the world is ready. */
  #nodes: readonly NodePlan[] = [];

  /** Starts the world. Throws `StartError` for a topology that would reach real data. */
  constructor({ program, world, port, topology, shards, bots, runsEffects }: TemporaryWorldOptions, clock: Clock) {
    if (topology !== undefined && hasFile(topology)) refuseExternalServices(topology);
    this.folder = makeTempFolder('bluemarble-load-');
    this.#program = program;
    this.#clock = clock;
    const options = Object.entries({ data: this.folder, world, port, topology, shards, bots });
    const words = options.flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)]));
    const environment = runsEffects === true ? {} : WITHOUT_EFFECTS;
    this.#up = startSideProcess({ words: [...program, 'up', '--json', ...words], environment });
    void this.#up.ended.then(() => (this.#hasEnded = true));
  }

  async ready(): Promise<readonly string[]> {
    const isInTime = await pauseUntil(
      this.#clock,
      START_MS_MAX,
      () => this.#hasEnded || READY.test(this.#up.output.stderr),
    );
    if (this.#hasEnded || !isInTime) throw new StartError(`The test's world didn't start:\n${lastLines(this.#up)}`);
    this.#nodes = parseTopology(readTopologyFile(`${this.folder}/topology.json`)).nodes;
    await this.#letGuestsGive();
    const statuses = await this.statuses();
    return this.#nodes.filter((_, at) => statuses[at]?.gateway !== undefined).map(playersAddress);
  }

  async sample(): Promise<ServersSample> {
    const statuses = await this.statuses();
    const nodes = statuses.map(({ name, pid, processorMs = 0, residentBytes }) => ({
      name,
      pid,
      ...(usageOf(pid) ?? { processorMs, residentBytes }),
    }));
    const { pid = 0 } = this.#up;
    const supervisor = usageOf(pid);
    return {
      atMs: this.#clock.monotonicMs(),
      processes: supervisor === undefined ? nodes : [...nodes, { name: 'supervisor', pid, ...supervisor }],
      rules: statuses.flatMap(({ ruleCosts = [] }) => ruleCosts),
      terms: termsOf(statuses),
      diskBytes: bytesWrittenToDiskOf(this.folder),
      auditLogBytes: this.#nodes.reduce((sum, { name }) => sum + auditLogBytes(`${this.folder}/${name}`), 0),
    };
  }

  /** `up` compares all copies, and counts all goods, before it ends. */
  async stop(): Promise<readonly string[]> {
    this.askToStop();
    const code = await this.#up.ended;
    removeFolder(this.folder);
    if (code === 0 || code === EXIT_STOPPED || this.#nodes.length === 0) return [];
    const last = this.#up.output.stdout.trim().split('\n').at(-1) ?? '';
    if (!last.startsWith('{"ok":')) return [`The world ended without its checks:\n${lastLines(this.#up)}`];
    const failed = (JSON.parse(last) as Report).invariants.filter(({ held }) => !held);
    return failed.map(({ name, detail }) => `The world's check "${name}" failed: ${detail}`);
  }

  /** A second request ends the world without its checks. */
  askToStop(): void {
    this.#up.signal('SIGTERM');
  }

  /** Bots can then trade as guests, who log in without a costly password hash. */
  async #letGuestsGive(): Promise<void> {
    const words = [
      'feature',
      'call',
      'proofs.letGuestsGive',
      '{"may":true}',
      '--why',
      'a load test',
      '--data',
      this.folder,
    ];
    const call = startSideProcess({ words: [...this.#program, ...words] });
    if ((await call.ended) !== 0)
      throw new LoadError(`The world didn't let guests trade. Run the test again.\n${lastLines(call)}`);
  }

  /** Throws `LoadError` if a node doesn't answer. */
  statuses(): Promise<readonly NodeStatus[]> {
    const ask = async ({ name, host, httpPort }: NodePlan): Promise<NodeStatus> => {
      const status = await getJson(`http://${atHost(host, httpPort)}/v1/status`, ANSWER_MS_MAX);
      if (status !== undefined) return status as NodeStatus;
      throw new LoadError(`${name} doesn't answer. Try fewer players. The world's last lines:\n${lastLines(this.#up)}`);
    };
    return Promise.all(this.#nodes.map(ask));
  }
}

function termsOf(statuses: readonly NodeStatus[]): number {
  const newest = new Map<string, number>();
  const note = (log: string, term: number): void => void newest.set(log, Math.max(term, newest.get(log) ?? 0));
  for (const { groups, copies = [] } of statuses) {
    for (const { group, term } of groups) note(`group ${group}`, term);
    for (const { region, epoch } of copies) note(`region ${region}`, epoch);
  }
  return newest.values().reduce((sum, term) => sum + term, 0);
}

function refuseExternalServices(file: string): void {
  const fields = Object(readTopologyFile(file)) as Readonly<Record<string, object | null>>;
  const named = ['engines', 'backup'].filter((field) => Object.keys(fields[field] ?? {}).length > 0);
  if (named.length === 0) return;
  throw new StartError(
    `${file} names external services, which may hold your real data. Remove "${named.join('" and "')}" in a copy, and pass that copy.`,
  );
}

function lastLines({ output }: SideProcess): string {
  return `${output.stdout}${output.stderr}`.trim().split('\n').slice(-SHOWN_LINES_MAX).join('\n');
}
