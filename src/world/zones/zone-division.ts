// The division of a region's log or a zone's: it leads each step of an entry to `zone-log.ts`.
//
// `log-division.ts` chooses it for a log with `$zones`.
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { isHomePiece } from '../../wire/economy/home-letters.ts';
import { isRouted } from '../../wire/economy/homes.ts';
import type { Decide, EntryMeans } from '../core/division.ts';
import type { BoundTaker } from '../core/event-division.ts';
import type { Command, CommandContext, EventContext } from '../core/feature.ts';
import type { LocatedCall, RollbackScope, Step } from '../core/rollback-scope.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { Undivided } from '../division/undivided.ts';
import type { ZoneLog } from './zone-log.ts';

export class ZoneDivision extends Undivided {
  readonly #log: ZoneLog;

  constructor(means: EntryMeans, log: ZoneLog) {
    super(means);
    this.#log = log;
  }

  override get undoesRule(): boolean {
    return this.#log.isLacking;
  }

  override enter(scope: RollbackScope, step: Step): void {
    this.feature = this.#log.enter(scope, step)?.feature;
  }

  override advance(part: RunningFeature, nowMs: number, context: CommandContext | undefined): void {
    if (this.feature === undefined) return super.advance(part, nowMs, context);
    const { feature, state } = part;
    this.#log.advance(feature, feature.advance.bind(feature, state, nowMs, this.means.tell, this.means.here, context));
  }

  override answer(asked: LocatedCall<Command>, command: CommandEnvelope, decide: Decide): Uint8Array {
    if (this.feature === undefined) return decide(asked, command);
    return this.#log.answer(asked, command, decide.bind(undefined, asked, command));
  }

  override finish(): void {
    this.#log.finish();
  }

  override accepts(origin: number, body: Uint8Array, hasRoom: boolean): boolean {
    return hasRoom && !isHomePiece(body) && !isRouted(body) && this.#log.takesFrom(origin);
  }

  override take<Context extends EventContext, Result>(
    bound: BoundTaker,
    body: Uint8Array,
    context: Context,
    run: (bound: BoundTaker, body: Uint8Array, context: Context) => Result,
  ): Result | undefined {
    return this.#log.take(bound.feature.name, context.origin, body, run.bind(undefined, bound, body, context));
  }

  override waitingEvents(): IteratorObject<number> {
    return Iterator.from(this.#log.zone.state.waiting).map(({ id }) => id);
  }

  override get queryGuard(): ZoneLog {
    return this.#log;
  }
}
