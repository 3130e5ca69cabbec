// The data of fights, which lives in the region's log. Players who are near see the columns with `.seen`.
import { type ContextOf, event, feature, mirror, push, t, table } from 'bluemarble';
import { party } from './dungeon.ts';
import { goods, kind, props } from './goods.ts';
import { heroParts } from './hero-parts.ts';
import { maps } from './maps.ts';

export const skill = t.word('strike', 'bolt');

export const fieldParts = feature('regional', {
  maps,
  // A blow can't wait for the economy, so it reads these copies.
  gear: mirror(goods),
  experience: mirror(heroParts, 'experience'),
  party: mirror(party),

  fighters: table({
    player: t.player.key,
    hp: t.int.seen,
    maxHp: t.int.seen,
    level: t.int.seen,
    weapon: kind.optional.seen,
    armor: kind.optional.seen,
    // The last blow, which pages animate.
    target: t.int.optional.seen,
    skill: skill.default('strike').seen,
    struckAt: t.int.default(0).seen,
    readyAt: t.object({ strike: t.int, bolt: t.int }).default({ strike: 0, bolt: 0 }),
    healsAt: t.time.optional,
    risesAt: t.time.optional,
  }),
  /** A monster has the ID of its object on the map. */
  monsters: table({
    id: t.int.key,
    kind: kind.seen,
    place: t.place.seen,
    hp: t.int.seen,
    maxHp: t.int.seen,
    target: t.player.optional.seen,
    struckAt: t.int.default(0).seen,
    slamsAt: t.int.optional.seen,
    turnsAt: t.time.optional,
  }),
  graves: table({ id: t.int.key, risesAt: t.time }),
  drops: table({
    id: t.id,
    place: t.place,
    kind: kind.seen,
    count: t.int.seen,
    props: t.object(props).optional.seen,
    owner: t.player.seen,
    isTaken: t.flag.default(false),
    goneAt: t.time,
  }),

  earned: event({ player: t.player, xp: t.int }),
  hurt: push({ by: kind, damage: t.int, hp: t.int }),
  slew: push({ kind, xp: t.int }),
  cleared: push({ closesAt: t.time }),
});

/** The context of a player's command. */
export type Command = ContextOf<typeof fieldParts>;
/** The context of any rule that changes the field, also of a timer. */
export type Field = Omit<Command, 'player' | 'isNear' | 'standsAt' | 'ask' | 'near'>;
export type Monster = ReturnType<Field['monsters']['put']>;
