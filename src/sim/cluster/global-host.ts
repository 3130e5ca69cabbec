// A global node of a simulated world: the shipped loop, journal, checkpoints and groups on a virtual disk.
//
// `cluster.ts` owns it and starts its processes; `nemesis.ts` sets how its disk misbehaves.
import { CorruptionError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import { Checkpoints } from '../../runtime/checkpoints.ts';
import type { Group, OperatedGroup } from '../../runtime/group.ts';
import { Journal } from '../../runtime/journal.ts';
import type { Clock, PeerListener, Peers } from '../../runtime/ports.ts';
import { RaftGroup } from '../../runtime/raft-group.ts';
import { GroupLoop } from '../../runtime/group-loop.ts';
import { GroupRequestServer } from '../../services/group-request-server.ts';
import type { Dispatcher } from '../../services/dispatcher.ts';
import { openGroupOutboxes } from '../../services/global-node.ts';
import { openRoute, type Route } from '../../services/calls/route.ts';
import type { Storage } from '../../services/node-role.ts';
import { LateAnswers } from '../../services/calls/late-answers.ts';
import { BatchedSender, withOwnLink } from '../../services/calls/batched-sender.ts';
import { readAnywhere, regionNodesOf } from '../../services/topology/topology.ts';
import { logRules } from '../../services/topology/log-rules.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import { openWitness, type Witness } from '../../services/placement/witness.ts';
import { decodePeerMessage, type GroupAnswer } from '../../wire/peer.ts';
import { throwIfStock } from '../../world/faults.ts';
import { createVersionedMachine } from '../../world/group-machine.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import { goingOn } from './copied-state.ts';
import { commonClockOf, settingOf } from './doors.ts';
import { Drive } from '../machine/drive.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { rottenMemory, SIM_HASH_EVERY } from '../machine/rotten-memory.ts';
import type { World } from './setting.ts';

const SIM_HASHES = { stateHashEvery: SIM_HASH_EVERY, hashedBytesPerEntry: Number.MAX_SAFE_INTEGER };

export class GlobalHost {
  readonly node: number;
  life: VirtualProcess | undefined;
  losesPower = false;
  /** Its disk lost what it was trusted with, and it said so: it stays down. */
  isRefused = false;
  /** Its groups' states are no more what their logs say. */
  isRotten = false;
  groups: ReadonlyMap<number, RaftGroup> = new Map();
  /** The states of its groups, by number, as its last process had them. */
  readonly machines: Map<number, StateMachine> = new Map();
  groupLoop: GroupLoop | undefined;
  readonly drive: Drive;
  readonly #world: World;
  readonly #random: Random;

  constructor(world: World, node: number) {
    this.#world = world;
    this.node = node;
    this.#random = world.random.split(`host ${node}`);
    this.drive = new Drive({
      ...world,
      random: this.#random,
      durable: (name, bytes) => world.invariants.durable(node, name, bytes),
    });
  }

  run(life: VirtualProcess): void {
    const { invariants, plan, queue, topology } = this.#world;
    const storage = this.#openStorage(life);
    const peers = this.#join(life);
    const common = commonClockOf(this.#world, life, peers);
    const { clock } = common;
    const groupLoop: GroupLoop = new GroupLoop({
      self: life.node,
      clock,
      peers,
      ...storage,
      random: this.#random.split(`turn at ${queue.nowUs}`),
      limits: { ...plan.limits, ...SIM_HASHES, pieceMs: 0 },
      raft: plan.raft,
      logger: { log: () => {} },
      onNotices: (notices) => global.notify(notices),
      onElected: (group, term) => global.elected(group, term),
      onTurned: () => dispatcher?.turned(),
      fail: (cause) => life.end(cause),
    });
    const groups = this.#openGroups(life, groupLoop);
    const sender = new BatchedSender(clock, peers);
    const { dispatcher, route, witness } = this.#openCalls(life, { peers, clock, groups, sender });
    const global = new GroupRequestServer({
      groups: groups as ReadonlyMap<number, Group>,
      sender,
      regionNodes: regionNodesOf(topology),
      readHere: readAnywhere(topology),
      changed: (group) => dispatcher?.changed(group),
      late: LateAnswers.open(clock, topology),
    });
    this.groups = groups;
    this.groupLoop = groupLoop;
    invariants.lives(this.node, groups);
    const listener: PeerListener = {
      received(from, frame) {
        const message = decodePeerMessage(frame);
        if (common.received(from, message)) return;
        if (message.kind === 'raft') groupLoop.receive(message.group, from, message.body);
        else if (message.kind === 'ask') global.asked(from, message);
        else if (message.kind === 'answer') route?.answered(from, message);
        else if (message.kind === 'leads') route?.led(from, message);
        else if (message.kind === 'beat') witness?.heard(from, message);
      },
      up(node) {
        common.up(node);
        groupLoop.peerUp(node);
        global.up(node);
      },
      lost(node) {
        groupLoop.peerLost(node);
        route?.lost(node);
      },
    };
    peers.listen(witness === undefined ? listener : { ...listener, refused: (node) => witness.gone(node) });
    common.start();
    groupLoop.start();
    dispatcher?.start();
    witness?.start();
  }

  /** Asks this copy itself for a linearizable read, as a caller beside it would. */
  readHere(group: number, body: Uint8Array, answer: (answer: GroupAnswer) => void): void {
    const copy = this.groups.get(group);
    if (copy === undefined) answer({ kind: 'moved', leader: undefined, term: 0 });
    else copy.query(body, answer, 'here');
  }

  #join(life: VirtualProcess): Peers {
    const { network, topology } = this.#world;
    const peers = network.join(life, (id) => topology.nodes.some((node) => node.id === id));
    return withOwnLink({ self: life.node, clock: life.clock, peers });
  }

  #openStorage(life: VirtualProcess): Storage {
    const { invariants, plan } = this.#world;
    const disk = this.drive.attach(life);
    const { journal, recovered } = Journal.open(disk, { segmentBytes: plan.segmentBytes });
    invariants.recovered(this.node, recovered, this.drive);
    this.drive.wasRead();
    return { journal, recovered, checkpoints: new Checkpoints(disk) };
  }

  #openGroups(life: VirtualProcess, groupLoop: GroupLoop): ReadonlyMap<number, RaftGroup> {
    const { invariants, topology } = this.#world;
    const groups = new Map<number, RaftGroup>();
    for (const group of topology.groups) {
      if (!group.members.includes(life.node)) continue;
      const { number, name, founders: members = group.members } = group;
      invariants.hosts(this.node, number);
      const random = this.#random.split(`secrets of ${name} at ${this.#world.queue.nowUs}`);
      const entropy = (count: number): Uint8Array => Uint8Array.from({ length: count }, () => random.integer(0, 255));
      const rules = logRules(group, this.#world, { entropy });
      const own = createVersionedMachine(rules, surroundingsOf(topology, number), (fault) => {
        throwIfStock(fault);
        this.#world.failed?.(fault);
      }).machine;
      const machine = invariants.watched(this.node, group, goingOn(own, number, this.#world.copied));
      this.machines.set(number, machine);
      const added = groupLoop.add({ number, name, members, machine: this.#inMemory(machine) });
      if (added instanceof RaftGroup) groups.set(group.number, added);
    }
    return groups;
  }

  #inMemory(machine: StateMachine): StateMachine {
    return rottenMemory(machine, () => this.isRotten);
  }

  /** Its groups have something to ask of other logs; where regions live it is a witness, too. */
  #openCalls(
    life: VirtualProcess,
    o: { peers: Peers; clock: Clock; groups: ReadonlyMap<number, OperatedGroup>; sender: BatchedSender },
  ): { readonly witness?: Witness | undefined; readonly route?: Route; readonly dispatcher?: Dispatcher } {
    const { features, plan } = this.#world;
    if (plan.regions === undefined && !features.some(isSagaFeature)) return {};
    const { peers, clock, groups, sender } = o;
    const random = this.#random.split(`regional at ${this.#world.queue.nowUs}`);
    const setting = settingOf(this.#world, life, { peers, clock, random });
    const route = openRoute(setting, sender);
    return {
      route,
      witness: plan.regions && openWitness(setting, { groups, sender, route }),
      dispatcher: openGroupOutboxes(setting, groups, route, this.#world.outside.askedBy(life)),
    };
  }

  /** What the disk keeps when the process, or with it the machine, has ended. */
  ended(power: boolean, cause: unknown): void {
    this.groups = new Map();
    this.groupLoop = undefined;
    this.drive.ended(power, cause);
  }

  mayEndBy(cause: unknown): boolean {
    return this.drive.mayEndBy(cause) || (this.isRotten && cause instanceof CorruptionError);
  }
}
