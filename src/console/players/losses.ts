// Decides which goods in a history staff can return, and which somebody has returned already. Pure.
//
// A return is a gift of the same goods. Its reason ends with a mark that names the loss, so the history itself says
// who has returned what. No log keeps a second list of returns.
import { parseJson } from '../../base/typed-amounts.ts';
import type { StaffLogLine } from '../../wire/console/call-questions.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import type { HistoryLine } from '../../wire/console/player-questions.ts';

type Line = Pick<HistoryLine, 'moves' | 'facts' | 'log' | 'order' | 'atMs' | 'staff'>;

export interface Loss {
  readonly player: number;
  readonly move: Move;
  readonly atMs: number;
  /** The reason of its return ends with this. */
  readonly mark: string;
}

const MARK = /\(returns [^()]+\)$/;

export function itemMark(item: number): string {
  return `(returns item ${item})`;
}

/** Returns the loss, if this move of the line took goods from the player. */
export function lossIn({ moves, log, order, atMs }: Line, place: number, player: number): Loss | undefined {
  const move = moves[place];
  if (move === undefined || move.from !== player || move.to === player) return undefined;
  return { player, move, atMs, mark: 'item' in move ? itemMark(move.item) : `(returns ${log}:${order}.${place})` };
}

/** Finds the gifts that return a loss, by their marks. One that waits counts too, but a refused one doesn't. */
export function returnsIn(lines: readonly Line[]): ReadonlyMap<string, StaffLogLine> {
  const gifts = lines.flatMap(({ staff }) =>
    staff?.call === 'holdings.give' && staff.state !== 'refused' ? staff : [],
  );
  return new Map(gifts.flatMap((gift) => MARK.exec(gift.why)?.map((mark) => [mark, gift] as const) ?? []));
}

/** Returns each item's newest move. `lines` has the newest first. */
export function lastMoves(lines: readonly Line[]): ReadonlyMap<number, Move> {
  const oldestFirst = lines.toReversed().flatMap(({ moves }) => moves);
  return new Map(oldestFirst.flatMap((move) => ('item' in move ? [[move.item, move] as const] : [])));
}

/** Returns the newest properties in an item's own history. */
export function lastProps(lines: readonly Pick<Line, 'facts'>[]): Readonly<Record<string, unknown>> | undefined {
  const fact = lines.flatMap(({ facts }) => facts.toReversed()).find(({ row }) => row !== null);
  const props = parseJson(String(fact?.row?.['props'] ?? ''));
  return isObject(props) && Object.keys(props).length > 0 ? props : undefined;
}

/** Returns the arguments of `holdings.give` for the same goods. */
export function giftOf({ player, move }: Loss, props?: object): object {
  if ('gold' in move) return { player, gold: move.gold };
  return 'count' in move
    ? { player, stacks: [{ kind: move.kind, count: move.count }] }
    : { player, items: [move.kind], ...(props && { props }) };
}
