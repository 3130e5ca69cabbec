// What functions do for a player's call, in plain words: each is a step of a trace.
//
// `traces.ts` prints those that a call really reaches, in that order. Keep a text short enough to read: it has less than 40
// lines.

/** By file and function. */
type Words = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Of a player's client, or of the node that serves, leads or decides. */
export const wordsOfOne: Words = {
  'src/client/calls.ts': {
    '#attempt': 'numbers the command, so that a repeat changes nothing, and sends it',
    answered: "settles the call: the game's `await` goes on",
  },
  'src/client/client.ts': { push: 'gives the push to the game' },

  'src/services/gateway/player-session.ts': {
    '#frame': 'reads the frame, unless the player sends too many',
    '#args': "checks the arguments against the call's description",
    '#answer': 'answers the player',
  },
  'src/services/calls/group-calls.ts': {
    commandBody: "adds the player and the session, which the link's log-in proved",
  },
  'src/services/gateway/gateway.ts': { notify: 'passes the push on, if its player is linked here' },
  'src/services/calls/region-calls.ts': { '#command': 'chooses the region: the one that the player is in' },
  'src/services/calls/log-members.ts': { choose: 'finds the node that leads the log, and asks it' },
  'src/services/calls/group-request-server.ts': { '#answer': 'answers the node that asked' },
  'src/services/calls/batched-sender.ts': { notifyPlayers: 'sends a push to all gateways: any may have the player' },

  'src/protocols/raft/state.ts': { append: 'appends the command to the log' },
  'src/protocols/raft/replication.ts': { onMatched: 'counts the disks that have it: three of five are enough' },
  'src/protocols/primary/state.ts': { append: "appends the command to the region's log" },
  'src/protocols/primary/primary.ts': { onAppendReply: 'counts the disks that have it' },
  'src/runtime/journal.ts': { '#write': 'writes it to disk, with all else that waits, and syncs once' },

  'src/protocols/sessions.ts': { '#findOrOpen': 'applies the entry, unless it is a repeat' },
  'src/protocols/session-table.ts': { remember: 'keeps the answer for a repeat' },
  'src/system/trade.ts': { applyGive: 'looks at both sides, then moves everything or nothing' },
  'src/world/ledger/ledger.ts': { move: 'moves the gold', consume: 'takes the lantern away' },
  'src/demo/crafting.ts': {
    start: 'takes the bricks, and notes the job',
    claimed: 'begins to work on the job',
  },
  'src/world/core/outboxes.ts': { emit: 'puts an event for the other log into the outbox' },
  'src/world/core/events.ts': { takeAll: 'takes the event, unless it is a repeat' },
  'src/services/events/event-outbox.ts': { publish: 'sends the event to the other log, as a command' },

  'src/world/convergent/states.ts': { decide: 'decides the command on its own copy' },
  'src/stock/friends.ts': { add: 'notes that she asks: two who have asked each other are friends' },
};

/** Of followers and copies. */
export const wordsOfMany: Words = {
  'src/protocols/gossip/gossip.ts': { '#received': 'see whether they have missed anything before this change' },
  'src/protocols/raft/following.ts': { takeEntries: 'append the entry, if their logs are the same before it' },
  'src/protocols/primary/replica.ts': { takeEntries: 'append the entry, if their logs are the same before it' },
  'src/world/convergent/states.ts': { takeInSlices: 'join the change with all that they have' },
  'src/runtime/journal.ts': { '#write': 'write it to disk, and sync' },
};
