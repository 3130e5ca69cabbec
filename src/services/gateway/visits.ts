// Reports who comes to this gateway and who leaves it, to the log whose features hear of players.
//
// The gateway says who has a link; a world whose features do not ask has none of this. One command is under way at a time,
// and takes along all that has changed meanwhile, so that ten thousand log-ins are a few entries of the log.
// 1. What the log has counted is sent once: a command is repeated as it was until it has an answer.
// 2. A player whose link broke is there for a while longer, since clients come back within seconds.
// 3. While nothing changes the log still hears from here now and then. Else it takes this gateway for dead.
import type { PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { CHANGES_MAX, TELL_VISITS, tellVisits, type VisitNews } from '../../wire/accounts/visit-calls.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { DailyPlayers } from './daily-players.ts';
import { Timers } from '../core/timers.ts';

/** So long a player may be without a link before they count as gone. */
export const RETURN_MS = 5_000;
/** Well below `SILENT_MS` of `authoring/visits/visits-feature.ts`. */
export const ALIVE_EVERY_MS = 5_000;
const LOOK_EVERY_MS = 500;
const AGAIN_MS = 250;

export interface VisitsOptions {
  readonly clock: Clock;
  readonly node: number;
  readonly calls: Pick<GroupCalls, 'find' | 'hasStock' | 'serve'>;
  /** Returns the way to the log that gets the reports. The default is `calls`. */
  home?(): Pick<GroupCalls, 'serve'>;
}

export class Visits {
  readonly #o: VisitsOptions;
  readonly #timers: Timers;
  readonly #here = new Set<PlayerId>();
  /** Those whose link has ended, with the time at which they count as gone: the first one first. */
  readonly #leaving = new Map<PlayerId, number>();
  /** By what the log has counted in this run. */
  readonly #reported = new Set<PlayerId>();
  /** Those of whom the log may have to hear, in that order. */
  readonly #changed = new Set<PlayerId>();
  #run: number;
  #number = 0;
  #isLooking = false;
  #isNotifying = false;
  #reportedAtMs = 0;
  readonly #daily: DailyPlayers;

  constructor(options: VisitsOptions) {
    this.#o = options;
    this.#daily = new DailyPlayers({ ...options, here: () => this.#here });
    this.#timers = new Timers(options.clock);
    this.#run = options.clock.wallMs();
  }

  /**
   * The log hears at once that this run has begun: players of the one before may be gone. Where no feature hears of players
   * nothing begins; to be called again when the world has other features.
   */
  start(): void {
    this.#daily.start();
    if (!this.#isAsked || this.#isLooking) return;
    this.#isLooking = true;
    for (const player of this.#here) this.#changed.add(player);
    this.#notify();
    this.#look();
  }

  stop(): void {
    this.#daily.stop();
    this.#timers.stop();
  }

  /** Whether the log has heard that all players of this gateway have left it. */
  get isEmpty(): boolean {
    return this.#here.size + this.#reported.size === 0;
  }

  /** The player has a link here. */
  entered(player: PlayerId): void {
    this.#leaving.delete(player);
    this.#here.add(player);
    this.#daily.entered(player);
    if (this.#isLooking) this.#note(player);
  }

  /** They have none any more. */
  left(player: PlayerId): void {
    if (!this.#isLooking) this.#here.delete(player);
    else if (this.#here.has(player)) this.#leaving.set(player, this.#o.clock.monotonicMs() + RETURN_MS);
  }

  /** Whether any feature of the world hears of players. */
  get #isAsked(): boolean {
    return this.#o.calls.find(TELL_VISITS) !== undefined;
  }

  /** No feature hears of players any more. If one does later, a run begins. */
  #cease(): void {
    for (const player of this.#leaving.keys()) this.#here.delete(player);
    for (const players of [this.#leaving, this.#changed, this.#reported]) players.clear();
    [this.#isLooking, this.#isNotifying, this.#number] = [false, false, 0];
    this.#run += 1;
  }

  #look(): void {
    if (!this.#isAsked) return this.#cease();
    const nowMs = this.#o.clock.monotonicMs();
    for (const [player, goneAtMs] of this.#leaving) {
      if (goneAtMs > nowMs) break;
      this.#leaving.delete(player);
      this.#here.delete(player);
      this.#note(player);
    }
    // A gateway without players falls silent. The log then forgets it until its next player.
    const rests = this.#here.size + this.#reported.size === 0;
    if (!rests && nowMs - this.#reportedAtMs >= ALIVE_EVERY_MS) this.#notify();
    this.#timers.atNextTick(LOOK_EVERY_MS, () => this.#look());
  }

  #note(player: PlayerId): void {
    this.#changed.add(player);
    // What else arrived with it goes along.
    if (this.#changed.size === 1 && !this.#isNotifying) this.#o.clock.defer(() => this.#notify());
  }

  #notify(): void {
    if (this.#isNotifying || this.#timers.isStopped) return;
    const changes: { player: PlayerId; isHere: boolean }[] = [];
    for (const player of this.#changed) {
      if (changes.length === CHANGES_MAX) break;
      this.#changed.delete(player);
      const isHere = this.#here.has(player);
      if (isHere !== this.#reported.has(player)) changes.push({ player, isHere });
    }
    this.#number += 1;
    this.#isNotifying = true;
    this.#send({ node: this.#o.node, run: this.#run, number: this.#number, changes });
  }

  #send(news: VisitNews): void {
    if (news.run !== this.#run) return;
    // The feature may be back before anybody has looked.
    if (!this.#isAsked) return void this.#timers.after(AGAIN_MS, () => this.#send(news));
    (this.#o.home?.() ?? this.#o.calls).serve(TELL_VISITS, tellVisits, news, (outcome) => {
      if (this.#timers.isStopped || news.run !== this.#run) return;
      if (outcome.kind !== 'done') return void this.#timers.after(AGAIN_MS, () => this.#send(news));
      this.#isNotifying = false;
      this.#reportedAtMs = this.#o.clock.monotonicMs();
      if (outcome.value.isKnown) this.#counted(news);
      else this.#beginAgain(outcome.value.run);
      if (this.#changed.size > 0) this.#notify();
    });
  }

  #counted({ changes }: VisitNews): void {
    for (const { player, isHere } of changes as readonly { player: PlayerId; isHere: boolean }[]) {
      if (isHere) this.#reported.add(player);
      else this.#reported.delete(player);
    }
  }

  /** The log took this gateway for dead, or knows a later run of it: it hears of everybody again. */
  #beginAgain(run: number): void {
    this.#run = Math.max(this.#run, run) + 1;
    this.#number = 0;
    this.#reported.clear();
    for (const player of this.#here) this.#changed.add(player);
    if (this.#changed.size === 0) this.#notify();
  }
}
