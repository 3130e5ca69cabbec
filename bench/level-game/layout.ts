// The field of `level-game.ts`, in metres: square houses between streets, on rolling hills.
export const SIDE = 160;
/** Streets cross this often, and a house stands between each four crossings. */
export const BLOCK = 16;
export const HOUSE = 6;
export const SPEED = 5;
export const SPAWN = { x: SIDE / 2, z: SIDE / 2 } as const;

const ACROSS: number = SIDE / BLOCK;
/** The north-west corners. */
export const HOUSES: readonly { x: number; z: number }[] = Array.from({ length: ACROSS * ACROSS }, (_, at) => ({
  x: (at % ACROSS) * BLOCK + (BLOCK - HOUSE) / 2,
  z: Math.floor(at / ACROSS) * BLOCK + (BLOCK - HOUSE) / 2,
}));
export const HOUNDS: typeof HOUSES = HOUSES.filter((_, at) => at % 2 === 0).map(({ x, z }) => ({ x: x - 2, z: z - 2 }));

/** Slopes reach about 20 degrees. */
export function heightAt(x: number, z: number): number {
  return 3 * Math.sin(x / 13) * Math.cos(z / 11) + 0.5 * Math.sin(x / 4 + z / 7);
}
