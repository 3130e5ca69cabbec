// The safety of every region, looked at after every step of every process that holds copies.
//
// `cluster.ts` and `region-host.ts` report what disks, links and machines do. What a copy says of itself
// is believed nowhere: it is held against the disks, which report here what they have.
import { ByteReader } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { decodeMessage } from '../../protocols/primary/codec.ts';
import type { Recovered } from '../../protocols/raft/messages.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import { decodeCommand, decodeQuery } from '../../wire/calls/command.ts';
import { deliverEvents, openEvent } from '../../wire/events/events.ts';
import { decodePeerMessage } from '../../wire/peers/peer.ts';
import { promiseEpoch } from '../../wire/topology/placement.ts';
import { decodeWith } from '../../wire/schema.ts';
import { chatHeard } from '../../stock/chat.ts';
import { haveMajorities } from './configurations.ts';
import { textOf } from './epoch-chain.ts';
import { type CopyDisk, writesIn } from './log-history.ts';
import { RegionHistory } from './region-history.ts';
import type { Verdicts } from './violation.ts';
import { comparedMachine } from './watched-machine.ts';

/** Every so many entries the whole state is compared between the copies. */
const HASH_EVERY = 32;
const TAIL_NAME = /^lost-(\d+)-(\d+)-(\d+)-(\d+)\.bin$/;
// As in `wire/peers/peer.ts`: looked at without decoding the whole.
const ASK_COMMAND = 2;
const ASK_QUERY = 3;
const NOTICE = 8;
const REGION = 10;
const PROMISE = 'placement.promise';
const DELIVER: readonly string[] = ['events.deliver', 'events.deliverToFull'];
/** A checksum stays below. */
const SUM_SPAN: number = 2 ** 32;

/** One copy while its process lives. */
interface LivingCopy {
  readonly set: ReplicaSet;
  readonly history: RegionHistory;
  /** As it stood when it was looked at. */
  epoch: number;
  committed: number;
  wasPrimary: boolean;
}

/** What a disk told about itself before it was read. */
export interface FoundOn {
  readonly machineDied: boolean;
  readonly isDamaged: boolean;
}

export class RegionInvariants {
  readonly histories: Map<number, RegionHistory> = new Map();
  /** For a timeline. */
  note: ((lane: number, what: string) => void) | undefined;
  /** Copies compare smaller states after each entry. */
  smallStateBytes = 0;
  readonly #verdicts: Verdicts;
  readonly #hasStockChat: () => boolean;
  readonly #living = new Map<number, readonly LivingCopy[]>();
  /** The open copies of each living process. The process changes its map. */
  readonly #open = new Map<number, ReadonlyMap<number, ReplicaSet>>();
  /** Asks that were sent to a node by their askers. */
  readonly #asked = new Set<number>();

  /** A studio's own `chat` can have pushes and events with the stock names, and other content. */
  constructor(topology: Topology, verdicts: Verdicts, hasStockChat: () => boolean) {
    this.#hasStockChat = hasStockChat;
    this.#verdicts = verdicts;
    this.follow(topology);
  }

  /** Begins to watch the regions and zones that are new in this topology. */
  follow({ regions }: Topology): void {
    for (const plan of regions) {
      if (!this.histories.has(plan.number)) this.histories.set(plan.number, new RegionHistory(plan, this.#verdicts));
    }
  }

  /** How often a primary was appointed, in all regions. */
  get appointments(): number {
    let sum = 0;
    for (const { elections } of this.histories.values()) sum += elections;
    return sum;
  }

  /** Bytes of a file of a copy became durable. */
  durable(node: number, region: number, { name, bytes }: { readonly name: string; readonly bytes: Uint8Array }): void {
    const history = this.histories.get(region);
    if (history === undefined) return;
    if (name.startsWith('journal-')) {
      for (const { write } of writesIn(bytes)) history.writes(node, write);
      return;
    }
    history.saved(node, name);
    const tail = TAIL_NAME.exec(name)?.slice(1).map(Number);
    if (tail === undefined) return;
    const [fromEpoch = 0, fromSequence = 0, toEpoch = 0, toSequence = 0] = tail;
    history.diskOf(node).tails.push({ fromEpoch, fromSequence, toEpoch, toSequence });
  }

  /** A copy's journal was read. */
  recovered(
    node: number,
    region: number,
    { found, machineDied, isDamaged }: { found: Recovered | undefined } & FoundOn,
  ): void {
    this.histories.get(region)?.recovered(node, found, { machineDied, mayLack: isDamaged, mayForget: isDamaged });
  }

  /** The copies of a process that starts. */
  lives(node: number, sets: ReadonlyMap<number, ReplicaSet>): void {
    const living: LivingCopy[] = [];
    for (const [number, set] of sets) {
      const history = this.histories.get(number);
      const known = this.#living.get(node)?.find((copy) => copy.set === set);
      if (history !== undefined) living.push(known ?? { set, history, epoch: 0, committed: 0, wasPrimary: false });
    }
    this.#open.set(node, sets);
    if (living.length > 0) this.#living.set(node, living);
    else this.#living.delete(node);
  }

  died(node: number): void {
    // It may have done something, and told others, in the very step in which it died.
    this.stepped(node);
    this.#open.delete(node);
    this.#living.delete(node);
  }

  /** A step of a process is done. */
  stepped(node: number): void {
    const sets = this.#open.get(node);
    if (sets === undefined) return;
    const known = this.#living.get(node) ?? [];
    if (known.length !== sets.size || known.some(({ set }) => sets.get(set.number) !== set)) this.lives(node, sets);
    for (const copy of this.#living.get(node) ?? []) this.#look(node, copy);
  }

  /** The machine of one copy, watched. */
  watched(node: number, { number }: RegionPlan, machine: StateMachine): StateMachine {
    const history = this.histories.get(number);
    if (history === undefined) return machine;
    return comparedMachine(machine, {
      node,
      history,
      every: HASH_EVERY,
      smallBytes: this.smallStateBytes,
      asked: (request) => this.#served(node, number, request),
    });
  }

  /** A frame leaves: what it says of its sender's disk must be so. */
  sent(node: number, to: number, frame: Uint8Array): void {
    if (this.#living.size === 0) return;
    const kind = frame[0];
    if (kind === REGION) this.#copySays(node, frame);
    else if (kind === ASK_COMMAND || kind === ASK_QUERY) this.#asks(node, to, frame);
    else if (kind === NOTICE) this.#tells(node, frame);
  }

  #look(node: number, copy: LivingCopy): void {
    const { set, history } = copy;
    const { role, promised: epoch, committed } = set.standing;
    const isPrimary = role === 'primary';
    const isAsBefore = epoch === copy.epoch && committed === copy.committed;
    if (isAsBefore && isPrimary === copy.wasPrimary) return;
    if (epoch < copy.epoch) {
      history.broken('MT', `${node} has epoch ${epoch} after ${copy.epoch}`);
    }
    copy.epoch = epoch;
    copy.committed = committed;
    copy.wasPrimary = isPrimary;
    if (!isPrimary) return;
    if (history.leads(node, epoch)) this.note?.(node, `is primary of ${history.name} in epoch ${epoch}`);
    const { chain } = history;
    const place = { epoch: chain.epochAt(history.diskOf(node).last, committed) ?? epoch, sequence: committed };
    history.commits(node, place, {
      leading: epoch,
      quorum: (isSo) => history.copiesIn(epoch).some((incoming) => haveMajorities({ incoming, outgoing: [] }, isSo)),
    });
  }

  #served(node: number, number: number, request: Uint8Array): void {
    const copy = this.#living.get(node)?.find(({ set }) => set.number === number);
    if (copy === undefined) return;
    const { role, promised: epoch } = copy.set.standing;
    // What a node asks its own copy is no answer to anybody.
    if (role === 'primary' && decodeQuery(request).player > 0) copy.history.serves(node, epoch);
  }

  #copySays(node: number, frame: Uint8Array): void {
    const reader = new ByteReader(frame, 1);
    const history = this.histories.get(reader.varint());
    if (history === undefined) return;
    const message = decodeMessage(reader.view(frame.length));
    const claims = (sequence: number): void => history.claims(node, { epoch: message.epoch, sequence });
    const promises = (epoch: number): void => {
      const { term } = history.diskOf(node).hardState;
      if (epoch <= term) return;
      history.broken('MV', `${node} speaks of epoch ${epoch} (${message.kind}), and its disk promises ${term}`);
    };
    switch (message.kind) {
      case 'append':
        claims(message.previous.sequence + message.entries.length);
        return;
      case 'append-reply':
        promises(message.epoch);
        if (message.result.kind === 'matched') claims(message.result.sequence);
        return;
      case 'state-reply':
        promises(message.epoch);
        if (message.nextPart === Number.MAX_SAFE_INTEGER) claims(message.sequence);
        return;
      case 'refused':
        promises(message.epoch);
        return;
      case 'status-report':
        // A report may have waited for its link while the copy left the region.
        if (!history.promisedBeforeLeaving(node, message.at.promised)) promises(message.at.promised);
    }
  }

  #asks(node: number, to: number, frame: Uint8Array): void {
    const message = decodePeerMessage(frame);
    if (message.kind !== 'ask') return;
    const { body, group, mode, isForwarded = false } = message;
    if (this.histories.has(group)) this.#hops({ node, to, body, isForwarded });
    // A member that forwards a command to its leader doesn't vouch for it. The first hop was checked at its author.
    if (mode === 'query' || (isForwarded && !this.histories.has(group))) return;
    const { call, args } = decodeCommand(body);
    if (call === PROMISE) this.#promises(node, args);
    else if (DELIVER.includes(call) && this.#hasStockChat()) this.#emits(node, args);
  }

  /** A node hands on only what it was asked by the asker itself. */
  #hops(o: {
    readonly node: number;
    readonly to: number;
    readonly body: Uint8Array;
    readonly isForwarded: boolean;
  }): void {
    const { node, to, body, isForwarded } = o;
    const sum = crc32c(body);
    if (!isForwarded) this.#asked.add(to * SUM_SPAN + sum);
    else if (!this.#asked.has(node * SUM_SPAN + sum)) {
      this.#verdicts.broken('HOP', `${node} hands an ask on to ${to} that was handed on to it`);
    }
  }

  #emits(node: number, args: Uint8Array): void {
    const { origin, events } = decodeWith(deliverEvents.args, args);
    const said = events.map(({ body }) => openEvent(body)).filter(({ name }) => name === chatHeard.name);
    const numbers = said.map((event) => chatHeard.args.decode(event.args).number);
    this.#leave(node, numbers, ({ set }) => set.number === origin);
  }

  /** A promise that is on its way to placement is on the disk, and says what the disk holds. */
  #promises(node: number, args: Uint8Array): void {
    const promise = decodeWith(promiseEpoch.args, args);
    const history = this.histories.get(promise.region);
    if (history === undefined) return;
    const { epoch, last, isBlank } = promise;
    const disk = history.diskOf(node);
    const isTrueOf = (held: CopyDisk | undefined): boolean =>
      held !== undefined &&
      epoch <= held.hardState.term &&
      (isBlank || !held.isBlank) &&
      // An ask that is repeated says what was so when the promise was given.
      (held.last.epoch >= epoch || history.chain.holds(held.last, last));
    // The route still repeats a promise after its copy has left the region.
    if (isTrueOf(disk) || isTrueOf(history.leftDisks.get(node))) return;
    const reported = `epoch ${epoch}, log up to ${textOf(last)}${isBlank ? ', blank' : ''}`;
    const had = `${disk.hardState.term}, ${textOf(disk.last)}${disk.isBlank ? ', blank' : ''}`;
    history.broken('MV', `${node} promises ${reported}; its disk has ${had}`);
  }

  #tells(node: number, frame: Uint8Array): void {
    const message = decodePeerMessage(frame);
    if (message.kind !== 'notice' || message.push !== 'chat' || !this.#hasStockChat()) return;
    const { region, number } = JSON.parse(message.value) as { readonly region: string; readonly number: number };
    this.#leave(node, [number], ({ history }) => history.name === region);
  }

  /** What leaves a region, for players or for another log, is on the disks of a majority. */
  #leave(node: number, numbers: readonly number[], isIts: (copy: LivingCopy) => boolean): void {
    const copy = this.#living.get(node)?.find(isIts);
    if (copy === undefined) return;
    this.#look(node, copy);
    const { history } = copy;
    const early = numbers.find((number) => number > history.committed.sequence);
    if (early === undefined) return;
    history.broken('EFFECT', `${node} sends what came of ${early}, and a majority has ${textOf(history.committed)}`);
  }
}
