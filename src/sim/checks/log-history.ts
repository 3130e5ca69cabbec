// What the copies of one replicated log have on their disks, have committed and have applied, as the whole simulated world
// saw it.
//
// `invariants.ts` feeds one per group, `region-invariants.ts` one per region (`region-history.ts`). It checks what both
// promise alike. Everything is taken from the disks' own syncs and from what leaves a copy, never from what a copy believes.
// The terms of a group are its epochs.
import { isEqual } from '../../base/bytes.ts';
import type { Entry, HardState, LogWrite, Recovered } from '../../protocols/raft/messages.ts';
import type { Applied, AppliedEntry, Notice } from '../../protocols/state-machine.ts';
import { readChanges, recordAt } from '../../runtime/journal-record.ts';
import { emptyRecovered } from '../../runtime/journal.ts';
import { isRedirect } from '../../services/calls/zone-calls.ts';
import { decodeCommand, decodeCommandHead, decodeReply, isSessionRefusal } from '../../wire/calls/command.ts';
import type { LostRange } from '../../wire/status/status.ts';
import { isDeferred } from '../../wire/economy/journeys.ts';
import { readable } from '../../world/core/replies.ts';
import { EpochChain, type LogPosition, NOWHERE, textOf } from './epoch-chain.ts';
import type { Replayed } from './replay.ts';
import type { Invariant, Verdicts } from './violation.ts';

/** Epochs of a run stay far below. */
const EPOCH_SPAN = 1_000_000;
const CHECKPOINT_NAME = /^checkpoint-(.+)-([0-9a-f]{16})-([0-9a-f]{16})\.bin$/;

/** What one copy has on its disk. */
export interface CopyDisk {
  /** A region's copy never votes: the term is the epoch that it has promised. */
  hardState: HardState;
  /** It misses what it once had, or had nothing yet. */
  isBlank: boolean;
  /** A topology has taken the log away from the node, which may delete its entries until it has rejoined. */
  hasLeft: boolean;
  last: LogPosition;
  /** A start has lost entries, and syncs the last write of a killed process. That write may follow the lost entries. */
  hasOldWrite?: boolean;
  /** Ends of logs that were lost with a disk: they were there when they were counted. */
  readonly destroyed: LogPosition[];
  /** What it has set aside. */
  readonly tails: LostRange[];
  /** Places of all states that it ever had in a checkpoint. */
  readonly checkpoints: Set<string>;
}

/** An entry that some disk has had. */
export interface KnownEntry {
  readonly kind: Entry['kind'];
  readonly timeMs: number;
  readonly data: Uint8Array;
  /** `undefined` until somebody has applied it. */
  reply: Uint8Array | undefined;
  notices: readonly Notice[];
  stateHash: number | undefined;
}

/** Whether so many copies are so that together they decide. */
export type Quorum = (isSo: (node: number) => boolean) => boolean;

export class LogHistory {
  readonly name: string;
  readonly chain: EpochChain = new EpochChain();
  /** The newest place that is committed. */
  committed: LogPosition = NOWHERE;
  /** Called with the time of each new entry. */
  stamped: (timeMs: number) => void = () => {};
  protected readonly disks: Map<number, CopyDisk> = new Map();
  readonly #verdicts: Verdicts;
  readonly #entries = new Map<number, KnownEntry>();
  /** The keys of entries that only a restarted process has read, perhaps from the page cache. Power loss may undo them. */
  readonly #unsynced = new Set<number>();
  /** By epoch. */
  readonly #leaders = new Map<number, number>();
  /** The newest place that was committed in each epoch. */
  readonly #committedIn = new Map<number, LogPosition>();
  /** Where the commands of each session were applied, by their numbers. */
  readonly #applied = new Map<number, Map<number, readonly LogPosition[]>>();

  constructor(name: string, verdicts: Verdicts) {
    this.name = name;
    this.#verdicts = verdicts;
  }

  /** How often somebody began to lead. */
  get elections(): number {
    return this.#leaders.size;
  }

  diskOf(node: number): CopyDisk {
    const disk = this.disks.get(node) ?? newDisk();
    this.disks.set(node, disk);
    return disk;
  }

  at(place: LogPosition): KnownEntry | undefined {
    return this.#entries.get(keyOf(place));
  }

  /** Of the committed entry; `undefined` where nothing is committed. */
  epochAt(sequence: number): number | undefined {
    return this.chain.epochAt(this.committed, sequence);
  }

  /**
   * What stands where an answer places its command. Groups answer without an epoch. A region answers a repeat in a later
   * epoch with the place of the first ask.
   */
  decidedAt({ epoch, sequence }: LogPosition): { readonly at: LogPosition; readonly entry: KnownEntry | undefined } {
    const log = epoch === 0 ? this.committed : this.chain.logOf(epoch);
    const at = { epoch: this.chain.epochAt(log, sequence) ?? 0, sequence };
    return { at, entry: this.at(at) };
  }

  /** Where the command was applied, if it was. */
  appliedAt(session: number, number: number): readonly LogPosition[] {
    return this.#applied.get(session)?.get(number) ?? [];
  }

  /** A restore has written this snapshot. The entries before it are unknown, and count as committed in its epoch. */
  beginsAt(node: number, { term: epoch, index: sequence }: Recovered['snapshot']): void {
    if (sequence === 0) return;
    this.chain.follows({ epoch, sequence: 1 }, 0);
    this.committed = { epoch, sequence };
    this.diskOf(node).checkpoints.add(textOf(this.committed));
  }

  /** A file of a copy that is no journal became durable. */
  saved(node: number, name: string): void {
    const [, log, ...place] = CHECKPOINT_NAME.exec(name) ?? [];
    const [epoch = 0, sequence = 0] = place.map((each) => Number.parseInt(each, 16));
    if (log === this.name) this.diskOf(node).checkpoints.add(textOf({ epoch, sequence }));
  }

  /** A step of the journal is on the disk of a copy. */
  writes(node: number, { hardState, healUntil, reset, entries }: LogWrite): void {
    const disk = this.diskOf(node);
    if (hardState !== undefined) {
      if (hardState.term < disk.hardState.term) {
        this.broken('MT', `${node} had ${disk.hardState.term} on its disk, and now has ${hardState.term}`);
      }
      disk.hardState = hardState;
    }
    if (healUntil !== undefined) disk.isBlank = healUntil > 0;
    if (reset?.index === 0 && disk.hasLeft) {
      disk.destroyed.push(disk.last);
      disk.last = NOWHERE;
    } else if (reset !== undefined) {
      disk.last = { epoch: reset.term, sequence: reset.index };
      if (!disk.checkpoints.has(textOf(disk.last))) {
        this.broken('CQ', `${node} begins its log anew at ${textOf(disk.last)}, which is in no checkpoint`);
      }
    }
    const [first] = entries;
    if (reset === undefined && first === undefined) return;
    // Every start drops such entries, so they aren't in the log.
    if (disk.hasOldWrite === true && reset === undefined && (first?.index ?? 0) > disk.last.sequence + 1) return;
    disk.hasOldWrite = false;
    for (const entry of entries) this.#writesEntry(node, disk, entry);
  }

  /**
   * A copy read its disk. What was durable must be there, unless it may lack entries, or forget its term and its vote. When its
   * machine had died, what it found is what is durable.
   */
  recovered(
    node: number,
    found: Recovered | undefined,
    {
      machineDied,
      mayLack,
      mayForget = false,
    }: { readonly machineDied: boolean; readonly mayLack: boolean; readonly mayForget?: boolean },
  ): void {
    const disk = this.diskOf(node);
    const { hardState, snapshot, entries, healUntil = 0 } = found ?? emptyRecovered();
    let last: LogPosition = { epoch: snapshot.term, sequence: snapshot.index };
    for (const entry of entries) {
      const place = placeOf(entry);
      // It may have become durable unseen.
      this.#stands(place, last.epoch, entry, machineDied);
      last = place;
    }
    const [forgets, lacks] = [isOlder(hardState, disk.hardState), !this.#keepsEnough(last, disk.last)];
    if ((forgets && !mayForget) || (lacks && !mayLack)) {
      this.broken('FORGET', `${node} had ${describe(disk)} on its disk, and finds ${describe({ hardState, last })}`);
    } else if (lacks) disk.destroyed.push(disk.last);
    disk.hasOldWrite = !machineDied && (lacks || disk.hasOldWrite === true);
    if (!machineDied && !mayLack) return;
    disk.hardState = hardState;
    disk.last = last;
    disk.isBlank = found === undefined || healUntil > 0;
  }

  /** Whether a copy has, or had before its disk was lost, the entry. */
  hadOnDisk(node: number, place: LogPosition): boolean {
    const { last, destroyed } = this.diskOf(node);
    return [last, ...destroyed].some((end) => this.chain.holds(end, place));
  }

  /** A copy says that its disk holds the log of whoever led in the epoch, up to there. */
  claims(node: number, { epoch, sequence }: LogPosition): void {
    const { hardState, last } = this.diskOf(node);
    const held = this.chain.epochAt(this.chain.logOf(epoch), sequence);
    const isHeld = held === undefined ? sequence <= last.sequence : this.chain.holds(last, { epoch: held, sequence });
    // The leader of a later epoch may have cut it off since.
    if (isHeld || hardState.term > epoch) return;
    this.broken('CQ', `${node} says that it holds ${sequence} of epoch ${epoch}, and its disk ends at ${textOf(last)}`);
  }

  /** A copy leads; by default its disk says what it has. Returns whether that is news. */
  leads(
    node: number,
    epoch: number,
    has = (place: LogPosition): boolean => this.chain.holds(this.diskOf(node).last, place),
  ): boolean {
    const known = this.#leaders.get(epoch);
    if (known !== undefined) {
      if (known !== node) this.broken('ES', `${known} and ${node} both lead in epoch ${epoch}`);
      return false;
    }
    this.#leaders.set(epoch, node);
    const before = this.#committedBefore(epoch);
    if (!has(before))
      this.broken('LC', `${node} leads in epoch ${epoch}, and lacks ${textOf(before)}, which was committed`);
    return true;
  }

  /** A copy calls the log committed up to there. `leading`: the epoch in which it leads, if it does. */
  commits(
    node: number,
    place: LogPosition,
    { leading, quorum }: { readonly leading: number | undefined; readonly quorum: Quorum },
  ): void {
    const { committed } = this;
    const isNews = place.sequence > committed.sequence;
    if (!(isNews ? this.chain.holds(place, committed) : this.chain.holds(committed, place))) {
      this.broken('CI', `${node} calls ${textOf(place)} committed, and ${textOf(committed)} was`);
    }
    if (!isNews) return;
    if (leading !== undefined && leading !== place.epoch) {
      this.broken('OWN', `${node} leads in epoch ${leading}, and commits ${textOf(place)} by counting`);
    }
    if (!quorum((copy) => this.hadOnDisk(copy, place))) {
      const holders = [...this.disks.keys()].filter((copy) => this.hadOnDisk(copy, place));
      this.broken(
        'CQ',
        `${node} calls ${textOf(place)} committed, and it is on the disks of ${holders.join(', ') || 'nobody'}`,
      );
    }
    this.committed = place;
    this.#committedIn.set(place.epoch, place);
  }

  /** A copy applied the entry at this index of its log. Returns whether it is the first one. */
  applies(node: number, { index: sequence, timeMs, command }: AppliedEntry, { reply, notices }: Applied): boolean {
    const place = { epoch: this.chain.epochAt(this.appliedBy(node), sequence) ?? 0, sequence };
    const entry = this.at(place);
    if (entry === undefined) {
      this.broken('SMS', `${node} applies ${sequence}, which its log does not have`);
      return false;
    }
    if (entry.timeMs !== timeMs || !isEqual(entry.data, command)) {
      this.broken('SMS', `${node} applies another command at ${textOf(place)}`);
    }
    if (entry.reply !== undefined) {
      if (!isEqual(entry.reply, reply))
        this.broken('SMS', `${node} gives another reply at ${textOf(place)}, to ${callIn(command)}`);
      return false;
    }
    entry.reply = reply;
    entry.notices = notices;
    this.#once(place, command, reply);
    return true;
  }

  /** The whole state of a copy right after an entry. */
  hashes(node: number, sequence: number, stateHash: number): void {
    const entry = this.at({ epoch: this.chain.epochAt(this.appliedBy(node), sequence) ?? 0, sequence });
    if (entry === undefined) return;
    entry.stateHash ??= stateHash;
    if (entry.stateHash !== stateHash) {
      this.broken('SMS', `${node} has another state after ${sequence}, ${callIn(entry.data)}`);
    }
  }

  /** All that is committed and was applied, in its order. */
  *applied(): Iterable<Replayed & KnownEntry> {
    for (let index = 1; index <= this.committed.sequence; index++) {
      const entry = this.at({ epoch: this.epochAt(index) ?? 0, sequence: index });
      if (entry?.reply !== undefined) yield { ...entry, index, command: entry.data, reply: entry.reply };
    }
  }

  /** The log that a copy applies. */
  protected appliedBy(_node: number): LogPosition {
    return this.committed;
  }

  broken(invariant: Invariant, what: string): void {
    this.#verdicts.broken(invariant, `${this.name}: ${what}`);
  }

  /**
   * Whether the log that a copy finds has all that it must keep of the log that it had synced. A later leader may have
   * replaced the end, in a write that reached the disk without a sync. It never replaces a committed entry.
   */
  #keepsEnough(found: LogPosition, synced: LogPosition): boolean {
    const { chain } = this;
    if (found.epoch <= synced.epoch) return chain.holds(found, synced);
    return chain.common(found, synced) >= chain.common(this.#committedBefore(found.epoch), synced);
  }

  #writesEntry(node: number, disk: CopyDisk, entry: Entry): void {
    const place = placeOf(entry);
    const behind = this.chain.epochAt(disk.last, place.sequence - 1);
    if (behind === undefined) {
      this.broken('LM', `${node} has a gap before ${textOf(place)}: its log ends at ${textOf(disk.last)}`);
      return;
    }
    if (place.epoch > disk.hardState.term) {
      this.broken('MV', `${node} has ${textOf(place)} on its disk, and promised ${disk.hardState.term}`);
    }
    const timeBefore = this.at({ epoch: behind, sequence: place.sequence - 1 })?.timeMs ?? 0;
    if (entry.timeMs < timeBefore) this.broken('TIME', `time runs back at ${textOf(place)}`);
    this.#stands(place, behind, entry, true);
    disk.last = place;
  }

  /** An entry is on a disk, behind one of that epoch: wherever else it is, it is the same, and so is the log before it. */
  #stands(place: LogPosition, behind: number, { kind, timeMs, data }: Entry, isDurable: boolean): void {
    if (!this.chain.follows(place, behind)) this.broken('LM', `entry ${textOf(place)} follows one of epoch ${behind}`);
    const key = keyOf(place);
    const known = this.at(place);
    const differs = known !== undefined && (known.timeMs !== timeMs || !isEqual(known.data, data));
    const wasUndone = differs && this.#unsynced.has(key) && known.reply === undefined;
    if (known === undefined || wasUndone) {
      this.#entries.set(key, { kind, timeMs, data, reply: undefined, notices: [], stateHash: undefined });
      this.#unsynced.add(key);
      this.stamped(timeMs);
    } else if (differs) this.broken('LM', `two entries ${textOf(place)}`);
    if (isDurable) this.#unsynced.delete(key);
  }

  /** A leader that is appointed late need not have what was committed in later epochs. */
  #committedBefore(epoch: number): LogPosition {
    let newest = NOWHERE;
    for (const place of this.#committedIn.values()) {
      if (place.epoch < epoch && place.sequence > newest.sequence) newest = place;
    }
    return newest;
  }

  #once(place: LogPosition, command: Uint8Array, bytes: Uint8Array): void {
    if (command.length === 0) return;
    const { session, number } = decodeCommandHead(command);
    if (session === 0) return;
    const reply = decodeReply(bytes);
    // What another shard is to decide may have found no way there, and then it was not asked.
    if (reply.order !== place.sequence || isSessionRefusal(reply) || isDeferred(reply) || isRedirect(reply)) return;
    const known = this.appliedAt(session, number);
    const twice = known.find((former) => this.chain.holds(place, former));
    if (twice !== undefined)
      this.broken('EO', `command ${session}.${number} was applied at ${textOf(twice)} and at ${textOf(place)}`);
    const ofSession = this.#applied.get(session) ?? new Map<number, readonly LogPosition[]>();
    this.#applied.set(session, ofSession.set(number, [...known, place]));
  }
}

/** What the bytes of a journal write, by the number of the log. */
export function writesIn(bytes: Uint8Array): readonly { readonly group: number; readonly write: LogWrite }[] {
  const record = recordAt(bytes, 0);
  return record === undefined ? [] : readChanges(bytes, record).filter((item) => item.kind === 'write');
}

function newDisk(): CopyDisk {
  const { hardState } = emptyRecovered();
  return { hardState, isBlank: true, hasLeft: false, last: NOWHERE, destroyed: [], tails: [], checkpoints: new Set() };
}

/** It lacks a term or a vote that the disk had. */
function isOlder(found: HardState, had: HardState): boolean {
  return found.term < had.term || (found.term === had.term && found.votedFor !== (had.votedFor ?? found.votedFor));
}

function describe({ hardState: { term, votedFor }, last }: Pick<CopyDisk, 'hardState' | 'last'>): string {
  return `epoch ${term}${votedFor === undefined ? '' : ` with a vote for ${votedFor}`}, a log up to ${textOf(last)}`;
}

/** The call of an entry, for a sentence: copies that differ after it have a rule that differs between them. */
function callIn(command: Uint8Array): string {
  return readable(command, decodeCommand)?.call ?? 'no command';
}

function placeOf({ term: epoch, index: sequence }: Entry): LogPosition {
  return { epoch, sequence };
}

function keyOf({ epoch, sequence }: LogPosition): number {
  return sequence * EPOCH_SPAN + epoch;
}
