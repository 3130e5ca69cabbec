// Names the table and the limits of players' poses. Clients, gateways and `pose()` share them.
//
// The primary shows a pose as a row that moves with its player. So audiences, zones and crowds treat it like one.
// No log stores it.

/** Clients get poses as things of this table. No table of a feature has this name. */
export const POSES = '$pose';
/** The characters of a pose, as JSON. */
export const POSE_LENGTH_MAX = 256;
/** A client sends at most one pose in this time. */
export const POSE_EVERY_MS = 100;
