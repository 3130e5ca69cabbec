// Adds up the totals of all gold and stacks that ever went between shards.
//
// The same gold counts again with each journey, so a total can outgrow the safe integers. It then wraps around.
// Only differences between totals matter, and those stay exact.

const WRAP = 2 ** 53;

/** Both numbers are safe integers from 0, and so is the result. */
export function wrappedSum(total: number, more: number): number {
  return more < WRAP - total ? total + more : total - WRAP + more;
}

/** Returns how far one total is ahead of another. The result is negative if it's behind. */
export function lead(total: number, other: number): number {
  const difference = total - other;
  return Math.abs(difference) < WRAP / 2 ? difference : difference - Math.sign(difference) * WRAP;
}
