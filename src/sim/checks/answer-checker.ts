// Checks each answer that clients of a simulated world get against what the logs decided.
//
// `workload.ts` reports every answer. Of each log, a group's or a region's, it looks at four things: the answer to a command
// stands at its place in the log, for this very command; a repeat is answered as the first ask was; nothing that was answered
// before a call began comes after it; and what was refused as `unavailable` each time was never applied. How safe and how new
// answers of regions and of features without one order must be besides, `region-history.ts` and `store-levels.ts` know.
import { isEqual } from '../../base/bytes.ts';
import type { GroupCall } from '../../services/calls/group-calls.ts';
import type { LateAnswer, Notice } from '../../protocols/state-machine.ts';
import { askedCommand, decodeReply, encodeReply, isSessionRefusal, type Reply } from '../../wire/calls/command.ts';
import { carriedReply, isDeferred, LATE_PUSH } from '../../wire/economy/journeys.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import { type LogPosition, NOWHERE, textOf } from './epoch-chain.ts';
import type { KnownEntry, LogHistory } from './log-history.ts';
import type { Asking, RegionHistory } from './region-history.ts';
import type { StoreAsking, StoredPart, StoreLevels } from './store-levels.ts';
import type { Verdicts } from './violation.ts';

/** What a call of a region has besides. */
export interface RegionalPart {
  readonly regionName: string;
  /** Whose session asks. */
  readonly client: number;
  /** What its frame asks for, and what that comes to. */
  readonly ack: AckLevel | undefined;
  readonly level: AckLevel;
  /** Of a query whose player allows it to be old. */
  readonly msOld: number | undefined;
}

/** One command or query of a client, however often it is asked. */
export interface Call {
  /** The number of the group, or of the region. A query goes to where its player lives. */
  group: number;
  readonly regional: RegionalPart | undefined;
  /** Of a feature without one order. */
  readonly stored?: StoredPart | undefined;
  readonly mode: 'command' | 'query';
  readonly name: string;
  /** As its last ask describes what is asked and answered. */
  shape: Pick<GroupCall, 'args' | 'value'>;
  body: Uint8Array;
  /** What it was in bytes for former code. */
  readonly formerBodies: Uint8Array[];
  /** 0 without a session. */
  readonly session: number;
  readonly number: number;
  /** The highest order that any client knew of in this group when the call began. */
  notBefore: number;
  /** A command that the player's shard has decided wherever that must be. */
  readonly isCarried?: boolean;
  /** An ask of it ended without a decision: it may be applied. */
  mayHappen: boolean;
  /** The first decided one. */
  answer: Answered | undefined;
}

interface Answered {
  readonly bytes: Uint8Array;
  readonly at: LogPosition;
  readonly log?: LogHistory;
}

/** An answer as it came back, and what was asked for. */
export interface Answer {
  readonly reply: Uint8Array;
  readonly regional?: RegionalAnswer;
  readonly stored?: StoreAsking;
}

/** Where a region answered. */
export interface RegionalAnswer extends Asking {
  readonly epoch: number;
  /** The number of the region, or of one of its zones. */
  readonly log: number;
}

interface Decoded {
  readonly bytes: Uint8Array;
  readonly reply: Reply;
}
type AskedRegion = RegionalPart & RegionalAnswer & { readonly nowUs: number };

/** All that answers are held against. */
export interface Decisions {
  readonly groups: ReadonlyMap<number, LogHistory>;
  readonly regions: ReadonlyMap<number, RegionHistory>;
  /** `undefined` where no feature without one order lives. */
  readonly store: StoreLevels | undefined;
}

export class AnswerChecker {
  readonly store: StoreLevels | undefined;
  decided = 0;
  unavailable = 0;
  uncertain = 0;
  readonly #groups: Decisions['groups'];
  readonly #regions: Decisions['regions'];
  readonly #verdicts: Verdicts;
  readonly #known = new Map<number, number>();
  readonly #refused: Call[] = [];

  constructor({ groups, regions, store }: Decisions, verdicts: Verdicts) {
    this.#groups = groups;
    this.#regions = regions;
    this.store = store;
    this.#verdicts = verdicts;
  }

  /** The highest order in any answer of the group. */
  known(group: number): number {
    return this.#known.get(group) ?? 0;
  }

  /** A decided answer. Returns it decoded. */
  answered(call: Call, { reply: bytes, regional, stored }: Answer, nowUs: number): Reply {
    const reply = decodeReply(bytes);
    this.decided += 1;
    // A refusal by the session says nothing of former attempts: a copy of it that was asked elsewhere may be applied.
    if (isSessionRefusal(reply)) call.mayHappen = true;
    if (call.stored !== undefined && stored !== undefined)
      this.#isOfStore(call, call.stored, { ...stored, bytes, reply });
    else if (call.regional !== undefined && regional !== undefined)
      this.#isOfRegion(call, { bytes, reply }, { ...call.regional, ...regional, nowUs });
    else this.#isOfGroup(call, { bytes, reply });
    return call.isCarried === true ? carriedReply(bytes) : reply;
  }

  /** What was decided is nothing that the call can be answered. */
  unreadable({ name, session, number }: Call, cause: unknown): void {
    const why = cause instanceof Error ? cause.message : String(cause);
    this.#verdicts.broken('TRUTH', `${name} (${session}.${number}) has an answer that nobody can read: ${why}`);
  }

  /** The client gives up a call of which every ask was refused. */
  neverHappens(call: Call): void {
    if (call.session > 0 && !call.mayHappen) this.#refused.push(call);
  }

  /** When all is over. */
  finish(): void {
    for (const { group, stored, session, number, name, mayHappen, answer } of this.#refused) {
      // A copy of it may have been under way when it was given up.
      if (mayHappen || answer !== undefined) continue;
      const logs = [this.#groups.get(group) ?? this.#logsOf(group)].flat();
      const places =
        stored === undefined
          ? logs.flatMap((log) => log.appliedAt(session, number)).map(textOf)
          : this.store?.doneAt(session, number);
      const [place] = places ?? [];
      if (place === undefined) continue;
      this.#verdicts.broken('TRUTH', `${name} (${session}.${number}) was unavailable, and is applied at ${place}`);
    }
  }

  #isOfGroup(call: Call, { bytes, reply }: Decoded): void {
    const log = this.#groups.get(call.group);
    if (log === undefined) return;
    const place: LogPosition = { epoch: 0, sequence: reply.order };
    // Of a carried command that another shard decided, the own one has no place.
    if (call.isCarried === true && reply.order === 0) {
      // A session's refusal decides nothing, so the repeat may get another answer.
      if (!isSessionRefusal(reply)) this.#hasOneAnswer(log, call, { bytes, at: place });
      return;
    }
    if (reply.order < call.notBefore) {
      this.#verdicts.broken(
        'LIN',
        `${call.name} has order ${reply.order}, and ${call.notBefore} was known before it began`,
      );
    }
    if (call.mode === 'command') {
      const at = this.#isDecided(log, call, { bytes, at: place });
      if (!isSessionRefusal(reply)) this.#hasOneAnswer(log, call, { bytes, at });
    }
    this.#known.set(call.group, Math.max(this.known(call.group), reply.order));
  }

  #isOfRegion(call: Call, { bytes, reply }: Decoded, asked: AskedRegion): void {
    const log = this.#regions.get(asked.log);
    if (log === undefined) return;
    const place: LogPosition = { epoch: asked.epoch, sequence: reply.order };
    if (call.mode === 'query') log.read(call.name, place, asked);
    else if (!isSessionRefusal(reply)) {
      this.#ranInOneLog(call);
      if (!isAnswerOf(log.decidedAt(place).entry, call, bytes) && this.#isMovedAnswer(call, reply)) {
        call.mayHappen = true;
        return;
      }
      const at = this.#isDecided(log, call, { bytes, at: place });
      log.acknowledged(call.name, asked.level, { at, nowUs: asked.nowUs });
      this.#hasOneAnswer(log, call, { bytes, at });
    }
  }

  /** A remembered answer moves between zones with its player, and gets a new position. Its first entry is committed. */
  #isMovedAnswer(call: Call, reply: Reply): boolean {
    const logs = this.#logsOf(call.group);
    const isFirstIn = (log: RegionHistory): boolean =>
      [...log.applied()].some((entry) => isAnswerOf(entry, call, encodeReply({ ...reply, order: entry.index })));
    return logs.length > 1 && logs.some(isFirstIn);
  }

  /** Returns a region's own log and those of its zones. */
  #logsOf(region: number): readonly RegionHistory[] {
    return [...this.#regions.values()].filter((log) => log.region === region);
  }

  #ranInOneLog({ group, name, session, number }: Call): void {
    const runs = this.#logsOf(group).filter((log) =>
      log.appliedAt(session, number).some((place) => log.chain.holds(log.committed, place)),
    );
    if (runs.length > 1)
      this.#verdicts.broken('EO', `${name} (${session}.${number}) ran in ${runs.map((log) => log.name).join(' and ')}`);
  }

  #isOfStore(call: Call, part: StoredPart, asked: StoreAsking & Decoded): void {
    if (call.mode === 'command') {
      if (isSessionRefusal(asked.reply)) return;
      call.answer ??= { bytes: asked.bytes, at: NOWHERE };
    }
    this.store?.answered(call, part, asked);
  }

  /** Returns where the command stands. */
  #isDecided(log: LogHistory, call: Call, { bytes, at: place }: Answered): LogPosition {
    const { at, entry } = log.decidedAt(place);
    if (entry?.notices.some((notice) => isReplyTo(call, bytes, notice)) === true) return at;
    // A home's answer by former rules keeps the position of the command itself.
    const hasWaited = entry?.reply !== undefined && isOf(call, entry.data) && isDeferred(decodeReply(entry.reply));
    if (hasWaited && [...log.applied()].some((later) => isAnswerOf(later, call, bytes))) return at;
    const story = `${log.name}: ${call.name} (${call.session}.${call.number}) answered at ${textOf(at)}`;
    if (entry?.reply === undefined || !isEqual(entry.reply, bytes))
      this.#verdicts.broken('TRUTH', `${story}, which the log does not say`);
    else if (!isOf(call, entry.data)) this.#verdicts.broken('TRUTH', `${story}, which is another command`);
    return at;
  }

  /** Unless the log has lost the first one. */
  #hasOneAnswer(log: LogHistory, call: Call, { bytes, at }: Answered): void {
    if (call.session === 0) return;
    const first = (call.answer ??= { bytes, at, log });
    const hasBoth = at.sequence === 0 || (first.log === log && log.chain.holds(at, first.at));
    if (isEqual(first.bytes, bytes) || !hasBoth) return;
    const story = `${log.name}: ${call.name} (${call.session}.${call.number}) is answered at ${textOf(at)}`;
    this.#verdicts.broken('EO', `${story}, and was answered otherwise before`);
  }
}

function isAnswerOf(entry: KnownEntry | undefined, call: Call, bytes: Uint8Array): boolean {
  if (entry?.reply === undefined) return false;
  return (
    entry.notices.some((notice) => isReplyTo(call, bytes, notice)) ||
    (isEqual(entry.reply, bytes) && isOf(call, entry.data))
  );
}

/** The answer to a command that asked another log stands at the entry that took the reply. */
function isReplyTo({ session, number }: Call, bytes: Uint8Array, { push, value }: Notice): boolean {
  if (push !== LATE_PUSH) return false;
  const late = value as LateAnswer;
  return late.session === session && (session === 0 || late.number === number) && isEqual(late.reply, bytes);
}

/** Whether these bytes are the command, as any code had them. */
function isOf({ body, formerBodies }: Call, command: Uint8Array): boolean {
  const asked = askedCommand(command);
  return isEqual(asked, body) || formerBodies.some((former) => isEqual(asked, former));
}
