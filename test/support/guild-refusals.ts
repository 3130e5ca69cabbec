// Everything that guilds refuse, once: `refusals.test.ts` asks for it.
import { GOLD_MAX } from '../../src/wire/calls/calls.ts';
import type { FeatureState } from '../../src/authoring/core/feature-state.ts';
import {
  GUILD_BANS_MAX,
  GUILD_INVITATIONS_MAX,
  GUILD_MEMBERS_MAX,
  guilds,
  GUILDS_MAX,
} from '../../src/stock/guilds.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import type { Answer } from './asked-group.ts';
import type { Seen } from './seen-refusals.ts';

/** Player 1 leads guild 1, 2 is its officer and 3 a member; 4 leads another one. */
export function refuseGuilds(seen: Seen): void {
  const act = (call: string, ...pairs: readonly (readonly [by: number, player: number])[]): void => {
    for (const [by, player] of pairs) seen.ask(by, `guilds.${call}`, { player });
  };
  const { order: guild } = seen.ask(1, 'guilds.found', { name: 'Wolves' });
  seen.ask(1, 'guilds.found', { name: 'Foxes' });
  seen.ask(4, 'guilds.found', { name: 'wolves' });
  seen.ask(4, 'guilds.found', { name: 'Bears' });
  act('invite', [1, 2], [1, 3], [1, 2], [1, 4], [9, 5], [1, 6]);
  seen.ask(6, 'guilds.found', { name: 'Loners' });
  for (const player of [2, 3, 2, 6]) seen.ask(player, 'guilds.accept', { guild });
  for (const by of [9, 3, 1]) {
    seen.ask(by, 'guilds.rename', { name: by === 1 ? 'Bears' : 'Foxes' });
    act('invite', [by, 5]);
    act('uninvite', [by, 5], [by, 5]);
  }
  seen.ask(1, 'guilds.rename', { name: 'Foxes' });
  for (const call of ['promote', 'handOver', 'kick']) act(call, [9, 2], [1, 9], [3, 2]);
  act('promote', [1, 2], [1, 2]);
  act('demote', [9, 2], [1, 9], [3, 2], [1, 2], [1, 2], [2, 3]);
  act('promote', [1, 2]);
  act('ban', [9, 5], [3, 5], [2, 5], [2, 5]);
  act('invite', [1, 5]);
  for (const [call, player] of [
    ['invited', 1],
    ['banned', 1],
    ['invited', 9],
    ['banned', 9],
  ] as const) {
    seen.query(player, `guilds.${call}`);
  }
  act('unban', [9, 5], [3, 5], [2, 5], [2, 5]);
  for (let player = 101; player <= 101 + GUILD_INVITATIONS_MAX; player++) act('invite', [1, player]);
  seen.ask(4, 'guilds.invite', { player: 101 });
  for (const _ of [1, 2]) seen.ask(101, 'guilds.decline', { guild });
  for (let player = 301; player <= 301 + GUILD_BANS_MAX; player++) act('ban', [1, player]);
  for (const call of ['get', 'members']) {
    for (const number of [guild, 9_999_999]) {
      seen.query(9, `guilds.${call}`, call === 'get' ? { guild: number } : { guild: number, after: 0 });
    }
  }
  for (const name of ['Foxes', 'Nobody']) seen.query(9, 'guilds.named', { name });
  seen.query(9, 'guilds.of', { player: 9 });
  seen.query(102, 'guilds.invitations');
  act('kick', [2, 3]);
  for (const player of [3, 1, 2]) seen.ask(player, 'guilds.leave');
  const full = guildLedBy(1);
  for (let player = 2; player <= GUILD_MEMBERS_MAX; player++) addMember(full, player);
  full.tables[2]?.insert({ number: 1, guild: 1, player: 5_000, by: 1, expiresAtMs: Number.MAX_SAFE_INTEGER });
  seen.apply(guilds as Feature, 'accept', { state: full, args: { guild: 1 }, player: 5_000 });
  const crowded = guildLedBy(1);
  Object.defineProperty(crowded.tables[0], 'size', { value: GUILDS_MAX });
  seen.apply(guilds as Feature, 'found', { state: crowded, args: { name: 'Foxes' }, player: 2 });
  act('invite', [1, 2]);
  act('handOver', [1, 102]);
  refuseGold(seen);
  seen.ask(102, 'guilds.accept', { guild });
  act('handOver', [1, 102]);
  for (const player of [9, 1, 102, 6]) seen.ask(player, 'guilds.disband');
}

/** Player 1 leads a guild and 102 comes into it; the economy is this very log. */
function refuseGold(seen: Seen): void {
  const move = (player: number, call: string, gold: number): Answer => seen.ask(player, `guilds.${call}`, { gold });
  for (const player of [9, 1]) {
    move(player, 'deposit', 5);
    move(player, 'withdraw', 5);
    seen.query(player, 'guilds.treasury');
  }
  move(1, 'deposit', GOLD_MAX);
  seen.ask(1, 'guilds.disband');
  const state = guildLedBy(1, 5);
  addMember(state, 2);
  for (const isLinked of [false, true]) {
    for (const call of ['deposit', 'withdraw'])
      seen.apply(guilds as Feature, call, { state, args: { gold: 1 }, player: 1, isLinked });
  }
  seen.apply(guilds as Feature, 'withdraw', { state, args: { gold: 1 }, player: 2 });
  seen.query(0, 'guilds.audit');
}

/** Guild 1, the only one of its log. */
function guildLedBy(leader: number, gold: number = 0): FeatureState {
  const state = guilds.create(new Map([['names', { nameOf: () => undefined }]]));
  const treasury = { gold, arriving: 0, leaving: 0 };
  state.tables[0]?.insert({ guild: 1, name: 'Wolves', leader, foundedAtMs: 0, banned: [], treasury });
  addMember(state, leader);
  return state;
}

function addMember({ tables }: FeatureState, player: number): void {
  tables[1]?.insert({ player, guild: 1, isOfficer: false, joined: player, order: player });
}
