// Quests: players complete steps in any region, and get a reward when they have done them all.
//
// Players call it. Guarantee: tunable. A quest's steps add up, even if they were done on both sides of a partition. The
// reward is a background task for `rewards`. That feature is linearizable, so it can pay exactly once. This one can't.
import { call, crdt, feature, type ObjectOf, reject, type StockFeature, stockFeature, t } from '../authoring/index.ts';
import { mapOf, type ORMap } from '../protocols/crdt/or-map.ts';
import { ORSet } from '../protocols/crdt/or-set.ts';
import { rewardOnce, rewardPaid } from '../stock/rewards.ts';
import { stepSeen } from './wilds-events.ts';

interface QuestRule {
  readonly name: string;
  /** Players can do the steps in any order and in any region. */
  readonly steps: readonly string[];
  /** A region's log must see these steps happen. Players can't claim them. */
  readonly seen?: readonly string[];
  readonly gold: number;
  /** The reward includes an item of this kind, or none if this is `null`. */
  readonly item: string | null;
}

/**
 * Never change these names, because players' data holds them. If you add a step, players who finished the quest must do
 * it too, unless they have their reward.
 */
export const questRules: readonly QuestRule[] = [
  { name: 'light-the-lamp', steps: ['find-the-tower', 'fetch-the-oil', 'light-it'], gold: 50, item: 'lantern' },
  { name: 'around-the-world', steps: ['west', 'north', 'east', 'south'], gold: 200, item: 'compass' },
  { name: 'wolf-at-the-gate', steps: ['fell-a-wolf', 'light-the-gate'], seen: ['fell-a-wolf'], gold: 80, item: 'horn' },
  { name: 'lost-letter', steps: ['find-it', 'bring-it-home'], gold: 30, item: null },
];

/** No world has this many quests, or this many steps in one quest. */
const QUESTS_MAX = 256;
const STEPS_MAX = 64;
const PREFIX = 'quests/';
/** This marker is stored among the steps. It can't clash, because their names have no spaces. */
const REWARDED = 'is rewarded';

const name = t.slug(32);
/** `steps` lists the completed steps, in the quest's order. */
const quest = { quest: name, steps: t.list(name, STEPS_MAX), state: t.word('open', 'finished', 'rewarded') };
export type Quest = ObjectOf<typeof quest>;

/** Holds the completed steps by player and quest. */
type Steps = ORMap<ORMap<ORSet<string>, string>, number>;

const calls = feature('tunable', { done: crdt<Steps>(mapOf(mapOf(ORSet)), { rows: questsOf, erase: forget }) })
  .commands({
    /** Completes a step. Repeating a completed step succeeds and changes nothing. */
    step: call(
      { takes: { quest: name, step: name }, returns: quest, refuses: ['unknown-quest', 'unknown-step'] },
      ({ done, player, replica }, { quest: asked, step }) => {
        const rule = ruleOf(asked);
        if (rule === undefined) return reject('unknown-quest');
        if (!rule.steps.includes(step) || rule.seen?.includes(step) === true) return reject('unknown-step');
        const steps = done.at(player).at(asked);
        addOnce(steps, step, replica);
        return viewOf(rule, steps);
      },
    ),
    /** Claims the reward. The player gets `rewards.paid`, or `rewards.refused` with a reason and may claim again. */
    claim: call(
      {
        takes: { quest: name },
        refuses: ['unknown-quest', 'not-finished', 'already-paid'],
        // Each claim is work for the economy.
        pace: { everyMs: 1_000, burst: 5 },
      },
      ({ done, player, errand }, { quest: asked }) => {
        const rule = ruleOf(asked);
        if (rule === undefined) return reject('unknown-quest');
        const { state } = viewOf(rule, done.at(player).at(asked));
        if (state === 'open') return reject('not-finished');
        if (state === 'rewarded') return reject('already-paid');
        errand(rewardOnce, { player, reward: PREFIX + asked, gold: rule.gold, item: rule.item });
      },
    ),
  })
  .queries({
    /** Returns the quests that the player has started. */
    mine: call({ returns: t.list(t.object(quest), QUESTS_MAX) }, ({ done, player }) => questsOf(done, player)),
  })
  .onEvent(stepSeen, ({ done, replica }, { player, quest: asked, step }) => {
    if (ruleOf(asked)?.seen?.includes(step) === true) addOnce(done.at(player).at(asked), step, replica);
  })
  .onEvent(rewardPaid, ({ done, replica }, { player, reward }) => {
    if (reward.startsWith(PREFIX)) addOnce(done.at(player).at(reward.slice(PREFIX.length)), REWARDED, replica);
  });

export const quests: StockFeature<typeof calls> = { ...stockFeature('quests', calls), sendsTo: ['rewards'] };

function questsOf(done: Steps, player: number): readonly Quest[] {
  const mine = done.at(player);
  return questRules.filter((rule) => mine.has(rule.name)).map((rule) => viewOf(rule, mine.at(rule.name)));
}

function forget(done: Steps, player: number, replica: number): void {
  if (done.has(player)) done.remove(replica, player);
}

function ruleOf(asked: string): QuestRule | undefined {
  return questRules.find((rule) => rule.name === asked);
}

/** Adds the member only if it's missing, so that a repeat costs nothing. */
function addOnce(set: ORSet<string>, member: string, replica: number): void {
  if (!set.has(member)) set.add(replica, member);
}

function viewOf({ name: asked, steps }: QuestRule, known: ORSet<string>): Quest {
  const those = steps.filter((step) => known.has(step));
  const state = known.has(REWARDED) ? 'rewarded' : those.length === steps.length ? 'finished' : 'open';
  return { quest: asked, steps: those, state };
}
