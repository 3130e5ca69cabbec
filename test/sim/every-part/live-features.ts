// The features of a drawn world for settings, purchases, seasons and players' shares.
import { feature, reject, settings, type Store, t, table, takes } from 'bluemarble';
import { purchases, seasons } from 'bluemarble/stock';
import { catalogue, mark, markOwn, note, ownedMarks, zonedMarks } from './marks.ts';

export const POUCH_GEMS = 10;
/** A player's share of one log has room for this many rows of junk. */
export const JUNK_ROWS_MAX = 2;
/** A share counts 24 bytes for each of these lists, and a saved state needs only one. */
const JUNK: readonly (readonly number[])[] = Array.from({ length: 24_000 }, () => []);

/** An edict is the number of the call that has set it. The same entry sets this toll. */
export function tollOf(edict: number): number {
  return 1 + (edict % 3);
}

export function pointsOf(note: number): number {
  return 1 + (note % 5);
}

export function prizeOf(rank: number): number {
  return 1_000 * rank;
}

/** Each rule records the settings that it has seen, and its time. */
export function tolls() {
  const goods = catalogue;
  const tuning = settings({
    edict: t.int.default(0).seen,
    toll: t.int(1, 3).default(tollOf(0)),
    isFeast: t.flag.default(false),
  });
  type Seen = { readonly edict: number; readonly toll: number; readonly isFeast: boolean };
  const record = (it: Parameters<typeof markOwn>[0] & { readonly tuning: Seen; now: number }, note: number): void => {
    markOwn(it, note, it.tuning.isFeast ? 'feasted' : 'fasted', it.now);
    markOwn(it, note, 'heard', it.tuning.edict);
    markOwn(it, note, 'paid', it.tuning.toll);
  };
  const gate = feature('regional', { goods, tuning, marks: zonedMarks() }).commands({
    pass: takes(note, (it, { note }) => record(it, note), { costs: (_, { tuning }) => ({ gold: tuning.toll }) }),
  });
  const court = feature('linearizable', { goods, tuning, marks: ownedMarks() }).commands({
    kneel: takes(note, (it, { note }) =>
      it.goods.spend(it.player, it.tuning.toll) ? reject('no-deal') : record(it, note),
    ),
  });
  return { gate, court };
}

/** A buyer who spends their gems before a refund gets a debt. */
export function gemShop(store: Store<string>) {
  const products = { pouch: { gives: { stacks: { gems: POUCH_GEMS } }, app: 'pouch' } };
  const stock = purchases({ stores: { app: store }, products });
  const jeweller = feature('linearizable', { goods: catalogue, marks: ownedMarks() })
    .commands({
      splurge: takes(note, (it, { note }) => {
        const gems = it.goods.of(it.player)?.stacks?.['gems'] ?? 0;
        if (gems > 0 && it.goods.take(it.player, { stacks: { gems } })) return reject('no-deal');
        return markOwn(it, note, 'splurged', gems);
      }),
    })
    .on(stock, 'paid', (it, { player }) => mark(it, { player, note: 0 }, 'thanked'), { owner: 'player' })
    .on(stock, 'refunded', (it, { player }) => mark(it, { player, note: 0 }, 'regretted'), { owner: 'player' });
  return { stock, features: { jeweller } };
}

/** A season ends at `endsAtMs`, and then once a day. */
export function tourney(endsAtMs: number) {
  const stock = seasons({ days: 1, beginsAt: endsAtMs, pays: (rank) => ({ gold: prizeOf(rank) }) });
  const { points } = stock;
  const duels = feature('regional', { points, marks: zonedMarks() }).commands({
    win: takes(note, (it, { note }) => {
      it.points.award(it.player, pointsOf(note));
      markOwn(it, note, 'scored', it.now);
    }),
  });
  const ladder = feature('linearizable', { points, marks: ownedMarks() })
    .commands({
      win: takes(note, (it, { note }) => {
        it.points.award(it.player, pointsOf(note));
        return note % 7 === 0 ? reject('no-deal') : markOwn(it, note, 'scored', it.now);
      }),
    })
    .on(stock, 'placed', (it, { season, player, rank }) => mark(it, { player, note: 0 }, `placed in ${season}`, rank), {
      owner: 'player',
    });
  return { stock, features: { duels, ladder } };
}

export function storerooms() {
  const junk = () => table({ player: t.player.key, note: t.int.key, junk: t.list(t.list(t.int, 1), JUNK.length) });
  const attic = feature('linearizable', {
    marks: ownedMarks(),
    junk: junk().ownedBy('player').storageShare(1),
  }).commands({
    hoard: takes(note, (it, { note }) => {
      it.junk.insert({ player: it.player, note, junk: JUNK });
      markOwn(it, note, 'hoarded');
    }),
    tidy: takes(note, (it, { note }) => {
      const [oldest] = it.junk.by('player', it.player);
      return oldest && it.junk.delete(oldest) ? markOwn(it, note, 'tidied', oldest.note) : reject('no-deal');
    }),
  });
  const cellar = feature('regional', { marks: zonedMarks(), junk: junk().zonedBy('player').storageShare(1) }).commands({
    hoard: takes(note, (it, { note }) => {
      it.junk.insert({ player: it.player, note, junk: JUNK });
      markOwn(it, note, 'hoarded');
    }),
  });
  return { attic, cellar };
}
