// `bluemarble rows find`, `rows set` and `rows delete`.
//
// A gateway searches all logs, so these commands work with a staff key from any computer.
import { InvalidInputError } from '../../../base/errors.ts';
import type { RowValues } from '../../../wire/personal.ts';
import {
  absentText,
  CHANGED_SINCE,
  CORRECT,
  FIND_ROWS,
  type FoundRow,
  type FoundRows,
  isSameValue,
  fractionOrText,
  jsonOrText,
  NOT_CORRECTABLE,
  type RowSearch,
  type SortKey,
  typedValues,
} from '../../../wire/staff/row-search.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../../core/commands.ts';
import { plainText, printResult } from '../../core/lines.ts';
import type { World } from '../../core/world-folder.ts';
import { callOrReport, type OperatorsCall, worldIn } from '../calls.ts';

const MOVING = 'Rows kept moving between logs, so one may be missing. Repeat the command.\n';

export interface RowsRequest {
  /** Names the table as `feature.table`. */
  readonly table: string;
  /** Has words such as `player=7`. */
  readonly where: readonly string[];
  readonly region?: string | undefined;
  readonly hidden?: boolean;
  readonly why?: string | undefined;
}

export async function findRows(
  request: RowsRequest & { readonly max: number; readonly after?: string | undefined },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const where = valuesIn(request.where, ports);
  if (where === undefined) return EXIT_USAGE;
  const after = request.after === undefined ? null : keyIn(request.after);
  const world = worldIn(folder, terminal);
  const found = world && (await firstRows(world, request, { where, after, max: request.max }, ports));
  if (found === undefined) return EXIT_NOT_DONE;
  const { rows, absent, isMoving } = found;
  const next = found.next === null ? null : encodeURIComponent(JSON.stringify(found.next)).replaceAll("'", '%27');
  printResult(terminal, isJson, { rows, next, absent, isMoving }, [
    ...rows.map(({ log, row }) => plainText(`${log}  ${JSON.stringify(row)}`)),
    ...(rows.length + absent.length === 0 && !isMoving ? [`${request.table} has no such row.`] : []),
    ...(next === null ? [] : [`For more rows, add --after '${next}'`]),
  ]);
  if (absent.length > 0) terminal.note(`${absentLogs(found)}\n`);
  else if (isMoving) terminal.note(MOVING);
  // Rows always move in a busy world, so that alone must not fail each search.
  return absent.length === 0 ? 0 : EXIT_NOT_DONE;
}

/** `to` has the new values, and is `null` to delete the row. */
export async function correctRow(
  request: RowsRequest & { readonly to: readonly string[] | null },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { table, to, why } = request;
  const where = valuesIn(request.where, ports);
  if (where === undefined || valuesIn(to ?? [], ports) === undefined) return EXIT_USAGE;
  const world = worldIn(folder, ports.terminal);
  const found = world && (await firstRows(world, request, { where, after: null, max: 2 }, ports));
  const only = found && onlyRow(table, found, ports);
  if (world === undefined || found === undefined || only === undefined) return EXIT_NOT_DONE;
  const unclear = found.texts.find((column) => to?.includes(`${column}=null`));
  if (unclear !== undefined) {
    ports.terminal.note(
      `Nothing was changed. For no text, write ${unclear}:=null. For the word, write '${unclear}:="null"'.\n`,
    );
    return EXIT_USAGE;
  }
  const set = to && typedValues(to, (text, column) => cellOf(text, column, found));
  const made = await callOrReport(world, { ...correctionOf(table, only, set), why }, ports, (reason, detail) => {
    if (reason === NOT_CORRECTABLE || reason === CHANGED_SINCE)
      return plainText(`Nothing was changed: ${detail ?? reason}`);
    if (reason !== 'unknown-call') return undefined;
    return `Rows of ${table} can't be corrected. Use a stock feature's own calls.`;
  });
  if (made === undefined) return EXIT_NOT_DONE;
  const { staffCall = null } = made;
  const change = set === null ? `Deleted ${JSON.stringify(only.row)}` : changesText(only.row, set) || 'No change';
  const line = plainText(`${change}. Recorded as staff call ${staffCall}.`);
  printResult(ports.terminal, isJson, { log: only.log, was: only.row, set, staffCall }, [line]);
  return 0;
}

function cellOf(typed: string, column: string, { texts, fractions = [] }: FoundRows): unknown {
  if (texts.includes(column)) return typed;
  return fractions.includes(column) ? fractionOrText(typed) : jsonOrText(typed);
}

/** Returns the call that corrects a found row. */
export function correctionOf(
  of: string,
  { log, row }: Pick<FoundRow, 'log' | 'row'>,
  set: RowValues | null,
): OperatorsCall<`${string}.${typeof CORRECT}`> & { readonly region: string } {
  const [feature, table = ''] = of.split('.');
  return { call: `${feature}.${CORRECT}`, args: { table, was: row, set }, region: log };
}

/** Returns a text such as `level 3 → 4, title "a" → "b"`. */
export function changesText(was: RowValues, set: RowValues): string {
  return Object.entries(set)
    .filter(([name, value]) => !isSameValue(was[name], value))
    .map(([name, value]) => `${name} ${JSON.stringify(was[name]) ?? '(hidden)'} → ${JSON.stringify(value)}`)
    .join(', ');
}

export function absentLogs(found: FoundRows): string {
  return plainText(`${absentText(found)} \`bluemarble status\` says what is wrong.`);
}

/** Prints why and returns `undefined` if a word has no value. */
export function valuesIn(words: readonly string[], { terminal }: CommandPorts): RowValues | undefined {
  try {
    return typedValues(words);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return void terminal.note(`${cause.message}.\n`);
  }
}

function keyIn(after: string): SortKey {
  return jsonOrText(new URLSearchParams(`key=${after}`).get('key') ?? '') as SortKey;
}

/** An absent log may have a second row that matches. */
function onlyRow(table: string, found: FoundRows, { terminal }: CommandPorts): FoundRow | undefined {
  const { rows, absent, isMoving } = found;
  if (rows.length === 1 && absent.length === 0) return rows[0];
  const several = 'Several rows match. Name all columns of the key, and the region with --region.';
  const why = absent.length > 0 ? absentLogs(found) : rows.length > 1 ? several : `${table} has no such row.`;
  return void terminal.note(`Nothing was changed. ${why}\n${isMoving && rows.length === 0 ? MOVING : ''}`);
}

/** A log reads only a part of a large table at once. So this asks on until it has `max` rows. */
async function firstRows(
  world: World,
  { table: of, hidden = false, region, why }: RowsRequest,
  { where, after, max }: Pick<RowSearch, 'where' | 'after'> & { readonly max: number },
  ports: CommandPorts,
): Promise<FoundRows | undefined> {
  const rows: FoundRow[] = [];
  for (let [from, isMoving] = [after, false]; ;) {
    const args = { of, where, after: from, max: max - rows.length, hidden };
    const answer = await callOrReport(world, { call: FIND_ROWS, args, region, why }, ports);
    if (answer === undefined) return undefined;
    const page: FoundRows = answer.value;
    rows.push(...page.rows);
    [from, isMoving] = [page.next, isMoving || page.isMoving];
    if (from === null || rows.length >= max || page.absent.length > 0) return { ...page, rows, isMoving };
  }
}
