// Lets a former engine decide a log's old entries, and takes the state over at the entry that raises the revision.
//
// `group-machine.ts` wraps each log of a stored world in it. This engine never decides an entry that is older than the
// previous release's, so it needs no branch for such entries.
// 1. While a former engine decides, the log answers nobody. Its leader only appends the entries that raise it.
// 2. Every copy has the same state after each entry, whichever engine has applied the entry there.
// 3. During an upgrade, this engine serves the previous revision. It gives each change of rules to the former engine.
import { invariant } from '../base/errors.ts';
import { beginRun, endRun } from '../base/running-rule.ts';
import { atOnce, type Loading, type Slices } from '../base/slices.ts';
import type { SessionMachine } from '../protocols/sessions.ts';
import {
  type Applied,
  type AppliedEntry,
  type Notice,
  restoredInSlices,
  slicesOf,
} from '../protocols/state-machine.ts';
import { decodeCommand } from '../wire/calls/command.ts';
import type { AuditLine } from '../wire/staff/audit-log.ts';
import type { Fault } from './core/entry-work.ts';
import { RULES_CHANGE, RULES_JOIN } from './core/feature-versions.ts';
import { readable } from './core/replies.ts';
import { FIRST_KEPT_REVISION, PREVIOUS_REVISION, reviseTo, REVISION, revisionRaisedBy } from './core/revision.ts';
import type { FormerLog, FormerReports, FormerStanding, LogEngines } from './former-log.ts';
import { shownNotice } from './hooks/shown-rows.ts';
import type { VersionedMachine } from './versioned-machine.ts';
import { ownersNotice } from './zones/owner-notices.ts';

export interface CrossingOptions {
  readonly engines: LogEngines;
  /** Returns the highest revision that every node knows. It's absent where no node runs the log. */
  readonly commonRevision: (() => number) | undefined;
  /** Called on a leader whose log answers nobody until all nodes know this revision. */
  readonly awaitsNodes: (() => void) | undefined;
  /** Makes this engine's machine. It must pass the revision of each snapshot to `loading`. */
  readonly create: (loading: (revision: number) => void) => VersionedMachine;
  /** The log's number. */
  readonly log: number;
  readonly failed: (fault: Fault) => void;
  readonly auditLog: (line: AuditLine) => void;
}

/** The log while a former engine decides it. */
interface Former {
  readonly log: FormerLog;
  /** The engine's own revision. The package's engine also decides lower ones. */
  readonly engine: number;
  standing: FormerStanding;
  /** Whether this engine's machine has a copy of the state. On a node, it may be outdated. */
  isCopied: boolean;
}

/** Ends the load of a snapshot that belongs to a former engine. */
class FormerSnapshot extends Error {
  readonly former: Former;

  constructor(former: Former) {
    super('a former engine saved this state');
    this.former = former;
  }
}

export class Crossing implements SessionMachine {
  readonly #o: CrossingOptions;
  readonly #own: VersionedMachine;
  /** The first command or snapshot shows which engine has the log. */
  #isBlank = true;
  #former: Former | undefined;
  /** Whether this engine serves the previous revision, beside the nodes of the previous release. */
  #isShared = false;
  /** Whether this engine loads a state that a former one has handed over. */
  #isTaking = false;
  #last: Omit<AppliedEntry, 'command'> = { index: 0, timeMs: 0 };

  constructor(options: CrossingOptions) {
    this.#o = options;
    this.#own = options.create((revision) => {
      const former = this.#isTaking ? undefined : this.#open(revision);
      if (former !== undefined) throw new FormerSnapshot(former);
    });
  }

  get versioned(): VersionedMachine {
    const own = this.#own;
    return {
      ...own,
      machine: this,
      former: () => this.#former?.log,
      revision: () => this.#former?.standing.revision ?? own.revision(),
      featureVersions: () => this.#readable().featureVersions(),
      features: () => this.#readable().features(),
      parts: () => this.#readable().parts(),
      states: () => this.#readable().states(),
      facts: () => this.#readable().facts(),
      firstCommands: () => this.#firstCommands(),
      chores: () => (this.#former === undefined ? own.chores() : undefined),
    };
  }

  apply(entry: AppliedEntry): Applied {
    if (this.#isBlank) this.#begin(entry);
    else if (this.#isShared) return this.#applyShared(entry);
    return this.#former === undefined ? this.#own.machine.apply(entry) : this.#applyFormer(this.#former, entry);
  }

  opening(): Uint8Array | undefined {
    const common = this.#common;
    if (this.#isBlank) return reviseTo(Math.max(common, PREVIOUS_REVISION, this.#o.engines.leastRevision()));
    if (this.#former === undefined) return this.#own.machine.opening?.();
    const command = nextCommand(this.#former, common);
    if (command === undefined) this.#o.awaitsNodes?.();
    return command;
  }

  mustWait(request: Uint8Array, kind: 'command' | 'query'): boolean {
    if (this.#former !== undefined || (this.#isBlank && kind === 'command')) return true;
    return this.#own.machine.mustWait?.(request, kind) === true;
  }

  dueMs(lastMs: number): number | undefined {
    return this.#isBlank || this.#former !== undefined ? undefined : this.#own.machine.dueMs?.(lastMs);
  }

  query(request: Uint8Array, index: number, timeMs: number): Uint8Array {
    return this.#readable().machine.query(request, index, timeMs);
  }

  snapshot(): Uint8Array {
    return (this.#former?.log ?? this.#own.machine).snapshot();
  }

  *slices(): Slices {
    return this.#former === undefined ? yield* slicesOf(this.#own.machine) : [this.#former.log.snapshot()];
  }

  restore(snapshot: Uint8Array): void {
    atOnce(this.restoreInSlices(snapshot));
  }

  *restoreInSlices(snapshot: Uint8Array): Loading<undefined> {
    let former: Former | undefined;
    try {
      yield* restoredInSlices(this.#own.machine, snapshot);
    } catch (cause) {
      if (!(cause instanceof FormerSnapshot)) throw cause;
      ({ former } = cause);
      former.standing = former.log.restore(snapshot);
    }
    this.#former?.log.close();
    [this.#former, this.#isBlank, this.#isShared] = [former, false, false];
    this.#last = { index: 0, timeMs: 0 };
    if (former !== undefined) this.#shareIfNeeded(former);
    return undefined;
  }

  remembered(session: number): Uint8Array | undefined {
    return this.#readable().machine.remembered(session);
  }

  rememberedAnswer(command: Parameters<SessionMachine['rememberedAnswer']>[0]): Uint8Array | undefined {
    return this.#readable().machine.rememberedAnswer(command);
  }

  lacks(session: Uint8Array, nowMs: number): boolean {
    return this.#readable().machine.lacks(session, nowMs);
  }

  all(): Iterable<Uint8Array> {
    return this.#readable().machine.all();
  }

  learn(session: Uint8Array): void {
    this.#writable().learn(session);
  }

  expire(nowMs: number): void {
    this.#writable().expire(nowMs);
  }

  forgetAll(): void {
    this.#writable().forgetAll();
  }

  get #common(): number {
    return this.#o.commonRevision?.() ?? REVISION;
  }

  /** Returns `undefined` if this engine decides a log of that revision. */
  #open(revision: number): Former | undefined {
    const engine = Math.max(revision, FIRST_KEPT_REVISION - 1);
    const log = engine < REVISION ? this.#o.engines.open(engine) : undefined;
    return log && { log, engine, standing: { revision: 0, isCurrent: false }, isCopied: false };
  }

  /** Each leader of a blank log first appends its revision. Only releases before 0.5.0 began with anything else. */
  #begin({ command }: AppliedEntry): void {
    this.#former = this.#open(revisionRaisedBy(command));
    this.#isBlank = false;
  }

  /** The nodes of the previous release decide a change of rules by their own checks, so this copy must too. */
  #applyShared(entry: AppliedEntry): Applied {
    const { machine } = this.#own;
    const call = readable(entry.command, decodeCommand)?.call;
    if (call !== RULES_CHANGE && call !== RULES_JOIN) return machine.apply(entry);
    this.#isShared = false;
    if (revisionRaisedBy(entry.command) === REVISION) return { ...machine.apply(entry), needsCheckpoint: true };
    this.#former = this.#open(PREVIOUS_REVISION);
    invariant(this.#former !== undefined, 'the engine that has handed a state over can take it back');
    this.#former.standing = this.#former.log.restore(machine.snapshot());
    return this.#applyFormer(this.#former, entry);
  }

  #applyFormer(former: Former, entry: AppliedEntry): Applied {
    const { index, term = 0, timeMs, command } = entry;
    this.#last = { index, term, timeMs };
    const raised = revisionRaisedBy(command);
    if (raised > former.engine) return this.#cross(former, entry, raised);
    // The watchdog then finds an old rule that hangs, too.
    beginRun(this.#o.log, index, term, timeMs);
    try {
      const { reply, lines, faults, ...standing } = former.log.apply({ index, term, timeMs, command });
      former.standing = standing;
      // A node's services read after each turn, and can bear an outdated state. A copy each time would stall the replay.
      if (this.#o.commonRevision === undefined) former.isCopied = false;
      this.#report({ lines, faults });
      return { reply, notices: this.#shareIfNeeded(former) ? this.#shown() : [] };
    } finally {
      endRun();
    }
  }

  /** The engine of the raised revision gets the state, and then applies the entry. */
  #cross({ log }: Former, entry: AppliedEntry, raised: number): Applied {
    const { state, ...reports } = log.handOver(this.#last, false);
    this.#report(reports);
    // The thread of an engine ends after its last log.
    log.close();
    this.#former = this.#open(raised);
    if (this.#former !== undefined) {
      this.#former.standing = this.#former.log.restore(state);
      return this.#applyFormer(this.#former, entry);
    }
    this.#take(state);
    const { reply } = this.#own.machine.apply(entry);
    invariant(this.#own.revision() === raised, 'the crossing entry raises the log');
    return { reply, notices: this.#shown(), needsCheckpoint: true };
  }

  /** Takes the state early if the log must go on answering during an upgrade. Returns whether it did. */
  #shareIfNeeded({ log, standing }: Former): boolean {
    if (!standing.isCurrent || standing.revision !== PREVIOUS_REVISION || this.#common === REVISION) return false;
    this.#take(log.snapshot());
    log.close();
    [this.#former, this.#isShared] = [undefined, true];
    return true;
  }

  #take(state: Uint8Array): void {
    this.#isTaking = true;
    try {
      this.#own.machine.restore(state);
    } finally {
      this.#isTaking = false;
    }
  }

  /** Returns this engine's machine with the log's state, or with a converted copy of it. */
  #readable(): VersionedMachine {
    if (this.#former?.isCopied === false) {
      this.#take(this.#former.log.handOver(this.#last, true).state);
      this.#former.isCopied = true;
    }
    return this.#own;
  }

  #writable(): SessionMachine {
    invariant(this.#former === undefined, 'a caller applies the first commands before it changes a state');
    return this.#own.machine;
  }

  *#firstCommands(): Iterable<Uint8Array> {
    if (this.#isBlank) yield reviseTo(REVISION);
    while (this.#former !== undefined) yield nextCommand(this.#former, REVISION) ?? reviseTo(REVISION);
    yield* this.#own.firstCommands();
  }

  #report({ lines, faults }: FormerReports): void {
    for (const fault of faults) this.#o.failed(fault);
    for (const line of lines) this.#o.auditLog(line);
  }

  /** A former engine's entries bring no notices. So a primary learns of its things and cells as after an election. */
  #shown(): readonly Notice[] {
    const { space } = this.#own;
    const [rows, owners] = [space.shown(), space.tileOwners];
    return [...(rows === undefined ? [] : [shownNotice(rows, true)]), ...(owners ? [ownersNotice(owners)] : [])];
  }
}

/** Leads a log up one engine at a time. Returns `undefined` while some node doesn't know the next revision. */
function nextCommand({ log, engine, standing }: Former, common: number): Uint8Array | undefined {
  const next = standing.revision < engine ? engine : engine + 1;
  return log.dueToggle() ?? (next <= common ? reviseTo(next) : undefined);
}
