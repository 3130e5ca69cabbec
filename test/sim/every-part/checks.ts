// Judges the census of a world at rest. The answers that players got explain its marks, and the marks explain the rest.
import assert from 'node:assert/strict';
import type { LossRow } from '../../../src/system/undo.ts';
import { type Bag, bagNumber, FIRST_BAG, isBagNumber } from '../../../src/wire/economy/bags.ts';
import { REFUSED_STEPS, USED_UP } from './actions.ts';
import { isStanding } from './app-store.ts';
import { addGoods, type Census, count, marksOf, rowsOf } from './census.ts';
import { BRIDGE_METRES, CLIFFS } from './bridge.ts';
import { FAIR, FIRST_GOLD, LOOT_GOLD, MAPS } from './drawn-world.ts';
import { fateOf, isRunAgain, type Known, MARGIN_MS, mayBeUndone } from './fates.ts';
import { LATER_CHECKS } from './later-checks.ts';
import { GIFT_GOLD, PLAZA } from './later-features.ts';
import { type Debt, isKnown, LIVE_CHECKS } from './live-checks.ts';
import { POUCH_GEMS, prizeOf } from './live-features.ts';
import type { Mark } from './marks.ts';
import { mottoOf } from './players.ts';

/** Honest players get no other refusals, except from the rules of parties. */
const REFUSALS =
  /^(no-deal|not-enough-items|not-here|player-banned|not-logged-in|shard-away|too-busy|realm-away|realm-closed|travel-refused|too-many-orders)$/;
const PARTY_REFUSALS = /^(not-leader|party-|in-party|already-|no-invitation|not-in-party|offline|other-realm)/;

export const CHECKS = { calls, goods, rows, erasures, effects, views, ...LATER_CHECKS, ...LIVE_CHECKS };

/** Each call has had all its effects once, or none, as its answer says. */
function calls(census: Census, { calls, dropped, undone, erased, lost }: Known): void {
  const byNote = Map.groupBy(marksOf(census), ({ note }) => note);
  for (const call of calls) {
    const { note, action, outcome, player } = call;
    const steps = (byNote.get(note) ?? [])
      .flatMap(({ step, times }) => Array<string>(times).fill(step))
      .toSorted()
      .join(' ');
    const story = `call ${note}, ${action.call} of player ${player}, was ${JSON.stringify(outcome)} and left "${steps}"`;
    const isHeld = lost !== undefined && call.endedMs >= lost.fromMs && lost.held.size > 0;
    const excused = [action.isOfFair && 'unknown-call', action.part === 'shares' && USED_UP, isHeld && 'goods-held'];
    // The loss of the accounts ends all mailed codes.
    if (action.part === 'email' && lost?.hasHub && call.beganMs <= lost.untilMs && call.endedMs >= lost.untilMs)
      excused.push('wrong-code');
    if (outcome.kind === 'rejected' && !excused.includes(outcome.reason))
      assert.ok(REFUSALS.test(outcome.reason) || PARTY_REFUSALS.test(outcome.reason), story);
    if (action.steps === undefined) continue;
    const fate = fateOf(call, dropped);
    // An erasure deletes the arguments of an open request, so `.replied` can't run.
    if (fate !== 'dropped' && action.part === 'requests' && erased.has(player) && /^asked( paid)?$/.test(steps))
      continue;
    // A trade with a lost site may stay half done, if the world holds the player who has the other half.
    const isLate = lost !== undefined && call.endedMs >= lost.fromMs - MARGIN_MS && call.beganMs <= lost.untilMs;
    if (isLate && action.takes.includes('to') && byNote.get(note)?.some((mark) => lost.held.has(mark.player))) continue;
    // An erasure also deletes the earlier rows that a refusal would put back.
    const refused = ['', REFUSED_STEPS, ...(erased.has(player) ? [`asked ${REFUSED_STEPS}`] : [])];
    const [isDone, isRefused] = [action.steps.test(steps), refused.includes(steps)];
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

/** Each player and each bag holds exactly what the rules gave it, less what undo has taken. */
function goods(census: Census, known: Known): void {
  const { erased, payments } = known;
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
    if (step === 'bartered') add(player, 'wood', -value);
    if (step === 'gifted') add(value, 'gold', GIFT_GOLD);
    if (step === 'banked') add(FIRST_BAG + value, 'gold', 1);
    if (step === 'adorned') add(player, 'gems', 1);
    if (step === 'splurged') add(player, 'gems', -value);
    if (step.startsWith('placed')) add(player, 'gold', prizeOf(value));
    if (step === 'forged') add(player, `sword ${value} of call ${note}`, 1);
  }
  for (const { buyer } of payments.filter(isStanding)) if (isKnown(census, buyer)) add(buyer, 'gems', POUCH_GEMS);
  for (const debt of rowsOf<Debt>(census, 'purchases.debts')) add(debt.player, 'gems', debt.count);
  const losses = rowsOf<LossRow>(census, 'undo.losses').filter(({ state }) => state !== 'given-back');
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
  const standing = new Set(rowsOf<{ bag: Bag }>(census, 'camp.chests').map(({ bag }) => bagNumber(bag)));
  const found = { ...census.goods };
  for (const { player, value } of marks.filter(
    ({ step, value }) => step === 'built' && !standing.has(FIRST_BAG + value),
  ))
    // An erased heir has the goods only if the chest ended first.
    for (const all of erased.has(player) ? [expected, found] : [expected]) {
      const wood = all[`${FIRST_BAG + value} has wood`] ?? 0;
      addGoods(all, FIRST_BAG + value, 'wood', -wood);
      addGoods(all, player, 'wood', wood);
    }
  const isOff = (owner: number, gold: number): boolean =>
    Math.sign((found[`${owner} has gold`] ?? 0) - (expected[`${owner} has gold`] ?? 0)) === Math.sign(gold);
  for (const { bag, gold } of doubtfulDeposits(census, known)) if (isOff(bag, gold)) add(bag, 'gold', gold);
  for (const { among, gold } of doubtfulGifts(census, known)) {
    const taker = among.find((player) => isOff(player, gold));
    if (taker !== undefined) add(taker, 'gold', gold);
  }
  assert.deepEqual(found, expected);
  const taken = losses.reduce((sum, { goldTaken }) => sum + goldTaken, 0);
  assert.ok(taken <= LOOT_GOLD * count(census, { step: 'looted' }), 'undo has taken more than the exploit made');
}

/**
 * A vault is in the hub, and a deposit's mark is in its player's home. A lost site may take only one of them back,
 * if the world holds that player. Returns the gold by which each such deposit may set its vault apart from the marks.
 */
function doubtfulDeposits(census: Census, { calls, lost }: Known): readonly { bag: number; gold: number }[] {
  const vaults = rowsOf<{ player: number; bag: Bag }>(census, 'bank.vaults');
  return calls.flatMap(({ action, note, player, outcome, mayBeLost }) => {
    if (action.call !== 'bank.deposit' || !mayBeLost || outcome.kind !== 'uncertain' || !lost?.held.has(player))
      return [];
    const mark = marksOf(census).find((each) => each.note === note);
    if (lost.hasHub) return mark ? { bag: FIRST_BAG + mark.value, gold: -1 } : [];
    const vault = vaults.find((each) => each.player === player);
    return vault && !mark ? { bag: bagNumber(vault.bag), gold: 1 } : [];
  });
}

/** A gift's mark is in its giver's realm. A lost site may take back only that or only the gold, if both players are held. */
function doubtfulGifts(census: Census, { calls, lost }: Known): readonly { among: readonly number[]; gold: number }[] {
  return calls.flatMap(({ action, note, player, outcome, mayBeLost }) => {
    if (!action.call.startsWith('smithy.') || !mayBeLost || outcome.kind !== 'uncertain' || !lost?.held.has(player))
      return [];
    const mark = marksOf(census).find((each) => each.note === note && each.step === 'gifted');
    const among = [...lost.held].filter((each) => each !== player && each === (mark?.value ?? each));
    return { among, gold: mark ? -GIFT_GOLD : GIFT_GOLD };
  });
}

/** Timers and instances have ended, and the rows of different logs agree. */
function rows(census: Census): void {
  assert.deepEqual([...rowsOf(census, 'field.fuses'), ...rowsOf(census, 'keep.wardens')], []);
  const marks = marksOf(census);
  const runs = marks.filter(({ step }) => step === 'descended').map(({ realm, value }) => `${realm} ${value}`);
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
    const signed = rowsOf<Mark>(census, `${feature}.marks`)
      .filter(({ step }) => step === 'signed')
      .map(({ realm, player }) => `${feature} ${realm} ${player}: ${erased.has(player) ? '' : mottoOf(player)}`);
    const mottos = rowsOf<{ player: number; text: string }>(census, `${feature}.mottos`);
    assert.deepEqual(
      mottos.map(({ realm, player, text }) => `${feature} ${realm} ${player}: ${text}`).toSorted(),
      [...new Set(signed)].toSorted(),
    );
  }
}

/**
 * The outside service has seen each started effect under one key of its own, and nothing else.
 * A call that waits for a shard at a restore's moment runs in both lives. The key of its lost run doesn't count.
 */
function effects(census: Census, { calls, posts, dropped }: Known): void {
  // A lost site forgets the effects that it has started in its last moments.
  for (const { note, beganMs } of calls.filter(({ action, mayBeLost }) => action.part === 'effects' && !mayBeLost)) {
    const started = count(census, { note, step: 'started' });
    const seen = [...(posts.get(note) ?? [])];
    // A key begins with the time of its start.
    const [first = 0, second = 0] = seen.map((key) => Number.parseInt(key, 36));
    const lost = Number(dropped !== undefined && beganMs < dropped.fromMs && isRunAgain(first, second, dropped));
    if (started > 0 || beganMs > (dropped?.untilMs ?? 0))
      assert.equal(seen.length - lost, started, `the effect of call ${note} has the keys "${seen.join()}"`);
  }
  const keys = [...posts.values()].flatMap((each) => [...each]);
  assert.equal(new Set(keys).size, keys.length, 'two effects share a key');
}

/** Queries, watches, mirrors and the clients' maps show what the logs hold. */
function views(census: Census): void {
  const placeOf = (player: number) =>
    [census.realms.get(player), census.views.get(player)?.['roads.map'], census.channels.get(player)].join();
  for (const [player, view] of census.views) {
    const realm = census.realms.get(player) ?? '';
    const depths = MAPS.map((_, value) => count(census, { step: 'dug', value, realm }));
    const level = count(census, { player, step: 'looted' });
    const area = MAPS.findIndex((name) => name === view['roads.map']);
    const map = [...MAPS, PLAZA, CLIFFS].find((name) => name === view['roads.map']);
    const others = [...census.views.keys()].filter((other) => other !== player && placeOf(other) === placeOf(player));
    const expected: Record<string, unknown> = {
      watchedLevel: level,
      gold: census.goods[`${player} has gold`],
      'arena.levels': [level, level],
      'parade.weapon': census.weapons[player] ?? 0,
      'raids.party': partyOf(census, player),
      'roads.map': map,
      drawnMap: map,
      drawnHeight: BRIDGE_METRES,
      watchedCheers: count(census, { player, step: 'cheered' }),
      others: others.toSorted((a, b) => a - b),
      depths,
      drawnPit: area < 0 ? {} : { depth: depths[area] },
    };
    for (const [name, seen] of Object.entries(view))
      assert.deepEqual({ player, [name]: seen }, { player, [name]: expected[name] });
  }
  for (const [bag, wood] of census.chests)
    assert.deepEqual({ bag, wood }, { bag, wood: census.goods[`${bag} has wood`] ?? 0 });
}

function partyOf(census: Census, player: number): readonly number[] {
  return (
    rowsOf<{ player: number; party: number[] }>(census, 'parties.members').find((row) => row.player === player)
      ?.party ?? [player]
  );
}
