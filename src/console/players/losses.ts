// Decides which goods in a history staff can return, and which somebody has returned already. Pure.
//
// A return is a gift of the same goods. Its reason ends with a mark that names the loss, so the history itself says
// who has returned what. No log keeps a second list of returns.
import { parseJson } from '../../base/typed-amounts.ts';
import type { StaffLogLine } from '../../wire/console/call-questions.ts';
import { isObject } from '../../wire/json-checks.ts';
import { isDeparture, type Move } from '../../wire/staff/audit-log.ts';
import { isTaking } from '../../wire/staff/move-causes.ts';
import { SHARED_ID } from '../../wire/staff/outside-call.ts';
import type { HistoryLine } from '../../wire/console/player-questions.ts';

type Line = Pick<HistoryLine, 'moves' | 'facts' | 'log' | 'order' | 'atMs' | 'call' | 'commandId' | 'staff'>;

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

/** Returns who has the goods after this move, or 0 for nobody. Goods on their way to another shard keep their owner. */
export function holderAfter(move: Move): number {
  return isDeparture(move) ? move.from : move.to;
}

/** Returns the loss, if this move of the line took goods from the player. Goods that were taken on purpose are no loss. */
export function lossIn(line: Line, place: number, player: number): Loss | undefined {
  const { moves, log, order, atMs, commandId } = line;
  if (isTaking(line)) return undefined;
  const move = moves[place];
  if (move === undefined || move.from !== player || holderAfter(move) === player) return undefined;
  // One entry may hold several commands, and each has its own line.
  const [command = ''] = commandId.split(' ');
  const where = `${log}:${order}.${place}${command === '' ? '' : `/${command}`}`;
  return { player, move, atMs, mark: 'item' in move ? itemMark(move.item) : `(returns ${where})` };
}

/** Returns the idempotency key of a return, which is the same for all staff. Each refusal has used one up. */
export function returnId({ player, atMs, mark }: Loss, lines: readonly Line[]): string {
  const refused = lines.filter(({ staff }) => staff?.state === 'refused' && staff.why.endsWith(mark));
  return `${SHARED_ID}${player}-${atMs}-${mark.replaceAll(/\(returns |[ )]/g, '')}-${refused.length}`;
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
