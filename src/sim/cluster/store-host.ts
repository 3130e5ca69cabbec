// The disk of the CRDT store at a simulated region node, and the way of the simulator's players to that store.
//
// `region-host.ts` owns it, and hands it the store of each process.
import { Checkpoints } from '../../runtime/checkpoints.ts';
import { COPY_CHECKPOINTS_KEPT, type CopyStorage } from '../../runtime/copy-journal.ts';
import { Journal } from '../../runtime/journal.ts';
import { ASK_DEADLINE_MS, type Ask, type RouteAnswer } from '../../services/calls/route.ts';
import { Arrival } from '../../services/gateway/arrival.ts';
import type { NodePorts } from '../../services/core/node-role.ts';
import type { Store } from '../../services/store/store.ts';
import { storeHolders } from '../../services/topology/store-plan.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { ConvergentStates } from '../../world/convergent/states.ts';
import type { FoundOn } from '../checks/region-invariants.ts';
import type { StoreInvariants } from '../checks/store-invariants.ts';
import type { StoredPart } from '../checks/store-levels.ts';
import { Drive } from '../machine/drive.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { World } from './setting.ts';

export class StoreHost {
  readonly drive: Drive;
  readonly #world: World;
  readonly #node: number;
  readonly #invariants: StoreInvariants;
  #store: Store | undefined;
  /** The disk's condition when the process opened it, until the invariants have seen the copy. */
  #found: FoundOn | undefined;
  /** The topology has taken the copy away, so the node may set its folder aside. */
  #hasLeft = false;
  /** Sessions at this process, by client; what they did elsewhere is learnt first. */
  #arrivals = new Map<number, { readonly session: number; readonly arrival: Arrival }>();

  constructor(world: World, node: number, invariants: StoreInvariants) {
    this.#world = world;
    this.#node = node;
    this.#invariants = invariants;
    const durable = (name: string, bytes: Uint8Array): void => invariants.durable(node, { name, bytes });
    this.drive = new Drive({ ...world, random: world.random.split(`store drive ${node}`), durable });
    this.adopt(world.topology);
  }

  adopt(topology: Topology): void {
    this.#hasLeft ||= storeHolders(topology).every((id) => id !== this.#node);
  }

  /** Shows a copy that the node has just opened to the invariants. */
  checkOpened(): void {
    const copy = this.#store?.copy;
    if (copy === undefined || this.#found === undefined) return;
    this.#invariants.lives(this.#node, copy, this.#found);
    this.#found = undefined;
  }

  /** Call this when a process starts. */
  ports(life: VirtualProcess): Required<Pick<NodePorts, 'openStore' | 'setStoreAside'>> {
    return { openStore: () => this.#openStorage(life), setStoreAside: () => this.#setAside() };
  }

  /** The process is about to read the disk into these states. */
  opens(states: ConvergentStates): void {
    this.#invariants.opens(this.#node, states);
  }

  opened(store: Store): void {
    this.#store = store;
    this.checkOpened();
    this.#arrivals = new Map();
  }

  /** As a gateway asks for a player; one who was elsewhere is first told of here. */
  ask(
    { client, session, level }: StoredPart,
    { mode, body, answer }: Pick<Ask, 'mode' | 'body'> & { readonly answer: (answer: RouteAnswer) => void },
  ): void {
    const store = this.#store;
    if (store === undefined) return;
    const how = mode === 'command' ? { level } : { bound: { kind: 'copies', level } as const };
    const ask = { group: STORE, mode, body, ...how, deadlineMs: ASK_DEADLINE_MS, answer };
    let known = this.#arrivals.get(client);
    if (known?.session !== session) {
      known = { session, arrival: new Arrival((welcome) => store.arrive(session, welcome)) };
      this.#arrivals.set(client, known);
    }
    known.arrival.after(() => store.ask(ask));
  }

  /** The client goes on elsewhere: when it's back, this copy first learns what it did there. */
  leaves(client: number): void {
    this.#arrivals.delete(client);
  }

  ended(power: boolean, cause: unknown): void {
    this.#store = undefined;
    this.#found = undefined;
    this.drive.ended(power, cause);
  }

  #openStorage(life: VirtualProcess): CopyStorage {
    const { machineDied, isDamaged, isOlder } = this.drive;
    // A damaged folder is set aside and opened again, before the copy is checked.
    this.#found ??= { machineDied, isDamaged: isDamaged || isOlder };
    this.#hasLeft = false;
    const disk = this.drive.attach(life);
    const { journal, recovered } = Journal.open(disk, { segmentBytes: this.#world.plan.segmentBytes });
    this.drive.wasRead();
    return { disk, journal, recovered, checkpoints: new Checkpoints(disk, { keep: COPY_CHECKPOINTS_KEPT }) };
  }

  #setAside(): void {
    const { note, verdicts } = this.#world;
    if (this.#hasLeft) this.#invariants.leaves(this.#node);
    else {
      note?.(this.#node, 'sets its copy of the store aside as damaged');
      if (!this.drive.isDamaged) verdicts.broken('FORGET', `store at ${this.#node}: an undamaged copy is set aside`);
    }
    this.drive.wipe();
  }
}
