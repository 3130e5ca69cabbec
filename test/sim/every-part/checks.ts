// Judges the census of a world at rest. The answers that players got explain its marks, and the marks explain the rest.
import assert from 'node:assert/strict';
import type { LossRow } from '../../../src/system/undo.ts';
import { FIRST_BAG, isBagNumber } from '../../../src/wire/economy/bags.ts';
import { LOCAL_CALLS, REFUSED_STEPS } from './actions.ts';
import { addGoods, type Census, rowsOf } from './census.ts';
import { FAIR, FIRST_GOLD, LOOT_GOLD, MAPS, type Mark } from './drawn-world.ts';
import { mottoOf, type NotedCall } from './players.ts';

/** A call this close to a restore's moment may lie on either side of it. */
const MARGIN_MS = 750;
/** Honest players get no other refusals, except from the rules of parties. */
const REFUSALS = /^(no-deal|not-enough-items|not-here|player-banned|not-logged-in|shard-away)$/;
const PARTY_REFUSALS = /^(not-leader|party-|in-party|already-|no-invitation|not-in-party|offline)/;

/** The test knows this without asking the world. */
export interface Known {
  readonly calls: readonly NotedCall[];
  readonly erased: ReadonlySet<number>;
  readonly posts: ReadonlyMap<number, ReadonlySet<string>>;
  /** A restore has dropped the play between these times. */
  readonly dropped: { readonly fromMs: number; readonly untilMs: number } | undefined;
  /** A region's restore has gone back over this time. */
  readonly undone: Known['dropped'];
}

export const CHECKS = { calls, goods, rows, erasures, effects, views };

/** Each call has had all its effects once, or none, as its answer says. */
function calls(census: Census, { calls, dropped, undone, erased }: Known): void {
  const byNote = Map.groupBy(marksOf(census), ({ note }) => note);
  for (const call of calls) {
    const { note, action, outcome, player } = call;
    const steps = (byNote.get(note) ?? [])
      .flatMap(({ step, times }) => Array<string>(times).fill(step))
      .toSorted()
      .join(' ');
    const story = `call ${note}, ${action.call} of player ${player}, was ${JSON.stringify(outcome)} and left "${steps}"`;
    if (outcome.kind === 'rejected' && !(action.isOfFair && outcome.reason === 'unknown-call'))
      assert.ok(REFUSALS.test(outcome.reason) || PARTY_REFUSALS.test(outcome.reason), story);
    if (action.steps === undefined) continue;
    const fate = fateOf(call, dropped);
    // An erasure deletes the arguments of an open request, so `.replied` can't run.
    if (fate !== 'dropped' && action.part === 'requests' && erased.has(player) && /^asked( paid)?$/.test(steps))
      continue;
    const [isDone, isRefused] = [action.steps.test(steps), steps === '' || steps === REFUSED_STEPS];
    const fits = {
      done: isDone || (steps === '' && mayBeUndone(call, undone)),
      rejected: isRefused,
      uncertain: isDone || isRefused,
      unavailable: steps === '',
      dropped: steps === '',
    };
    assert.ok(fits[fate], `${story}, but counts as ${fate}`);
  }
}

export function mayBeUndone({ action, beganMs, endedMs }: NotedCall, undone: Known['undone']): boolean {
  const isWithin = undone !== undefined && endedMs >= undone.fromMs - MARGIN_MS && beganMs <= undone.untilMs;
  return isWithin && LOCAL_CALLS.includes(action.call);
}

export function fateOf({ beganMs, endedMs, outcome }: NotedCall, dropped: Known['dropped']) {
  if (dropped === undefined || beganMs > dropped.untilMs || endedMs < dropped.fromMs - MARGIN_MS) return outcome.kind;
  return beganMs > dropped.fromMs + MARGIN_MS ? 'dropped' : 'uncertain';
}

/** Each player and each bag holds exactly what the rules gave it, less what undo has taken. */
function goods(census: Census): void {
  const [marks, expected]: [readonly Mark[], Census['goods']] = [marksOf(census), {}];
  const add = addGoods.bind(undefined, expected);
  const owners = [
    ...Object.keys(census.goods).map((name) => Number.parseInt(name)),
    ...marks.map(({ player }) => player),
  ];
  for (const owner of new Set(owners)) if (!isBagNumber(owner)) add(owner, 'gold', FIRST_GOLD);
  for (const { player, note, step, value } of marks) {
    const wood = { stored: value, fetched: -value }[step] ?? 0;
    add(player, 'gold', { earned: value, paid: -value, looted: LOOT_GOLD, banked: -1 }[step] ?? 0);
    add(player, 'wood', step === 'chopped' ? value : -wood);
    if (wood !== 0)
      add(FIRST_BAG + (marks.find((each) => each.note === note && each.step === 'asked')?.value ?? 0), 'wood', wood);
    if (step === 'banked') add(FIRST_BAG + value, 'gold', 1);
    if (step === 'adorned') add(player, 'gems', 1);
    if (step === 'forged') add(player, `sword ${value} of call ${note}`, 1);
  }
  const losses = rowsOf<LossRow>(census, 'losses').filter(({ state }) => state !== 'given-back');
  for (const { player, goldTaken, itemsTaken, stacksTaken = [] } of losses) {
    add(player, 'gold', -goldTaken);
    for (const { kind, count } of stacksTaken) add(player, kind, -count);
    for (const { id } of itemsTaken)
      add(
        player,
        `sword ${id} of call ${marks.find(({ step, value }) => step === 'forged' && value === id)?.note}`,
        -1,
      );
  }
  assert.deepEqual(census.goods, expected);
  const taken = losses.reduce((sum, { goldTaken }) => sum + goldTaken, 0);
  assert.ok(taken <= LOOT_GOLD * count(census, { step: 'looted' }), 'undo has taken more than the exploit made');
}

/** Timers and instances have ended, and the rows of different logs agree. */
function rows(census: Census): void {
  assert.deepEqual([...rowsOf(census, 'field.fuses'), ...rowsOf(census, 'keep.wardens')], []);
  const marks = marksOf(census);
  const runs = marks.filter(({ step }) => step === 'descended').map(({ value }) => value);
  assert.equal(new Set(runs).size, runs.length, 'two instances have one ID');
  for (const player of new Set(marks.map((mark) => mark.player))) {
    const times = (step: string) => count(census, { player, step });
    const levels = rowsOf<{ player: number; level: number }>(census, 'heroes.levels').filter(
      (row) => row.player === player,
    );
    assert.deepEqual(
      {
        player,
        levels: levels.map(({ level }) => level),
        raids: times('raided'),
        stays: times('joined') - times('left'),
      },
      {
        player,
        levels: [times('looted')].filter(Boolean),
        raids: times('matched'),
        stays: Number(census.views.has(player)),
      },
    );
    for (const member of partyOf(census, player)) assert.deepEqual(partyOf(census, member), partyOf(census, player));
  }
}

/** No log has an erased player's text, and all others keep theirs. */
function erasures(census: Census, { erased }: Known): void {
  for (const [log, state] of Object.entries(census.states))
    for (const player of erased)
      assert.ok(!state.includes(mottoOf(player)), `${log} has a text of erased player ${player}`);
  for (const feature of ['heroes', 'field', ...FAIR]) {
    const signers = rowsOf<Mark>(census, `${feature}.marks`).flatMap(({ player, step }) =>
      step === 'signed' ? player : [],
    );
    const mottos = rowsOf<{ player: number; text: string }>(census, `${feature}.mottos`);
    assert.deepEqual(
      mottos.map(({ player, text }) => `${feature} ${player}: ${text}`).toSorted(),
      [...new Set(signers)]
        .map((player) => `${feature} ${player}: ${erased.has(player) ? '' : mottoOf(player)}`)
        .toSorted(),
    );
  }
}

/** The outside service has seen each started effect under one key of its own, and nothing else. */
function effects(census: Census, { calls, posts, dropped }: Known): void {
  for (const { note, beganMs } of calls.filter(({ action }) => action.part === 'effects')) {
    const started = count(census, { note, step: 'started' });
    if (started > 0 || beganMs > (dropped?.untilMs ?? 0))
      assert.equal(
        posts.get(note)?.size ?? 0,
        started,
        `the effect of call ${note} has the keys "${[...(posts.get(note) ?? [])]}"`,
      );
  }
  const keys = [...posts.values()].flatMap((each) => [...each]);
  assert.equal(new Set(keys).size, keys.length, 'two effects share a key');
}

/** Queries, watches, mirrors and the clients' maps show what the logs hold. */
function views(census: Census): void {
  const depths = MAPS.map((_, value) => count(census, { step: 'dug', value }));
  for (const [player, view] of census.views) {
    const level = count(census, { player, step: 'looted' });
    const area = MAPS.findIndex((name) => name === view['roads.map']);
    const others = [...census.views].flatMap(([other, seen]) =>
      other !== player && seen['roads.map'] === MAPS[area] ? other : [],
    );
    const expected: Record<string, unknown> = {
      watchedLevel: level,
      gold: census.goods[`${player} has gold`],
      'arena.levels': [level, level],
      'parade.weapon': census.weapons[player] ?? 0,
      'raids.party': partyOf(census, player),
      'roads.map': MAPS[area],
      drawnMap: MAPS[area],
      others: others.toSorted((a, b) => a - b),
      depths,
      drawnPit: { depth: depths[area] },
    };
    for (const [name, seen] of Object.entries(view))
      assert.deepEqual({ player, [name]: seen }, { player, [name]: expected[name] });
  }
  for (const [bag, wood] of census.chests)
    assert.deepEqual({ bag, wood }, { bag, wood: census.goods[`${bag} has wood`] ?? 0 });
}

function marksOf(census: Census): readonly Mark[] {
  return rowsOf(census, '.marks');
}

function count(census: Census, like: Partial<Mark>): number {
  const fields = Object.keys(like) as (keyof Mark)[];
  return marksOf(census).reduce(
    (sum, mark) => sum + (fields.every((name) => mark[name] === like[name]) ? mark.times : 0),
    0,
  );
}

function partyOf(census: Census, player: number): readonly number[] {
  return (
    rowsOf<{ player: number; party: number[] }>(census, 'parties.members').find((row) => row.player === player)
      ?.party ?? [player]
  );
}
