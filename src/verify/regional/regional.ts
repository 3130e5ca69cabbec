// The model `regional`: what players were told of regions, judged against what that promise says.
//
// `report` runs it. It is no sequential truth: a copy may answer with an older state, and what one disk
// acknowledged may be lost. So nothing is searched. The history is read once, in the order of its lines,
// and each answer is judged by what had been acknowledged by then.
// docs/reference/histories.md names the operations. Times are milliseconds.
import type { History, Operation } from '../history.ts';
import { type InvariantVerdict, OBSERVATIONS, verdict } from '../invariants.ts';
import { amountOf, fieldsOf, refuse } from '../reading.ts';
import { inTime } from '../schedule.ts';
import { boundOf, type Facts, factsOf, linkOf, type LogPosition, regionOf, stateOf } from './calls.ts';
import { Channels } from './channels.ts';
import { Findings } from './findings.ts';
import { RareItems } from './rare-items.ts';
import { Workshops } from './workshops.ts';

/** Its name, as `--model` takes it. */
export const REGIONAL: string = 'regional';

/** Throws `InvalidInputError` for what it can't read. */
export function checkRegional(history: History): readonly InvariantVerdict[] {
  if (history.operations.length === 0) return [];
  const judge = new Judge(factsOf(history.initial));
  for (const [operation, isReturn] of inTime(history.operations)) {
    if (OBSERVATIONS.has(operation.f)) continue;
    if (isReturn) judge.answered(operation);
    else judge.asked(operation);
  }
  return judge.finish();
}

class Judge {
  readonly #facts: Facts;
  readonly #findings = new Findings();
  readonly #channels: Channels;
  readonly #workshops: Workshops;
  readonly #sessions: Sessions;
  readonly #items = new RareItems();
  readonly #entered = new Set<string>();
  /** Everything is whole, and nobody changes anything any more. */
  #isWhole = false;
  #standing: number | undefined;
  /** Counts the acknowledged commands of workshops. */
  #workshopCommands = 0;

  constructor(facts: Facts) {
    this.#facts = facts;
    this.#channels = new Channels(facts, this.#findings);
    this.#workshops = new Workshops(this.#findings);
    this.#sessions = new Sessions(this.#findings);
  }

  asked(operation: Operation): void {
    const { f, rejected } = operation;
    if (!FUNCTIONS.has(f)) refuse(operation, `is nothing that the model ${REGIONAL} knows`);
    if (f !== 'crafting.start' && f !== 'crafting.collect') return;
    this.#workshops.asked(operation);
    if (rejected === undefined) this.#items.asked(operation);
  }

  answered(operation: Operation): void {
    const { f, rejected } = operation;
    if (rejected !== undefined) {
      if (f === 'crafting.collect') this.#workshops.refused(operation);
      return;
    }
    if (f.startsWith('crafting.') && f !== 'crafting.mine') this.#workshopCommands += 1;
    switch (f) {
      case 'chat.say':
        this.#channels.said(operation);
        return this.#sessions.did(operation);
      case 'chat.history':
        this.#channels.heard(operation, this.#isWhole);
        return this.#sessions.read(operation);
      case 'crafting.gather':
        this.#workshops.gathered(operation);
        return this.#sessions.did(operation);
      case 'crafting.start':
        this.#workshops.started(operation);
        return this.#sessions.did(operation);
      case 'crafting.collect':
        this.#workshops.collected(operation);
        return this.#sessions.did(operation);
      case 'crafting.mine':
        this.#workshops.looked(operation);
        this.#items.looked(operation);
        return this.#sessions.read(operation);
      case 'holdings.mine':
        return this.#items.held(operation);
      case 'enter':
        return void this.#entered.add(operation.process);
      default:
        return this.#observed(operation);
    }
  }

  finish(): readonly InvariantVerdict[] {
    const { lost, unseen, disordered } = this.#findings;
    this.#channels.judgeOrderOfSaying();
    const { count } = this.#channels;
    const { paid, unaccounted } = this.#findings.account();
    const cost =
      paid === 0 ? [] : [`${paid} of ${count || this.#workshopCommands} messages and their like are owned up to`];
    const { unread, differing } = this.#channels.compareLast();
    const { broken, open, made } = this.#items.finish();
    const [hasChannels, { hasWorkshops }] = [this.#facts.channels.length > 0, this.#facts];
    const noMessage = count === 0 ? ['no message was acknowledged'] : [];
    const noWork = this.#workshopCommands === 0 ? ['no command of a workshop was acknowledged'] : [];
    const silent = hasChannels ? noMessage : noWork;
    const hasEither = hasChannels || hasWorkshops;
    // A world can't keep a guarantee of a feature that it lacks, so that one is left out unless the history breaks it.
    const verdicts: readonly (readonly [applies: boolean, InvariantVerdict])[] = [
      [hasChannels, verdict('what a quorum or all copies acknowledged is there', lost.list, [...silent, ...unread])],
      [
        hasEither,
        verdict('what one disk acknowledged is there, or a promotion owns up to it', unaccounted, silent, cost),
      ],
      [hasEither, verdict('everybody sees his own writes, and nothing older than he allows', unseen.list, silent)],
      [hasChannels, verdict('channels keep their order', disordered.list, silent)],
      [hasChannels, verdict('all regions show the same world channel', differing, unread)],
      [hasWorkshops, verdict('workshops take and make each rare item once', broken, open, [`${made} made`])],
      [true, this.#standOnce()],
    ];
    return verdicts.flatMap(([applies, found]) => (applies || !found.held ? [found] : []));
  }

  #standOnce(): InvariantVerdict {
    const residents = this.#entered.size;
    const standing = this.#standing;
    const open = standing === undefined ? ['nobody counted in the end'] : [];
    const isSo = standing === undefined || standing === residents;
    const broken = isSo ? [] : [`${residents} residents, ${standing} stand in the regions`];
    return verdict('every resident stands in the world once', broken, open);
  }

  #observed(operation: Operation): void {
    const { f, input, result } = operation;
    const value = result ?? input;
    switch (f) {
      case 'lost': {
        const { from, to } = fieldsOf(operation, value, ['from', 'to']);
        return this.#findings.cost({
          region: regionOf(operation),
          from: amountOf(operation, from, 'a place'),
          to: amountOf(operation, to, 'a place'),
        });
      }
      case 'standing':
        this.#standing = amountOf(operation, fieldsOf(operation, value, ['players'])['players'], 'a count');
        return;
      default:
        this.#isWhole = true;
    }
  }
}

/** Calls, and what an observer adds: `lost`, `whole` and `standing`. */
const FUNCTIONS: ReadonlySet<string> = new Set([
  'chat.say',
  'chat.history',
  'crafting.gather',
  'crafting.start',
  'crafting.collect',
  'crafting.mine',
  'holdings.mine',
  'enter',
  'lost',
  'whole',
  'standing',
]);

/**
 * No reading of a region comes from a state behind what its reader did and saw there, or names. A state is told by the epoch
 * of the primary and the place in its log; where a promotion has cost a place, the log of the next epoch answers. A reading
 * that may be old is held to what was done and seen over its own link: only its gateway knows that.
 */
class Sessions {
  readonly #findings: Findings;
  /** The newest state that each has to do with, by player and region; and the same of each of their links. */
  readonly #newest = new Map<string, LogPosition>();
  readonly #ofLinks = new Map<string, LogPosition>();

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  did(operation: Operation): void {
    this.#saw(operation, stateOf(operation));
  }

  read(operation: Operation): void {
    const state = stateOf(operation);
    if (state === undefined) return;
    const { msOld, place: named } = boundOf(operation);
    const mayBeOld = msOld !== undefined;
    const newest = mayBeOld ? this.#ofLinks.get(linkKeyOf(operation)) : this.#newest.get(keyOf(operation));
    for (const [what, place] of [
      ['names', named],
      ['knows', newest],
    ] as const) {
      if (place === undefined || !isBehind(state, place)) continue;
      const { process, returnedLine } = operation;
      this.#findings.unseen.add(
        `line ${returnedLine}: ${process} reads ${textOf(state)} of ${regionOf(operation)}, ` +
          `and ${what} ${textOf(place)}`,
      );
    }
    this.#saw(operation, state);
  }

  #saw(operation: Operation, state: LogPosition | undefined): void {
    if (state === undefined) return;
    note(this.#newest, keyOf(operation), state);
    note(this.#ofLinks, linkKeyOf(operation), state);
  }
}

function note(places: Map<string, LogPosition>, key: string, place: LogPosition): void {
  const newest = places.get(key);
  if (newest === undefined || isBehind(newest, place)) places.set(key, place);
}

function isBehind(one: LogPosition, other: LogPosition): boolean {
  return one.epoch === other.epoch ? one.order < other.order : one.epoch < other.epoch;
}

function textOf({ epoch, order }: LogPosition): string {
  return `place ${order} of epoch ${epoch}`;
}

function keyOf(operation: Operation): string {
  return `${operation.process}\n${regionOf(operation)}`;
}

function linkKeyOf(operation: Operation): string {
  return `${keyOf(operation)}\n${JSON.stringify(linkOf(operation))}`;
}
