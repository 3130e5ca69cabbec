// What the copies of a log do before its rules change, so that no player waits for it: they build new indexes bit by bit.
//
// `node.ts` has one for all logs of the node, `open-rules.ts` asks it whether a log may change. Each copy begins as soon as its
// node knows the new rules, and notifies the others when it is done. The leader changes the rules once a majority of the copies is
// prepared, or all that are linked. It waits a minute at most: a copy that is late builds the rest while it applies the
// change, and answers nobody until then. Behind a change the copies bring older rows up to date in the same way.
// Where code is published, `prepare` has all copies done before any node goes by the new rules, so that no player waits.
import type { NodeId } from '../../base/id.ts';
import { inPieces, PIECE_MS } from '../../runtime/in-pieces.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import type { Releases } from './releases.ts';

/** A log changes its rules after so long, whoever is not prepared: an index over ten million rows takes half of it. */
export const AWAITED_MS_MAX = 60_000;
/** Links may lose a message. */
const TELL_EVERY_MS = 1_000;

export interface PreparationsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected'>;
  /** The nodes that hold a copy of the log, as they are at each moment. */
  readonly holders: (log: number) => readonly NodeId[];
  /** Absent where all nodes are started together. */
  readonly releases?: Pick<Releases, 'isLike' | 'watch'> | undefined;
  readonly fail: (cause: unknown) => void;
}

export class Preparations {
  readonly #o: PreparationsOptions;
  readonly #logs = new Map<number, Preparation>();

  constructor(options: PreparationsOptions) {
    this.#o = options;
    options.releases?.watch(() => {
      for (const log of this.#logs.values()) log.tellAgain();
    });
  }

  /** The log with this number; the same one each time. */
  of(log: number): Preparation {
    const known = this.#logs.get(log) ?? new Preparation(log, this.#o);
    this.#logs.set(log, known);
    return known;
  }

  /** The node has closed its copy of this log. */
  close(log: number): void {
    this.#logs.get(log)?.close();
    this.#logs.delete(log);
  }

  received(from: NodeId, { log }: Extract<PeerMessage, { kind: 'prepared' }>): void {
    this.#logs.get(log)?.heard(from);
  }

  /** Has the copies here build what the coming rules need; resolves when they have. */
  async prepare(): Promise<void> {
    await Promise.all([...this.#logs.values()].map((log) => log.prepare()));
  }

  /** A node that comes back begins again. */
  lost(node: NodeId): void {
    for (const log of this.#logs.values()) log.lost(node);
  }

  stop(): void {
    for (const log of this.#logs.values()) log.stop();
  }
}

type Stage = 'unknown' | 'busy' | 'done' | 'nothing-to-do';

export class Preparation {
  readonly #log: number;
  readonly #o: PreparationsOptions;
  readonly #prepared = new Set<NodeId>();
  #machine: Pick<VersionedMachine, 'chores'> | undefined;
  #ready = (): void => {};
  #isSettled = true;
  #stage: Stage = 'unknown';
  /** Goes up whenever the log has another state or other rules: what was begun before is given up. */
  #turn = 0;
  /** Since when the log waits for nothing else. */
  #sinceMs: number | undefined;
  /** Called once this copy has nothing left to do. */
  #whenDone: (() => void)[] = [];

  constructor(log: number, options: PreparationsOptions) {
    this.#log = log;
    this.#o = options;
  }

  /** Begins with the state machine of this copy. `ready` is called whenever the log may change its rules. */
  begin(machine: Pick<VersionedMachine, 'chores'>, ready: () => void = () => {}): void {
    this.#machine = machine;
    this.#ready = ready;
    this.settled(this.#isSettled);
  }

  /** The log has another state, or other rules; `isSettled`: those that the world wants. */
  settled(isSettled: boolean): void {
    this.#isSettled = isSettled;
    this.#stage = 'unknown';
    this.#turn += 1;
    if (isSettled) this.#sinceMs = undefined;
    const turn = this.#turn;
    if (this.#machine !== undefined)
      this.#o.clock.defer(() => this.#guarded(() => turn === this.#turn && this.#start()));
  }

  /** Begins with what the machine has to do by now; resolves when that is done. What was built before stays. */
  async prepare(): Promise<void> {
    if (this.#machine === undefined) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#whenDone.push(resolve);
    this.settled(this.#isSettled);
    await promise;
  }

  /** Whether the log is to keep its former rules a little longer; asked by its leader. */
  get isAwaited(): boolean {
    if (this.#stage === 'unknown') this.#start();
    if (this.#machine === undefined || this.#stage === 'nothing-to-do') return false;
    const { clock, holders, peers, self } = this.#o;
    this.#sinceMs ??= clock.monotonicMs();
    if (clock.monotonicMs() - this.#sinceMs >= AWAITED_MS_MAX) return false;
    if (this.#stage !== 'done') return true;
    const all = holders(this.#log);
    const isPrepared = (node: NodeId): boolean => node === self || this.#prepared.has(node);
    if (all.filter(isPrepared).length * 2 > all.length) return false;
    return !all.filter((node) => node === self || peers.connected(node)).every(isPrepared);
  }

  /** Nodes that go by the new rules now may not have listened before. */
  tellAgain(): void {
    if (this.#stage === 'done' && !this.#isSettled) this.#send();
  }

  heard(from: NodeId): void {
    this.#prepared.add(from);
    this.#changeIfReady();
  }

  lost(node: NodeId): void {
    this.#prepared.delete(node);
  }

  stop(): void {
    this.#turn += 1;
  }

  /** The copy is gone, so nobody waits for it. */
  close(): void {
    this.stop();
    this.#machine = undefined;
    this.#ready = () => {};
    for (const notify of this.#whenDone.splice(0)) notify();
  }

  #start(): void {
    if (this.#machine === undefined || this.#stage !== 'unknown') return;
    const chores = this.#machine.chores();
    this.#stage = chores === undefined ? 'nothing-to-do' : 'busy';
    if (chores === undefined) return this.#done();
    const turn = this.#turn;
    const work = whilst(chores, () => turn === this.#turn);
    // Nobody waits for rows that are brought up to date behind a change, and players need the time.
    const pieceMs = this.#isSettled && this.#whenDone.length === 0 ? 0 : PIECE_MS;
    inPieces(work, { clock: this.#o.clock, pieceMs, guarded: (piece) => this.#guarded(piece) }, (isDone) => {
      if (!isDone) return;
      this.#stage = 'done';
      this.#done();
      this.#notify(turn);
    });
  }

  #done(): void {
    for (const notify of this.#whenDone.splice(0)) notify();
    this.#changeIfReady();
  }

  #changeIfReady(): void {
    if (!this.#isSettled && !this.isAwaited) this.#ready();
  }

  #notify(turn: number): void {
    if (turn !== this.#turn || this.#isSettled) return;
    this.#send();
    const { clock } = this.#o;
    clock.wakeAt(clock.monotonicMs() + TELL_EVERY_MS, () => this.#notify(turn));
  }

  #send(): void {
    const { holders, peers, releases, self } = this.#o;
    for (const node of holders(this.#log)) {
      if (node === self || releases?.isLike(node) === false) continue;
      peers.send(node, encodePeerMessage({ kind: 'prepared', log: this.#log }));
    }
    peers.flush();
  }

  #guarded(work: () => unknown): void {
    try {
      work();
    } catch (cause) {
      this.#o.fail(cause);
    }
  }
}

/** Whether the work came to its end before `isWanted` said no. */
function* whilst(work: Generator<undefined, undefined>, isWanted: () => boolean): Generator<undefined, boolean> {
  while (isWanted()) {
    if (work.next().done === true) return true;
    yield undefined;
  }
  return false;
}
