// Lists the class and guarantee of each stock call, which a client needs for safe retries.
//
// `client/known-calls.ts` reads it. The features say the same, and a test compares the two.
// A browser would otherwise load 7 kB of descriptions for these few words. Later features aren't in it: gateways describe
// their calls at each log-in (`described-calls.ts`).
import type { CallClass, CallFacts, PromiseKind } from './feature-calls.ts';

/**
 * Features that were there from the first release on: no studio's feature or call can have their names. One that
 * came later makes way for a studio's of the same name, which may be older.
 */
export const firstFeatures: readonly string[] =
  'account accounts chat crafting holdings names placement position trade'.split(' ');

/** By feature: its guarantee, its commands and its queries. */
const features: Readonly<Record<string, readonly [PromiseKind, string, string]>> = {
  moderation: ['linearizable', '', 'mine'],
  names: ['linearizable', 'claim release', 'owner of'],
  guilds: [
    'linearizable',
    'found rename disband handOver promote demote kick leave invite uninvite accept decline ban unban deposit withdraw',
    'get named of members invitations invited banned treasury',
  ],
  holdings: ['linearizable', 'open', 'mine'],
  trade: ['linearizable', 'give offer accept withdraw', 'offers'],
  shards: ['linearizable', '', 'mine'],
  locks: ['linearizable', 'acquire renew release', 'mine'],
  auctions: ['linearizable', 'open bid cancel', 'search lot mine'],
  mail: ['linearizable', 'send take return', 'mine list'],
  land: ['linearizable', 'claim give sell buy leave', 'whose mine'],
  freight: ['linearizable', 'store', 'mine'],
  chat: ['regional', 'say', 'history'],
  crafting: ['regional', 'gather start collect', 'mine'],
  hunting: ['regional', 'hunt', 'mine'],
  stash: ['regional', 'send recount', 'mine'],
  wilds: ['regional', 'pick strike descend ascend', 'mine'],
  spawns: ['regional', '', 'all'],
  avatars: ['regional', 'look', 'mine'],
  friends: ['convergent', 'add remove block unblock note', 'list received sent blocked'],
  feats: ['convergent', 'unlock', 'of'],
  quests: ['tunable', 'step claim', 'mine'],
  roster: ['convergent', 'here note leave accept kick promote demote', 'members pending wishes'],
};

/** Every call that players of the stock world may make, by name. */
export const stockCalls: ReadonlyMap<string, CallFacts> = new Map([
  ...factsOf('account', 'account', 'linearizable', 'register logIn resume'),
  ...factsOf('position', 'position', 'ephemeral', 'enter leave of scene'),
  ...Object.entries(features).flatMap(([name, [promise, commands, queries]]) => [
    ...factsOf(name, 'command', promise, commands),
    ...factsOf(name, 'query', promise, queries),
  ]),
]);

function factsOf(feature: string, kind: CallClass, promise: PromiseKind, calls: string): [string, CallFacts][] {
  return calls
    .split(' ')
    .filter((call) => call !== '')
    .map((call) => [`${feature}.${call}`, { kind, promise }]);
}
