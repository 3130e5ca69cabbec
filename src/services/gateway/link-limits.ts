// The limits of one player's link: how fast they may call, and how much they may leave unread.
//
// `player-session` applies them. `docs/reference/limits.md` states them for people who write a client.
import type { BucketLimits } from './token-bucket.ts';

/** A person needs a few calls a second and a busy tool hundreds; neither may starve the others. */
export const CALL_LIMITS: BucketLimits = { perSecond: 1_000, burst: 2_000, debtMax: 4_000 };
export const OVER_RATE_RETRY_MS = 1_000;
export const FAILED_LOG_INS_MAX = 5;
/** A player who leaves so much unread gets no pushes. */
export const SLOW_BYTES: number = 256 * 1024;
/** And at so much no motion: a few seconds of a crowd's, which are worth nothing once they are old. */
export const SLOW_MOTION_BYTES: number = 16 * 1024;
/**
 * And at so much unread the link is closed: the player can resume and ask again. Below the adapter's own
 * limit, which cuts off without a word.
 */
export const UNREAD_BYTES_MAX: number = 512 * 1024;
