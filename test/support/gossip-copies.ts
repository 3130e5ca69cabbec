// Copies of one set of numbers that gossip in virtual time: real cores on disks
// and links that can be told to misbehave.
//
// Each copy does what `runtime/store-copy` does with the protocol, and no more: what leaves, leaves after the
// disk has all that was done before. `gossip-guarantees.ts` is told of whatever somebody was answered.
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import {
  Context,
  decode,
  decodeContext,
  encode,
  encodeContext,
  ORSet,
  type State,
} from '../../src/protocols/crdt/index.ts';
import { decodeMessage, encodeMessage, type Envelope } from '../../src/protocols/gossip/codec.ts';
import { Gossip, type Level, type ReplicaContents } from '../../src/protocols/gossip/gossip.ts';
import { EventQueue } from '../../src/sim/machine/queue.ts';
import { GossipGuarantees } from './gossip-guarantees.ts';

const TICK_MS = 100;
const COMPANY_MS_MAX = 1_000;
const FAR_BYTES = 60;
const NONE: Uint8Array = new Uint8Array(0);

/** What a disk keeps, in the order in which it was written. */
type Written =
  | { readonly kind: 'delta'; readonly bytes: Uint8Array }
  | { readonly kind: 'life'; readonly replica: number }
  | { readonly kind: 'level'; readonly isLevel: boolean };

interface Flush {
  readonly written: readonly Written[];
  readonly steps: (() => void)[];
}

interface Reading {
  readonly level: Level;
  readonly began: number;
  /** What stood there when enough had answered. */
  shown: { readonly members: readonly number[]; readonly seen: Context } | undefined;
}

interface Waiting {
  readonly mark: number;
  readonly level: Level;
  readonly answer: () => void;
}

/** What a copy could do wrong with the protocol. */
export interface PlantedFaults {
  /** It answers and tells others before its disk has what it did. */
  readonly isHasty?: boolean;
  /** It goes on under the number that it finds on its disk, though others may know more of that. */
  readonly keepsReplica?: boolean;
}

export interface CopiesOptions {
  readonly size: number;
  readonly seed: string | number;
  readonly delayMsMax: number;
  readonly syncMsMax: number;
  /** Of 1,000 messages. */
  readonly lost: number;
  /** Messages of one link may overtake each other. */
  readonly isUnordered: boolean;
  /** Copies feed each other dot by dot, so that changes and faults fall between the slices. */
  readonly isSliced?: boolean;
  readonly faults?: PlantedFaults | undefined;
}

export class Copy {
  readonly id: NodeId;
  readonly others: readonly NodeId[];
  disk: readonly Written[] = [];
  /** What its disk has seen. */
  onDisk: Context = new Context();
  isAlive = false;
  isOpen = false;
  isLevel = false;
  replica = 0;
  set: ORSet<number> = new ORSet();
  gossip!: Gossip;
  startedMs = 0;
  staged: Written[] = [];
  steps: (() => void)[] = [];
  flushes: Flush[] = [];
  waiting: Waiting[] = [];
  readonly reading: Map<number, Reading> = new Map();

  constructor(id: NodeId, others: readonly NodeId[]) {
    this.id = id;
    this.others = others;
  }
}

export class GossipCopies {
  readonly queue: EventQueue = new EventQueue();
  readonly copies: ReadonlyMap<NodeId, Copy>;
  readonly promises: GossipGuarantees;
  /** So much later arrives what one copy sends to another. */
  readonly slowMs: Map<string, number> = new Map();
  lost: number;
  readonly #o: CopiesOptions;
  readonly #random: Random;
  readonly #cut = new Set<string>();
  /** By two copies how often their link was broken: what was under way then is lost. */
  readonly #breaks = new Map<string, number>();
  /** When the last message of a link arrives. */
  readonly #lastUs = new Map<string, number>();
  /** Whoever starts has numbers of his own. */
  #lives = 0;
  #tickets = 0;
  #numbers = 0;

  constructor(options: CopiesOptions) {
    this.#o = options;
    this.#random = new Random(options.seed);
    this.lost = options.lost;
    const ids = Array.from({ length: options.size }, (_, i) => nodeId(i + 1));
    this.copies = new Map(
      ids.map((id) => [
        id,
        new Copy(
          id,
          ids.filter((other) => other !== id),
        ),
      ]),
    );
    this.promises = new GossipGuarantees(this.copies);
    for (const id of ids) this.start(this.of(id));
  }

  get live(): readonly Copy[] {
    return [...this.copies.values()].filter(({ isAlive }) => isAlive);
  }

  of(id: NodeId): Copy {
    return this.copies.get(id) as Copy;
  }

  run(ms: number): void {
    const untilUs = this.queue.nowUs + ms * 1_000;
    while (this.queue.step(untilUs));
  }

  /** Puts a number into the set that was never there. */
  add(copy: Copy, level: Level): void {
    if (!this.#serves(copy, level)) return;
    const number = ++this.#numbers;
    this.promises.adds(number);
    this.#changed(copy, level, copy.set.add(copy.replica, number), () => this.promises.added(number, level));
  }

  remove(copy: Copy, level: Level): void {
    const number = this.#random.pick(copy.set.members());
    if (number === undefined || !this.#serves(copy, level)) return;
    this.promises.removes(number);
    this.#changed(copy, level, copy.set.remove(copy.replica, number), () => this.promises.removed(number, level));
  }

  read(copy: Copy, level: Level): void {
    if (!this.#serves(copy, level)) return;
    const ticket = ++this.#tickets;
    copy.reading.set(ticket, { level, began: this.promises.now, shown: undefined });
    copy.gossip.read(ticket, { part: '', level, nowMs: this.queue.nowMs });
    this.#turn(copy);
  }

  start(copy: Copy): void {
    const life = ++this.#lives;
    Object.assign(copy, { isAlive: true, isOpen: false, isLevel: false, replica: 0, set: new ORSet() });
    copy.startedMs = this.queue.nowMs;
    for (const written of copy.disk) redo(copy, written);
    copy.gossip = new Gossip({ others: copy.others, replica: this.#holdings(copy), firstStream: life * 1_000_000 });
    for (const other of copy.others) {
      if (!this.of(other).isAlive || this.#isCut(copy.id, other)) continue;
      copy.gossip.up(other, this.queue.nowMs);
      this.#met(other, copy.id);
    }
    this.#turn(copy);
    this.#tickLater(copy, life);
  }

  /** Loses what was not synced, but for some of the oldest writes that happen to have reached the disk. */
  crash(copy: Copy): void {
    const kept = this.#random.integer(0, copy.flushes.length);
    for (const { written } of copy.flushes.slice(0, kept)) this.#store(copy, written);
    Object.assign(copy, { isAlive: false, flushes: [], staged: [], steps: [], waiting: [] });
    copy.reading.clear();
    for (const other of copy.others) this.#parted(copy.id, other);
  }

  /** Its disk is a blank one, or holds what it held once. */
  loseDisk(copy: Copy, older: readonly Written[] = []): void {
    if (copy.isAlive) this.crash(copy);
    copy.disk = older;
    copy.onDisk = new Context();
    for (const written of older) if (written.kind === 'delta') copy.onDisk.join(stateOf(written.bytes).context);
    this.promises.lostDisk(copy.id, older.length > 0);
  }

  cut(a: NodeId, b: NodeId): void {
    if (this.#isCut(a, b)) return;
    this.#cut.add(link(a, b)).add(link(b, a));
    this.#parted(a, b);
  }

  mend(a: NodeId, b: NodeId): void {
    if (!this.#isCut(a, b)) return;
    this.#cut.delete(link(a, b));
    this.#cut.delete(link(b, a));
    if (!this.of(a).isAlive || !this.of(b).isAlive) return;
    this.#met(a, b);
    this.#met(b, a);
  }

  picture(): string {
    return [...this.copies.values()]
      .map(({ id, isAlive, isLevel, isOpen, replica, set, gossip }) => {
        const standing = gossip
          .standing()
          .map(({ node, behind }) => `${node} -${behind}`)
          .join(', ');
        return JSON.stringify({ id, isAlive, isLevel, isOpen, replica, size: set.size, standing });
      })
      .join('\n');
  }

  #serves({ isAlive, isOpen, gossip }: Copy, level: Level): boolean {
    return isAlive && isOpen && gossip.reachable >= gossip.needed(level);
  }

  #changed(copy: Copy, level: Level, delta: State, answered: () => void): void {
    const bytes = encode(delta);
    copy.staged.push({ kind: 'delta', bytes });
    const began = this.promises.now;
    const answer = (): void => {
      this.promises.isOnDisks(delta.context, copy.gossip.needed(level), began);
      answered();
    };
    copy.waiting.push({ mark: copy.gossip.changed([bytes]), level, answer });
    this.#turn(copy);
  }

  #holdings(copy: Copy): ReplicaContents {
    const { state } = copy.set;
    const since = (seen: Uint8Array): readonly Uint8Array[] => {
      const context = contextOf(seen);
      return context.covers(state.context) ? [] : [encode(state.since(context))];
    };
    return {
      get isLevel() {
        return copy.isLevel;
      },
      get isOpen() {
        return copy.isOpen;
      },
      seen: () => encodeContext(state.context),
      seenLike: () => encodeContext(state.context),
      since,
      sinceInSlices: (seen) => (this.#o.isSliced === true ? slicesSince(state, contextOf(seen)) : since(seen).values()),
      isFarBehind: (seen) => this.#o.isSliced === true && since(seen).some(({ length }) => length > FAR_BYTES),
      isAllIn: (seen) => contextOf(seen).covers(state.context),
      take: (bytes) => {
        if (state.join(stateOf(bytes))) copy.staged.push({ kind: 'delta', bytes });
      },
      remembered: () => NONE,
      learn() {},
      gathered: (ticket) => {
        const reading = copy.reading.get(ticket);
        if (reading !== undefined) reading.shown = { members: copy.set.members(), seen: state.context.copy() };
      },
    };
  }

  #turn(copy: Copy): void {
    copy.gossip.work(this.queue.nowMs);
    if (!copy.isOpen) this.#openIfSure(copy);
    const { envelopes, settled, failed } = copy.gossip.collect();
    for (const ticket of failed) copy.reading.delete(ticket);
    copy.steps.push(() => {
      for (const envelope of envelopes) this.#post(copy.id, envelope);
    });
    for (const ticket of settled) copy.steps.push(() => this.#showed(copy, ticket));
    const isReached = ({ level, mark }: Waiting): boolean => mark <= copy.gossip.reached(level);
    copy.steps.push(...copy.waiting.filter(isReached).map(({ answer }) => answer));
    copy.waiting = copy.waiting.filter((waiting) => !isReached(waiting));
    this.#flush(copy);
  }

  #flush(copy: Copy): void {
    const flush: Flush = { written: copy.staged, steps: copy.steps };
    [copy.staged, copy.steps] = [[], []];
    if (flush.written.length === 0 && copy.flushes.length === 0) {
      for (const step of flush.steps) step();
      return;
    }
    if (this.#o.faults?.isHasty === true) for (const step of flush.steps.splice(0)) step();
    copy.flushes.push(flush);
    if (copy.flushes.length === 1) this.#syncLater(copy);
  }

  #syncLater(copy: Copy): void {
    const flush = copy.flushes[0];
    this.queue.after(this.#random.integer(0, this.#o.syncMsMax * 1_000), () => {
      if (flush === undefined || copy.flushes[0] !== flush) return;
      this.#store(copy, flush.written);
      copy.flushes.shift();
      if (copy.flushes.length > 0) this.#syncLater(copy);
      for (const step of flush.steps) step();
    });
  }

  #store(copy: Copy, written: readonly Written[]): void {
    copy.disk = [...copy.disk, ...written];
    for (const each of written) if (each.kind === 'delta') copy.onDisk.join(stateOf(each.bytes).context);
  }

  #showed(copy: Copy, ticket: number): void {
    const reading = copy.reading.get(ticket);
    copy.reading.delete(ticket);
    if (reading?.shown === undefined) return;
    const { began, level, shown } = reading;
    this.promises.isOnDisks(shown.seen, copy.gossip.needed(level), began);
    this.promises.shown(shown.members, { level, began });
  }

  /** As a store's copy does: it knows under which number it changes the set, and holds what it was counted for. */
  #openIfSure(copy: Copy): void {
    const { isLevel, replica, gossip, startedMs } = copy;
    const others = copy.others.length;
    if (!isLevel) {
      if (!gossip.isLevelled) return;
      this.#did(copy, { kind: 'level', isLevel: true });
    } else if (gossip.levelled === others && replica > 0) {
      copy.isOpen = true;
      return;
    } else if (this.queue.nowMs - startedMs < COMPANY_MS_MAX) return;
    const isKept = this.#o.faults?.keepsReplica === true && replica > 0;
    this.#did(copy, { kind: 'life', replica: isKept ? replica : ++this.#lives });
    copy.isOpen = true;
  }

  #did(copy: Copy, written: Written): void {
    redo(copy, written);
    copy.staged.push(written);
  }

  #tickLater(copy: Copy, life: number): void {
    const { gossip } = copy;
    this.queue.after(TICK_MS * 1_000, () => {
      if (!copy.isAlive || copy.gossip !== gossip) return;
      gossip.tick(this.queue.nowMs);
      this.#turn(copy);
      this.#tickLater(copy, life);
    });
  }

  #post(from: NodeId, { to, message }: Envelope): void {
    const path = link(from, to);
    if (this.#cut.has(path) || !this.of(to).isAlive || this.#random.chance(this.lost, 1_000)) return;
    const delayMs = (this.slowMs.get(path) ?? 0) + this.#random.integer(0, this.#o.delayMsMax);
    const soonest = this.#o.isUnordered ? 0 : (this.#lastUs.get(path) ?? 0);
    const atUs = Math.max(soonest, this.queue.nowUs + delayMs * 1_000 + 1);
    this.#lastUs.set(path, atUs);
    const bytes = encodeMessage(message);
    const breaks = this.#breaks.get(path);
    this.queue.at(atUs, () => {
      if (this.#breaks.get(path) !== breaks) return;
      this.of(to).gossip.receive(from, decodeMessage(bytes), this.queue.nowMs);
      this.#turn(this.of(to));
    });
  }

  #met(self: NodeId, other: NodeId): void {
    this.of(self).gossip.up(other, this.queue.nowMs);
    this.#turn(this.of(self));
  }

  #parted(a: NodeId, b: NodeId): void {
    for (const [self, other] of [
      [a, b],
      [b, a],
    ] as const) {
      this.#breaks.set(link(self, other), (this.#breaks.get(link(self, other)) ?? 0) + 1);
      if (this.of(self).isAlive) this.of(self).gossip.lost(other);
    }
  }

  #isCut(a: NodeId, b: NodeId): boolean {
    return this.#cut.has(link(a, b));
  }
}

function redo(copy: Copy, written: Written): void {
  if (written.kind === 'delta') copy.set.state.join(stateOf(written.bytes));
  else if (written.kind === 'life') copy.replica = written.replica;
  else copy.isLevel = written.isLevel;
}

function* slicesSince(state: State, seen: Context): Generator<Uint8Array | undefined, void> {
  if (seen.covers(state.context)) return;
  for (const piece of state.piecesSince(seen, 1)) yield* [encode(piece), undefined];
}

function stateOf(bytes: Uint8Array): State {
  const read = decode(ORSet, bytes);
  if (read.kind === 'rejected') throw new Error(read.reason);
  return read.value;
}

function contextOf(bytes: Uint8Array): Context {
  const read = decodeContext(bytes);
  if (read.kind === 'rejected') throw new Error(read.reason);
  return read.value;
}

function link(from: NodeId, to: NodeId): string {
  return `${from}>${to}`;
}
