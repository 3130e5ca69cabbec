// Knows which texts a player has typed for the rule that runs, so that an erasure finds them in any row.
//
// `logged-calls.ts` wraps the commands and handlers that get a `t.visibleText`, and `written-texts.ts` asks at each write.
import type { PersonalEvent } from '../../wire/events/events.ts';
import type { PersonalMark, PersonalMarks } from '../../wire/personal-marks.ts';
import type { Run } from './plan.ts';
import type { Row } from './rows.ts';

interface Typed {
  readonly player: unknown;
  readonly text: string;
}

let typed: readonly Typed[] = [];

/** Returns the player who has typed this text or a part of it, or 0. A rule may have trimmed it, or added to it. */
export function typistOf(written: unknown): number {
  if (typeof written !== 'string' || written === '') return 0;
  return Number(typed.find(({ text }) => written.includes(text.trim()) || text.startsWith(written))?.player ?? 0);
}

/** `marks` are those of the command's arguments. Its caller has typed their texts. */
export function typedByCaller(run: Run, marks: PersonalMarks): Run {
  const all = { kind: 'fields', of: marks } as const;
  if (!hasTexts(all)) return run;
  const wrapped = (given: object, args: unknown): unknown => {
    const { player } = given as Row;
    const texts = textsIn(all, args).map((text) => ({ player, text }));
    return during(texts, () => run(given, args));
  };
  return Object.assign(wrapped, run, { written: run.written ?? run });
}

/** An event's text belongs to its only player, or to the one that `.writtenBy` names. */
export function typedByAuthors<Value>(
  run: (given: object, value: Value) => unknown,
  { marks, erased }: PersonalEvent = { marks: {} },
): typeof run {
  const columns = Object.entries(marks).flatMap(([name, mark]) => {
    const by = erased?.[name]?.by;
    return by !== undefined && hasTexts(mark) ? [{ name, mark, by }] : [];
  });
  if (columns.length === 0) return run;
  return (given, value) => {
    const row = value as Row;
    const texts = columns.flatMap(({ name, mark, by }) =>
      textsIn(mark, row[name]).map((text) => ({ player: row[by], text })),
    );
    return during(texts, () => run(given, value));
  };
}

function during(texts: readonly Typed[], rule: () => unknown): unknown {
  const outer = typed;
  typed = texts;
  try {
    return rule();
  } finally {
    typed = outer;
  }
}

function hasTexts(mark: PersonalMark): boolean {
  if (mark.kind === 'fields') return Object.values(mark.of).some(hasTexts);
  return mark.kind === 'list' ? hasTexts(mark.of) : mark.kind === 'text';
}

function textsIn(mark: PersonalMark, value: unknown): readonly string[] {
  if (value === null || value === undefined) return [];
  if (mark.kind === 'list') return (value as readonly unknown[]).flatMap((each) => textsIn(mark.of, each));
  if (mark.kind === 'fields') return Object.entries(mark.of).flatMap(([name, of]) => textsIn(of, (value as Row)[name]));
  return mark.kind === 'text' && typeof value === 'string' && value.trim() !== '' ? [value] : [];
}
