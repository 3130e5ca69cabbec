// Makes the context that each rule of an entry gets, and queues the pushes and events that rules send through it.
//
// `entry-work.ts` has one. A studio's feature may pass any value, so its pushes and events are checked here.
import { playerId } from '../../base/id.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { encodeEvent, encodeExactEvent, type EventShape } from '../../wire/events/events.ts';
import { numberOf } from '../../wire/economy/journeys.ts';
import { mustBeNotice } from '../../wire/peers/peer.ts';
import { EntryChance } from './chance.ts';
import type { EntryEffects, EntryMarks } from './entry-marks.ts';
import type { EventState } from './events.ts';
import type { CommandContext, Emit, Surroundings, Tell, TellRegion } from './feature.ts';
import type { Step } from './rollback-scope.ts';
import { SHOWN_PUSH } from '../hooks/shown-rows.ts';
import { type NestedCommandContext, nestedContext } from './nested-context.ts';
import type { EntryMoves } from './entry-moves.ts';

export interface EntryContextsOptions {
  readonly here: Surroundings;
  /** Returns the log's events. Throws if none of its features emits or takes any. */
  readonly events: () => EventState;
  readonly within: Omit<NestedCommandContext, 'session' | 'number'>;
  readonly effects: EntryEffects;
  readonly marks: EntryMarks;
  readonly moves: EntryMoves;
}

export class EntryContexts {
  /** The step under way. */
  step: Step | undefined;
  /** Lists the logs to which the watched command has sent events that might take a held player's goods. */
  emittedTo: number[] | undefined;
  readonly tell: Tell = (player, push, value) => this.#queuePush({ player, push, value });
  readonly #tellRegion: TellRegion = (push, value) =>
    this.#queuePush({ player: 0, region: this.#o.here.number, push, value });
  readonly #emit: Emit = (event, args, { to, keep, heedsOwners }) =>
    this.queueEvent(event, args, { to, keep, heedsOwners, isAnswer: false });
  readonly #o: EntryContextsOptions;

  constructor(options: EntryContextsOptions) {
    this.#o = options;
  }

  chanceOf(step: Step): EntryChance {
    return (this.#o.marks.chance ??= new EntryChance(step, this.#o.marks.scope?.parts[0]?.featureVersion.name ?? ''));
  }

  /** `place` counts the commands that the entry has decided before this one. */
  of(
    step: Step,
    command: Pick<CommandEnvelope, 'player' | 'session' | 'number' | 'at' | 'others'>,
    place: number = 0,
  ): CommandContext {
    const { player, session, number } = command;
    const isCorrected = (command.at ?? command.others) !== undefined && this.#o.moves.isUsed;
    const { at, others } = isCorrected ? this.#o.moves.placesIn(command) : command;
    const { here } = this.#o;
    const context: CommandContext & { readonly within: NestedCommandContext } = {
      order: numberOf(here.shard ?? 0, step.index, place),
      nowMs: step.timeMs,
      here,
      chance: this.chanceOf(step),
      tell: this.tell,
      tellRegion: this.#tellRegion,
      emit: this.#emit,
      player: playerId(player),
      within: nestedContext(this.#o.within, session, number),
    };
    if (others !== undefined) Object.assign(context, { others });
    return at === undefined ? context : Object.assign(context, { at });
  }

  /** Queues an event until the entry is committed. That goes by the entry's index, not by the `order` that features see. */
  queueEvent<Args>(
    event: EventShape<Args>,
    args: Args,
    { to, keep, heedsOwners, isAnswer }: Parameters<Emit>[2] & { readonly isAnswer: boolean },
  ): boolean {
    const { index: order = 0, timeMs: nowMs = 0 } = this.step ?? {};
    if (heedsOwners !== true) this.emittedTo?.push(to);
    const body =
      this.#o.marks.scope?.hasStudioCode === true ? encodeExactEvent(event, args, to) : encodeEvent(event, args);
    return this.#o.events().outboxes.emit(to, body, { keep, isAnswer, order, nowMs });
  }

  #queuePush(notice: Notice): void {
    // Rows that players see don't travel as notices, and an entry may change more of them than one has room for.
    if (this.#o.marks.scope?.hasStudioCode === true && notice.push !== SHOWN_PUSH) mustBeNotice(notice);
    this.#o.effects.notices.push(notice);
  }
}
