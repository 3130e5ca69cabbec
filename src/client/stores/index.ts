// `bluemarble/stores`: the session, live queries and pushes as stores that know no framework.
//
// `bluemarble/react` builds on them. They have an entry of their own, so a game without them loads none of this.
export { type Live, liveStore } from './live-store.ts';
export { pushStore } from './push-store.ts';
export { type RealmSource, realmsStore } from './realms-store.ts';
export { type EnteredPlayer, type SessionState, type SessionStore, sessionStore, type WayIn } from './session-store.ts';
export type { Store } from './store.ts';
