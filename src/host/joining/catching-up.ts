// Keeps a running machine up to date with node replacements and published code from other machines.
//
// `run.ts` owns a `TopologyAdopter`, which the machine that replaces a node notifies. `run.ts` calls `takeOver` when another
// supervisor has new code. With each view, it calls `catchUp` and `keepUp`, in case this machine was cut off or
// interrupted. A machine that was down catches up when it starts (`joining.ts`). `finishing.ts` notifies its nodes.
import { isAcrossRestore, lineageOf, withEnginesOf, withHistory } from '../../services/topology/lineage.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Statuses } from '../status/awaited-members.ts';
import type { ChangeableWorld, WorldHome } from '../repair/changeable-world.ts';
import { hasMissedPublish, isCodeKept, isLater, keptFeatures, todaysStock } from '../core/kept-code.ts';
import type { MachineReport, TakeOverStep } from '../machines/machine-questions.ts';
import { fetchCode } from '../machines/fetch-code.ts';
import { removalRefusals } from '../code/pending-removal.ts';
import { giveToNodes, loadAhead, prepareNodes, startingAt } from '../publish/publishing.ts';
import { trustedReports } from '../machines/certificate-rights.ts';

interface LearningMachine {
  topology(): Topology;
  /** Applies the topology on this machine only, and starts the local nodes that have a new identity. */
  adopt(topology: Topology): void | Promise<void>;
}

/** Adopts reported topologies one at a time, so a replacement that is reported twice is applied once. */
export class TopologyAdopter {
  readonly #machine: LearningMachine;
  #last: Promise<unknown> = Promise.resolve();

  constructor(machine: LearningMachine) {
    this.#machine = machine;
  }

  /** Adopts the topology if it's newer. Returns false if it conflicts with the topology here. */
  learn(reported: Topology): Promise<boolean> {
    const learned = this.#last.then(() => this.#learn(reported));
    this.#last = learned.catch(() => undefined);
    return learned;
  }

  async #learn(reported: Topology): Promise<boolean> {
    const mine = this.#machine.topology();
    if (isAcrossRestore(mine, reported)) return false;
    const { kind } = lineageOf(mine, reported);
    // Include all replacements that this machine missed, not only the last one.
    if (kind === 'earlier') await this.#machine.adopt(withEnginesOf(mine, withHistory(reported, mine)));
    return kind !== 'other';
  }
}

/** Adopts a newer topology from another machine. Does nothing if this machine is up to date. */
export async function catchUp(world: ChangeableWorld, learner: TopologyAdopter): Promise<void> {
  const mine = world.topology();
  const later = [...trustedReports(mine, world.machines?.reports).values()].find(
    ({ topology }) => lineageOf(mine, topology).kind === 'earlier' && !isAcrossRestore(mine, topology),
  );
  // New logs may have features that this machine lacks. `takeOver` then brings the topology with the code.
  if (later?.published?.isFenced === true && isLater(later.published, world.home?.world().published)) return;
  if (later !== undefined) await learner.learn(later.topology);
}

const REPORT_MS_MAX = 2_000;

/** Takes over the code published at `host`. Returns false if that isn't possible yet: a later poll retries. */
export async function takeOver(
  world: ChangeableWorld,
  host: string,
  { step, digest }: { readonly step: TakeOverStep; readonly digest?: string | undefined } = { step: 'take' },
): Promise<boolean> {
  const { home, inHand, machines } = world;
  if (home === undefined || machines === undefined) return step === 'keep';
  if (step === 'fetch') {
    await fetchCode(home.folder, machines, host);
    // Players would wait if this supervisor loaded the code in a later step.
    return digest !== undefined && loadAhead(home, digest);
  }
  if (step === 'keep') {
    await fetchCode(home.folder, machines, host);
    if (digest === undefined || startingAt(world, home).length > 0) return true;
    return (await prepareNodes(world, home, digest)) === undefined;
  }
  const report = (await machines.askOne(host, { kind: 'machine' }, REPORT_MS_MAX)) as MachineReport | undefined;
  if (report === undefined || isAcrossRestore(home.world().topology, report.topology)) return false;
  const { published, topology } = report;
  if (published === undefined || !isLater(published, home.world().published)) return true;
  if (startingAt(world, home).length > 0) return false;
  const hasTaken = await inHand.during('this machine takes over a published file', async () => {
    const { own } = published;
    // The logs may have entries of every version that this machine has missed.
    if (!(await fetchCode(home.folder, machines, host)) || !isCodeKept(home.folder, own.digest)) return false;
    const stock = todaysStock(keptFeatures(home.folder, own.digest));
    const mine = home.world().topology;
    home.publish(withEnginesOf(mine, withHistory(mine, topology)), { own, stock, published });
    await giveToNodes(world, home, own.digest);
    return true;
  });
  return hasTaken === true;
}

/** Runs at each poll. Does nothing if this machine and its nodes have the published code. */
export async function keepUp(world: ChangeableWorld): Promise<void> {
  const { home, inHand, machines } = world;
  if (home === undefined || inHand.work !== undefined || world.isEnding()) return;
  const { own, published } = home.world();
  const later = [...trustedReports(world.topology(), machines?.reports)].find(([, report]) =>
    isLater(report.published, published),
  );
  if (later !== undefined) return void (await takeOver(world, later[0]));
  const latest = world.latest?.();
  // Gateways keep the previous calls on purpose while a log refuses to remove a stock feature.
  if (latest !== undefined && removalRefusals(latest.view, home.world()).length > 0) return;
  const statuses = latest?.statuses ?? new Map();
  if (own === undefined || !areBehind(statuses, home) || startingAt(world, home).length > 0) return;
  await inHand.during('nodes take a published file', () => giveToNodes(world, home, own.digest));
}

/** Whether a running node on this machine missed the code because it was stalled. */
function areBehind(statuses: Statuses, home: WorldHome): boolean {
  return [...statuses].some(([name, status]) => {
    return hasMissedPublish(status, home.world()) && home.nodeControl(name)?.facts.condition === 'up';
  });
}
