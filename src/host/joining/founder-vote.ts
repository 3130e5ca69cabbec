// Decides which of several empty machines founds their world with its own file.
//
// `founding.ts` gathers the answers. Silence proves nothing, because a world may run behind a cut. So a machine founds
// only if the empty machines that choose it have most members of `world`. All others then take its code.
import { listed } from '../../base/listed.ts';
import { majority } from '../../base/quorum.ts';
import { storingHosts } from '../../services/topology/network.ts';
import { worldGroupOf } from '../../services/topology/sites.ts';
import type { Topology } from '../../services/topology/topology.ts';

/** A founder answers nobody while it tries its file. After this time, the others choose another one. */
const FOUNDER_SILENT_MS_MAX = 60_000;

export class FounderVote {
  /** The machine that this one wants to found the world. */
  choice: string | undefined;
  readonly #topology: Topology;
  readonly #self: string;
  #heardMs = -Infinity;

  /** `self` is this machine's host. */
  constructor(topology: Topology, self: string) {
    this.#topology = topology;
    this.#self = self;
  }

  /** Takes the choices of the other empty machines, by host. Returns why this one must wait, or `undefined` if it founds. */
  count(choices: ReadonlyMap<string, string | undefined>, nowMs: number): string | undefined {
    const [topology, self] = [this.#topology, this.#self];
    const hosts = [...storingHosts(topology)];
    const isEmpty = (host: string): boolean => host === self || choices.has(host);
    if (this.choice === undefined || isEmpty(this.choice) || nowMs - this.#heardMs >= FOUNDER_SILENT_MS_MAX)
      [this.choice, this.#heardMs] = [hosts.find(isEmpty), nowMs];
    if (this.choice !== self && this.choice !== undefined)
      return `This folder is empty, so it gets the world's code from ${this.choice}, once that machine has begun.`;
    const voters = hosts.filter((host) => host === self || choices.get(host) === self);
    const { members = [] } = worldGroupOf(topology) ?? {};
    const votes = topology.nodes.filter(({ id, host }) => members.includes(id) && voters.includes(host)).length;
    if (this.choice === self && votes >= majority(members.length) && voters.length >= Math.min(2, hosts.length))
      return undefined;
    const silent = hosts.filter((host) => !isEmpty(host));
    if (silent.length === 0) return 'This folder is empty, and the machines still choose which one founds the world.';
    return `This folder is empty, and the world may exist at ${listed(silent)}. Start the other machines, or restore the link to them.`;
  }
}
