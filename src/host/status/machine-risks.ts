// Says what a world survives, which machine it can't lose, and what helps.
//
// `status`, `up`, `world topology --check` and the commands that choose nodes print these sentences.
import { goalOf } from '../../services/changes/unfinished-changes.ts';
import { storeCopies } from '../../services/topology/store-plan.ts';
import { machineLosses } from '../../services/topology/machine-losses.ts';
import { MACHINES_MIN, networkOf } from '../../services/topology/network.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { MachineView, NodeFacts, WorldView } from '../../wire/status/world-view.ts';
import { listed } from '../../base/listed.ts';

const SPREAD = 'run `bluemarble world members all --spread`';
/** It's no problem, because the studio has chosen it. So `status` keeps its exit code. */
export const ONE_COPY =
  'This world has one copy. A damaged disk needs the backup: `bluemarble up --backup ADDRESS --replace`';
const WAIT = 'wait for the changes that `bluemarble status` lists';

interface RiskView extends Pick<WorldView, 'machines' | 'unfinished'> {
  readonly nodes: readonly Pick<NodeFacts, 'condition'>[];
}

/** Returns the risks of a running world. Nodes that are down add to them. */
export function presentRisks(view: RiskView): readonly string[] {
  const { machines = [], nodes, unfinished = [] } = view;
  const cure = unfinished.length === 0 ? SPREAD : WAIT;
  const isWhole = nodes.every(({ condition }) => condition === 'up');
  return sentencesOf(machines, isWhole ? cure : 'first bring all nodes back');
}

/** Completes "The world survives". Returns `undefined` for a view without these figures. */
export function survivedLosses(view: RiskView & Pick<WorldView, 'spareNodes' | 'hasOneCopy'>): string | undefined {
  const { machines = [], nodes: all, spareNodes } = view;
  if (spareNodes === undefined) return undefined;
  // On its way to three copies, a log needs the new nodes too.
  const lacksNewNode = all.length > 1 && all.some(({ condition }) => condition !== 'up');
  if (view.hasOneCopy === true && !lacksNewNode) return 'a crash or a power cut, but not the loss of its disk';
  if (spareNodes === 0) return 'no further loss for certain, until all nodes run and have caught up';
  const nodes = spareNodes === 1 ? 'any one node' : `any ${spareNodes} nodes`;
  if (machines.length === 1) return `the loss of ${nodes}, but not of its only machine`;
  return `the loss of ${nodes}, ${presentRisks(view).length === 0 ? 'or of any one' : 'but not of every'} machine`;
}

/** Returns the risks that remain when all nodes run, and all changes are finished. */
export function plannedRisks(topology: Topology): readonly string[] {
  const groups = topology.groups.map((plan) => ({ ...plan, members: goalOf(plan) }));
  const regions = topology.regions.map((plan) => ({ ...plan, copies: goalOf(plan) }));
  const store = topology.storeWanted ?? storeCopies(topology);
  // Copies move to invited machines by themselves.
  const isJoining = networkOf(topology)?.invitations.some(({ isAccepted }) => isAccepted) === true;
  const cure = isJoining ? WAIT : `${SPREAD} while the world runs`;
  return sentencesOf(machineLosses({ ...topology, groups, regions, store }), cure);
}

/** A world on one machine gets no sentence, because its operator knows. */
function sentencesOf(machines: readonly MachineView[], cure: string): readonly string[] {
  const risks = machines.flatMap(({ host, lossStops: { groups, regions, store } }) => {
    const names = [...groups, ...regions, ...(store ? ["the store's quorum calls"] : [])];
    return names.length === 0 ? [] : `Losing ${host} would stop ${listed(names)}.`;
  });
  if (machines.length === 1 || risks.length === 0) return [];
  const first = machines.length < MACHINES_MIN ? 'add a third machine, and ' : '';
  return [...risks, `To survive the loss of any one machine, ${first}${cure}.`];
}
