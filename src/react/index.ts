// `bluemarble/react`: hooks for the session, live queries and pushes.
//
// Each hook only follows a store of `client/stores`. Connections and watches live there, so no render can open a second one.
export { type SessionHook, useLive, useLiveState, usePush, usePushes, useRealms, useSession } from './hooks.ts';
export type { Live } from '../client/stores/live-store.ts';
