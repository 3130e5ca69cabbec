// Judges the travels, channels, guesses and e-mail accounts of a world at rest.
import assert from 'node:assert/strict';
import { type Census, rowsOf } from './census.ts';
import { fateOf, type Known } from './fates.ts';
import { CHANNEL_SIZE, PLAZA, type Trip } from './later-features.ts';
import { addressOf } from './mailboxes.ts';
import type { Mark } from './marks.ts';
import type { NotedCall } from './players.ts';

export const LATER_CHECKS = { travels, channels, guesses, accounts };

/** A player's moves form one way to their client's realm. Each has one fare and one call, unless a merge has made it. */
function travels(census: Census, { calls, dropped }: Known): void {
  const trips = rowsOf<Trip>(census, 'ferry.trips').toSorted((a, b) => a.turn - b.turn);
  const travels = calls.filter(({ way }) => way?.isRepeat === false);
  for (const player of new Set([...trips, ...travels].map((each) => each.player))) {
    const own = trips.filter((trip) => trip.player === player);
    const story = `player ${player} has ${own.map(({ from, to, isFare }) => `${isFare ? 'paid' : 'moved'} ${from}>${to}`)}`;
    const [fares, moves] = [own.filter(({ isFare }) => isFare), own.filter(({ isFare }) => !isFare)];
    const unused = [...fares];
    for (const [at, { from, to }] of moves.entries()) {
      assert.equal(from, moves[at - 1]?.to ?? from, `${story}: the way has a gap`);
      if (unused[0]?.from === from && unused[0].to === to) unused.shift();
      else assert.ok(census.mergedRealms.includes(from), `${story}: a move has no fare`);
    }
    // No rule runs for an erased player, or learns where they went.
    const realm = census.realms.get(player);
    if (realm === undefined) continue;
    assert.deepEqual([unused, moves.at(-1)?.to ?? realm], [[], realm], `${story}, and plays in ${realm}`);
    const asked = travels.filter((call) => call.player === player);
    for (const goal of new Set([...own.map(({ to }) => to), ...asked.map(({ way }) => way?.to)])) {
      const fates = asked.filter(({ way }) => way?.to === goal).map((call) => fateOf(call, dropped));
      const [done, uncertain] = ['done', 'uncertain'].map((kind) => fates.filter((fate) => fate === kind).length);
      const [paid, moved] = [fares, moves].map((all) => all.filter(({ to }) => to === goal).length);
      assert.ok(
        Number(paid) <= Number(done) + Number(uncertain) && Number(done) <= Number(moved),
        `${story}, after ${fates} to ${goal}`,
      );
    }
  }
  for (const [player, realm] of census.realms)
    assert.ok(!census.mergedRealms.includes(realm), `player ${player} plays in the merged realm ${realm}`);
}

/** Each channel has opened once, and is at most a quarter above its size. */
function channels(census: Census): void {
  const lamps = rowsOf<{ realm: string; channel: number }>(census, 'square.lamps').map(
    ({ realm, channel }) => `${realm} ${channel}`,
  );
  assert.deepEqual(lamps, [...new Set(lamps)], 'a channel has opened twice');
  const visitors = [...census.views].filter(([, view]) => view['roads.map'] === PLAZA);
  const seated = Map.groupBy(visitors, ([player]) => `${census.realms.get(player)} ${census.channels.get(player)}`);
  for (const [channel, { length }] of seated) {
    assert.ok(lamps.includes(channel), `the channel ${channel} has players, and has never opened`);
    assert.ok(length <= Math.ceil(1.25 * CHANNEL_SIZE), `the channel ${channel} has ${length} players`);
  }
}

/** No watch has counted a guessed call twice. After `synced()`, it has shown that call and all earlier ones. */
function guesses(census: Census, { calls }: Known): void {
  const counted = new Set(rowsOf<Mark>(census, 'fame.marks').map(({ note }) => note));
  for (const { player, atMs, shown, syncedCall } of census.sightings) {
    const own = calls.filter((call) => call.player === player && call.action.part === 'guesses');
    const most = own.filter(
      ({ note, beganMs, endedMs, mayBeLost }) => beganMs <= atMs && (counted.has(note) || endedMs >= atMs || mayBeLost),
    );
    const story = `the watch of player ${player} has shown ${JSON.stringify(shown)} at ${atMs}`;
    if (typeof shown !== 'number') continue;
    assert.ok(shown <= most.length, `${story}, after ${most.length} calls`);
    const synced = own.find(({ note }) => note === syncedCall);
    const least = own.filter(
      (call) =>
        synced &&
        counted.has(call.note) &&
        (call === synced ||
          (call.action.call === 'fame.clap' && call.outcome.kind === 'done' && call.endedMs < synced.beganMs)),
    );
    assert.ok(shown >= least.length, `${story}, although call ${syncedCall} was synced`);
  }
}

/** Each address has the account and the password that its answers say. No other proof lets anybody in. */
function accounts(census: Census, { calls, dropped, erasedNames }: Known): void {
  const owners = [...census.logIns.values()].flatMap(({ byFirst, bySecond }) => byFirst || bySecond || []);
  assert.equal(
    new Set([...owners, ...census.views.keys()]).size,
    owners.length + census.views.size,
    'two addresses share a player',
  );
  const fits = (call: NotedCall | undefined, player: number): boolean => {
    if (call === undefined) return player === 0;
    const { outcome } = call;
    const fate = fateOf(call, dropped);
    if (player === 0) return fate !== 'done';
    return (fate === 'done' || fate === 'uncertain') && (outcome.kind !== 'done' || outcome.value === player);
  };
  for (const [email, logIns] of census.logIns) {
    const { byFirst, bySecond, byWrongCodes } = logIns;
    const [signUp, reset] = calls.filter(({ mailed }) => mailed?.email === email);
    const story = `${email} has ${JSON.stringify({ ...logIns, signUp: signUp?.outcome, reset: reset?.outcome })}`;
    assert.ok(byWrongCodes.every((player) => player === 0) && !(byFirst && bySecond), `${story}: a stranger gets in`);
    assert.ok(fits(signUp, byFirst || bySecond) && fits(reset, bySecond), story);
  }
  for (const [log, state] of Object.entries(census.states))
    for (const name of erasedNames)
      assert.ok(!state.includes(addressOf(name)), `${log} has the address of erased ${name}`);
  assert.deepEqual(census.erasedLogIns.filter(Boolean), [], 'an erased player gets in');
}
