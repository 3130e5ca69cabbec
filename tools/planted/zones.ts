// Faults of moves between the logs of a region.
import type { PlantedFault } from './fault.ts';

function fault(name: string, what: string, file: string, [from, to]: readonly [string, string]): PlantedFault {
  return { name, what, changes: [{ file, from, to }] };
}

export const inZones: readonly PlantedFault[] = [
  fault('rows-leave-uncommitted', 'rows leave before the seal is committed', 'world/zones/letters.ts', [
    `{ keep: 'always', order: zone.index, nowMs: zone.nowMs }`,
    `{ keep: 'always', order: 0, nowMs: zone.nowMs }`,
  ]),
  fault('tile-opens-early', 'the target serves a tile before its rows have come', 'world/zones/tile-moves.ts', [
    `post(zone, owner.log, 'tile', { owner, rows });`,
    `post(zone, owner.log, 'tile', { owner, rows: [] }) && post(zone, owner.log, 'rows', rows);`,
  ]),
  fault('answers-stay-behind', "a player's answers don't travel with the partition", 'world/zones/player-moves.ts', [
    `sessions: takeSessions(zone, player) }`,
    `sessions: [] }`,
  ]),
  fault('session-keeps-under-way', 'a session keeps the answer that rows are under way', 'world/zones/zoned-calls.ts', [
    `    if (session === undefined || needs.lacksPlayers) return undefined;`,
    `    if (session !== undefined) remember(zone, session, command, { reply: replyFor(undefined, zone.index), value });
    if (session === undefined || needs.lacksPlayers) return undefined;`,
  ]),
  fault('zone-answers-early', 'a zone decides before it knows what its region had answered', 'world/zones/answers.ts', [
    `if (!zone.isRegion && expiresAtMs <= zone.head.earlierUntilMs) return undefined;`,
    ``,
  ]),
  fault(
    'owners-without-generation',
    'a topology takes news of tiles in the order of their arrival',
    'base/zone-tiles.ts',
    [
      `if (news.generation <= (this.newestAround(news)?.generation ?? 0)) return this;
    const rest = this.all.filter((owner) => !isInside(owner, news) || owner.generation > news.generation);`,
      `const rest = this.all.filter((owner) => !isInside(owner, news));`,
    ],
  ),
  fault(
    'move-times-out',
    'the source takes a tile back that its target is slow to confirm',
    'world/zones/entry-end.ts',
    [
      `  checkPointers(zone);`,
      `  const slow = zone.head.owners.find(({ log }) => zone.peer(log).tile > zone.peer(log).confirmed);
  if (slow && zone.index > zone.head.ownersAt + 3) zone.learn({ ...slow, log: zone.number, generation: slow.generation + 1 });
  checkPointers(zone);`,
    ],
  ),
  fault('pointer-dropped', 'the source forgets where a row went once that is confirmed', 'world/zones/rule-watch.ts', [
    `    if (this.#pointer === undefined) this.#unknownRow ??= rowId(table, key);`,
    `    if (this.#pointer && zone.peer(this.#pointer.to).confirmed >= this.#pointer.stamp) this.#pointer = undefined;`,
  ]),
  fault('restored-past-a-move', 'an operator may restore the source to before the seal', 'world/zones/letters.ts', [
    `  zone.set({ movedAt: zone.index });`,
    `  zone.set({});`,
  ]),
];
