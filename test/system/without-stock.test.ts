// Bans and erasures complete in a world that lacks the stock features that they would tell.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world } from 'bluemarble';
import { guilds } from 'bluemarble/stock';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { eraseInLog } from '../../src/services/erasures/erase-in-log.ts';
import { hasStore } from '../../src/services/topology/store-plan.ts';
import { featuresNamed, homeIn, surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { GUILD_KEPT_MS } from '../../src/system/moderation.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { LogLinks } from '../support/log-links.ts';

const [ANN, BEN] = [1, 2];

/** Opens all logs of a world, with the accounts of two players. */
function open(own: readonly Feature[]) {
  const [features, topology] = [worldFeatures(own), withAllFeatures(seedTopology({ world: 'small' }), own)];
  const plans = [...topology.groups, ...topology.regions];
  const logOf = ({ number, features: names }: (typeof plans)[number]): AskedGroup =>
    new AskedGroup(featuresNamed(names, features), surroundingsOf(topology, number));
  const links = new LogLinks(new Map(plans.map((plan) => [plan.number, logOf(plan)])));
  const home = (feature: string): AskedGroup => links.log(homeIn(topology, feature) ?? assert.fail(feature));
  for (const player of [ANN, BEN])
    home('accounts').serve('accounts.register', {
      name: `player-${player}`,
      credential: new Uint8Array(0),
      nonce: 'one',
    });
  const erase = (log: AskedGroup): Promise<boolean> =>
    eraseInLog(
      ANN,
      async (mode, body) => (mode === 'command' ? log.apply(body) : log.machine.query(body, log.index, log.timeMs)),
      features,
    );
  return { features, topology, plans, links, home, erase };
}

test('a long ban leaves an event for the guilds only in a world that has them', () => {
  const waiting = (own: readonly Feature[]): number => {
    const { topology, plans, links, home } = open(own);
    const ban = { player: ANN, forMs: null, reason: 'sold gold', note: '', by: 'mara', report: null };
    assert.equal(reasonOf(home('moderation').serve('moderation.banLonger', ban)), 'done');
    links.wait(GUILD_KEPT_MS);
    home('moderation').apply(new Uint8Array(1));
    return plans.filter(({ number }) => links.pending(homeIn(topology, 'moderation') ?? 0, number) !== undefined)
      .length;
  };
  assert.equal(waiting(world({}, { stock: [guilds] })), 1);
  assert.equal(waiting(world({}, { stock: [] })), 0);
});

test('every log of a world without stock features erases a player, and a store exists to answer', async () => {
  const { features, links, home, erase } = open(world({}, { stock: [] }));
  assert.equal(reasonOf(home('names').ask(ANN, 'names.claim', { name: 'Ada' })), 'done');
  for (const log of links.logs) assert.ok(await erase(log));
  assert.equal(reasonOf(home('names').ask(BEN, 'names.claim', { name: 'Ada' })), 'done');
  assert.ok(hasStore(features));
});

test('an erased leader hands their guild over in a world without the roster', async () => {
  const { home, erase } = open(world({}, { stock: [guilds] }));
  const log = home('guilds');
  log.ask(ANN, 'guilds.found', { name: 'Wolves' });
  log.ask(ANN, 'guilds.invite', { player: BEN });
  const found = log.query(ANN, 'guilds.named', { name: 'Wolves' });
  const { guild } = found.kind === 'done' ? (found.value as { guild: number }) : assert.fail(found.reason);
  assert.equal(reasonOf(log.ask(BEN, 'guilds.accept', { guild })), 'done');
  assert.ok(await erase(log));
  assert.match(JSON.stringify(log.query(BEN, 'guilds.get', { guild })), /"leader":\{"player":2\b.*"members":1\b/);
});
