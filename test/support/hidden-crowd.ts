// Plays the same seeded scene with and without hidden players and things, and returns the bytes that viewers get.
import { playerId } from '../../src/base/id.ts';
import { decodeSpaceMessage, encodeSpaceMessage, type SpaceMessage } from '../../src/wire/space/space.ts';
import { Region } from '../../src/world/space/region.ts';
import { Scenes } from '../../src/world/space/scenes.ts';
import { Cells } from '../../src/world/space/cells.ts';

export const [OUTSIDER, MEMBER] = [playerId(1), playerId(2)];
const WEST = { number: 1, name: 'west', westLon: -100_000_000, eastLon: 0 };
const EAST = { number: 2, name: 'east', westLon: 0, eastLon: 100_000_000 };
const HERE = { lat: 100, lon: 100 };

export type Sent = Record<number, Uint8Array[]>;

function carried<Message extends SpaceMessage>(message: Message): Message {
  return decodeSpaceMessage(encodeSpaceMessage(message)) as Message;
}

/** Players 1 to 3 are in the open. Half of the hidden ones stand beyond an edge. */
export function motionWith(hidden: number): Sent {
  const west = new Region({ ...WEST, others: [EAST], isLand: () => true });
  const east = new Region({ ...EAST, others: [WEST], isLand: () => true });
  const crowd = Array.from({ length: 3 + hidden }, (_, at) => {
    const isWest = at > 2 && at % 2 === 0;
    return { player: playerId(at + 1), region: isWest ? west : east, lon: isWest ? -100 : 100 };
  });
  for (const { player, region, lon } of crowd) {
    region.enter(player, { ...HERE, lon }, 0);
    if (player > 3) region.audiences.setAudience(player, ['red']);
  }
  east.audiences.setGroups(OUTSIDER, ['blue']);
  east.audiences.setGroups(MEMBER, ['red']);
  const sent: Sent = { [OUTSIDER]: [], [MEMBER]: [] };
  for (let nowMs = 10; nowMs <= 1_500; nowMs += 10) {
    for (const { player, region, lon } of nowMs % 300 === 0 ? crowd : [])
      region.move(player, { sequence: nowMs, timeMs: nowMs, lat: nowMs / 2, lon, north: 0, east: 0 }, nowMs);
    west.turn(nowMs, () => {});
    for (const { to: _, ...ghosts } of west.takeGhosts())
      east.ghosts(carried({ kind: 'ghosts', from: 1, ...ghosts }), nowMs);
    east.turn(nowMs, ({ bytes, viewers }) => viewers.forEach((viewer) => sent[viewer]?.push(bytes)));
  }
  return sent;
}

/** In each round, every trap changes, one of them goes, and a herb grows. */
export function thingsWith(hidden: number): Sent {
  const [red, blue] = [
    { log: EAST.number, groups: ['red'], isConfirmed: true },
    { log: EAST.number, groups: ['blue'], isConfirmed: true },
  ];
  const scenes = new Scenes([EAST], undefined, (player) => (player === MEMBER ? red : blue));
  const sent: Sent = { [OUTSIDER]: [], [MEMBER]: [] };
  for (const player of [OUTSIDER, MEMBER]) scenes.stands(player, HERE);
  for (let version = 1; version <= 6; version++) {
    const thing = (of: string, key: number) => ({
      of,
      key: `${key}`,
      place: HERE,
      row: `{"a":"${`${version}`.repeat(500)}"}`,
    });
    const traps = Array.from({ length: hidden - version }, (_, key) => ({
      ...thing('a.traps', key),
      shownTo: ['red'],
    }));
    const put = [...traps, ...Array.from({ length: version }, (_, key) => thing('a.herbs', key))];
    const cells = [{ cell: new Cells(200).at(HERE), from: undefined, version, put, gone: [] }];
    scenes.received(EAST.number, carried({ kind: 'things', cells }).cells, version * 100);
    if (version === 4) for (const player of [OUTSIDER, MEMBER]) scenes.missed(player);
    for (const { frames, players } of scenes.take(version * 100))
      for (const player of players) sent[player]?.push(...frames);
    for (const [log, { round }] of scenes.takeChecks() ?? []) scenes.cellsChecked(log, { round, cells });
  }
  return sent;
}
