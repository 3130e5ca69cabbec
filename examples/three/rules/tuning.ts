// The numbers that the rules and the page share. Lengths are in metres.

/** The page's physics moves a player by these measures, and the server checks each step against them. */
export const BODY = { radius: 0.4, height: 1.8, step: 0.4, slope: 45, jump: 1.25, gravity: 20 };
export const HEALTH = 10;
export const REACH = 3;
export const STRIKE_REST_MS = 500;
