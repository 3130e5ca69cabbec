// Describes the two requests by which a page keeps a copy of its guest's key in a cookie of its own host.
//
// `client/guest-cookie.ts` sends them as POST, and `adapters/node/http/guest-cookie.ts` answers them. They lie below the
// path of log-ins, which proxies already pass on. No service has such a name.

/** The body is the text to keep. An empty body deletes the cookie. */
export const KEEP_GUEST_PATH = '/v1/log-in/_guest/keep';
/** The answer is the kept text, or empty. */
export const RECALL_GUEST_PATH = '/v1/log-in/_guest/recall';
/** The text has at most this many bytes. As base64url, it then fits a cookie's 4,096. */
export const GUEST_TEXT_BYTES_MAX = 2_048;
