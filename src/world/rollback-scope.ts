// A rollback scope: features of one log that can change each other's states, and are rolled back together after an exception.
//
// `group-machine` sorts a log's features into rollback scopes: those that need each other, and those that emit or take
// events, stand in one. An exception costs the work that threw it and nothing else.
// Undo logs take it back, if all states that it can have changed have one (`entry-work.ts`). Otherwise the rollback scope is built
// anew out of the bytes in which its states were saved last and of what it did since. That is what every copy does at a
// start, so all of them come to the same, wherever they begin. Bounded by what drivers save: each checkpoint, hash and
// received state is the next beginning.
import { ByteReader, ByteWriter, copyOf } from '../base/bytes.ts';
import { InvariantError } from '../base/errors.ts';
import { atOnce } from '../base/slices.ts';
import type { CommandEnvelope } from '../wire/command.ts';
import type { RowEdit } from '../wire/personal.ts';
import { isOwnFeature } from './catalogue.ts';
import { EVENTS } from './events.ts';
import type { Command, Feature } from './feature.ts';
import { neededBy, type Part, savedWhole } from './parts.ts';
import type { UndoLog } from './tables/undo-log.ts';

/** Beyond it the states are saved anew after an exception, so that the next one finds less to do again. */
const STEPS_MAX = 1_000;
/** Of `advance`: most features need no more. */
const ARGUMENTS_BEFORE_CONTEXT = 4;

/** A call of a feature, with where it is. */
export interface LocatedCall<Call> {
  readonly part: Part;
  readonly call: Call;
}

/** What one entry does in a rollback scope, without the call that threw. */
export interface Step {
  readonly index: number;
  readonly timeMs: number;
  readonly command: CommandEnvelope | undefined;
  /** `undefined` where the entry asks nothing of this rollback scope. */
  readonly asked: LocatedCall<Command> | undefined;
  /** Rows of this rollback scope that the entry edits; absent in nearly all. */
  edits?: readonly RowEdit[];
  /** The command is answered as faulty and not run. */
  isFaulty: boolean;
  /** Features that are not advanced, by name. */
  idle: ReadonlySet<string>;
  /** Of the log at that entry: out of it the entry draws its chance. */
  readonly secret: Uint8Array | undefined;
  /** Events of the command that are taken to no effect, counted from 1. */
  lost: ReadonlySet<number>;
  /** Features whose `after` is left out, by name; absent in nearly all. */
  unfinished?: ReadonlySet<string>;
}

/** A feature whose due work each entry does, and what there is to know of it then. */
export interface Advanced {
  readonly part: Part;
  readonly isOfStudio: boolean;
  readonly isRolledBack: boolean;
  readonly takesContext: boolean;
}

export type SavedStates = ReadonlyMap<Part, readonly Uint8Array[]>;

export class RollbackScope {
  readonly parts: readonly Part[];
  /** Whether a studio's feature is among the parts. Pushes and events are then checked before they leave. */
  readonly hasStudioCode: boolean;
  /** Of its states, each once. Others may take their place when `goBack` returns. */
  undoLogs: readonly UndoLog[];
  /** Whether an exception may be undone by reloading the states: a feature can change some without an undo log. */
  readonly isReloaded: boolean;
  /** Without the stock features that never have due work. */
  readonly advanced: readonly Advanced[];
  readonly #hasDueWork: boolean;
  readonly #undone: ReadonlySet<string>;
  readonly #rolledBack: ReadonlySet<string>;
  /** What was never saved is as it was created. */
  #saved: SavedStates = new Map();
  readonly #since: Step[] = [];

  constructor(parts: readonly Part[]) {
    this.parts = parts;
    this.hasStudioCode = parts.some(({ feature }) => isStudios(feature));
    this.undoLogs = undoLogsOf(parts);
    this.#commit();
    this.#hasDueWork = parts.some(({ feature }) => feature.advance.length > 0);
    this.#undone = withUndoLogs(parts, (feature) => feature.undoLog);
    this.#rolledBack = withUndoLogs(parts, anyUndoLog);
    this.isReloaded = parts.some(({ feature }) => !this.#rolledBack.has(feature.name));
    this.advanced = parts.flatMap((part) => {
      const { feature } = part;
      const [isOfStudio, { length }] = [isStudios(feature), feature.advance];
      if (!isOfStudio && length === 0) return [];
      return [
        {
          part,
          isOfStudio,
          isRolledBack: this.#rolledBack.has(feature.name),
          takesContext: length > ARGUMENTS_BEFORE_CONTEXT,
        },
      ];
    });
  }

  /** Whether undo logs take back all that this feature can change. Previews and the rule for held goods depend on it. */
  isUndone({ name }: Feature): boolean {
    return this.#undone.has(name);
  }

  /** The same after an exception, where a `faultUndoLog` counts too. */
  isRolledBack({ name }: Feature): boolean {
    return this.#rolledBack.has(name);
  }

  /** It is part of the states from now on. */
  did(step: Step): void {
    this.#commit();
    if (!this.isReloaded) return;
    if (step.asked !== undefined || step.edits !== undefined || this.#hasDueWork) this.#since.push(step);
  }

  /** The states are being saved as they are now; the answer is to be called with their bytes. */
  saving(): (states: SavedStates) => void {
    const [before, count] = [this.#saved, this.#since.length];
    return (states) => {
      // Other states may have taken their place meanwhile, or been saved later than these.
      if (this.#saved !== before) return;
      this.#keep(states);
      this.#since.splice(0, count);
    };
  }

  /** The states are others from now on: those of these bytes, or what they are saved as now. */
  replaced(states: SavedStates = this.#savedNow()): void {
    this.#keep(states);
    this.#since.length = 0;
  }

  /** Makes all states what they were after the last step that it did; `again` does one. */
  goBack(again: (step: Step) => void): void {
    const states = new Map<string, unknown>();
    for (const part of this.parts) {
      const { feature } = part;
      const saved = this.#saved.get(part);
      const needed = neededBy(feature, states);
      part.state = saved === undefined ? feature.create(needed) : atOnce(feature.load(readerOf(saved), needed));
      states.set(feature.name, part.state);
    }
    this.undoLogs = undoLogsOf(this.parts);
    this.#commit();
    for (const step of this.#since) {
      try {
        again(step);
        this.#commit();
      } catch (cause) {
        throw new InvariantError(`what entry ${step.index} did can be done again`, { cause });
      }
    }
    if (this.#since.length <= STEPS_MAX) return;
    this.replaced();
  }

  /** What was done until now is not undone. */
  #commit(): void {
    for (const undoLog of this.undoLogs) undoLog.commit();
  }

  #savedNow(): SavedStates {
    if (!this.isReloaded) return new Map();
    return new Map(this.parts.map((part) => [part, [savedWhole(part)]]));
  }

  /** Nothing of other rollback scopes, and nothing at all where no state is reloaded. */
  #keep(states: SavedStates): void {
    if (this.isReloaded) this.#saved = new Map(this.parts.map((part) => [part, states.get(part) ?? []]));
  }
}

function readerOf(parts: readonly Uint8Array[]): ByteReader {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return new ByteReader(only);
  const writer = new ByteWriter(parts.reduce((sum, { length }) => sum + length, 0));
  for (const part of parts) writer.raw(part);
  return new ByteReader(writer.finish());
}

function undoLogsOf(parts: readonly Part[]): readonly UndoLog[] {
  return [
    ...new Set(parts.flatMap(({ feature, state }) => feature.undoLog?.(state) ?? feature.faultUndoLog?.(state) ?? [])),
  ];
}

function anyUndoLog(feature: Feature): unknown {
  return feature.undoLog ?? feature.faultUndoLog;
}

/** Features with an undo log, if all that they need have one, too. */
function withUndoLogs(parts: readonly Part[], undoLogOf: (feature: Feature) => unknown): ReadonlySet<string> {
  const undone = new Set<string>();
  for (const { feature } of parts) {
    if (undoLogOf(feature) !== undefined && feature.needs.every((needed) => undone.has(needed)))
      undone.add(feature.name);
  }
  return undone;
}

/** Those that can change each other's states: through `needs`, or through the log's events. */
export function rollbackScopesOf(parts: readonly Part[]): readonly RollbackScope[] {
  const sets: Set<Part>[] = [];
  for (const part of parts) {
    const joined = sets.filter((set) => [...set].some((other) => touches(part.feature, other.feature)));
    for (const set of joined) sets.splice(sets.indexOf(set), 1);
    sets.push(new Set([...joined.flatMap((set) => [...set]), part]));
  }
  return sets.map((set) => new RollbackScope(parts.filter((part) => set.has(part))));
}

/** A studio's, or whoever's. */
function isStudios(feature: Feature): boolean {
  return feature.name !== EVENTS && isOwnFeature(feature);
}

function touches(later: Feature, earlier: Feature): boolean {
  return later.needs.includes(earlier.name) || (hasEvents(later) && hasEvents(earlier));
}

function hasEvents({ name, events }: Feature): boolean {
  return events !== undefined || name === EVENTS;
}

/** Copies: views would keep the states of all features. Nothing where nothing is undone. */
export function statesOf(
  { parts, isReloaded }: RollbackScope,
  bytes: Uint8Array,
  places: ReadonlyMap<Part, readonly [number, number]>,
): SavedStates {
  const states = new Map<Part, readonly Uint8Array[]>();
  for (const part of isReloaded ? parts : []) {
    const [from, to] = places.get(part) ?? [0, 0];
    states.set(part, [copyOf(bytes, from, to)]);
  }
  return states;
}
