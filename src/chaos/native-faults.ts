// Faults below the nodes, by the programs in `native/`: links that the kernel breaks, disks and clocks that fail on demand.
//
// `cluster.ts` owns them for a drill, and `nemesis.ts` arms them. Where there is no C compiler, faults that need one are left
// out, with the reason. With `--kernel`, packets between the addresses of two nodes are dropped, refused or held. Each
// direction of each link has rules of its own, so that a cut can be one-way: then the acknowledgements of TCP vanish too.
// Delays are handed to `packetdelay.c` by the mark of a packet.
// Invariant: all rules change at once, so no link is healthy for a moment between two faults.
import { buildPreload, buildProgram, writeText } from '../adapters/node/files/drill-files.ts';
import { type Delayer, loadRules, retransmittedSegments, startDelayer } from '../adapters/node/peers/own-network.ts';
import type { Topology } from '../services/topology/topology.ts';
import type { FaultyLink, LinkFaults } from '../wire/peers/link-faults.ts';

/** From here it is the same way in the sources and in the built package. */
const NATIVE = '../../src/chaos/native/';
const DELAY_BITS = 16;

/** Every node with an address of its own, on this machine's loopback. */
export function apart(topology: Topology): Topology {
  const nodes = topology.nodes.map((node) => ({ ...node, host: ownHost(node.id) }));
  return { ...topology, nodes };
}

export function ownHost(node: number): string {
  return `127.0.1.${node}`;
}

export class KernelNetwork {
  readonly #topology: () => Topology;
  readonly #faults = new Map<string, readonly FaultyLink[]>();
  readonly #delayer: Delayer;
  #isStale = false;

  /**
   * For a process that is in a network of its own; the topology must be `apart`. `folder` takes the compiled
   * delayer. Throws `StartError` when the kernel does not take rules.
   */
  constructor(topology: () => Topology, folder: string) {
    this.#topology = topology;
    this.#load();
    this.#delayer = startCompiled(folder);
  }

  /** Why packets can't be held back here; `undefined` where they can. */
  get delayAbsent(): string | undefined {
    return this.#delayer.kind === 'absent' ? this.#delayer.reason : undefined;
  }

  /** How many segments TCP had to send again so far. */
  get retransmitted(): number {
    return retransmittedSegments();
  }

  /** From now on these links from the node are faulty, and no others of its. */
  notify(node: string, { links }: LinkFaults): void {
    this.#faults.set(node, links);
    if (this.#isStale) return;
    this.#isStale = true;
    // Whoever cuts a world in two tells every node of it in one go.
    queueMicrotask(() => this.#load());
  }

  end(): void {
    if (this.#delayer.kind === 'runs') this.#delayer.end();
  }

  #load(): void {
    this.#isStale = false;
    loadRules(kernelRules(this.#topology(), this.#faults));
  }
}

function startCompiled(folder: string): Delayer {
  const built = buildProgram(new URL(`${NATIVE}packetdelay.c`, import.meta.url), `${folder}/packetdelay`);
  return built.kind === 'absent' ? built : startDelayer(built.path);
}

/** For `nft`: one table that replaces the former one. */
export function kernelRules({ nodes }: Topology, faults: ReadonlyMap<string, readonly FaultyLink[]>): string {
  const rules = nodes.flatMap(({ name, host }) =>
    (faults.get(name) ?? []).flatMap((link) => {
      const to = nodes.find(({ id }) => id === link.to);
      return to === undefined
        ? []
        : verdicts(link).map((verdict) => {
            return `ip saddr ${host} ip daddr ${to.host} meta l4proto tcp ${verdict}`;
          });
    }),
  );
  // What is dropped on its way in has left its sender, as on a wire. The rule that delays comes after.
  const chain = ['chain links {', 'type filter hook input priority -10; policy accept;', ...rules, '}'];
  const table = 'table ip bluemarble';
  return [`${table} {}`, `delete ${table}`, `${table} {`, ...chain, '}', ''].join('\n');
}

function verdicts({ cut, delayMs, jitterMs, lossPerMille }: FaultyLink): readonly string[] {
  if (cut === 'silent') return ['drop'];
  if (cut === 'reset') return ['reject with tcp reset'];
  const delay = delayMs * 2 ** DELAY_BITS + Math.min(jitterMs, delayMs);
  return [
    ...(lossPerMille > 0 ? [`numgen random mod 1000 < ${lossPerMille} drop`] : []),
    ...(delayMs > 0 ? [`meta mark set ${delay}`] : []),
  ];
}

/** Two small libraries, preloaded into the nodes. Files arm and disarm them. */
export interface Shims {
  /** Why there are none; `undefined` where there are. */
  readonly absent: string | undefined;
  /** What to set in the environment of this node's process. */
  environmentOf(node: string): Readonly<Record<string, string>>;
  /** One line of `faultdisk.c`; empty to disarm. */
  setDisk(node: string, line: string): void;
  /** How wrong the wall clock is; 0 for a right one. */
  setClock(node: string, offsetMs: number): void;
}

/** `folder` holds the libraries and the files that arm them. */
export function buildShims(folder: string): Shims {
  const names = ['faultdisk', 'faultclock'];
  const built = names.map((name) =>
    buildPreload(new URL(`${NATIVE}${name}.c`, import.meta.url), `${folder}/${name}.so`),
  );
  const missing = built.find((each) => each.kind === 'absent');
  const libraries = built.flatMap((each) => (each.kind === 'built' ? [each.path] : []));
  return {
    absent: missing?.kind === 'absent' ? missing.reason : undefined,
    environmentOf: (node) =>
      missing === undefined
        ? {
            LD_PRELOAD: libraries.join(':'),
            FAULT_DISK: `${folder}/${node}.disk`,
            FAULT_CLOCK: `${folder}/${node}.clock`,
          }
        : {},
    setDisk: (node, line) => void writeText(folder, `${node}.disk`, line),
    setClock: (node, offsetMs) => void writeText(folder, `${node}.clock`, String(offsetMs)),
  };
}
