// One watched query at a gateway: its latest result, and the players' links that hear of each change.
//
// `live-queries.ts` makes them and hands in results. `live-frames.ts` writes a change once, however many hear it.
// 1. A player who reads too slowly, or has just come, is behind. Until they read again they get nothing, so that a link never
//    has more than `UNREAD_MAX` and one frame waiting.
// 2. Then they get the changes since the result that they have, or the whole new one if that is shorter.
// 3. A watch that has used up its share of characters is behind, too. Only short frames still reach it.
// 4. A watch that has caught up never gets a result from an earlier run, even if it moves to another query.
import type { Outcome } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { EditLevel } from '../../wire/clients/find-edits.ts';
import { ChangeFrames, frameOf, type Result, resultOf, type Shown, type WholeResult } from './live-frames.ts';
import type { Detour, QueryRequest, ParsedRequest, RefusedRequest, Watcher, WatchRequest } from './live-requests.ts';
import type { Seen } from './live-source.ts';
import { type Change, RecentChanges } from './recent-changes.ts';
import type { QueryPlace } from '../calls/home-queries.ts';

/** A newer result replaces an older one, so there is no use in a long line of them. */
const UNREAD_MAX: number = 16 * 1024;
/** A watch gets 32,000 characters a second on average, which is a page of 50 rows five times. */
const CHARACTERS_PER_MS = 32;
/** A watch may take the share of this time at once. That covers two of the longest answers of a studio's query. */
const AHEAD_MS_MAX = 4_000;
/** A long result uses up many seconds of the share. Its small changes don't wait for that, or the watch would seem frozen. */
const SHORT_FRAME_MAX = 512;

/** A link that watches. */
export interface Watch {
  /** The client's number for it. */
  readonly as: number;
  /** The client reads these edits in the short form of changes. */
  readonly edits: EditLevel | 'none';
  readonly watcher: Watcher;
  readonly wanted: WatchRequest;
  /** Says which shard of the economy is asked. */
  place: QueryPlace | undefined;
  zone?: Detour;
  read: ParsedRequest | RefusedRequest;
  asked: QueryRequest;
  /** The gateway's number for it. Frames with changes name only this one, so two watches of a link never share it. */
  number: number;
  /** The result that the client has. */
  knows: string | null;
  /** Its frames so far have used its share up to this time. */
  usedUntilMs: number;
  query: LiveQuery | undefined;
  /** Answers the call to watch; `undefined` once it is answered. */
  settle: ((outcome: Outcome<null>) => void) | undefined;
  /** The watch has caught up with this run of the gateway. */
  caughtUpAt: number;
  /** These wait for a result from a later run. */
  waits?: Set<FreshWait>;
}

export interface FreshWait {
  /** The result must come from this run of the gateway, or a later one. */
  readonly run: number;
  /** Gets `false` if the watch has ended first. */
  ended(isFresh: boolean): void;
}

export class LiveQuery {
  readonly number: number;
  readonly asked: QueryRequest;
  /** That of what is asked, or one of a single player's. */
  readonly key: string;
  /** It is asked, or its result is being sent. */
  isUnderWay = false;
  /** `undefined`: it has to be asked. */
  seen: Seen | undefined;
  /** The log took so long for the latest run, without the way there and back. */
  workedMs = 0;
  /** Numbers the run that gave the result, among all runs of the gateway. */
  run = 0;
  /** Even a player who waits gets no run before this time. */
  readyAtMs = 0;
  /** These watches wait to catch up. */
  readonly awaited: Set<Watch> = new Set();
  readonly #clock: Clock;
  readonly #watches = new Set<Watch>();
  readonly #behind = new Set<Watch>();
  #result: Result | undefined;
  /** Each of these two histories stays shorter than the result. */
  readonly #changes = new RecentChanges();
  readonly #nestedEdits = new RecentChanges();
  #kept = 0;

  constructor(o: {
    readonly number: number;
    readonly asked: QueryRequest;
    readonly key: string;
    readonly clock: Clock;
  }) {
    this.#clock = o.clock;
    this.number = o.number;
    this.asked = o.asked;
    this.key = o.key;
    // The gateway's own refusal is always current.
    if ('refused' in o.asked) this.run = Infinity;
  }

  get watches(): ReadonlySet<Watch> {
    return this.#watches;
  }

  /** It's the result of a single player. */
  get isOwn(): boolean {
    return this.key !== this.asked.key;
  }

  /** Whether anybody waits for a result that is here. */
  get isBehind(): boolean {
    return this.#behind.size > 0 && this.#result?.whole !== undefined;
  }

  /** Whether anybody waits for a result that was here, and was too long to be kept. */
  get isMissed(): boolean {
    return this.#behind.size > 0 && this.#result !== undefined && this.#result.whole === undefined;
  }

  /** The characters that it keeps. */
  get kept(): number {
    return this.#kept;
  }

  /** To be called once a result has been sent: it's kept if it has at most `room` characters, with all that belongs to it. */
  keep(room: number): void {
    const { state, whole = '' } = this.#result ?? { state: '' };
    // The query keeps the result as one text and row by row. Its long changes take at most that length again.
    this.#kept = 3 * whole.length + this.#nestedEdits.length;
    if (this.#kept <= room) return;
    this.#kept = 0;
    this.#result = { state, rows: undefined, whole: undefined };
    this.#changes.forget();
    this.#nestedEdits.forget();
  }

  add(watch: Watch): void {
    watch.query = this;
    this.#watches.add(watch);
    this.#behind.add(watch);
    if (watch.waits?.size || watch.caughtUpAt > this.run) this.awaited.add(watch);
    if (this.#result !== undefined) this.#serve(watch, this.#result);
  }

  /** A run in this player's name has failed, perhaps for their share of the log's time. The next names another watcher. */
  passOver(player: number): void {
    for (const watch of [...this.#watches])
      if (watch.watcher.player === player && this.#watches.delete(watch)) this.#watches.add(watch);
  }

  remove(watch: Watch): void {
    this.#watches.delete(watch);
    this.#behind.delete(watch);
    this.awaited.delete(watch);
    watch.query = undefined;
  }

  /** Ends the waits that have been sent their result. Returns whether some need another run. */
  endWaits(): boolean {
    let needsRun = false;
    for (const watch of [...this.awaited]) {
      needsRun ||= watch.caughtUpAt > this.run;
      for (const wait of [...(watch.waits ?? [])]) {
        needsRun ||= wait.run > this.run;
        if (wait.run > this.run || this.#behind.has(watch) || !watch.waits?.delete(wait)) continue;
        watch.caughtUpAt = Math.max(watch.caughtUpAt, wait.run);
        wait.ended(true);
      }
      if (!watch.waits?.size && watch.caughtUpAt <= this.run) this.awaited.delete(watch);
    }
    return needsRun;
  }

  /** Each step sends one frame, so that a gateway does other work between thousands. The result is there at once. */
  *show(shown: Shown): Generator<void> {
    const before = this.#result;
    const after = resultOf(shown);
    this.#result = after;
    if (before !== undefined && before.state !== after.state) {
      const frames = new ChangeFrames(before, after, this.number);
      this.#note(frames, before.state, after);
      for (const watch of [...this.#watches]) {
        // Between two steps a watch may leave, or come back with another result.
        if (!this.#watches.has(watch) || this.#behind.has(watch) || watch.knows !== before.state) continue;
        if (this.#offer(watch, frames.frameFor(watch))) {
          watch.knows = after.state;
          yield;
        } else {
          this.#behind.add(watch);
        }
      }
    }
    yield* this.catchUp();
  }

  /** Players who were behind get the result, if they can read it by now. */
  *catchUp(): Generator<void> {
    for (const watch of [...this.#behind]) {
      if (this.#result !== undefined && this.#behind.has(watch) && this.#serve(watch, this.#result)) yield;
    }
  }

  #note(frames: ChangeFrames, from: string, { state: to, whole }: WholeResult): void {
    if (frames.text === whole) this.#changes.forget();
    else this.#changes.note({ from, to, text: frames.text }, whole.length);
    const edits = this.#watches.values().some((watch) => watch.edits === 'nested') ? frames.edits('nested') : '';
    if (edits === '') this.#nestedEdits.forget();
    else this.#nestedEdits.note({ from, to, text: edits }, whole.length);
  }

  /** False if they can't read it now. */
  #serve(watch: Watch, result: Result): boolean {
    const { as, number, settle } = watch;
    if (result.whole === undefined || watch.caughtUpAt > this.run) return false;
    watch.settle = undefined;
    settle?.({ kind: 'done', value: null });
    for (const { to, text } of this.#stepsFor(watch, { ...result, whole: result.whole })) {
      if (!this.#offer(watch, frameOf({ as, number, state: to, text }))) return false;
      watch.knows = to;
    }
    this.#behind.delete(watch);
    return true;
  }

  #offer(watch: Watch, frame: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const hasShare = frame.length <= SHORT_FRAME_MAX || watch.usedUntilMs <= nowMs + AHEAD_MS_MAX;
    if (!hasShare || !watch.watcher.offer(frame, UNREAD_MAX)) return false;
    watch.usedUntilMs = Math.max(watch.usedUntilMs, nowMs) + frame.length / CHARACTERS_PER_MS;
    return true;
  }

  /** Returns what leads from the client's result to this one. */
  #stepsFor({ knows, edits }: Watch, { state, whole }: WholeResult): readonly Pick<Change, 'to' | 'text'>[] {
    if (knows === state) return [{ to: state, text: '' }];
    const missed = edits === 'nested' ? this.#nestedEdits.since(knows) : [];
    if (missed.length > 0) return [{ to: state, text: `"edits":[${missed.map(({ text }) => text).join()}]` }];
    const changes = this.#changes.since(knows);
    return changes.length > 0 ? changes : [{ to: state, text: whole }];
  }
}
