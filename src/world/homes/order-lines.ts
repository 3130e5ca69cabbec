// Names the lines of a realm's orders. An order stands in one line for each player and bag that it names.
//
// With one line for the whole region, each order that needs the hub would hold up the realm for a trip across the ocean.
const ORDER = 'order ';
const LATE_ORDER = `late ${ORDER}`;
const NO_LINES: readonly string[] = [];

/** Returns the value for the `line` of an order's job. */
export function orderLine(owners: readonly number[]): string {
  return `${ORDER}${[...new Set(owners)].join()}`;
}

/** Returns nothing for other work. Late orders keep their order among themselves. */
export function linesOfOrder(line: string): readonly string[] {
  const kind = line.startsWith(ORDER) ? ORDER : line.startsWith(LATE_ORDER) ? LATE_ORDER : undefined;
  if (kind === undefined) return NO_LINES;
  const [owners = ''] = line.slice(kind.length).split(' ');
  return owners.split(',').map((owner) => kind + owner);
}
