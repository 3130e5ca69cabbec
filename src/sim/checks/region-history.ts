// What a region promises beside what every log does: what it sets aside, who serves, and how safe and how new answers are.
//
// `region-invariants.ts` feeds one per region, and `answer-checker.ts` asks it of each answer.
import { momentOfEntry } from '../../base/moment.ts';
import { majority } from '../../base/quorum.ts';
import type { LogWrite } from '../../protocols/raft/messages.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import { schemaOf } from '../../wire/columns.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import type { Job } from '../../wire/calls/regional-calls.ts';
import { job } from '../../demo/crafting.ts';
import { type LogPosition, NOWHERE, textOf } from './epoch-chain.ts';
import { type CopyDisk, LogHistory } from './log-history.ts';
import type { Verdicts } from './violation.ts';

const JOB = schemaOf(job);
/** A replica judges ages by its own clock, which may run so much more slowly than the world's. */
const SLOWEST_CLOCK = 1.2;
/** Clocks show whole milliseconds. */
const CLOCK_STEP_US = 2_000;

/** One asking of a call. */
export interface Asking {
  readonly beganUs: number;
  /** What the session had seen of the region when it began. */
  readonly seen: LogPosition | undefined;
}

/** Something was acknowledged, in the order of time. */
interface Acknowledged {
  readonly atUs: number;
  readonly sequence: number;
}

export class RegionHistory extends LogHistory {
  /** The number of the region that players name. A zone has its region's. */
  readonly region: number;
  /** What each node had on its disk when it last left the region. */
  readonly leftDisks: Map<number, CopyDisk> = new Map();
  /** Every list of copies that placement has named, oldest first. A replacement changes the list within an epoch. */
  readonly #placed: { readonly epoch: number; readonly copies: readonly number[] }[];
  /** The highest epoch in which anything was answered. */
  #servedEpoch = 0;
  readonly #quorum: Acknowledged[] = [];
  /** By the primary of an epoch alone. */
  readonly #one = new Map<number, Acknowledged[]>();

  constructor(
    {
      name,
      copies,
      number,
      zoneOf,
    }: Pick<RegionPlan, 'name' | 'number' | 'zoneOf'> & { readonly copies: readonly number[] },
    verdicts: Verdicts,
  ) {
    super(name, verdicts);
    this.region = zoneOf ?? number;
    this.#placed = [{ epoch: 0, copies }];
  }

  /** The copies that placement counts now. */
  get copies(): readonly number[] {
    return this.#placed.at(-1)?.copies ?? [];
  }

  /** A placement group has committed this. */
  placed(epoch: number, copies: readonly number[]): void {
    const newest = this.#placed.at(-1)?.epoch ?? 0;
    if (epoch > newest || (epoch === newest && copies.join() !== this.copies.join()))
      this.#placed.push({ epoch, copies });
  }

  /** Returns the lists of copies by which the primary of an epoch may count. */
  copiesIn(epoch: number): readonly (readonly number[])[] {
    const named = this.#placed.findLast((each) => each.epoch <= epoch)?.epoch;
    return this.#placed.filter((each) => each.epoch === named).map(({ copies }) => copies);
  }

  /** Every copy has what it ever had. */
  get isIntact(): boolean {
    return this.copies.every((node) => !this.diskOf(node).isBlank);
  }

  /** Whether the node holds nothing of this log, or most copies are filled without it. */
  canSpare(node: number): boolean {
    const filled = this.copies.filter((copy) => !this.diskOf(copy).isBlank);
    return filled.every((copy) => copy !== node) || filled.length > majority(this.copies.length);
  }

  /** The disk of a copy is gone, or was set aside as damaged. */
  loses(node: number): void {
    const { last, destroyed } = this.diskOf(node);
    this.disks.delete(node);
    this.diskOf(node).destroyed.push(...destroyed, last);
  }

  /** The copy has left the region, and its node sets the folder aside. */
  leaves(node: number): void {
    this.leftDisks.set(node, this.diskOf(node));
    this.loses(node);
  }

  /** Whether the folder that the node set aside when it left had this promise. */
  promisedBeforeLeaving(node: number, epoch: number): boolean {
    return epoch <= (this.leftDisks.get(node)?.hardState.term ?? 0);
  }

  override writes(node: number, write: LogWrite): void {
    const disk = this.diskOf(node);
    const before = disk.last;
    super.writes(node, write);
    this.#isSetAside(node, disk, before);
  }

  /** A primary answers something, and by that says that no later one does. */
  serves(node: number, epoch: number): void {
    if (epoch < this.#servedEpoch) {
      this.broken('STALE', `${node} serves in epoch ${epoch}, and epoch ${this.#servedEpoch} has answered`);
    }
    this.#servedEpoch = Math.max(this.#servedEpoch, epoch);
  }

  /** What players were told of their jobs. */
  *reported(): Iterable<Job> {
    for (const { notices } of this.applied()) {
      for (const { push, value } of notices) if (push === 'crafting') yield JOB.parse(value, 'job');
    }
  }

  /** A command was answered that stands at this place: it is on as many disks as its level says. */
  acknowledged(name: string, level: AckLevel, o: { readonly at: LogPosition; readonly nowUs: number }): void {
    const { at, nowUs: atUs } = o;
    const { committed, chain, copies } = this;
    const missing = copies.filter((node) => !this.hadOnDisk(node, at));
    // A later primary may answer a repeated command, and counts its own copies.
    const lists = [
      ...this.copiesIn(at.epoch),
      ...this.#placed.flatMap((each) => (each.epoch > at.epoch ? [each.copies] : [])),
    ];
    const has = (node: number): boolean => this.hadOnDisk(node, at);
    const isOnDisks = lists.some((list) => (level === 'all' ? list.every(has) : list.some(has)));
    const isCommitted = level === 'one' || chain.holds(committed, at);
    if (!isOnDisks || !isCommitted) {
      const where = `a majority has ${textOf(committed)}, and it is not on ${missing.join(', ')}`;
      this.broken('CQ', `${name} was acknowledged at ${level} as ${textOf(at)}; ${where}`);
    }
    const ofOne = this.#one.get(at.epoch) ?? [];
    if (level === 'one') this.#one.set(at.epoch, ofOne);
    const list = level === 'one' ? ofOne : this.#quorum;
    list.push({ atUs, sequence: Math.max(list.at(-1)?.sequence ?? 0, at.sequence) });
  }

  /**
   * A query was answered from the state at this place. It holds all that was acknowledged before, or before its age; and
   * what its own session has seen, unless a promotion lost it.
   */
  read(
    name: string,
    place: LogPosition,
    { msOld, seen, beganUs }: Asking & { readonly msOld: number | undefined },
  ): void {
    const ageUs = msOld === undefined ? 0 : Math.ceil(msOld * 1_000 * SLOWEST_CLOCK) + CLOCK_STEP_US;
    const story = `${name} reads ${textOf(place)}`;
    // Without a bound the session reads at the primary, or what it has seen itself.
    const isOfAll = msOld !== undefined || seen === undefined;
    const atUs = beganUs - ageUs;
    const known = Math.max(before(this.#quorum, atUs), before(this.#one.get(place.epoch) ?? [], atUs));
    if (isOfAll && place.sequence < known) {
      const bound = msOld === undefined ? 'the primary' : `at most ${msOld} ms old`;
      this.broken('BOUND', `${story} (${bound}), and ${known} was known before`);
    }
    if (seen === undefined || place.sequence >= seen.sequence) return;
    const isLost = this.chain.epochAt(this.chain.logOf(place.epoch), seen.sequence) !== seen.epoch;
    if (place.epoch > seen.epoch && isLost) return;
    this.broken('BOUND', `${story}, and its session had seen ${textOf(seen)}`);
  }

  /** A copy applies what is on its disk, committed or not. */
  protected override appliedBy(node: number): LogPosition {
    return this.disks.get(node)?.last ?? NOWHERE;
  }

  /** What a log has lost was set aside before, from the very place at which it parted. */
  #isSetAside(node: number, { last, tails }: CopyDisk, before: LogPosition): void {
    const from = this.chain.common(before, last) + 1;
    if (from > before.sequence) return;
    const isKept = tails.some(
      ({ fromSequence, toSequence, toEpoch }) =>
        fromSequence === from && toSequence >= before.sequence && toEpoch >= before.epoch,
    );
    if (isKept || this.#hasOnlyMarkers(before, from)) return;
    const kept = tails.map((tail) => `${tail.fromSequence} to ${tail.toEpoch}/${tail.toSequence}`);
    const what = `${node} drops ${from} to ${textOf(before)} from its log, and has set aside`;
    this.broken('TAIL', `${what} ${kept.join(', ') || 'nothing'}`);
  }

  #hasOnlyMarkers(last: LogPosition, from: number): boolean {
    for (let sequence = from; sequence <= last.sequence; sequence++) {
      const entry = this.at({ epoch: this.chain.epochAt(last, sequence) ?? 0, sequence });
      if (entry === undefined || momentOfEntry(entry) === 0) return false;
    }
    return true;
  }
}

/** The last that was acknowledged before the moment. */
function before(list: readonly Acknowledged[], atUs: number): number {
  return list.findLast((acknowledged) => acknowledged.atUs < atUs)?.sequence ?? 0;
}
