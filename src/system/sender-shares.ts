// Keeps strangers from filling or displacing what waits for a player: letters, offers and invitations.
//
// Only senders have limits, which bound the memory. So a recipient may have more rows than one answer can list.
// Invariant: a row that isn't listed stays valid, and its recipient can still take it.

/**
 * Returns at most `max` rows, in their order. Pass them oldest first. Rows with a lower `rankOf` come first, then those
 * of the senders who have the fewest. Among equals it takes the oldest and the newest in turn. So a flood hides its own
 * rows first, and hides neither a row that came before it nor one that comes after it.
 */
export function fairlyListed<Row>(
  rows: readonly Row[],
  max: number,
  senderOf: (row: Row) => number,
  rankOf: (row: Row) => number = () => 0,
): readonly Row[] {
  if (rows.length <= max) return rows;
  const bySender = Map.groupBy(rows, senderOf);
  const chosen = new Set<Row>();
  for (const ofRank of ascending(rows, rankOf)) {
    for (const equals of ascending(ofRank, (row) => bySender.get(senderOf(row))?.length ?? 0)) {
      for (let turn = 0; turn < equals.length && chosen.size < max; turn++)
        chosen.add(equals.at(turn % 2 === 0 ? turn / 2 : -(turn + 1) / 2) as Row);
    }
  }
  return rows.filter((row) => chosen.has(row));
}

function ascending<Row>(rows: readonly Row[], keyOf: (row: Row) => number): readonly (readonly Row[])[] {
  return [...Map.groupBy(rows, keyOf)].sort(([one], [other]) => one - other).map(([, group]) => group);
}
