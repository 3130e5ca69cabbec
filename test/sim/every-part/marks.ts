// Each rule of a drawn world leaves a mark with its call's number, so that a test can count.
import { holdings, t, table } from 'bluemarble';

export interface Mark {
  readonly player: number;
  readonly note: number;
  readonly step: string;
  readonly times: number;
  /** The step's amount, bag, level, map or other player. Bags count from `FIRST_BAG`. */
  readonly value: number;
}

interface Marking {
  readonly marks: { add(key: Omit<Mark, 'times' | 'value'>, more: Pick<Mark, 'times' | 'value'>): unknown };
}

export const note = { note: t.int };
export const noted = { player: t.player, ...note };
export const markColumns = {
  player: t.player.key,
  note: t.int.key,
  step: t.text(16).kept.key,
  times: t.counter,
  value: t.counter,
};
export const ownedMarks = () => table(markColumns).ownedBy('player');
export const zonedMarks = () => table(markColumns).zonedBy('player');
export const catalogue = holdings.with({
  kinds: [
    { kind: 'sword', slot: 'weapon' },
    { kind: 'wood', stack: 500 },
  ],
  props: note,
  currencies: ['gems'],
  bag: 200,
});

export function mark(
  { marks }: Marking,
  { player, note }: Pick<Mark, 'player' | 'note'>,
  step: string,
  value = 0,
): void {
  marks.add({ player, note, step }, { times: 1, value });
}

export function markOwn(it: Marking & Pick<Mark, 'player'>, note: number, step: string, value = 0): void {
  mark(it, { player: it.player, note }, step, value);
}
