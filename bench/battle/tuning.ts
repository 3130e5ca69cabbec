// The numbers that the battle's rules and its bots share. One tile is one metre.
export const FIELD_TILES = 46;
export const WOLVES_PER_FIGHTER = 2;
export const TURN_MS = 400;
export const ATTACK_EVERY_MS = 900;
export const STRIKE_METRES = 3;
export const SHOT_METRES = 12;
