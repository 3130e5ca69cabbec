// Two sides of a cut go on with their guild and their quests, and agree when it has healed.
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { GUILD_SIZE, tearGuilds } from '../../support/torn-guilds.ts';

test(
  'a guild that is cut in two is one again after the heal, by its rules, and no reward is paid twice',
  { skip: untilNight },
  async (t) => {
    await tearGuilds(t, { players: GUILD_SIZE, cutMs: 0 });
  },
);
