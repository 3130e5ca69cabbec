// The features of a drawn world for joined orders, channels, travel and optimistic updates.
import { event, feature, reject, t, table, takes, type tilemaps } from 'bluemarble';
import { arrivalOn } from './bridge.ts';
import { catalogue, mark, markOwn, note, noted, ownedMarks, zonedMarks } from './marks.ts';

/** This map has channels. */
export const PLAZA = 'plaza';
export const CHANNEL_SIZE = 2;
export const GIFT_GOLD = 5;

/** A player's change of realm, or its fare. */
export interface Trip {
  readonly player: number;
  readonly turn: number;
  readonly from: string;
  readonly to: string;
  readonly isFare: boolean;
}

/** A cost and two orders count together. The last order is the one that the economy may refuse. */
export function smithy() {
  const trade = { ...note, to: t.player };
  const costs = () => ({ gold: 1 });
  const smithy = feature('regional', { goods: catalogue, marks: zonedMarks() })
    .commands({
      supply: takes(
        trade,
        (it, { note, to }) => {
          markOwn(it, note, 'asked');
          it.goods.earn(to, GIFT_GOLD);
          return it.goods
            .give(it.player, 'wood', { count: 2 })
            .reportTo('decided', { player: it.player, note, to, wood: 2 });
        },
        { costs },
      ),
      barter: takes(
        trade,
        (it, { note, to }) => {
          markOwn(it, note, 'asked');
          it.goods.earn(to, GIFT_GOLD);
          return it.goods
            .take(it.player, { stacks: { wood: 3 } })
            .reportTo('decided', { player: it.player, note, to, wood: -3 });
        },
        { costs },
      ),
    })
    .reported('decided', { ...noted, to: t.player, wood: t.int(-3, 2) }, (it, { kind }, report) => {
      if (kind !== 'done') return mark(it, report, 'refused');
      mark(it, report, report.wood > 0 ? 'chopped' : 'bartered', Math.abs(report.wood));
      mark(it, report, 'gifted', report.to);
      mark(it, report, 'paid', 1);
    });
  return { smithy };
}

export function square(maps: ReturnType<typeof tilemaps>) {
  const square = feature('regional', {
    maps,
    marks: zonedMarks(),
    lamps: table({ id: t.id, place: t.place.seen, channel: t.int }),
  })
    .opened(({ lamps }, map) => void (map.name === PLAZA && lamps.insert({ place: map.spawn, channel: map.id })))
    .commands({
      gather: takes(note, (it, { note }) => {
        it.move(it.player, arrivalOn(it.maps.get(PLAZA)));
        markOwn(it, note, 'moved');
      }),
    })
    .queries({ channel: ({ maps, player }) => maps.of(player).id });
  return { square };
}

export function ferry(goods: typeof catalogue) {
  const trips = table({
    player: t.player.key,
    turn: t.int.key,
    from: t.text(32).kept,
    to: t.text(32).kept,
    isFare: t.flag,
  });
  const turns = table({ player: t.player.key, turn: t.counter });
  const ferry = feature('linearizable', {
    goods,
    marks: ownedMarks(),
    trips: trips.ownedBy('player'),
    turns: turns.ownedBy('player'),
  })
    .departing((it, way) => {
      if (it.goods.spend(it.player, 1)) return reject('no-deal');
      it.trips.insert({ ...it.turns.add(it.player, { turn: 1 }), ...way, isFare: true });
      return markOwn(it, 0, 'paid', 1);
    })
    .travelled((it, way) => void it.trips.insert({ ...it.turns.add(it.player, { turn: 1 }), ...way, isFare: false }));
  return { ferry };
}

/** One watched count rises by a command of its own log, and by a region's event. */
export function fame() {
  const crowd = feature('regional', { cheered: event(noted) }).commands({
    cheer: takes(note, (it, { note }) =>
      note % 7 === 0 ? reject('no-deal') : it.send('cheered', { player: it.player, note }),
    ),
  });
  const counts = table({ player: t.player.key, cheers: t.counter }).ownedBy('player');
  const fame = feature('linearizable', { marks: ownedMarks(), counts })
    .commands({
      clap: takes(note, (it, { note }) => {
        it.counts.add(it.player, { cheers: 1 });
        markOwn(it, note, 'cheered');
      }),
    })
    .queries({ cheers: ({ counts, player }) => counts.get(player)?.cheers ?? 0 })
    .on(
      crowd,
      'cheered',
      (it, cheered) => {
        it.counts.add(cheered.player, { cheers: 1 });
        mark(it, cheered, 'cheered');
      },
      { owner: 'player' },
    );
  return { crowd, fame };
}
