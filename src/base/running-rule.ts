// Records which rule runs in this thread, and makes a rule throw that the world has skipped.
//
// A log's state machine and `rule-guard.ts` write the marks. A node's watchdog reads them from another thread, so it can
// name a rule that never returns (`adapters/node/processes/watchdog.ts`). No decision reads the marks.
import { noted } from './rule-call.ts';

/** The place of each mark. `run` numbers the entry or query under way, and is 0 between them. */
export const MARK = {
  run: 0,
  log: 1,
  index: 2,
  term: 3,
  timeMs: 4,
  call: 5,
  rule: 6,
  player: 7,
  event: 8,
  sender: 9,
  number: 10,
  code: 11,
  slowRun: 12,
  slowMs: 13,
  slowRule: 14,
  slowPlayer: 15,
} as const;
export const MARK_COUNT = 16;
/** Stands for the player while a feature's due work runs. */
export const NO_CALLER = -1;
/** Begins the key of a skipped rule. No feature's name does. */
export const SKIPPED = '!';
/** A log that sends an event has this plus its own number as `sender`. No player's session is that high. */
export const LOG_SENDERS: number = 2 ** 51;
/** A timer has this as `sender`, and its row's key as `number`. */
export const DUE_ROWS: number = 2 ** 52;

/** Names a call or an event in every entry that carries it. A retry has the same name. */
export interface Message {
  /** The call's session, or the event's log. It's 0 if the entry carries no such message. */
  readonly sender: number;
  /** The call's number in its session, or the event's checksum. */
  readonly number: number;
}

export interface RuleWatcher {
  readonly marks: Float64Array;
  /** A rule begins. Returns the number that stands for its name in the marks. */
  numberOf(name: string): number;
  /** A run has ended that the watchdog had marked as slow. Nobody has its result yet. */
  slowRunEnded(): void;
}

const NONE: ReadonlySet<string> = new Set();

let watcher: RuleWatcher | undefined;
let marks: Float64Array = new Float64Array(MARK_COUNT);
let runs = 0;
/** Counts the runs under way. A run inside another changes no mark. */
export let runDepth = 0;
let isEntry = false;
let entryMs = 0;
let caller = 0;
let eventPlace = 0;
let sender = 0;
let sentNumber = 0;
let outerSender = 0;
let outerNumber = 0;
let markedCode = '';
let skippedInEntry = NONE;
let skippedInReads = NONE;

export function watchRules(given: RuleWatcher): void {
  watcher = given;
  ({ marks } = given);
  markedCode = '';
}

/** Returns the key of a skipped rule. `only` limits it to one event, or to one player's calls outside entries. */
export function skipKey(rule: string, only?: number): string {
  return only === undefined ? SKIPPED + rule : `${SKIPPED}${rule} #${only}`;
}

/** Each hang stops nodes. After so many players, rows or events, each further one pauses the rule for everybody. */
export const HANGS_MAX = 3;
/** The pause is short, because a few hostile accounts can cause it. */
export const HANG_PAUSE_MS = 60_000;

/** Returns the key of a rule that is skipped for one message. */
export function messageKey(rule: string, message: Message): string {
  return `${SKIPPED}${rule} @${message.sender}/${message.number}`;
}

/** Returns the rule of a `messageKey`, or `undefined` for any other key. */
export function ruleOfMessage(key: string): string | undefined {
  return key.startsWith(SKIPPED) ? /^.(.*) @\d+\/\d+$/.exec(key)?.[1] : undefined;
}

/** Returns the key of a rule that is skipped in one player's entries. */
export function playerKey(rule: string, player: number): string {
  return `${SKIPPED}${rule} by ${player}`;
}

/** A timer runs for this row next, so a skip can leave the other rows alone. Each call needs its `leaveRow`. */
export function enterRow(number: number): void {
  outerSender = sender;
  outerNumber = sentNumber;
  enterMessage(DUE_ROWS, number);
}

export function leaveRow(): void {
  if (sender === DUE_ROWS) enterMessage(outerSender, outerNumber);
}

/** The entry under way works on this message next. */
export function enterMessage(from: number, number: number): void {
  sender = from;
  sentNumber = number;
  marks[MARK.sender] = from;
  marks[MARK.number] = number;
}

/** The log of the next entry has the studio's code with this digest. */
export function markCode(digest: string): void {
  if (digest === markedCode || digest === '' || watcher === undefined) return;
  markedCode = digest;
  marks[MARK.code] = watcher.numberOf(digest);
}

/** These rules throw in the entry under way. */
export function skipInEntry(keys: ReadonlySet<string>): void {
  skippedInEntry = keys;
}

/** These rules throw from now on, wherever they run outside an entry. */
export function skipInReads(keys: ReadonlySet<string>): void {
  skippedInReads = keys;
}

/** An entry begins, or with index 0 anything else that runs rules. Each call needs its `endRun`. */
export function beginRun(log: number, index: number, term: number, timeMs: number): void {
  if (runDepth++ > 0) return;
  isEntry = index > 0;
  entryMs = timeMs;
  skippedInEntry = NONE;
  enterCall('', 0, 0);
  enterMessage(0, 0);
  marks[MARK.log] = log;
  marks[MARK.index] = index;
  marks[MARK.term] = term;
  marks[MARK.timeMs] = timeMs;
  marks[MARK.run] = ++runs;
}

export function endRun(): void {
  if (--runDepth > 0) return;
  marks[MARK.run] = 0;
  if (marks[MARK.slowRun] === runs) watcher?.slowRunEnded();
}

/** Returns whether the run under way is a log's entry or query. */
export function isInLog(): boolean {
  return isEntry || marks[MARK.log] !== 0;
}

/** Returns the time of the entry under way, or 0 outside entries. */
export function entryTimeMs(): number {
  return runDepth > 0 ? entryMs : 0;
}

/** Ends the runs that were cut off before their `endRun`. `depth` runs are still under way. */
export function abandonRuns(depth: number): void {
  runDepth = depth;
  if (depth === 0) marks[MARK.run] = 0;
}

/**
 * A feature's code runs next; the name is empty for BlueMarble's own. `event` counts the events of the entry from 1, and
 * is 0 outside their handlers. Throws if the call is skipped.
 */
export function enterCall(name: string, player: number, event: number): void {
  // Work that notes no call must not pass for the one before it.
  noted.serial += 1;
  noted.at = name;
  noted.player = player;
  noted.args = undefined;
  caller = player;
  eventPlace = event;
  marks[MARK.player] = player;
  marks[MARK.event] = event;
  if (name === '') marks[MARK.rule] = 0;
  else enterRule(name);
  marks[MARK.call] = marks[MARK.rule] as number;
}

/** Runs code that no log repeats, such as a gateway's check or a convergent call. Throws if the call is skipped. */
export function duringCall<Result>(name: string, player: number, run: () => Result, event: number = 0): Result {
  beginRun(0, 0, 0, 0);
  try {
    if (runDepth === 1) enterCall(name, player, event);
    return run();
  } finally {
    endRun();
  }
}

/** Thrown in place of a rule that the world has skipped. */
export class SkippedRuleError extends Error {}

/** One rule of that call runs next. Throws if it's skipped. */
export function enterRule(name: string): void {
  if (watcher !== undefined) marks[MARK.rule] = name === '' ? 0 : watcher.numberOf(name);
  const skipped = isEntry ? skippedInEntry : skippedInReads;
  if (skipped.size === 0) return;
  if (skipped.has(skipKey(name))) throw new SkippedRuleError(`${name} hung, so the world has turned it off`);
  const only = isEntry ? eventPlace : eventPlace || caller;
  if (skipped.has(skipKey(name, only)) || skipped.has(messageKey(name, { sender, number: sentNumber })))
    throw new SkippedRuleError(`${name} hung, so the world skipped it`);
  if (skipped.has(playerKey(name, caller)))
    throw new SkippedRuleError(`${name} hung for this player, so it fails for them until the next publish`);
}
