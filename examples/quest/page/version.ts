/** Raise it with each release. `bluemarble world door require-version` then turns older pages and bots away. */
export const VERSION = '1.0';
