// Lets rules read players' guilds, by `mirror(guilds)`.
import type { FeatureState } from '../authoring/core/feature-state.ts';
import type { MirrorSource, SourceRows } from '../authoring/mirrors/mirror-source.ts';
import { mirroredValue } from '../authoring/mirrors/mirrored-value.ts';
import { InvalidInputError } from '../base/errors.ts';
import { type Guilds, memberOf } from './guilds.ts';

/** Describes a player's guild, and their rank in it. */
export interface GuildMembership {
  /** The guild's number. It survives a rename, and no later guild gets it. So use it to grant access. */
  readonly guild: number;
  /** The guild's name. */
  readonly name: string;
  /** The player's rank. */
  readonly rank: 'leader' | 'officer' | 'member';
}

/** The methods that `mirror(guilds)` gives a rule. */
export interface GuildMirror {
  /** Returns a player's guild, or `null` if they have none or `status` isn't `ready`. */
  of(player: number): GuildMembership | null;
}

export const MEMBERS = 'guild_members';

export const guildMirror: MirrorSource<GuildMirror> = mirroredValue('guilds', memberRows);

/** Takes the state of `guilds`. */
export function memberRows({ undoLog, reading, tables = [] }: FeatureState): SourceRows {
  if (!tables.some(({ name }) => name === MEMBERS))
    throw new InvalidInputError("mirror(guilds) reads the stock guilds. For your own, write mirror(feature, 'table')");
  const { guilds, members } = reading as Pick<Guilds, 'guilds' | 'members'>;
  return {
    undoLog,
    *changed() {
      for (const { table, key } of undoLog.changed()) if (table === MEMBERS) yield key as number;
      for (const before of undoLog.replacedIn('guilds')) {
        const now = guilds.get(Number(before['guild']));
        // A deposit changes the guild's row too, but concerns no region.
        if (now === undefined || (now.name === before['name'] && now.leader === before['leader'])) continue;
        for (const { player } of members.by('guild', now.guild)) yield player;
      }
    },
    of(player): GuildMembership | undefined {
      const member = memberOf({ guilds, members }, player);
      return member && { guild: member.guild, name: member.of.name, rank: member.rank };
    },
  };
}
