// The machine of a global node in a simulated world: its disk, and the shipped node that runs on it.
//
// `cluster.ts` owns it and starts its processes. `nemesis.ts` sets how its disk misbehaves.
import { CorruptionError } from '../../base/errors.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import { Checkpoints } from '../../runtime/checkpoints.ts';
import type { GroupLoop } from '../../runtime/group-loop.ts';
import { Journal } from '../../runtime/journal.ts';
import type { RaftGroup } from '../../runtime/raft-group.ts';
import type { GlobalProbe } from '../../services/groups/global-probe.ts';
import type { Storage } from '../../services/core/node-role.ts';
import type { WorldNode } from '../../services/node.ts';
import type { GroupPlan } from '../../services/topology/topology.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';
import { Drive } from '../machine/drive.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { rottenMemory, SIM_HASH_EVERY, SIM_HASHED_BYTES } from '../machine/rotten-memory.ts';
import { goingOn } from './copied-state.ts';
import type { World } from './setting.ts';
import type { HostedParts } from './shipped-node.ts';

const SIM_HASHES = { stateHashEvery: SIM_HASH_EVERY, hashedBytesPerEntry: SIM_HASHED_BYTES };

export class GlobalHost {
  readonly node: number;
  life: VirtualProcess | undefined;
  losesPower = false;
  /** The node has reported that its disk lost data, so it stays down. */
  isRefused = false;
  /** The states of its groups no longer match their logs. */
  isRotten = false;
  groups: ReadonlyMap<number, RaftGroup> = new Map();
  /** The states of its groups, by number, as its last process had them. */
  readonly machines: Map<number, StateMachine> = new Map();
  groupLoop: GroupLoop | undefined;
  /** The node that its process runs. */
  running: WorldNode | undefined;
  readonly drive: Drive;
  readonly #world: World;

  constructor(world: World, node: number) {
    this.#world = world;
    this.node = node;
    this.drive = new Drive({
      ...world,
      random: world.random.split(`host ${node}`),
      durable: (name, bytes) => world.invariants.durable(node, name, bytes),
    });
  }

  partsFor(life: VirtualProcess): HostedParts {
    return {
      disks: { openStorage: () => this.#openStorage(life) },
      probe: { global: this.#probe(life) },
    };
  }

  /** Asks this copy itself for a linearizable read, as a caller beside it would. */
  readHere(group: number, body: Uint8Array, answer: (answer: GroupAnswer) => void): void {
    const copy = this.groups.get(group);
    if (copy === undefined) answer({ kind: 'moved', leader: undefined, term: 0 });
    else copy.query(body, answer, 'here');
  }

  /** Decides what the disk keeps after the process has ended, or the machine has lost `power`. */
  ended(power: boolean, cause: unknown): void {
    this.groups = new Map();
    this.groupLoop = undefined;
    this.running = undefined;
    this.drive.ended(power, cause);
  }

  mayEndBy(cause: unknown): boolean {
    return this.drive.mayEndBy(cause) || (this.isRotten && cause instanceof CorruptionError);
  }

  #probe(life: VirtualProcess): GlobalProbe {
    const { invariants, outside, plan } = this.#world;
    return {
      // Work takes no time here, so no machine is full. Each delay is a fault, and drills expect the usual timeouts.
      tuning: { limits: { ...plan.limits, ...SIM_HASHES, pieceMs: 0 }, raft: { busyElectionMsMax: 0, ...plan.raft } },
      outside: outside.askedBy(life),
      watched: (group, machine) => this.#watched(group, machine),
      opened: ({ groups, groupLoop }) => {
        // The node changes this map when it opens or closes a group. No simulated log lives in an external service.
        this.groups = groups as ReadonlyMap<number, RaftGroup>;
        this.groupLoop = groupLoop;
        invariants.lives(this.node, this.groups);
      },
    };
  }

  #watched(group: GroupPlan, machine: StateMachine): StateMachine {
    const { copied, invariants, record, dice, topology } = this.#world;
    invariants.hosts(this.node, group.number);
    const drawing = dice?.watched(group.number, machine) ?? machine;
    const recorded = record?.watched(group.number, drawing) ?? drawing;
    const going = goingOn(recorded, group.number, copied, topology);
    const watched = invariants.watched(this.node, group, going);
    this.machines.set(group.number, watched);
    return rottenMemory(watched, () => this.isRotten);
  }

  #openStorage(life: VirtualProcess): Storage {
    const { invariants, plan } = this.#world;
    const disk = this.drive.attach(life);
    const { journal, recovered } = Journal.open(disk, { segmentBytes: plan.segmentBytes });
    invariants.recovered(this.node, recovered, this.drive);
    this.drive.wasRead();
    return { journal, recovered, checkpoints: new Checkpoints(disk) };
  }
}
