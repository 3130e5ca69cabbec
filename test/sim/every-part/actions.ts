// Lists what the players of `drawn-world.ts` do, and the marks that each call must leave.
import type { Part } from './drawn-world.ts';

export interface Action {
  readonly call: string;
  /** Only worlds with this part have the call. */
  readonly part?: Part;
  /** The world has the call only while it has the fair. */
  readonly isOfFair?: true;
  /** The player draws these arguments. */
  readonly takes: readonly ('note' | 'to' | 'area' | 'text' | 'chest' | 'wood' | 'name' | 'player' | 'from')[];
  /** A successful call leaves these steps, in alphabetical order. */
  readonly steps?: RegExp;
}

/** A call that the economy refuses leaves these steps. */
export const REFUSED_STEPS = 'refused';

/** Only the greedy player may get this refusal, and only they make the calls of shares. */
export const USED_UP = 'storage-used-up';

/** These calls concern no other log, so a region's restore may take them back. */
export const LOCAL_CALLS = [
  'field.sign',
  'booths.sign',
  'roads.travel',
  'arena.strike',
  'mine.dig',
  'keep.descend',
  'square.gather',
  'cliffs.climb',
  'duels.win',
  'cellar.hoard',
];

/** Each part's first call is seldom refused, except for those of parties and shares. */
export const ACTIONS: readonly Action[] = [
  { call: 'heroes.sign', takes: ['note', 'text'], steps: /^signed$/ },
  { call: 'heroes.tip', takes: ['note', 'to'], steps: /^earned paid$/ },
  { call: 'heroes.loot', takes: ['note'], steps: /^looted$/ },
  { call: 'field.sign', takes: ['note', 'text'], steps: /^signed$/ },
  { call: 'booths.sign', isOfFair: true, takes: ['note', 'text'], steps: /^signed$/ },
  { call: 'raffle.sign', isOfFair: true, takes: ['note', 'text'], steps: /^signed$/ },
  { call: 'field.slay', takes: ['note'], steps: /^earned lit slain$/ },
  { call: 'roads.travel', takes: ['note', 'area'], steps: /^moved$/ },
  { call: 'roads.travel', part: 'maps', takes: ['note', 'area'], steps: /^moved$/ },
  { call: 'armory.forge', part: 'catalogue', takes: ['note', 'to'], steps: /^adorned forged$/ },
  { call: 'bank.deposit', part: 'containers', takes: ['note'], steps: /^banked$/ },
  { call: 'camp.chop', part: 'containers', takes: ['note'], steps: /^asked chopped$/ },
  { call: 'camp.build', part: 'containers', takes: ['note'], steps: /^(built )?paid$/ },
  { call: 'camp.shift', part: 'containers', takes: ['note', 'chest', 'wood'], steps: /^asked (stored|fetched)$/ },
  { call: 'stalls.buy', part: 'requests', takes: ['note'], steps: /^asked bought paid$/ },
  { call: 'arena.strike', part: 'mirrors', takes: ['note'], steps: /^struck$/ },
  { call: 'mine.dig', part: 'layers', takes: ['note', 'area'], steps: /^dug$/ },
  { call: 'keep.descend', part: 'instances', takes: ['note'], steps: /^descended$/ },
  { call: 'herald.boast', part: 'effects', takes: ['note'], steps: /^done started$/ },
  { call: 'till.redeem', part: 'effects', takes: ['note'], steps: /^done started$/ },
  { call: 'parties.queue', part: 'parties', takes: ['name'] },
  { call: 'parties.invite', part: 'parties', takes: ['player'] },
  { call: 'parties.accept', part: 'parties', takes: ['from'] },
  { call: 'parties.leave', part: 'parties', takes: [] },
  { call: 'fame.clap', part: 'guesses', takes: ['note'], steps: /^cheered$/ },
  { call: 'crowd.cheer', part: 'guesses', takes: ['note'], steps: /^cheered$/ },
  { call: 'smithy.supply', part: 'orders', takes: ['note', 'to'], steps: /^asked chopped gifted paid$/ },
  { call: 'smithy.barter', part: 'orders', takes: ['note', 'to'], steps: /^asked bartered gifted paid$/ },
  { call: 'square.gather', part: 'channels', takes: ['note'], steps: /^moved$/ },
  { call: 'email.signUp', part: 'email', takes: [] },
  { call: 'email.resetPassword', part: 'email', takes: [] },
  { call: 'cliffs.climb', part: 'levels', takes: ['note'], steps: /^moved$/ },
  { call: 'session.travel', part: 'realms', takes: [] },
  { call: 'gate.pass', part: 'settings', takes: ['note'], steps: /^(fasted|feasted) heard paid$/ },
  { call: 'court.kneel', part: 'settings', takes: ['note'], steps: /^(fasted|feasted) heard paid$/ },
  { call: 'calendar.plan', part: 'settings', takes: [] },
  { call: 'purchases.begin', part: 'purchases', takes: [] },
  { call: 'jeweller.splurge', part: 'purchases', takes: ['note'], steps: /^splurged$/ },
  { call: 'store.reverse', part: 'purchases', takes: [] },
  { call: 'duels.win', part: 'seasons', takes: ['note'], steps: /^scored$/ },
  { call: 'ladder.win', part: 'seasons', takes: ['note'], steps: /^scored$/ },
  { call: 'attic.hoard', part: 'shares', takes: ['note'], steps: /^hoarded$/ },
  { call: 'cellar.hoard', part: 'shares', takes: ['note'], steps: /^hoarded$/ },
  { call: 'attic.tidy', part: 'shares', takes: ['note'], steps: /^tidied$/ },
];
