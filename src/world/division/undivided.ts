// The division of a whole log, which simply runs each rule.
//
// Zones, homes and the older shards extend it, and replace only the steps that their protocol changes.
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { isHomePiece } from '../../wire/economy/home-letters.ts';
import { homeFound, isRouted } from '../../wire/economy/homes.ts';
import { isLetterPiece } from '../../wire/zones/zone-letters.ts';
import { finish } from '../core/budgeted-calls.ts';
import type { Decide, Division, EntryMeans, NoteSession, QueryGuard } from '../core/division.ts';
import type { BoundTaker } from '../core/event-division.ts';
import type { Command, CommandContext, EventContext, Feature } from '../core/feature.ts';
import type { NestedCommand } from '../core/nested-context.ts';
import type { LocatedCall, RollbackScope, Step } from '../core/rollback-scope.ts';
import type { RunningFeature } from '../core/running-features.ts';

export class Undivided implements Division {
  feature: Feature | undefined = undefined;
  protected readonly means: EntryMeans;

  constructor(means: EntryMeans) {
    this.means = means;
  }

  get undoesRule(): boolean {
    return false;
  }

  get job(): string | undefined {
    return undefined;
  }

  get isJobLacking(): boolean {
    return false;
  }

  enter(_scope: RollbackScope, _step: Step): void {}

  advance({ feature, state }: RunningFeature, nowMs: number, context: CommandContext | undefined): void {
    feature.advance(state, nowMs, this.means.tell, this.means.here, context);
  }

  answer(asked: LocatedCall<Command>, command: CommandEnvelope, decide: Decide): Uint8Array {
    return decide(asked, command);
  }

  finish(): void {}

  after(part: RunningFeature, context: CommandContext): void {
    finish(part, context);
  }

  noteIfHere(session: number, context: CommandContext, note: NoteSession): void {
    note(session, context);
  }

  waitsForGoods(_asked: LocatedCall<Command>, _command: NestedCommand, _args: unknown): boolean {
    return false;
  }

  carriesCommand(_work: string): boolean {
    return false;
  }

  sends(_event: string): void {}

  /** A zone or a home may write before this log runs their protocol. Its letters must wait, because nobody could repeat them. */
  accepts(_origin: number, body: Uint8Array, hasRoom: boolean): boolean {
    return hasRoom && !isHomePiece(body) && !isRouted(body) && !isLetterPiece(body);
  }

  take<Context extends EventContext, Result>(
    bound: BoundTaker,
    body: Uint8Array,
    context: Context,
    run: (bound: BoundTaker, body: Uint8Array, context: Context) => Result,
  ): Result | undefined {
    return run(bound, body, context);
  }

  /** A restore may have taken `$routes` away, and its hints come again. */
  comesAgain(event: string): boolean {
    return event === homeFound.name;
  }

  waitingEvents(): IteratorObject<number> {
    return [].values();
  }

  get queryGuard(): QueryGuard | undefined {
    return undefined;
  }

  get dueGuard(): Division['dueGuard'] {
    return undefined;
  }

  logOf(_player: number, _parts: readonly RunningFeature[]): number | undefined {
    return undefined;
  }
}
