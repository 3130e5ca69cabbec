// The division of a shard with homes: it leads each step of an entry to `home-log.ts`, which turns it into a job.
//
// `log-division.ts` chooses it for a log with `$homes`. Until homes are on, the log runs the older protocol.
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { isHomePiece } from '../../wire/economy/home-letters.ts';
import { isLetterPiece } from '../../wire/zones/zone-letters.ts';
import { finish } from '../core/budgeted-calls.ts';
import type { Decide, EntryMeans, NoteSession } from '../core/division.ts';
import type { BoundTaker } from '../core/event-division.ts';
import type { Command, CommandContext, EventContext } from '../core/feature.ts';
import type { NestedCommand } from '../core/nested-context.ts';
import type { LocatedCall, RollbackScope, Step } from '../core/rollback-scope.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { ShardDivision } from '../shards/older/shard-division.ts';
import type { HomeHolder } from './home-holder.ts';
import type { HomeLog } from './home-log.ts';
import { reach } from '../findings/rule-reach.ts';

export class HomeDivision extends ShardDivision {
  readonly #holder: HomeHolder;
  /** It's set while the scope has `$homes`, and homes are on. */
  #entered: HomeLog | undefined;

  constructor(means: EntryMeans, holder: HomeHolder) {
    super(means);
    this.#holder = holder;
  }

  override get job(): string | undefined {
    return this.#entered?.tried;
  }

  override get isJobLacking(): boolean {
    return this.#holder.hooks?.isLacking === true;
  }

  override enter(scope: RollbackScope, step: Step): void {
    this.#entered = this.#holder.enter(scope, step);
    this.feature = this.#entered && this.#holder.part?.feature;
  }

  override advance(part: RunningFeature, nowMs: number, context: CommandContext | undefined): void {
    if (this.#entered === undefined) return super.advance(part, nowMs, context);
    const { feature, state } = part;
    const { tell, here } = this.means;
    this.#entered.runHook(feature, 'advance', (atMs) =>
      feature.advance(state, atMs, tell, here, context && { ...context, nowMs: atMs }),
    );
  }

  override answer(asked: LocatedCall<Command>, command: CommandEnvelope, decide: Decide): Uint8Array {
    const homes = this.#entered;
    if (homes === undefined || this.means.step().isFaulty || !homes.takesOver(asked)) return decide(asked, command);
    return homes.answer(asked, command);
  }

  override finish(): void {
    this.#entered?.finish();
  }

  override after(part: RunningFeature, context: CommandContext): void {
    if (this.#entered === undefined) finish(part, context);
    else this.#entered.runHook(part.feature, 'after', finish.bind(undefined, part, context));
  }

  override noteIfHere(session: number, context: CommandContext, note: NoteSession): void {
    const homes = this.#holder.hooks;
    if (homes === undefined) note(session, context);
    else homes.ifHere(context.player, note.bind(undefined, session, context));
  }

  /** A job waits for whole slots instead. */
  override waitsForGoods(asked: LocatedCall<Command>, command: NestedCommand, args: unknown): boolean {
    const guard = this.#holder.hooks?.guard;
    if (guard === undefined || this.means.here.hub === undefined) return super.waitsForGoods(asked, command, args);
    // Older rules name an item's owner only in `spends`.
    const { player = 0, items = [] } = asked.call.travels?.(args, asked.part.state) ?? {};
    if (items.length > 0) guard.touches(player);
    return false;
  }

  /** The economy's events keep one order, because only the hub sends them. With `perRealm`, each realm has its own. */
  override sends(event: string): void {
    if (reach.realm === undefined) this.#holder.hooks?.guard.needsHub(`send('${event}')`);
  }

  /** Letters between shards wait only until homes are on. */
  override accepts(origin: number, body: Uint8Array, hasRoom: boolean): boolean {
    const homes = this.#holder.hooks;
    if (homes === undefined) return super.accepts(origin, body, hasRoom);
    // The outcomes of a realm's orders travel between the hub's letters, and must not hold those up.
    if (homes.guard.isKeeper && origin === homes.shard.hub) return true;
    return (isHomePiece(body) || (hasRoom && homes.takesFrom(origin))) && !isLetterPiece(body);
  }

  override take<Context extends EventContext, Result>(
    bound: BoundTaker,
    body: Uint8Array,
    context: Context,
    run: (bound: BoundTaker, body: Uint8Array, context: Context) => Result,
  ): Result | undefined {
    const homes = this.#holder.hooks;
    if (homes === undefined) return run(bound, body, context);
    const event = { feature: bound.feature.name, taker: bound.taker, origin: context.origin, body };
    return homes.take(event, run.bind(undefined, bound, body, context));
  }

  /** A late job waits for a shard that is away, without a limit. So nobody waits for it. */
  override waitingEvents(): IteratorObject<number> {
    return Iterator.from(this.#holder.hooks?.shard.state.jobs ?? [])
      .filter(({ work: { kind }, isLate }) => !isLate && (kind === 'event' || kind === 'request'))
      .map(({ id }) => id);
  }

  override get queryGuard(): HomeLog | undefined {
    return this.#holder.hooks;
  }

  override get dueGuard(): HomeLog | undefined {
    return this.#holder.hooks;
  }

  override logOf(player: number, parts: readonly RunningFeature[]): number | undefined {
    return this.#holder.hooks === undefined ? super.logOf(player, parts) : undefined;
  }
}
