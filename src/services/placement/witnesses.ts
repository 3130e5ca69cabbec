// The witnesses of one global node: one for the group `world`, and one for its site's group if it's a member.
//
// `global-node.ts` has one. Until a world has panels, every global node is a witness of `world`. From then on,
// the log of each placement group names its witnesses (`mandate.ts`).
import type { NodeId } from '../../base/id.ts';
import { hasQuorum } from '../../base/quorum.ts';
import type { Group } from '../../runtime/group.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import { movePrimary } from '../../wire/topology/placement.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import { type AskingRoute, GroupCalls } from '../calls/group-calls.ts';
import type { Operation } from '../calls/operation.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { hasPanels } from '../topology/topology-mode.ts';
import { holdersOf } from '../topology/growth.ts';
import {
  groupOfSite,
  homeGroupOf,
  placementGroupOf,
  placementGroups,
  timingOf,
  watchedBy,
  witnessesOf,
} from '../topology/sites.ts';
import { foundationOf, type GroupPlan } from '../topology/topology.ts';
import { callsTo } from './calls-to.ts';
import { followedPages } from './followed-pages.ts';
import { Mandate, type MandateOptions } from './mandate.ts';
import { SiteMoves } from './site-moves.ts';
import { Witness } from './witness.ts';

interface WitnessParts {
  readonly groups: ReadonlyMap<number, Group>;
  readonly sender: BatchedSender;
  readonly route: AskingRoute;
}

export class Witnesses {
  readonly #setting: NodeSetting;
  readonly #groups: WitnessParts['groups'];
  readonly #sender: BatchedSender;
  readonly #calls: GroupCalls;
  /** The number of the group `world`. */
  readonly #world: number | undefined;
  /** Both are by group. */
  readonly #witnesses = new Map<number, Witness>();
  readonly #mandates = new Map<number, Mandate>();
  #isStopped = false;

  constructor(setting: NodeSetting, { groups, sender, route }: WitnessParts) {
    const { topology, features, ports } = setting;
    this.#setting = setting;
    this.#groups = groups;
    this.#sender = sender;
    this.#calls = new GroupCalls({ route: localFirst(groups, route), logger: ports.logger, topology, features });
    setting.reconciler.add(new SiteMoves(setting, { groups, calls: this.#calls }));
    this.#world = groupOfSite(topology, undefined)?.number;
  }

  start(): void {
    this.#openMandates();
  }

  /** States nothing from now on. Heartbeats are still acknowledged. */
  stop(): void {
    this.#isStopped = true;
    for (const part of [...this.#witnesses.values(), ...this.#mandates.values()]) part.stop();
  }

  adopt(): void {
    if (this.#isStopped) return;
    for (const mandate of this.#mandates.values()) mandate.adopt();
    this.#openMandates();
    for (const witness of this.#witnesses.values()) witness.adopt();
  }

  heard(from: NodeId, beat: Extract<PeerMessage, { kind: 'beat' }>): void {
    this.#witnesses.get(beat.to?.group ?? this.#world ?? 0)?.heard(from, beat);
  }

  /** Nobody listens any more where the node was linked. */
  gone(node: NodeId): void {
    for (const witness of this.#witnesses.values()) witness.gone(node);
  }

  /** Whether this node has links to most of the nearest witnesses. The groups judge for themselves. */
  get seesMajority(): boolean {
    const { topology, node, ports } = this.#setting;
    const home = homeGroupOf(topology, node);
    const incoming = home === undefined ? [] : witnessesOf(topology, home);
    return hasQuorum({ incoming, outgoing: [] }, (witness) => ports.peers.connected(witness));
  }

  /** Passes on an operator's request for a region's primary. */
  promote({ kind, group: name, nodes: [to] }: Operation): void {
    const { topology, ports } = this.#setting;
    const plan = topology.regions.find((region) => region.name === name);
    const group = plan && placementGroupOf(topology, plan);
    if (plan === undefined || group === undefined || to === undefined) return;
    const move = { region: plan.number, to, acceptLoss: kind === 'force' };
    callsTo(this.#calls, group.number).serve('placement.move', movePrimary, move, (outcome) => {
      ports.logger.log('warn', 'operator-moves-primary', { ...move, outcome });
    });
  }

  /** Every global node asks `world` once, because it may be in panel 0. */
  #openMandates(): void {
    const { topology, node } = this.#setting;
    for (const plan of placementGroups(topology)) {
      const mayWitness = plan.site === undefined || holdersOf(plan).includes(node);
      if (!mayWitness || this.#mandates.has(plan.number)) continue;
      if (!hasPanels(topology)) return this.#seat(plan, true);
      const mandate = this.#openMandate(plan);
      this.#mandates.set(plan.number, mandate);
      mandate.renew();
    }
  }

  #openMandate(plan: GroupPlan): Mandate {
    const { node: self, ports } = this.#setting;
    const enlistment = (): ReturnType<MandateOptions['enlistment']> => {
      const { topology } = this.#setting;
      const { version, witnesses: living } = foundationOf(topology);
      return { witness: self, version, wanted: witnessesOf(topology, this.#planNow(plan)), living };
    };
    const changed = (isWitness: boolean): void => this.#seat(plan, isWitness);
    const voters = (): readonly NodeId[] => this.#groups.get(plan.number)?.voters?.() ?? [];
    const calls = callsTo(this.#calls, plan.number);
    const wasWitness = this.#witnesses.has(plan.number);
    return new Mandate({ self, clock: ports.clock, calls, enlistment, voters, changed }, wasWitness);
  }

  #seat(plan: GroupPlan, isWitness: boolean): void {
    const known = this.#witnesses.get(plan.number);
    if (!isWitness) {
      known?.stop();
      this.#witnesses.delete(plan.number);
    } else if (known === undefined) {
      const witness = this.#open(plan);
      this.#witnesses.set(plan.number, witness);
      witness.start();
    } else {
      // Placement has forgotten the last statement if this node was in no panel meanwhile.
      known.adopt();
    }
  }

  #open(plan: GroupPlan): Witness {
    const [setting, mandates] = [this.#setting, this.#mandates];

    return new Witness({
      self: setting.node,
      clock: setting.ports.clock,
      logger: setting.ports.logger,
      sender: this.#sender,
      calls: callsTo(this.#calls, plan.number),
      limits: timingOf(plan).detector,
      get foundation() {
        return foundationOf(setting.topology);
      },
      get pages() {
        return mandates.has(plan.number) ? followedPages(setting.topology, plan) : undefined;
      },
      get nodes() {
        return watchedBy(setting.topology, plan);
      },
      get mandate() {
        return mandates.get(plan.number);
      },
    });
  }

  #planNow(plan: GroupPlan): GroupPlan {
    return this.#setting.topology.groups.find(({ number }) => number === plan.number) ?? plan;
  }
}

/** Asks the member that is here first. One that doesn't lead leaves it to the route. */
function localFirst(groups: ReadonlyMap<number, Group>, route: AskingRoute): AskingRoute {
  return {
    ask(ask) {
      const local = groups.get(ask.group);
      if (local === undefined) return route.ask(ask);
      const settle: Parameters<Group['propose']>[1] = (answer) => {
        if (answer.kind === 'moved') route.ask(ask);
        else ask.answer(answer);
      };
      if (ask.mode === 'command') local.propose(ask.body, settle);
      else local.query(ask.body, settle);
    },
  };
}
