// Refuses a new file in which a player's text can lose its author, so that no erasure would find it.
//
// `world()` asks for each feature. `typed-texts.ts` follows a text within one rule, and these three ways lead further:
// a key, an event without a player, and another player's convergent row. Only texts that a player's call takes count.
import { refuseNewCode } from '../../base/former-code.ts';
import type { Columns } from '../../wire/columns.ts';
import { hasTexts, namesPlayers, type PersonalMarks } from '../../wire/personal-marks.ts';
import { isStandard } from './arguments.ts';
import type { FeaturePlan, Run } from './plan.ts';
import { isTable, type Table } from './table.ts';
import { declaredMarks, erasedMarks, isAuthors } from './written-texts.ts';

/** Throws `InvalidInputError` with the line to write. */
export function refuseUntracedTexts(feature: string, plan: FeaturePlan): void {
  const tables = Object.entries(plan.parts).flatMap(([name, part]) =>
    isTable(part) && isAuthors(feature, plan, name) ? [[`${feature}.${name}`, part] as const] : [],
  );
  for (const [path, table] of tables) {
    refuseTypedKey(path, table, plan);
    if (plan.guarantee === 'convergent' || plan.guarantee === 'tunable') refuseGuestsText(path, table, plan);
  }
  if (tables.some(([, table]) => textColumns(erasedMarks(table)).length > 0)) refuseAuthorlessEvents(feature, plan);
}

/** Returns the marks of a call's arguments. A schema of another library has none. */
export function argumentMarks(run: Run): PersonalMarks {
  return erasedMarks({ columns: columnsOf(run) });
}

function refuseTypedKey(path: string, table: Table, plan: FeaturePlan): void {
  const shown = playersCalls(plan).flatMap((run) => textColumns(declaredMarks(columnsOf(run))));
  const marks = erasedMarks(table);
  for (const [name, { '~column': facts }] of Object.entries(table.columns)) {
    const stays = facts.isFreeText === true && facts.isKept !== true && marks[name] === undefined;
    if (stays && facts.traits.includes('key') && shown.includes(name))
      refuseNewCode(
        `players type ${path}.${name}, and an erasure can blank a key only by deleting its row. ` +
          'Write .personal behind it to allow that, or .kept if the text may stay',
      );
  }
}

/** The CRDT store keeps no notes beside its rows. */
function refuseGuestsText(path: string, table: Table, plan: FeaturePlan): void {
  const typed = playersCalls(plan)
    .map(argumentMarks)
    .filter((marks) => Object.values(marks).some(namesPlayers))
    .flatMap(textColumns);
  const marks = erasedMarks(table);
  const players = Object.keys(marks).filter((name) => marks[name]?.kind === 'player');
  const isOpen = (name: string): boolean =>
    table.columns[name]?.['~column'].author === undefined && (marks[name]?.isPlain !== true || typed.includes(name));
  const name = textColumns(marks).find((each) => isOpen(each) && !namesPlayers(marks[each] ?? { kind: 'other' }));
  if (typed.length === 0 || players.length !== 1 || name === undefined) return;
  refuseNewCode(
    `an erasure must know who wrote ${path}.${name}, because a command takes a player and a text. ` +
      `Write .writtenBy('${players[0]}') behind it, or add author: t.player and write .writtenBy('author')`,
  );
}

function refuseAuthorlessEvents(feature: string, { taken }: FeaturePlan): void {
  for (const { from, event } of taken) {
    const { columns } = (from?.parts[event] ?? {}) as { readonly columns?: Columns };
    if (from === undefined || columns === undefined || from['~plan'].isStock === true) continue;
    const marks = erasedMarks({ columns });
    const calls = playersCalls(from['~plan']);
    const typed = calls.flatMap((run) => textColumns(argumentMarks(run)));
    const shown = calls.flatMap((run) => textColumns(declaredMarks(columnsOf(run))));
    const isTyped = (name: string): boolean =>
      columns[name]?.['~column'].isKept !== true && (marks[name]?.isPlain ? shown.includes(name) : typed.length > 0);
    const name = Object.values(marks).some(namesPlayers) ? undefined : textColumns(marks).find(isTyped);
    if (name !== undefined)
      refuseNewCode(
        `an erasure must know who wrote ${event}.${name}, which "${feature}" may store. ` +
          'Add author: t.player to the event, or write .kept if the text may stay',
      );
  }
}

function playersCalls({ commands, requests = {}, callers }: FeaturePlan): readonly Run[] {
  const own = Object.entries(commands).flatMap(([name, run]) =>
    (callers[name] ?? 'player') === 'player' ? [run] : [],
  );
  return [...own, ...Object.values(requests)];
}

function columnsOf({ args }: Run): Columns {
  return args === undefined || isStandard(args) ? {} : args;
}

function textColumns(marks: PersonalMarks): readonly string[] {
  return Object.entries(marks).flatMap(([name, mark]) => (hasTexts(mark) ? [name] : []));
}
