// Marks of columns: what a value says of players, also within lists and objects.
//
// `columns.ts` makes them, `world/personal` reads rows with them. Pure functions of a mark and a value.
import { crc32c } from '../base/crc32c.ts';

export type PersonalMark = {
  /** Exports about somebody else leave it out. */
  readonly isWithheld?: boolean;
  /** Every export leaves it out. */
  readonly isUnexported?: boolean;
  /** The player in this column has written the texts. Without it, the row's first player has. */
  readonly by?: string;
  /** The studio hasn't marked this `t.text`. An erasure blanks it, but it may be an order's token. */
  readonly isPlain?: true;
} & (
  | { readonly kind: 'player' | 'other' }
  /** `blank`: what stands there once its player is erased. */
  | { readonly kind: 'text'; readonly blank: string | null }
  | { readonly kind: 'fields'; readonly of: PersonalMarks }
  | { readonly kind: 'list'; readonly of: PersonalMark }
);
/** By column, in their order. */
export type PersonalMarks = Readonly<Record<string, PersonalMark>>;

const encoder = new TextEncoder();

type Values = Readonly<Record<string, unknown>>;

/** `undefined` where none of the fields says anything of players. */
export function markOfFields(marks: Readonly<Record<string, PersonalMark | undefined>>): PersonalMark | undefined {
  const of = Object.fromEntries(
    Object.entries(marks).filter((each): each is [string, PersonalMark] => each[1] !== undefined),
  );
  return Object.keys(of).length === 0 ? undefined : { kind: 'fields', of };
}

/** Whether such values can name players. */
export function namesPlayers(mark: PersonalMark): boolean {
  if (mark.kind === 'fields') return Object.values(mark.of).some(namesPlayers);
  return mark.kind === 'list' ? namesPlayers(mark.of) : mark.kind === 'player';
}

/** Names the texts of a table whose rows name no player. They belong to the player whose command wrote them. */
export function unownedTexts(marks: PersonalMarks): readonly string[] {
  if (Object.values(marks).some(({ kind }) => kind === 'player')) return [];
  return Object.keys(marks).filter((name) => marks[name]?.kind === 'text');
}

export function hasTexts(mark: PersonalMark): boolean {
  if (mark.kind === 'fields') return Object.values(mark.of).some(hasTexts);
  return mark.kind === 'list' ? hasTexts(mark.of) : mark.kind === 'text';
}

export interface MarkedText {
  readonly text: string;
  /** Its row or object names this player as the author. */
  readonly author: number | undefined;
  readonly isPlain: boolean;
}

/** Lists the texts of a row, also those in lists and objects. It leaves out blank ones. */
export function textsIn(marks: PersonalMarks, row: Values, outer?: number): readonly MarkedText[] {
  return Object.keys(marks).flatMap((name) => textsOfColumn(marks, row, name, outer));
}

export function textsOfColumn(marks: PersonalMarks, row: Values, name: string, outer?: number): readonly MarkedText[] {
  const mark = marks[name];
  if (mark === undefined) return [];
  const author = mark.by === undefined ? (ownerOf(marks, row) ?? outer) : (row[mark.by] as number | null);
  return textsAt(mark, row[name], author ?? undefined);
}

function textsAt(mark: PersonalMark, value: unknown, author: number | undefined): readonly MarkedText[] {
  if (value === null || value === undefined) return [];
  if (mark.kind === 'fields') return textsIn(mark.of, value as Values, author);
  if (mark.kind === 'list') return Array.isArray(value) ? value.flatMap((each) => textsAt(mark.of, each, author)) : [];
  const isText = mark.kind === 'text' && typeof value === 'string' && value.trim() !== '' && value !== mark.blank;
  return isText ? [{ text: value, author, isPlain: mark.isPlain === true }] : [];
}

/** Names a text in a note of its writer. */
export function sumOfText(text: unknown): number {
  return crc32c(encoder.encode(String(text)));
}

/** Blanks the chosen texts of a value, and takes them out of its lists. */
export function withoutTexts(mark: PersonalMark, value: unknown, isGone: (text: unknown) => boolean): unknown {
  if (value === null || value === undefined) return value;
  if (mark.kind === 'text') return isGone(value) ? mark.blank : value;
  if (mark.kind === 'fields') {
    const fields = Object.entries(mark.of).map(([name, of]) => [
      name,
      withoutTexts(of, (value as Values)[name], isGone),
    ]);
    return { ...value, ...(Object.fromEntries(fields) as Values) };
  }
  if (mark.kind !== 'list') return value;
  const all = value as readonly unknown[];
  if (mark.of.kind === 'text') return all.filter((each) => !isGone(each));
  return all.map((each) => withoutTexts(mark.of, each, isGone));
}

/** Returns whether such a value, or a part of it, is withheld or unexported. */
export function hidesValues(mark: PersonalMark): boolean {
  if (mark.isWithheld === true || mark.isUnexported === true) return true;
  return mark.kind === 'fields'
    ? Object.values(mark.of).some(hidesValues)
    : mark.kind === 'list' && hidesValues(mark.of);
}

/** Returns whether a value lacks a column or field that can name players. */
export function lacksPlayers(mark: PersonalMark, value: unknown): boolean {
  if (value === undefined) return namesPlayers(mark);
  if (mark.kind === 'list') return Array.isArray(value) && value.some((each) => lacksPlayers(mark.of, each));
  if (mark.kind !== 'fields' || value === null) return false;
  return Object.entries(mark.of).some(([name, of]) => lacksPlayers(of, (value as Values)[name]));
}

export function isAbout(marks: PersonalMarks, row: Values, player: number): boolean {
  return playersNamedIn(marks, row).includes(player);
}

/** Lists every player whom a row names. */
export function playersNamedIn(marks: PersonalMarks, row: Values): readonly number[] {
  return Object.entries(marks).flatMap(([name, mark]) => playersAt(mark, row[name]));
}

function playersAt(mark: PersonalMark, value: unknown): readonly number[] {
  if (value === null || value === undefined) return [];
  if (mark.kind === 'player') return typeof value === 'number' ? [value] : [];
  if (mark.kind === 'list') return Array.isArray(value) ? value.flatMap((each) => playersAt(mark.of, each)) : [];
  return mark.kind === 'fields' ? playersNamedIn(mark.of, value as Values) : [];
}

/** The columns that change when a player is erased, with their new values. */
export function blankedIn(marks: PersonalMarks, row: Values, player: number, outer?: number): Values {
  const owner = ownerOf(marks, row) ?? outer;
  const changes: Record<string, unknown> = {};
  for (const [name, mark] of Object.entries(marks)) {
    const author = mark.by === undefined ? owner : (row[mark.by] as number | undefined);
    const value = blanked(mark, row[name], { player, owner: author });
    if (value !== row[name]) changes[name] = value;
  }
  return changes;
}

interface Whose {
  readonly player: number;
  /** Who wrote the texts there. */
  readonly owner: number | undefined;
}

/** The value itself where nothing of it has to go. */
function blanked(mark: PersonalMark, value: unknown, { player, owner }: Whose): unknown {
  if (value === null || value === undefined) return value;
  if (mark.kind === 'text') return owner === player ? mark.blank : value;
  if (mark.kind === 'fields') {
    const changes = blankedIn(mark.of, value as Values, player, owner);
    return Object.keys(changes).length === 0 ? value : { ...value, ...changes };
  }
  // A skipped event may have any value where its taker expects a list.
  if (mark.kind !== 'list' || !Array.isArray(value)) return value;
  const before = value as readonly unknown[];
  // A list may hold each text once.
  if (mark.of.kind === 'text') return owner === player && before.length > 0 ? [] : value;
  const after = before.map((each) => blanked(mark.of, each, { player, owner }));
  return after.some((each, place) => each !== before[place]) ? after : value;
}

/** The row as that player may read it: without what is withheld, unless it is about them. */
export function readableBy(marks: PersonalMarks, row: Values, player: number, outer?: number): Values {
  const owner = ownerOf(marks, row) ?? outer;
  const seen: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(row)) {
    if (value instanceof Uint8Array) continue;
    const mark = marks[name];
    const isOwn = mark?.kind === 'player' ? value === player : owner === player;
    if (mark?.isUnexported === true || (mark?.isWithheld === true && !isOwn)) continue;
    seen[name] = mark === undefined ? value : readableValue(mark, value, { player, owner });
  }
  return seen;
}

function readableValue(mark: PersonalMark, value: unknown, whose: Whose): unknown {
  if (value === null || value === undefined) return null;
  if (mark.kind === 'fields') return readableBy(mark.of, value as Values, whose.player, whose.owner);
  return mark.kind === 'list' && Array.isArray(value)
    ? (value as readonly unknown[]).map((each) => readableValue(mark.of, each, whose))
    : value;
}

/** Returns the first player whom the row names. That player owns its texts. */
export function ownerOf(marks: PersonalMarks, row: Values): number | undefined {
  for (const [name, { kind }] of Object.entries(marks))
    if (kind === 'player' && typeof row[name] === 'number') return row[name];
  return undefined;
}
