// Writes a list for people, and keeps a long one short.

const NAMED_MAX = 12;

/** Joins the first `max` names, and counts the rest, as in `eu, asia and 3 more`. */
export function listed(names: readonly (string | number)[], max: number = NAMED_MAX): string {
  const more = names.length - max;
  return names.slice(0, max).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
