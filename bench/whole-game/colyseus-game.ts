// What the Colyseus server and its bots share.

export const TICK_MS = 100;
/** A town and its meadow have 28 monsters for 40 players, and a room has 20 players. */
export const MONSTERS = 14;
/** This variable names the folder in which npm has installed Colyseus. */
export const FOLDER_VARIABLE = 'COLYSEUS_FOLDER';

export interface Body {
  x: number;
  y: number;
  hp: number;
  gold: number;
}

export type FieldState = Readonly<Record<'players' | 'monsters' | 'drops', Map<string, Body>>>;

export interface Call {
  readonly id: number;
  readonly call: string;
  readonly args: string;
}
