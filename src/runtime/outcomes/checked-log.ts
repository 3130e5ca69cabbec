// Records what each command of a log comes to on this node, and stops a replay that comes out differently.
//
// Rules must depend on the log alone. This check finds any other input by its effect: another reply, other moves of gold
// and items, or other rows. `services/core/outcome-checks.ts` has one for each log, and compares it with the other copies.
// Invariant: an entry whose outcome contradicts the record is never answered, and no later entry is applied.
import { CorruptionError, InvalidInputError } from '../../base/errors.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Applied, AppliedEntry, StateMachine } from '../../protocols/state-machine.ts';
import { type AuditLine, COVERED, RESUMED } from '../../wire/staff/audit-log.ts';
import { decodeCommand } from '../../wire/calls/command.ts';
import { emptyRun, type OutcomeRun, positionOf, sliceRun } from '../../wire/peers/outcomes.ts';
import type { Clock, Disk } from '../ports.ts';
import { watchedMachine } from '../watched-machine.ts';
import { changesChecksum, entryChecksum, outcomeChecksum } from './checksum.ts';
import { OutcomeFiles } from './outcome-files.ts';
import { RecentCommands } from './recent-commands.ts';

/** Checksums are written together at ticks of this length. A write for each command would cost more than the checksum. */
export const RECORD_AFTER_MS = 50;
/** So many of the newest outcomes stay in memory, for comparing copies. That is a second of the busiest log. */
export const RECENT_OUTCOMES = 32_768;
/** Fewer stay if their commands weigh more than this. */
const RECENT_BYTES_MAX: number = 16 * 1024 * 1024;
/** A start replays from the newest durable checkpoint or the one before it. A third may be under way. */
const CHECKPOINTS_COVERED = 3;

/** Ends the message of a node whose replay differs. Its supervisor then knows that no data is missing. */
export const REPLAY_ADVICE = 'See "A replay differs" in docs/operate/runbook.md.';

export interface CheckedLogOptions {
  readonly name: string;
  readonly clock: Clock;
  /** Without a disk, replays aren't checked. */
  readonly disk: Disk | undefined;
  /** Reports that the log has replaced entries which this node had applied, up to this index. */
  readonly lost?: ((upTo: number) => void) | undefined;
}

/** An entry that another copy decided differently. */
export interface Difference {
  readonly index: number;
  /** Names the entry and its call, for messages. */
  readonly entry: string;
  readonly ours: number;
  readonly theirs: number;
}

export class CheckedLog {
  readonly name: string;
  readonly #clock: Clock;
  readonly #files: OutcomeFiles | undefined;
  readonly #lost: CheckedLogOptions['lost'];
  /** The record that the replay is checked against. */
  #recorded = emptyRun();
  #nextRecorded = 0;
  #recent = emptyRun();
  /** The command of each recent entry. Only a message decodes one. */
  readonly #commands = new RecentCommands();
  /** So many entries at the end of `#recent` aren't on disk yet. */
  #unwritten = 0;
  #cancelWrite: (() => void) | undefined;
  #checkpoints: readonly number[] = [];
  /** The checksum of what the entry under way has changed. */
  #changes = 0;

  constructor({ name, clock, disk, lost }: CheckedLogOptions) {
    this.#lost = lost;
    this.name = name;
    this.#clock = clock;
    this.#files = disk && new OutcomeFiles(disk, name);
  }

  /** The index of the last command that was applied, or 0 if none is remembered. */
  get lastIndex(): number {
    return this.#recent.indexes.at(-1) ?? 0;
  }

  /** Returns the machine with the check around it. Its `apply` throws `CorruptionError` if a replay differs. */
  guard(machine: StateMachine): StateMachine {
    this.#beginAt(1);
    return watchedMachine(machine, {
      apply: (entry) => {
        this.#changes = 0;
        const applied = machine.apply(entry);
        this.#note(entry, applied);
        return applied;
      },
    });
  }

  /** Returns a listener for the log's audit lines. It hears each line, and passes it on to `write`. */
  listener(write: ((line: AuditLine) => void) | undefined): (line: AuditLine) => void {
    return (line) => {
      this.#hear(line);
      write?.(line);
    };
  }

  /** The remembered outcomes after `index`, but no more than `countMax`. */
  outcomesAfter(index: number, countMax: number): OutcomeRun {
    const first = positionOf(this.#recent, index + 1);
    return sliceRun(this.#recent, first, first + countMax);
  }

  /** The first entry of another copy's run that came out differently here. Entries that aren't remembered don't count. */
  firstDifference(run: OutcomeRun): Difference | undefined {
    const { indexes, entries, outcomes } = this.#recent;
    let here = positionOf(this.#recent, run.indexes[0] ?? 0);
    for (let there = positionOf(run, indexes[here] ?? Infinity); there < run.indexes.length; there++, here++) {
      // One of the two copies has entries that were lost in a failover. What follows them can't be compared.
      if (indexes[here] !== run.indexes[there] || entries[here] !== run.entries[there]) return undefined;
      if (outcomes[here] === run.outcomes[there]) continue;
      const index = indexes[here] ?? 0;
      const entry = describeEntry(index, this.#commands.at(here));
      return { index, entry, ours: outcomes[here] ?? 0, theirs: run.outcomes[there] ?? 0 };
    }
    return undefined;
  }

  /** Writes the checksums that still wait. */
  close(): void {
    this.#write();
    this.#files?.close();
  }

  #hear(line: AuditLine): void {
    if (line.call === RESUMED) this.#beginAt(line.order + 1);
    if (line.call === RESUMED || line.call === COVERED) this.#passCheckpoint(line.order);
    else this.#changes = (this.#changes + changesChecksum(line)) | 0;
  }

  #note(entry: AppliedEntry, { reply }: Applied): void {
    const identity = entryChecksum(entry);
    const outcome = outcomeChecksum(reply, this.#changes);
    const isReplay = this.#checkReplay(entry, identity, outcome);
    // The files keep the order of the log, so nothing new may wait behind a replayed entry.
    if (isReplay) this.#write();
    const { indexes, entries, outcomes } = this.#recent;
    indexes.push(entry.index);
    entries.push(identity);
    outcomes.push(outcome);
    this.#commands.push(entry.command);
    if (!isReplay) {
      this.#unwritten += 1;
      const clock = this.#clock;
      this.#cancelWrite ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), RECORD_AFTER_MS), () => this.#write());
    }
    const isFull = indexes.length >= 2 * RECENT_OUTCOMES || this.#commands.bytes >= RECENT_BYTES_MAX;
    if (isFull) this.#keepNewest(indexes.length >>> 1);
  }

  /** Returns whether the files cover this entry already. */
  #checkReplay(entry: AppliedEntry, identity: number, outcome: number): boolean {
    const recorded = this.#recorded;
    const at = this.#nextRecorded;
    const index = recorded.indexes[at];
    if (index === undefined) return false;
    // A power cut leaves a gap in the record, and a stored world may have one too.
    if (index > entry.index) return true;
    const isSameEntry = index === entry.index && recorded.entries[at] === identity;
    if (isSameEntry && recorded.outcomes[at] !== outcome) throw this.#replayDiffers(entry);
    if (!isSameEntry) this.#lost?.(recorded.indexes.at(-1) ?? index);
    this.#nextRecorded += 1;
    // The record ends here, or its rest is about entries that the log has lost.
    if (!isSameEntry || this.#nextRecorded === recorded.indexes.length) this.#recorded = emptyRun();
    return isSameEntry;
  }

  #replayDiffers({ index, command }: AppliedEntry): CorruptionError {
    return new CorruptionError(
      `The replay of ${this.name} differs at ${describeEntry(index, command)}. ` +
        'This node stops, because players were given another result. ' +
        'A rule depends on something that has changed, such as a file or an environment variable. ' +
        'Put that back, and start the node again. ' +
        `To accept the new results instead, delete ${this.#files?.pattern} on every node. ` +
        REPLAY_ADVICE,
    );
  }

  #write(): void {
    this.#cancelWrite?.();
    this.#cancelWrite = undefined;
    if (this.#unwritten > 0) this.#files?.append(sliceRun(this.#recent, -this.#unwritten));
    this.#unwritten = 0;
  }

  #keepNewest(count: number): void {
    this.#write();
    const first = this.#recent.indexes.length - count;
    this.#recent = sliceRun(this.#recent, first);
    this.#commands.dropOldest(first);
  }

  /** The state is new or was replaced, and the log goes on at `index`. */
  #beginAt(index: number): void {
    this.#keepNewest(0);
    this.#recorded = this.#files?.read(index) ?? emptyRun();
    this.#nextRecorded = 0;
  }

  #passCheckpoint(index: number): void {
    if (this.#checkpoints.at(-1) === index) return;
    this.#checkpoints = [...this.#checkpoints, index].slice(-CHECKPOINTS_COVERED);
    if (this.#checkpoints.length === CHECKPOINTS_COVERED) this.#files?.forgetUpTo(Math.min(...this.#checkpoints));
  }
}

function describeEntry(index: number, command: Uint8Array): string {
  try {
    const { call, player } = decodeCommand(command);
    return `entry ${index} (${call === 'time' ? 'a timer' : call}${player > 0 ? ` by player ${player}` : ''})`;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return `entry ${index}`;
    throw cause;
  }
}
