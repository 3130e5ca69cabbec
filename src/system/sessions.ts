// Ends the sessions of all players at once, for example after tokens have leaked.
//
// `bluemarble access end-sessions` calls it. It adds one sanction, which reaches every log and gateway like a ban.
// Devices stay known, because a guest has no other way back in.
// It's a separate feature so that no log sees such a sanction before every node can read it.
import { call, feature, type StockFeature, stockFeature } from '../authoring/index.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import { EVERYBODY } from '../world/core/sanctions.ts';
import { sessionEnder } from './moderation.ts';

const calls = feature('linearizable', { sessions: sessionEnder }).commandsBy('operator', {
  endAll: call({ takes: { by: staffName } }, ({ sessions }, { by }) => sessions.signOut(EVERYBODY, by)),
});

export const sessions: StockFeature<typeof calls> = stockFeature('sessions', calls);
