// The status of a group in which nothing has happened, for tests that change a part of it.
import type { GroupStatus } from '../../src/wire/status/status.ts';

export const IDLE_GROUP: Omit<GroupStatus, 'role' | 'term'> = {
  group: 'economy',
  leader: undefined,
  commit: 0,
  decided: 0,
  applied: 0,
  last: 0,
  snapshot: 0,
  stateHash: 0,
  hashedIndex: 0,
  waiting: 0,
  reads: 0,
  members: [],
};
