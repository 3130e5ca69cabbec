// Feats: counts each player's kills and achievements across all regions.
//
// Players call it. Guarantee: convergent. Each region's log decides kills (`hunting`) and reports its own total. The
// highest total from a region is its newest. So repeated or reordered reports never lose a kill or count it twice. A
// counter of commands couldn't guarantee that. A retried command would count again while the replica that ran it is
// unreachable.
// 1. If two regions unlock the same achievement, the earlier time wins.
import { call, crdt, feature, type ObjectOf, reject, type StockFeature, stockFeature, t } from '../authoring/index.ts';
import { mapOf, type ORMap } from '../protocols/crdt/or-map.ts';
import { MVRegister } from '../protocols/crdt/registers.ts';
import { killed, KINDS_MAX, killsCounted, felledQuarries, quarries } from './hunting.ts';

interface AchievementRule {
  readonly name: string;
  /** The player needs this many kills of one kind, across all regions. Without it, the player's claim is enough. */
  readonly kills?: { readonly quarry: string; readonly count: number };
}

/** Never change these names, because players' data holds them. */
export const achievements: readonly AchievementRule[] = [
  { name: 'lighthouse' },
  { name: 'first-hunt', kills: { quarry: 'boar', count: 1 } },
  { name: 'wolf-hunter', kills: { quarry: 'wolf', count: 10 } },
  { name: 'bear-hunter', kills: { quarry: 'bear', count: 3 } },
  { name: 'wolf-feller', kills: { quarry: felledQuarries.wolf, count: 10 } },
  { name: 'bear-feller', kills: { quarry: felledQuarries.bear, count: 1 } },
];

/** Maps a region's number to its kill count for one kind. Under `UNLOCKED`, it maps achievements to unlock times. */
type FeatReports = ORMap<MVRegister<number>>;
/** The keys are the player, then the kind of game or `UNLOCKED`. */
type All = ORMap<ORMap<FeatReports, string>, number>;

/** This key can't clash with a kind of game, because their names have no spaces. */
const UNLOCKED = 'unlocked at';

/** `sinceMs` is the time of the first unlock in any region. */
const achievement = { achievement: t.slug(32), sinceMs: t.int };
/** `kills` adds up the reports that have arrived from all regions. */
const known = { kills: t.list(t.object(killed), KINDS_MAX), achievements: t.list(t.object(achievement), KINDS_MAX) };
export type Feats = ObjectOf<typeof known>;

const calls = feature('convergent', {
  all: crdt<All>(mapOf(mapOf(mapOf(MVRegister))), { rows: (all, player) => [featsOf(all, player)], erase: forget }),
})
  .commands({
    /** Unlocks an achievement. If the player has it already, this returns the earlier time. */
    unlock: call(
      {
        takes: { achievement: achievement.achievement },
        returns: achievement,
        refuses: ['unknown-achievement', 'not-earned'],
      },
      ({ all, player, replica, now }, { achievement: name }) => {
        const rule = achievements.find((each) => each.name === name);
        if (rule === undefined) return reject('unknown-achievement');
        const unlocked = all.at(player).at(UNLOCKED).at(name);
        if (unlocked.values.length === 0) {
          if (rule.kills !== undefined && killsOf(all, player, rule.kills.quarry) < rule.kills.count)
            return reject('not-earned');
          unlocked.set(replica, now);
        }
        return { achievement: name, sinceMs: Math.min(...unlocked.values) };
      },
    ),
  })
  .queries({
    /** Returns the feats of any player. */
    of: call({ takes: { player: t.player }, returns: known }, ({ all }, { player }) => featsOf(all, player)),
  })
  .onEvent(killsCounted, ({ all, replica, origin }, { player, quarry, count }) => {
    const told = all.at(player).at(quarry).at(origin);
    // A late event has a lower count than the stored one.
    if (count > Math.max(0, ...told.values)) told.set(replica, count);
  });

export const feats: StockFeature<typeof calls> = stockFeature('feats', calls);

function featsOf(all: All, player: number): Feats {
  const kills = [...Object.keys(quarries), ...Object.values(felledQuarries)].map((quarry) => ({
    quarry,
    count: killsOf(all, player, quarry),
  }));
  const unlocked = all.at(player).at(UNLOCKED);
  const achieved = achievements.filter(({ name }) => unlocked.has(name));
  return {
    kills: kills.filter(({ count }) => count > 0),
    achievements: achieved.map(({ name }) => ({ achievement: name, sinceMs: Math.min(...unlocked.at(name).values) })),
  };
}

function forget(all: All, player: number, replica: number): void {
  if (all.has(player)) all.remove(replica, player);
}

function killsOf(all: All, player: number, quarry: string): number {
  const told = all.at(player).at(quarry);
  return told.keys().reduce<number>((sum, region) => sum + Math.max(...told.at(region).values), 0);
}
