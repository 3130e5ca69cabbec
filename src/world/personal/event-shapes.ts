// Finds the code that says where a skipped event has players and texts.
//
// `skipped-rows.ts` asks here. A publish may have removed the event's handler, or the sender may have run other code.
// So kept code describes what the running code doesn't know, the newest first.
import type { EventShape } from '../../wire/events/events.ts';
import type { PersonalMark, PersonalMarks } from '../../wire/personal-marks.ts';
import type { RowValues } from '../../wire/personal.ts';
import type { Feature } from '../core/feature.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { markedStockEvent } from './stock-events.ts';

/** No code here knows the column. Most texts allow a dash, so the event can still deliver its goods. */
const UNKNOWN_TEXT: PersonalMark = { kind: 'text', blank: '-', isUnexported: true };

export class EventShapes {
  readonly #present: readonly Feature[];
  readonly #allKept: ((event: string) => Iterable<Feature>) | undefined;
  readonly #first = new Map<string, EventShape<unknown> | undefined>();

  constructor(present: readonly Feature[], allKept: ((event: string) => Iterable<Feature>) | undefined) {
    this.#present = present;
    this.#allKept = allKept;
  }

  /** Returns the shape by which the event is read. */
  first(name: string): EventShape<unknown> | undefined {
    if (!this.#first.has(name)) this.#first.set(name, this.#all(name).next().value);
    return this.#first.get(name);
  }

  /** Returns the marks for all of an event's values. */
  marksOf(name: string, values: RowValues): PersonalMarks {
    const { marks: declared = {}, erased = declared, columns } = this.first(name)?.personal ?? {};
    const marks: Record<string, PersonalMark> = { ...erased };
    let unknown = Object.keys(values).filter((column) => columns?.includes(column) === false);
    for (const { personal } of unknown.length === 0 ? [] : this.#all(name)) {
      for (const [column, mark] of Object.entries(personal?.erased ?? {}))
        if (unknown.includes(column)) marks[column] = mark;
      unknown = unknown.filter((column) => personal?.columns?.includes(column) !== true);
      if (unknown.length === 0) break;
    }
    for (const column of unknown) if (typeof values[column] === 'string') marks[column] = UNKNOWN_TEXT;
    return marks;
  }

  *#all(name: string): Generator<EventShape<unknown>, undefined> {
    yield* shapesAmong(this.#present, name);
    yield* shapesAmong(this.#allKept?.(name) ?? [], name);
  }
}

/** An event may name several players, and no author. Its texts then go with the erasure of any of them. */
export function asWrittenBy(player: number, marks: PersonalMarks, values: RowValues): PersonalMarks {
  const by = Object.keys(marks).find((name) => marks[name]?.kind === 'player' && values[name] === player);
  if (by === undefined) return marks;
  return Object.fromEntries(Object.entries(marks).map(([name, mark]) => [name, { by, ...mark }]));
}

function* shapesAmong(features: Iterable<Feature>, name: string): Generator<EventShape<unknown>> {
  for (const feature of features) {
    const event = feature.events?.find((taker) => taker.event.name === name)?.event;
    if (event !== undefined) yield isOwnFeature(feature) ? event : markedStockEvent(event);
  }
}
