// Defines the columns that the tables, calls and pushes of `guilds` share.
import { GOLD_MAX } from '../wire/calls/calls.ts';
import { column, keptSchema, t } from '../wire/columns.ts';
import { type Schema, text } from '../wire/schema.ts';
import { NAME_BYTES_MAX, worldName } from '../world/names/world-name.ts';
import { treasury } from './guild-treasury.ts';
import { guildRanks } from './roster-events.ts';

const name = t.text(NAME_BYTES_MAX);
/** `name` is `null` if the player has none. */
export const person = { player: t.player, name: name.optional };
/** `members` is the number of members, including the leader. */
export const guild = { guild: t.int, name, leader: t.object(person), members: t.int, foundedAtMs: t.int };
/** `joined` rises with each player who joins any guild. `order` rises with each change of a membership. */
export const member = { ...person, rank: t.word(...guildRanks), joined: t.int, order: t.int };
export const invitation = { ...person, guild: t.int, guildName: name, by: t.object(person), expiresAtMs: t.int };
/** The treasury records the economy's answers without validation, as the logs from before 0.2.0 did. */
export const booked: Schema<unknown> = { ...keptSchema(treasury), parse: (input) => input };
/** `reason` says why no gold moved. It's empty on success. */
export const moved = { guild: t.int, player: t.player, gold: t.int, reason: t.text(64) };

export const named = { name: column(worldName, { kept: text(0, NAME_BYTES_MAX) }) };
export const numbered = { guild: t.int(1) };
export const other = { player: t.player };
export const some = { gold: t.int(1, GOLD_MAX) };
